/** The problems of the status as notices, rated by the table of problems. Pure. */
import { FLEET } from "../../../shared/config/notifications.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { AttentionInput } from "../../../shared/wire/generated/muster/controller/v1/Attention.ts";
import type { StatusInput } from "../../../shared/wire/generated/muster/controller/v1/Status.ts";
import { listSome } from "../../health/cluster-view.ts";
import { PROBLEMS, type ProblemCode } from "../../health/problems.ts";
import type { Notice } from "./notice.ts";

export type Problems = Pick<StatusInput, "attention" | "muted">;

export interface ProblemNotice extends Notice {
  readonly code: ProblemCode;
  readonly subjects: readonly string[];
}

/** These problems are events too, and have notices of their own. Gives their topic by the job or approval that they are about. */
const TOLD_AS_EVENT: Partial<Record<ProblemCode, (subject: string) => string>> = {
  "run-paused": (run) => `${run}/paused`,
  "order-paused": (jobId) => `${jobId}/paused`,
  "approval-waiting": (approval) => `approval/${approval}`,
};

const readCode = ({ reason }: AttentionInput): ProblemCode => reason as ProblemCode;

const buildId = ({ cluster, reason, name }: AttentionInput): string =>
  [cluster || FLEET, reason, name].filter(Boolean).join("/");

const listTopics = (problem: AttentionInput): string[] => {
  const nameTopic = TOLD_AS_EVENT[readCode(problem)];
  return nameTopic ? (problem.subjects ?? []).map(nameTopic) : [buildId(problem)];
};

/** `cluster`: that of the notice. */
function nameOwner(cluster: string, code: string): string {
  if (cluster !== FLEET) return cluster;
  return code.startsWith("ups-") ? "UPS" : "Muster";
}

/** What a notice's id says of its problem. A newer version of Muster may have sent a code that this one lacks. */
export function titleProblem(id: string): string {
  const [cluster = "", code = "", name] = id.split("/");
  const title = Object.hasOwn(PROBLEMS, code) ? PROBLEMS[code as ProblemCode].title : code;
  return `${nameOwner(cluster, code)}: ${title}${name ? ` (${name})` : ""}`;
}

/** One for all problems of the same cluster, code and name. */
export function problemNotices(problems: readonly AttentionInput[]): ProblemNotice[] {
  const own = problems.filter((problem) => !TOLD_AS_EVENT[readCode(problem)]);
  return [...Map.groupBy(own, buildId).values()].flatMap(([first, ...more]) => (first ? toNotice(first, more) : []));
}

function toNotice(first: AttentionInput, more: readonly AttentionInput[]): ProblemNotice {
  const { cluster, cost, next, command = "", sinceMs } = first;
  const all = [first, ...more];
  const messages = all.map(({ message = "" }) => message);
  const id = buildId(first);
  return {
    ...{ id, event: "needs-person", cluster: cluster || FLEET, run: null, over: false, code: readCode(first) },
    subjects: [...new Set(all.flatMap(({ subjects = [] }) => subjects))],
    severity: PROBLEMS[readCode(first)].severity,
    title: titleProblem(id),
    text: [listSome(messages, "\n"), cost, next?.says, next?.risk].filter(Boolean).join("\n"),
    command,
    page: cluster ? `/clusters/${cluster}` : "/",
    atMs: Number(sinceMs),
  };
}

/** By topic: the notice that closes those of a muted problem. A job of several clusters is muted only if it is in all of them. */
export function muteNotices({ attention = [], muted = [] }: Problems): ReadonlyMap<string, Notice> {
  const loud = new Set(attention.flatMap(listTopics));
  return new Map(
    muted.flatMap((problem) =>
      listTopics(problem).flatMap((topic) => (loud.has(topic) ? [] : [[topic, toMuteNotice(problem)] as const])),
    ),
  );
}

function toMuteNotice(problem: AttentionInput): Notice {
  const { who, reason, atMs, untilMs } = problem.mute ?? {};
  const { title, subjects: _, ...notice } = toNotice(problem, []);
  const until = new Date(Number(untilMs)).toISOString();
  return {
    ...{ ...notice, severity: "info", over: true, muted: true, atMs: Number(atMs), title: `Muted: ${title}` },
    text: `${sanitize(`${who} has muted this until ${until}: ${reason}`)}\nThe problem remains: ${problem.message}`,
  };
}
