/** Puts the phases of tasks between those of a procedure. Pure. */
import type { Definition } from "../../../../shared/definition/schema.ts";
import { formatTaskAction, type HookPoint, nameTask } from "../../../../shared/tasks.ts";
import { capitalize } from "../../../../shared/text.ts";
import type { Verb } from "../../../../shared/verbs.ts";
import { takesDown } from "../checks/stop-checks.ts";
import { isRollHalf } from "../drain/roll-halves.ts";
import { goalOf } from "../node-states.ts";
import { issuesCommands } from "../phase-kinds.ts";
import type { PlannedPhase, TaskPhase } from "../plan-types.ts";
import { listTaskNodes, narrowTask } from "./requested-tasks.ts";
import type { PlannedTask } from "./task-types.ts";

const WHY: Readonly<Record<HookPoint, string>> = {
  before: "if it fails, the stop does not begin",
  whileDown: "the node is seen stopped before and after it",
  byTask: "it restarts the nodes in an order of its own",
  after: "the node is back",
};
const BACK_WITHIN_MS = 15 * 60_000;
const PLAIN = { on: "all", mode: "serial", staggerMs: 0, already: [], remembers: null } as const;

/** The moment at which a task runs. An undo may run earlier than its task did, because it must precede the start that loads its result. */
export function findHookPoint({ moment: hookPoint, isUndo, isOnce, precedesTool }: PlannedTask): HookPoint {
  if (!isUndo || hookPoint === "whileDown" || hookPoint === "byTask") return hookPoint;
  return hookPoint === "after" || isOnce || precedesTool ? "before" : "whileDown";
}

export const listPhaseNodes = (phases: readonly PlannedPhase[]): Set<string> =>
  new Set(phases.flatMap((phase) => (issuesCommands(phase) ? [...phase.nodes, ...phase.already] : [])));

/** A place for a task: the gap before the phase at `index`. The task takes the part and the turn of `like`. */
interface Slot {
  readonly index: number;
  readonly like: Pick<PlannedPhase, "part" | "turn" | "group" | "isCanary">;
  /** The nodes that get the task here. If this is missing, any node may. */
  readonly nodes?: ReadonlySet<string>;
}

/**
 * Whether a task belongs in a run of this verb. A drain or stop has only the first half of a change, and a return or start only the second.
 * A start that resumes a job also catches up on the `whileDown` task for stopped nodes.
 */
export function isOfVerb(task: PlannedTask, verb: Verb, isResuming = false): boolean {
  const hookPoint = findHookPoint(task);
  if (verb === "start" && hookPoint === "whileDown") return isResuming;
  return !(hookPoint === "after" ? ["drain", "stop"] : ["return", "start"]).includes(verb);
}

export function insertTasks(
  definition: Definition,
  verb: Verb,
  phases: readonly PlannedPhase[],
  tasks: readonly PlannedTask[],
): PlannedPhase[] {
  const inserted = tasks.flatMap((task) => {
    const hookPoint = findHookPoint(task);
    if (hookPoint === "byTask") return [];
    const isOuter = hookPoint === "whileDown" ? verb === "start" : task.isOnce;
    const slots = isOuter ? findOuterSlot(phases, hookPoint) : findSlots(definition, phases, hookPoint, task.isOnce);
    // A drain has no turn for a node that is already stopped, nor a return for one that is up.
    const idle = listTaskNodes(task).filter((node) => !slots.some(({ nodes }) => nodes?.has(node) ?? true));
    if (isRollHalf(verb))
      slots.push({ index: hookPoint === "before" ? 0 : phases.length, like: { part: "roll" }, nodes: new Set(idle) });
    const placed = new Set<string>();
    return slots.flatMap(({ index, like, nodes }) => {
      const phase = buildTaskPhase(
        narrowTask(task, (node) => nodes?.has(node) ?? true),
        like,
      );
      // A node that an earlier slot has covered, such as a canary in its turn, does not get the task again.
      const { already = [], left = [] } = Object.groupBy(phase.nodes, (node) =>
        placed.has(node) ? "already" : "left",
      );
      for (const node of left) placed.add(node);
      const rank = hookPoint === "before" ? 3 - Number(task.isOnce) : Number(task.isOnce && hookPoint === "after");
      return phase.nodes.length === 0 ? [] : { index, rank, phase: { ...phase, nodes: left, already } };
    });
  });
  // One gap may contain the end of a turn and the beginning of the next.
  const byIndex = Map.groupBy(
    inserted.toSorted((a, b) => a.rank - b.rank),
    ({ index }) => index,
  );
  const listBefore = (index: number): PlannedPhase[] => byIndex.get(index)?.map(({ phase }) => phase) ?? [];
  return [...phases.flatMap((phase, index) => [...listBefore(index), phase]), ...listBefore(phases.length)];
}

