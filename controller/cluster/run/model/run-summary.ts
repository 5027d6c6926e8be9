/** Writes the verdict of a run, which says what a person can rely on now. */

import { formatChange } from "../../../../shared/advice/format-request.ts";
import { goalOf } from "../../../../shared/definition/goals.ts";
import type { Definition } from "../../../../shared/definition/schema.ts";
import { inTwoUnits } from "../../../../shared/duration-text.ts";
import { formatCount } from "../../../../shared/text.ts";
import { isVerified } from "../../../../shared/wire/step-states.ts";
import { isStanding } from "../../approvals/approval.ts";
import { takesDown } from "../../plan/checks/stop-checks.ts";
import { halfOf } from "../../plan/drain/roll-halves.ts";
import { type PowerBlocker, SAFE_TO_POWER_OFF, warnOfBlockers } from "../../plan/hosts-down/host-power.ts";
import { isAuxiliary, issuesCommands, runsAction } from "../../plan/phase-kinds.ts";
import { isHandOver } from "../../plan/phases/turns.ts";
import { listPending } from "./evolve-manual.ts";
import { summarizeManual } from "./manual-summary.ts";
import { isCausedBy } from "./pause-reasons.ts";
import { findQuotedError } from "./quoted-error.ts";
import { repeatHalf } from "./related-requests.ts";
import type { Run, RunPhase, Step } from "./run.ts";
import { AUTOSTART_ACTOR, currentPhase } from "./run.ts";
import { summarizeTasks } from "./run-tasks.ts";
import { listRunTurns } from "./run-turns.ts";
import { skippedIn } from "./skipped-nodes.ts";
import { shortList } from "./truncate-evidence.ts";
import { toRows, type VerdictRow } from "./verdict-rows.ts";

/** Whether the newest observations show a node in a condition. Null if that is unknown. */
type Shows = (node: string, condition: string) => boolean | null;

export function summaryOf(
  run: Run,
  definition: Definition,
  how: "done" | "failed" | "aborted",
  shows: Shows = () => null,
  leaders: readonly string[] = [],
  powerObstacles?: readonly PowerBlocker[],
): VerdictRow[] {
  const hasStopped = run.phases.at(-1)?.plan.part === "stop";
  const opening =
    how === "done"
      ? toRows("", [hasStopped ? summarizeStop(run, powerObstacles) : reached(run)])
      : summarizeUnfinished(run, definition, how, shows);
  const notes = [
    ...leaders,
    ...(how === "done" ? describeWriteGap(run, definition) : []),
    ...remarked(run),
    ...Object.entries(run.trials).flatMap(([node, trial]) =>
      trial.is === "waived" && !trial.wasSoaked ? `The trial of ${node} was waived by ${trial.who}` : [],
    ),
    ...describeUnchecked(run),
    ...listStillDrained(run),
    ...summarizeManual(run, definition),
  ];
  const tasks = summarizeTasks(run).map((text) => text.replace(/^Task /, ""));
  return [...opening, ...toRows("Task", tasks), ...toRows("Note", notes)];
}

/** One line for all checks that could not run after a change, such as those that need a running server. */
function describeUnchecked({ uncheckedAfterChange: unchecked = [] }: Run): string[] {
  const list = (field: "rule" | "node"): string[] => [...new Set(unchecked.map((one) => one[field]))];
  const checks = formatCount(list("rule").length, "check");
  return unchecked.length > 0
    ? [`${checks} could not be made on ${shortList(list("node"))} after the change; the log says why`]
    : [];
}

function summarizeUnfinished(run: Run, definition: Definition, how: "failed" | "aborted", shows: Shows): VerdictRow[] {
  const { status, plan } = run;
  const isInterrupted = status.is === "aborting" && status.who === AUTOSTART_ACTOR && !isStanding(run.approval);
  const headline = isInterrupted
    ? `Interrupted: ${status.reason}`
    : `${how === "aborted" ? "Aborted" : "Failed"}: ${nameCulprit(run) || `the ${plan.verb} is unfinished`}`;
  // After a reboot, what the run had seen of the nodes is no longer true.
  const nodes = isInterrupted ? [] : [stands(run, definition, shows)];
  return [...toRows("", [headline]), ...describeProgress(run), ...toRows("Nodes", nodes)];
}

