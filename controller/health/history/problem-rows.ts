/**
 * Follows problems from one view of the fleet to the next. A row is one problem of the subjects that got it together, so a host that has
 * been dead for a week does not hide the one that failed last night. A problem ends only when Muster could have seen it. Pure.
 */
import { listed } from "../../cluster/run/model/truncate-evidence.ts";
import type { ProblemCode } from "../problems.ts";
import {
  changeEvent,
  createEvent,
  FOLD_MS,
  type HistoryEvent,
  isWithin,
  MAX_SUBJECTS,
  splitSubjects,
  TOGETHER_MS,
  toLine,
  toProblemKey,
} from "./event.ts";
import type { FleetView, ViewedNode, ViewedProblem } from "./fleet-view.ts";

/** After this long, which covers three idle heartbeats, a controller that has taken over has heard every live agent. */
export const AGENTS_HEARD_MS = 100_000;
/** Within this time after a takeover or a job, the slow probes of health have been asked again, also in a large fleet. */
export const RECHECKED_MS = 3 * 60_000;

/** The journal alone tells whether these problems exist. */
const OF_JOURNAL: ReadonlySet<string> = new Set<ProblemCode>(["run-paused", "order-paused", "approval-waiting"]);
/** These problems can be seen only on a node whose state is known. For all others it is enough that the node's agent reports. */
const OF_DATABASE: ReadonlySet<string> = new Set<ProblemCode>([
  "two-leaders",
  "not-serving",
  "cluster-stopped",
  "node-differs",
  "unhealthy",
  "would-not-start",
  "versions-mixed",
  "site-differs",
  "binding-disputed",
  "member-undeclared",
  "layout-differs",
]);
/** These problems come from a product's rules, which are checked only while the cluster serves and no job works on it. */
const OF_RULES: ReadonlySet<string> = new Set<ProblemCode>(["unhealthy", "would-not-start", "health-unknown"]);
const HEALTH_UNKNOWN: ProblemCode = "health-unknown";
const LOGIN_REFUSED: ProblemCode = "login-refused";
const NOT_SERVING: ProblemCode = "not-serving";

/** Matches an age in a message. It is removed, because it would be wrong by the time that somebody reads it. */
const AGE = / \(last heard [^()]{1,40} ago\)/g;

interface Row {
  event: HistoryEvent;
  /** Whether this controller has seen the problem since it began to watch, and since its rule was last unchecked. */
  isConfirmed: boolean;
  /** When an unconfirmed problem was first missing although its subjects were visible. */
  missingSince: Pick<FleetView, "wallMs" | "watchedMs"> | null;
}

export class ProblemRows {
  /** The open rows, and those that have ended lately, by key. */
  readonly #rows = new Map<string, Row[]>();
  readonly #createId: () => string;
  #watchedMs = 0;