function findOuterSlot(phases: readonly PlannedPhase[], hookPoint: HookPoint): Slot[] {
  const first = phases.findIndex((phase) => issuesCommands(phase) || phase.turn !== undefined);
  const beside = hookPoint === "after" ? phases.at(-1) : phases[first];
  if (!beside || first < 0) return [];
  return [
    {
      index: hookPoint === "after" ? phases.length : first,
      like: { part: beside.part, ...(beside.isCanary && { isCanary: true }) },
    },
  ];
}

/** Finds the places for a task: one in each turn, and one in the outage of a restart. */
function findSlots(
  definition: Definition,
  phases: readonly PlannedPhase[],
  hookPoint: HookPoint,
  isOnce: boolean,
): Slot[] {
  const own = [...phases.entries()].filter(
    ([, { part, turn, kind }]) => (part !== "roll" || turn !== undefined) && kind !== "soak" && kind !== "roll-call",
  );
  const stopped = goalOf(definition, "stop");
  const leavesStopped = (phase: PlannedPhase): boolean =>
    phase.part === "stop" ||
    phase.until === stopped ||
    (takesDown(definition, phase) && definition.actions[phase.action]?.goal === stopped);
  return [...Map.groupBy(own, ([, { turn }]) => turn)].flatMap(([turn, entries]): Slot[] => {
    const found =
      hookPoint === "before"
        ? entries[0]
        : entries.findLast(([, phase]) => hookPoint === "after" || leavesStopped(phase));
    if (!found || (isOnce && turn !== undefined)) return [];
    const nodes = turn !== undefined && { nodes: listPhaseNodes(entries.map(([, phase]) => phase)) };
    return [{ index: found[0] + Number(hookPoint !== "before"), like: found[1], ...nodes }];
  });
}

function buildTaskPhase(task: PlannedTask, { part, turn, group, isCanary }: Slot["like"]): TaskPhase {
  return {
    ...PLAIN,
    ...(turn !== undefined && { turn }),
    ...(group !== undefined && { group }),
    ...(isCanary && { isCanary }),
    name: `${isCanary ? "Canary: " : ""}${capitalize(nameTask(task))}${turn === undefined ? "" : `, ${turn}`}`,
    part,
    action: formatTaskAction(task),
    kind: "task",
    nodes: listTaskNodes(task),
    until: null,
    gate: { condition: "the command ends without an error", why: WHY[findHookPoint(task)], source: "" },
    withinMs: Math.max(...task.commands.map(({ withinMs }) => withinMs)),
    task,
  };
}

/** Replaces a restart's phases with a task that restarts the nodes itself. Only the roll call and the last checks remain. */
export function replaceByTask(
  definition: Definition,
  phases: readonly PlannedPhase[],
  task: PlannedTask,
): PlannedPhase[] {
  const until = goalOf(definition, "start");
  const gate = {
    condition: definition.conditions[until ?? ""]?.says ?? "",
    why: "the tool's exit code does not show that",
    source: "",
  };
  const nodes = [...listPhaseNodes(phases)];
  // The tool does not restore what an earlier run has switched off. That is left to the next start.
  const own = phases.filter(({ owing }) => owing === undefined);
  const lastChecks = own.slice(own.findLastIndex(issuesCommands) + 1).filter((phase) => phase.until !== until);
  return [
    ...phases.filter(({ kind }) => kind === "roll-call"),
    buildTaskPhase(task, { part: "stop" }),
    {
      ...PLAIN,
      name: "All nodes healthy",
      part: "start",
      action: "check-healthy",
      kind: "check",
      nodes,
      until,
      gate,
      withinMs: BACK_WITHIN_MS,
    },
    ...lastChecks,
  ];
}
