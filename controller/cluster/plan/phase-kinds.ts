/** The table of the traits of each kind of phase. A new kind does not compile without its row. Pure. */

import type { PhaseKind, PlannedPhase } from "./plan-types.ts";
import type { PlannedTask } from "./tasks/task-types.ts";

interface PhaseTraits {
  /** False if the phase only observes. */
  readonly issuesCommands: boolean;
  /** The phase accompanies another phase, and says nothing about the state of the node itself. */
  readonly isAuxiliary: boolean;
  /** True if the phase belongs to the procedure, false if an option has added it. */
  readonly isOwn: boolean;
  /** How many of the phase's steps may be in progress at once, if it is parallel or only observes. */
  readonly mostActive: number;
}

const ALL = Number.POSITIVE_INFINITY;
/**
 * How many nodes a roll call asks at once; each answer makes room for the next node. Without a limit, a decision about thousands of nodes
 * would be repeated for every few answers.
 */
const CALLED_AT_ONCE = 256;

// biome-ignore format: a table
const PHASE_KINDS: Readonly<Record<PhaseKind, PhaseTraits>> = {
  "roll-call":  { issuesCommands: false, isAuxiliary: false, isOwn: true,  mostActive: CALLED_AT_ONCE },
  check:        { issuesCommands: false, isAuxiliary: false, isOwn: true,  mostActive: ALL },
  action:       { issuesCommands: true,  isAuxiliary: false, isOwn: true,  mostActive: ALL },
  hook:         { issuesCommands: true,  isAuxiliary: true,  isOwn: true,  mostActive: ALL },
  "hook-check": { issuesCommands: false, isAuxiliary: true,  isOwn: true,  mostActive: ALL },
  task:         { issuesCommands: true,  isAuxiliary: true,  isOwn: false, mostActive: ALL },
  soak:         { issuesCommands: false, isAuxiliary: false, isOwn: false, mostActive: ALL },
};

type OfKind = Pick<PlannedPhase, "kind">;

export const issuesCommands = ({ kind }: OfKind): boolean => PHASE_KINDS[kind].issuesCommands;

export const isAuxiliary = (phase: OfKind | undefined): boolean =>
  phase !== undefined && PHASE_KINDS[phase.kind].isAuxiliary;

export const isOwnPhase = ({ kind }: OfKind): boolean => PHASE_KINDS[kind].isOwn;

/** Whether the phase's commands come from an action of the definition, and not from a task. */
export const runsAction = (phase: OfKind): boolean => issuesCommands(phase) && isOwnPhase(phase);

export const findTask = (phase: PlannedPhase | undefined): PlannedTask | undefined =>
  phase?.kind === "task" ? phase.task : undefined;

/** How many of a phase's unfinished steps are in progress. Checks change nothing, so their nodes are checked in parallel. */
export function countActive(phase: PlannedPhase): number {
  if (phase.kind === "task" && phase.atOnce) return phase.atOnce;
  return phase.mode === "serial" && issuesCommands(phase) ? 1 : PHASE_KINDS[phase.kind].mostActive;
}