  constructor(stored: readonly HistoryEvent[], createId: () => string) {
    this.#createId = createId;
    for (const [key, events] of Map.groupBy(stored, (event) => event.key))
      this.#rows.set(
        key,
        events.map((event) => ({ event, isConfirmed: false, missingSince: null })),
      );
  }

  /** Returns the rows that are new or have changed. */
  update(view: FleetView): HistoryEvent[] {
    const before = new Set(this.#listRows().map(({ event }) => event));
    if (view.watchedMs < this.#watchedMs)
      for (const row of this.#listRows()) [row.isConfirmed, row.missingSince] = [false, null];
    this.#watchedMs = view.watchedMs;
    const present = Map.groupBy(view.problems, ({ cluster, reason, name }) => toProblemKey(cluster, reason, name));
    for (const key of new Set([...this.#rows.keys(), ...present.keys()])) {
      const rows = (this.#rows.get(key) ?? []).filter(
        ({ event }) => event.isOpen || isWithin(FOLD_MS, event.changedMs, view.wallMs),
      );
      const problems = present.get(key) ?? [];
      const subjects = new Set(problems.flatMap((problem) => problem.subjects.map(toLine)));
      const [problem] = problems;
      if (problem && isTrusted(problem, view)) this.#begin(key, rows, { ...problem, subjects: [...subjects] }, view);
      for (const row of rows) if (row.event.isOpen) follow(row, problem ? subjects : null, view);
      if (rows.length > 0) this.#rows.set(key, rows);
      else this.#rows.delete(key);
    }
    return this.#listRows().flatMap(({ event }) => (before.has(event) ? [] : event));
  }

  #listRows(): Row[] {
    return [...this.#rows.values()].flat();
  }

  /** Gives a row to each subject that no open row has: the subject's earlier row, the row of the other subjects, or a new one. */
  #begin(key: string, rows: Row[], problem: ViewedProblem, { wallMs }: FleetView): void {
    const open = rows.filter(({ event }) => event.isOpen);
    const covered = new Set(open.flatMap(({ event }) => listAffected(event)));
    const fresh = new Set(problem.subjects.filter((subject) => !covered.has(subject)));
    if (fresh.size === 0 && open.length > 0) return;
    const isFirst = rows.length === 0;
    for (const row of rows) {
      const { event } = row;
      const returned = new Set(event.subjects.filter((subject) => fresh.delete(subject)));
      const isSameProblem = problem.subjects.length + event.subjects.length === 0;
      if (returned.size > 0 || isSameProblem) row.event = reopen(event, returned, wallMs);
    }
    const hasOpenRow = rows.some(({ event }) => event.isOpen);
    if (fresh.size === 0 && hasOpenRow) return;
    const growing = rows.find(({ event }) => canTake(event, fresh.size, wallMs));
    if (growing) {
      const subjects = [...growing.event.subjects, ...fresh];
      const isAlone = rows.every((row) => row === growing || !row.event.isOpen);
      growing.event = { ...growing.event, subjects, text: describe(problem, isAlone ? [] : subjects) };
      return;
    }
    const beganMs = isFirst && problem.sinceMs > 0 ? Math.min(problem.sinceMs, wallMs) : wallMs;
    for (const subjects of fresh.size > 0 ? splitSubjects([...fresh]) : [[]]) {
      const event = createEvent(beganMs, {
        ...{ id: this.#createId(), kind: "problem", key, code: problem.reason, name: problem.name },
        ...{ isOpen: true, state: "open", openedMs: beganMs, subjects },
        severity: problem.severity === "critical" ? "critical" : "warning",
        clusters: problem.cluster === "" ? [] : [problem.cluster],
        text: describe(problem, subjects.length < problem.subjects.length ? subjects : []),
      });
      rows.push({ event, isConfirmed: true, missingSince: null });
    }
  }
}

const listAffected = ({ subjects, recovered }: HistoryEvent): readonly string[] =>
  recovered.length === 0 ? subjects : subjects.filter((subject) => !recovered.includes(subject));

/** Returns the text of a row. `only` has the row's subjects if the message is about others too, and is otherwise empty. */
const describe = ({ message }: ViewedProblem, only: readonly string[]): string =>
  toLine(only.length > 0 ? `About ${listed(only)}: ${message}` : message).replaceAll(AGE, "");

function canTake({ isOpen, subjects, beganMs }: HistoryEvent, more: number, wallMs: number): boolean {
  const isGrowing = subjects.length === 0 || isWithin(TOGETHER_MS, beganMs, wallMs);
  return isOpen && isGrowing && subjects.length + more <= MAX_SUBJECTS;
}

function reopen(event: HistoryEvent, returned: ReadonlySet<string>, wallMs: number): HistoryEvent {
  return changeEvent(event, wallMs, {
    ...{ isOpen: true, state: "open", count: event.count + 1 },
    openedMs: event.isOpen ? event.openedMs : wallMs,
    recovered: (event.isOpen ? event.recovered : event.subjects).filter((subject) => !returned.has(subject)),
  });
}

/**
 * Whether a problem may be recorded yet. A controller that has taken over sees a node as unknown until it has heard its agent, and that is
 * no event.
 */
function isTrusted({ cluster, reason }: ViewedProblem, view: FleetView): boolean {
  if (view.watchedMs >= AGENTS_HEARD_MS || OF_JOURNAL.has(reason)) return true;
  if (cluster === "") return reason.startsWith("ups-");
  return reason !== HEALTH_UNKNOWN && view.clusters.get(cluster)?.nodes.every(({ isUnknown }) => !isUnknown) === true;
}

/**
 * Notes which subjects of an open row have recovered, and ends the row with the last. `present` has the problem's present subjects, and is
 * null if the problem is not in the view.
 */
function follow(row: Row, present: ReadonlySet<string> | null, view: FleetView): void {
  const { event } = row;
  const { wallMs, watchedMs } = view;
  const end = (state: string, atMs: number): void => {
    row.event = changeEvent(event, atMs, { isOpen: false, state, recovered: [] });
    row.missingSince = null;
  };
  const affected = listAffected(event);
  const missing = present?.size === 0 ? [] : affected.filter((subject) => !present?.has(subject));
  const isPresent = present !== null && (affected.length === 0 || missing.length < affected.length);
  const recovered = missing.length > 0 ? listVisible(event, missing, view) : [];
  if (isPresent) {
    [row.isConfirmed, row.missingSince] = [true, null];
    if (recovered.length > 0 && watchedMs >= AGENTS_HEARD_MS)
      row.event = { ...event, recovered: [...event.recovered, ...recovered] };
  } else if (!present && view.isRemoved(event.clusters[0] ?? "")) {
    end("removed", wallMs);
  } else if (recovered.length < missing.length || isUnchecked(event, view)) {
    row.missingSince = null;
    row.isConfirmed &&= !OF_RULES.has(event.code);
  } else {
    const since = row.missingSince ?? { wallMs, watchedMs };
    row.missingSince = since;
    if (row.isConfirmed || OF_JOURNAL.has(event.code) || watchedMs - since.watchedMs >= RECHECKED_MS)
      end("ended", since.wallMs);
  }
}

const hides = ({ code }: HistoryEvent, { isUnknown, isSilent }: ViewedNode): boolean =>
  !OF_JOURNAL.has(code) && (OF_DATABASE.has(code) ? isUnknown : isSilent);

/** The subjects on which the problem would be seen if they still had it. */
function listVisible(event: HistoryEvent, subjects: readonly string[], { clusters }: FleetView): string[] {
  const nodes = clusters.get(event.clusters[0] ?? "")?.nodes ?? [];
  const hidden = new Set(nodes.flatMap((node) => (hides(event, node) ? [node.name, node.host] : [])));
  return subjects.filter((subject) => !hidden.has(subject));
}

/** Whether the status would leave the problem out even if it still existed. */
function isUnchecked(event: HistoryEvent, { clusters, problems }: FleetView): boolean {
  const [name = ""] = event.clusters;
  const cluster = clusters.get(name);
  if (!cluster) return false;
  const { nodes, serving, isInJob } = cluster;
  if (nodes.every((node) => hides(event, node))) return true;
  const mayBeDown = serving === "unknown" && nodes.some(({ isUnknown }) => isUnknown);
  if (event.code === NOT_SERVING) return mayBeDown;
  if (!OF_RULES.has(event.code)) return false;
  const isCause = ({ cluster: about, reason, subjects }: ViewedProblem): boolean =>
    about === name && (reason === LOGIN_REFUSED || (reason === HEALTH_UNKNOWN && subjects.includes(event.name)));
  return isInJob || serving === "no" || mayBeDown || problems.some(isCause);
}