/** Returns the rows that say what is done and what is left: by turns, or by phases for a restart and for a run without turns. */
function describeProgress(run: Run): VerdictRow[] {
  const turns = run.plan.verb === "restart" ? [] : listRunTurns(run);
  const phases = run.phases.filter(({ plan, isRetired }) => issuesCommands(plan) && !isRetired);
  const describe = (isDone: boolean): string[] => {
    const nodes = turns.flatMap((turn) => (turn.isFinished === isDone ? turn.nodes : []));
    if (turns.length > 0) return nodes.length > 0 ? [`the ${run.plan.verb} of ${shortList(nodes)}`] : [];
    const own = phases.filter(({ state }) => (state === "done") === isDone).map(({ plan }) => `"${plan.name}"`);
    if (own.length < 2) return own;
    return [`${own.length} phases, ${isDone ? `up to ${own.at(-1)}` : `from ${own[0]}`}`];
  };
  return [...toRows("Done", describe(true)), ...toRows("Left", describe(false))];
}

/**
 * Says how long writes may have paused, measured from the command that takes the lead away until Muster saw its result. Clients may have
 * been served sooner. Says nothing if the run has paused, because clients may have been served throughout the pause.
 */
function describeWriteGap({ phases, plan, bound, pauses }: Run, definition: Definition): string[] {
  if (plan.mode === "manual" || pauses > 0 || Object.keys(bound).length === 0) return [];
  const issued = phases.filter(({ issuedAtMs }) => issuedAtMs !== undefined);
  const measure = (from?: RunPhase, to?: RunPhase): number[] =>
    from?.issuedAtMs && to?.endedAtMs ? [to.endedAtMs - from.issuedAtMs] : [];
  const gaps = [
    ...issued.flatMap((phase) => (isHandOver(definition, phase.plan) ? measure(phase, phase) : [])),
    ...measure(
      issued.find((phase) => phase.plan.part === "stop" && takesDown(definition, phase.plan)),
      phases.findLast((phase) => phase.plan.part === "start"),
    ),
  ];
  if (gaps.length === 0 || gaps.some((ms) => ms < 0)) return [];
  const seconds = Math.max(1, Math.ceil(gaps.reduce((sum, ms) => sum + ms) / 1000));
  return [`Writes may have paused for ${inTwoUnits(seconds * 1000)}`];
}

function listStillDrained({ debts }: Run): string[] {
  const drained = debts.flatMap(({ proxy }) => (proxy ? [proxy] : []));
  return [...Map.groupBy(drained, ({ name }) => name)].map(
    ([name, own]) => `Drained in ${name} until a run sees them up: ${own.map(({ server }) => server).join(", ")}`,
  );
}

export const listUnverified = (run: Run, { skipped, unverified } = count(run)): string[] => [
  ...new Set([...skipped, ...unverified, ...run.plan.without]),
];

/** Lists the nodes that an ended run did not see reach their goal. Empty while the run is open. */
export function listUnreached(run: Run): string[] {
  if (run.status.is !== "ended") return [];
  const isOwn = (node: string): boolean => !halfOf(run) || run.options?.nodes?.includes(node) === true;
  const left = run.phases.flatMap(({ state, plan, steps }) =>
    state === "done" ? [] : plan.nodes.filter((node) => !isVerified({ state: steps.get(node)?.is ?? "" })),
  );
  return [...new Set([...listUnverified(run), ...left])].filter(isOwn);
}

function reached(run: Run): string {
  const counts = count(run);
  const left = listUnverified(run, counts);
  const last = run.phases.at(-1)?.plan.part;
  if (run.manual?.disagreements.length) return `NOT VERIFIED on ${left.join(", ")}, ${timeOf(run)}`;
  if (halfOf(run)) return summarizeHalf(run, counts);
  if (last === "roll") return rolled(run, counts.reached, left);
  return left.length === 0
    ? `UP: every node was seen up, ${counts.reached.size}/${run.cluster.nodes.length} nodes${wholeSeen(run)}, ${timeOf(run)}`
    : `UP without ${left.join(", ")}, which this run did not verify, ${timeOf(run)}`;
}

/** Returns the headline of a finished stop. `blockers` is undefined if the hosts were not evaluated. */
function summarizeStop(run: Run, blockers: readonly PowerBlocker[] | undefined): string {
  const counts = count(run);
  const left = listUnverified(run, counts);
  const others = blockers?.filter(({ rule, cluster }) => rule !== "not-stopped" || cluster !== run.cluster.name) ?? [];
  const warning = others.length > 0 ? `. ${warnOfBlockers(others)}` : "";
  if (left.length > 0)
    return `NOT VERIFIED on ${left.join(", ")}: check there before you power off; ${hosts(run, counts.reached)} were seen stopped, ${timeOf(run)}${warning}`;
  if (warning) return `Stopped, ${timeOf(run)}${warning}`;
  const where = `on ${hosts(run, counts.reached)}, ${timeOf(run)}`;
  return blockers?.length === 0 ? `${SAFE_TO_POWER_OFF}: every node was seen stopped ${where}` : `Stopped ${where}`;
}

