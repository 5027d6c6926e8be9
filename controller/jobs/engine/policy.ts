/** What may differ from one job to another, and how a job behaves that asks for nothing special. Pure. */

import type { Cluster } from "../../../shared/cluster/cluster.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { MusterError } from "../../../shared/errors.ts";
import { capitalize } from "../../../shared/text.ts";
import type { Rights } from "../../access/roles.ts";
import type { agentPresence } from "../../cluster/observations/agent-presence.ts";
import type { RunSummary } from "../../cluster/run/earlier/summarize-run.ts";
import type { ParentJob } from "../../cluster/run/model/run-events.ts";
import type { OperatorRequest } from "../../cluster/run/operator-request.ts";
import { type HostCommand, isRun, type Job, type JobStep } from "../../store/jobs/job.ts";
import { type JobEventBody, type JobPauseRule, nameStep } from "../../store/jobs/job-events.ts";
import type { OpenWork } from "../../store/jobs/occupancy.ts";
import type { PastJobs } from "../../store/jobs/past-jobs.ts";
import type { JobEnd } from "../../store/jobs/results.ts";
import { getKind, type ScopedKind } from "../../store/jobs/scope.ts";
import { type Blocker, endJob, isResolved, listInState, nameSubject, nameWork } from "../../store/jobs/steps.ts";

export type JobEffect =
  | { readonly do: "append"; readonly event: JobEventBody }
  /** Checks whether the hosts may lose power, and appends the event with that answer. */
  | { readonly do: "conclude"; readonly event: JobEnd }
  | { readonly do: "begin"; readonly step: number }
  | { readonly do: "ask-run"; readonly run: string; readonly request: OperatorRequest }
  | {
      readonly do: "ask-job";
      readonly job: Job;
      readonly request: { readonly do: "abort" | "pause"; readonly who: string; readonly reason: string };
    }
  /** The same decision is made again, on what was written. */
  | { readonly do: "decide-again" };

export const append = (event: JobEventBody): JobEffect => ({ do: "append", event });

/** All that a decision reads beside its job, at one moment. */
export interface Situation extends OpenWork {
  readonly kinds: readonly PolicyKind[];
  readonly wallMs: number;
  /** For how long this controller has waited for the command, by its monotonic clock. */
  readonly countWatchedMs: (command: HostCommand) => number;
  readonly clusters: ReadonlyMap<string, { readonly cluster: Cluster; readonly definition: Definition }>;
  readonly past: PastJobs;
  /** Whether the step is being checked and planned, which is not in the journal. */
  readonly isBeginning: (step: ParentJob) => boolean;
  /** By a name in the journal. Null where there are no members. */
  readonly rightsOf: ((who: string) => Rights | null) | null;
  readonly findLastRun: (cluster: string) => RunSummary | null;
  /** `running` also if the node runs only in part. */
  readonly observeNode: (cluster: string, node: string) => "running" | "stopped" | "unknown";
  /** By the UPS. Its stop may then have less time than the deadline says. */
  readonly isShutdownForced: boolean;
  readonly isStoppedOnPurpose: (cluster: string) => boolean;
  /** Why autostart's job for this cluster must not go on; null if it may. */
  readonly findAutostartChange: (cluster: string) => string | null;
  /** Undefined if its agent has not been heard. */
  readonly findBoot: (host: string) => string | undefined;
  readonly findPresence: (host: string) => ReturnType<typeof agentPresence>["is"];
}

export type Decide = (job: Job, situation: Situation) => readonly JobEffect[];

export interface Policy {
  /** Made at each turn, before steps begin. */
  readonly decisions: readonly Decide[];
  /** Whether it goes on after a step has failed, and plans a refused run again at every turn. */
  readonly persists: boolean;
  /** Otherwise: after how many refusals in a row a step is blocked. `rule`: of the last one. */
  readonly countTries: (rule: JobPauseRule) => number;
  /** Of the steps that are due, those that begin now. */
  readonly admit: (job: Job, due: readonly JobStep[], isBeginning: (step: number) => boolean) => readonly JobStep[];
  /** Why a step must not begin after all; null if it may. Asked again after its checks, which take time. */
  readonly findWaitReason: (job: Job, step: number, situation: Situation) => string | null;
  readonly block: (job: Job, step: JobStep, blocker: Blocker) => JobEventBody;
  /** After a long time without a leader. */
  readonly answerGap: (job: Job, reason: string) => JobEventBody[];
  /** What a person leaves out by naming a cluster or host. Throws wrong-run-state, not-found. */
  readonly skip: (job: Job, name: string) => { readonly step: number; readonly also?: readonly number[] };
  readonly describeProgress: (job: Job) => string[];
  /** Follows "Aborted by NAME". */
  readonly describeAbort: (job: Job) => string;
  /** Once no step is left. */
  readonly conclude: (job: Job) => readonly [how: "done" | "failed", verdict: string];
}

export interface PolicyKind extends ScopedKind {
  readonly selectPolicy: (job: Job) => Policy;
}

export const selectPolicy = (kinds: readonly PolicyKind[], job: Job): Policy => getKind(kinds, job).selectPolicy(job);

/** A late observation can refuse a plan too, so a refused step is planned again before a person is asked. */
const MAX_TRIES = 3;

export const BASE_POLICY: Policy = {
  decisions: [],
  persists: false,
  countTries: () => MAX_TRIES,
  admit: (_, due) => due,
  findWaitReason: () => null,
  block: pauseAt,
  answerGap: (_, reason) => [{ type: "order-paused", rule: "resume-gap", reason, step: null }],
  skip: skipNext,
  describeProgress: () => [],
  describeAbort: (job) => `; not begun: ${nameSteps(listInState(job, "ahead")) || "nothing"}${describeOpen(job)}`,
  conclude,
};

export function pauseAt(job: Job, step: JobStep, { rule, why }: Blocker): JobEventBody {
  const reason = `${nameStep(step)}: ${why}`;
  if (job.onPause === "abort") return endJob(job, "aborted", `Aborted instead of pausing: ${reason}`);
  return { type: "order-paused", rule, reason, step: step.index };
}

export function describeOpen(job: Job): string {
  const open = listInState(job, "open").map(nameWork);
  return open.length > 0 ? `; still running: ${open.join(", ")}` : "";
}

/** The first step of a cluster that is neither done nor in progress. A host's may be in progress. */
function skipNext({ id, steps }: Job, name: string): { step: number } {
  const own = steps.filter((step) => nameSubject(step) === name);
  if (own.length === 0) throw new MusterError("not-found", `${id} has no step of ${name}`);
  const next = own.find((step) => !isResolved(step) && (step.state !== "open" || step.kind !== "run"));
  if (!next) throw new MusterError("wrong-run-state", `${id} has no step of ${name} left to skip`);
  return { step: next.index };
}

function conclude(job: Job): ReturnType<Policy["conclude"]> {
  const broken = listInState(job, "broken");
  const parts = Object.entries({
    // The account of the hosts follows the verdict.
    "done in order": listInState(job, "done").filter(isRun),
    skipped: listInState(job, "skipped"),
    "not done": broken,
  }).flatMap(([title, steps]) => (steps.length > 0 ? `${title}: ${nameSteps(steps)}` : []));
  return [broken.length > 0 ? "failed" : "done", capitalize(parts.join("; ") || "nothing was left to stop")];
}

const nameSteps = (steps: readonly JobStep[]): string => steps.map(nameStep).join(", ");
