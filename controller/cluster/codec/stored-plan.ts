/**
 * Converts between a plan and its stored form in the journal, where the kind of a phase follows from several fields. A stored plan may lack
 * optional fields. Pure.
 */

import type { HookPoint } from "../../../shared/tasks.ts";
import { isAuxiliary, issuesCommands } from "../plan/phase-kinds.ts";
import { findHookKind, readWrittenKind } from "../plan/phases/written-kind.ts";
import type { CommonPhase, PhaseKind, Plan, PlannedPhase } from "../plan/plan-types.ts";
import type { TaskChanges } from "../plan/unfinished/changes.ts";
import { beginAttempt, openChange, UNKNOWN_ATTEMPT, UNKNOWN_CHANGE } from "../plan/unfinished/update-changes.ts";

export interface StoredPlan extends Omit<Plan, "phases"> {
  readonly phases: readonly StoredPhase[];
  readonly taskRecords?: Readonly<Record<string, Readonly<Record<string, StoredTaskCell>>>>;
}

/** A phase as the journal stores it. The phase of a task or a soak also has the fields of its kind. */
export interface StoredPhase extends CommonPhase {
  /** Whether the phase issues commands (`act`) or not (`check`). A stored phase may lack this field. */
  readonly kind?: "check" | "act";
  /** Set if the phase runs a hook or a task. */
  readonly hook?: true;
}

export const encodePlan = (plan: Plan): StoredPlan => ({ ...plan, phases: plan.phases.map(encodePhase) });

export function encodePhase(phase: PlannedPhase): StoredPhase {
  const kind = issuesCommands(phase) ? "act" : "check";
  if (!isAuxiliary(phase)) return { ...phase, kind };
  return replaceFields(phase, { action: { action: phase.action, kind }, kind: { hook: true } }) as StoredPhase;
}

export function decodePlan({ taskRecords, ...plan }: StoredPlan): Plan {
  const phases = plan.phases.map(decodePhase);
  return {
    ...plan,
    phases: phases.some(({ turn }) => turn !== undefined) ? phases : markOlderTurns(phases),
    ...(taskRecords && { inferredChanges: decodeTaskCells(taskRecords) }),
  };
}

export function decodePhase(stored: StoredPhase): PlannedPhase {
  const kind = readStoredKind(stored);
  return (stored.hook ? replaceFields(stored, { kind: {}, hook: { kind } }) : { ...stored, kind }) as PlannedPhase;
}

function readStoredKind(stored: StoredPhase): PhaseKind {
  if ("task" in stored) return "task";
  if ("soakMs" in stored) return "soak";
  const kind = readWrittenKind(stored.action);
  return stored.hook ? findHookKind(kind) : kind;
}

/** Replaces named fields with other fields. It keeps their order, so that a phase that was read is written again with the same bytes. */
const replaceFields = (phase: object, replacements: Readonly<Record<string, object>>): object =>
  Object.assign({}, ...Object.entries(phase).map(([name, value]) => replacements[name] ?? { [name]: value }));

/** Sets `turn` in the phases of a stored plan that names no turns. A node's turn is the last series of phases that are named after it. */
function markOlderTurns(phases: readonly PlannedPhase[]): PlannedPhase[] {
  const found = new Set<string>();
  let following: string | undefined;
  const marked = phases.toReversed().map((phase) => {
    const [node = ""] = [...phase.nodes, ...phase.already];
    const isOwn = phase.part === "roll" && phase.name.includes(`, ${node}`) && (node === following || !found.has(node));
    following = isOwn ? node : undefined;
    if (!isOwn) return phase;
    found.add(node);
    return { ...phase, turn: node };
  });
  return marked.reverse();
}

/** The result of one task on one node, in a stored plan that has `taskRecords`. */
interface StoredTaskCell {
  readonly job: string;
  readonly is: "done" | "failed" | "undone" | "undo-failed";
  readonly moment: HookPoint;
  readonly isOnce: boolean;
  readonly hasUndo: boolean;
}

function decodeTaskCells(taskRecords: NonNullable<StoredPlan["taskRecords"]>): TaskChanges {
  let changes: TaskChanges = [];
  for (const [task, cells] of Object.entries(taskRecords))
    for (const [node, { job, is, moment, isOnce, hasUndo }] of Object.entries(cells)) {
      const result = is === "done" || is === "undone" ? "done" : "failed";
      const isUndo = is === "undone" || is === "undo-failed";
      changes = openChange(changes, {
        ...UNKNOWN_CHANGE,
        job,
        run: "",
        task,
        moment,
        scope: isOnce ? "cluster" : "node",
      });
      changes = beginAttempt(changes, job, task, node, { ...UNKNOWN_ATTEMPT, result, isUndo, hasUndo });
    }
  return changes;
}