/** The pause that the abort answered, if a node's command or its server caused it. */
function findFailure(run: Run): Extract<Run["status"], { is: "paused" }> | undefined {
  const pause = run.status.is === "aborting" ? run.status.pause : undefined;
  return pause?.node && isCausedBy(pause, "node") ? pause : undefined;
}

/**
 * Says which node has failed and why, or returns "" if none has. It leaves out the pause's advice, which is about a run that is still open.
 */
function nameCulprit(run: Run): string {
  const pause = findFailure(run);
  if (!pause) return "";
  const quote = findQuotedError({ ...run, status: pause })?.quote ?? "";
  return `${pause.reason.split(". ")[0]}${quote}`;
}

/** What the last check observed of the whole cluster, if one node reports it. */
function wholeSeen(run: Run): string {
  const last = run.phases.at(-1);
  const [step, ...others] = [...(last?.steps.values() ?? [])];
  if (!last || issuesCommands(last.plan) || last.plan.until === null || others.length > 0) return "";
  return step?.is === "seen" ? `; ${step.evidence}` : "";
}

/** Joins the remarks of the conditions that were met, for example that a node was stopped by force. */
function remarked(run: Run): string[] {
  const all = run.phases.flatMap(({ steps }) =>
    [...steps].flatMap(([node, step]) =>
      step.is === "seen" ? (step.remarks ?? []).map((remark) => `${node} ${remark}`) : [],
    ),
  );
  return all.length === 0 ? [] : [[...new Set(all)].join("; ")];
}

function summarizeHalf(run: Run, { skipped }: Counts): string {
  if (skipped.length > 0)
    return `NOT VERIFIED on ${skipped.join(", ")}: the host counts as down. Check again with: ${formatChange(repeatHalf(run))}`;
  const word = run.plan.verb === "drain" ? "DRAINED" : "RETURNED";
  return `${word}: ${run.options?.nodes?.join(", ")}, verified at ${timeOf(run)}`;
}

/** Returns the headline of a finished run that goes node by node. Each node is where its last step brought it. */
function rolled(run: Run, reached: ReadonlySet<string>, left: readonly string[]): string {
  if (run.options?.ifNeeded && reached.size + left.length === 0) return `DONE: no command needed, ${timeOf(run)}`;
  if (reached.size === 0 && left.length > 0) return `NOT VERIFIED on ${left.join(", ")}, ${timeOf(run)}`;
  const rest = left.length === 0 ? "" : `; not verified: ${left.join(", ")}`;
  if (run.plan.verb !== "roll") return `DONE: ${shortList([...reached])} verified: ${goal(run)}${rest}, ${timeOf(run)}`;
  const all = run.cluster.nodes.length;
  const nodes = reached.size === 1 ? [...reached].join() : `${reached.size} of ${all} nodes`;
  const seconds = Math.max(1, Math.round((run.lastAtMs - run.startedAtMs) / 1000));
  return `DONE: restarted ${nodes} in ${inTwoUnits(seconds * 1000)}${rest}`;
}

/** Returns the condition that the run's nodes have reached, as worded by the last gate. */
const goal = (run: Run) =>
  run.phases.findLast(({ plan }) => !isAuxiliary(plan))?.plan.gate.condition || "every node seen stopped";

function hosts(run: Run, reached: ReadonlySet<string>): string {
  const all = new Set(run.cluster.nodes.map(({ host }) => host));
  const missed = new Set(run.cluster.nodes.filter(({ name }) => !reached.has(name)).map(({ host }) => host));
  return `${all.size - missed.size}/${all.size} hosts`;
}

/** Formats the time of the run's last observation. Nothing is known about any later time. */
const timeOf = (run: Run) => `${new Date(run.lastAtMs).toISOString().slice(11, 19)}Z`;

interface Counts {
  readonly reached: ReadonlySet<string>;
  readonly skipped: readonly string[];
  /** Nodes that got a command and were not verified, because enough others were. */
  readonly unverified: readonly string[];
}

function count(run: Run): Counts {
  // A check of each node's own condition also verifies it.
  const telling = run.phases.filter((p) => issuesCommands(p.plan) || p.plan.until !== null);
  const steps = telling.flatMap((phase) => [...phase.steps]);
  const own = telling.filter((phase) => !isAuxiliary(phase.plan)).flatMap((phase) => [...phase.steps]);
  // Being in a load balancer or not says nothing about the node's own state.
  const reached = new Set(own.filter(([, step]) => step.is === "seen" || step.is === "already").map(([node]) => node));
  const skipped = skippedIn(run);
  const overruled = run.manual?.disagreements.map(({ node }) => node) ?? [];
  for (const node of [...skipped, ...overruled]) reached.delete(node);
  const ended = new Set(steps.filter(([, step]) => step.is === "ended").map(([node]) => node));
  return { reached, skipped, unverified: [...ended, ...overruled].filter((node) => !reached.has(node)) };
}

/** The state of each node after an abort, from the last phase that reached it. */
function readReachedStates(run: Run, definition: Definition, shows: Shows): Map<string, string> {
  const states = new Map<string, string>();
  for (const phase of run.phases.filter((p) => runsAction(p.plan))) {
    for (const node of [...phase.plan.nodes, ...phase.plan.already]) {
      const known = states.get(node);
      // After the hook that returns it to the load balancer, the node is still where its own phase brought it.
      if (isAuxiliary(phase.plan) && known !== undefined && known !== "not touched") continue;
      const [step, { until }] = [phase.steps.get(node), phase.plan];
      const isThere = step?.is === "ended" && until !== null && phase.plan.mode !== "serial" && shows(node, until);
      const hasLeft =
        step !== undefined && isVerified({ state: step.is }) && until !== null && shows(node, until) === false;
      const state = isThere ? bare(definition, until) : stateAfter(phase, step, definition);
      states.set(node, hasLeft ? `no longer ${state}` : (state ?? known ?? "not touched"));
    }
  }
  return states;
}

function stands(run: Run, definition: Definition, shows: Shows): string {
  const states = readReachedStates(run, definition, shows);
  for (const [node, state] of states)
    if (state === "not touched" && run.issued.has(node)) states.set(node, "prepared, but not stopped");
  // A turn may end with a command that has no goal, and the nodes of a group with different ones.
  for (const { nodes, phases } of listRunTurns(run))
    if (
      (nodes.length > 1 || run.plan.verb === "roll") &&
      phases.every(({ state, plan }) => state === "done" || plan.kind === "soak")
    )
      for (const node of nodes) states.set(node, "up");
  const stopped = goalOf(definition, "stop");
  // A node may have gone down since its turn.
  for (const [node, state] of states)
    if (state === "up" && stopped && shows(node, stopped)) states.set(node, "stopped");
  for (const { command } of listPending(run)) states.set(command.node, "not verified after the command that was shown");
  const failure = findFailure(run);
  const failed = new Set(Object.entries(run.trials).flatMap(([node, { is }]) => (is === "failed" ? node : [])));
  if (failure?.node && failure.rule === "hopeless") failed.add(failure.node);
  // If a task has failed, the headline says so, and the node's server may be in any state.
  if (currentPhase(run)?.phase.plan.kind !== "task") for (const node of failed) states.set(node, "failed");
  for (const node of skippedIn(run)) states.set(node, "skipped");
  const groups = Map.groupBy(states, ([, state]) => state);
  return (
    [...groups].map(([state, nodes]) => `${nodes.map(([node]) => node).join(", ")} ${state}`).join("; ") ||
    "see muster status"
  );
}

function stateAfter(phase: RunPhase, step: Step | undefined, definition: Definition): string | null {
  switch (step?.is) {
    case undefined:
    case "ahead":
      return null;
    case "open":
    case "overruled":
      return "not verified";
    case "ended": {
      const wentWell = step.ended.outcome === "exited" && step.ended.code === 0;
      return `not verified${wentWell ? ", and its work may still be in progress" : ""}`;
    }
    case "already":
    case "seen":
      return phase.plan.until === null ? null : bare(definition, phase.plan.until);
    case "skipped":
      return "skipped";
  }
}

/** Names the state of a condition without the node, which the caller puts before it: "LAT stopped" in "l-1 LAT stopped". */
function bare(definition: Definition, until: string): string {
  const { of, state = until } = definition.conditions[until] ?? {};
  return of === undefined ? state : `${of} ${state}`;
}
