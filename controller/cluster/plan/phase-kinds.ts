/** What each kind of phase is. A new kind does not compile without its row. Pure. */

import type { PhaseKind, PlannedPhase } from "./plan-types.ts";
import type { PlannedTask } from "./tasks/task-types.ts";

interface PhaseTraits {
  /** Otherwise it only observes. */
  readonly issuesCommands: boolean;
  /** It accompanies another phase, and says nothing about the state of the node itself. */
  readonly isAuxiliary: boolean;
  /** It belongs to the procedure. Otherwise an option has added it. */
  readonly isOwn: boolean;
  /** How many of its steps may be in progress, if it is parallel or only observes. */
  readonly mostActive: number;
}

const ALL = Number.POSITIVE_INFINITY;
/** Each answer makes room for the next node. A decision about all of thousands would be repeated for every few answers. */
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

/** Whether its commands are an action of the definition. */
export const runsAction = (phase: OfKind): boolean => issuesCommands(phase) && isOwnPhase(phase);

export const findTask = (phase: PlannedPhase | undefined): PlannedTask | undefined =>
  phase?.kind === "task" ? phase.task : undefined;

/** How many of a phase's unfinished steps are in progress. Checks change nothing, so their nodes are checked in parallel. */
export function countActive(phase: PlannedPhase): number {
  if (phase.kind === "task" && phase.atOnce) return phase.atOnce;
  return phase.mode === "serial" && issuesCommands(phase) ? 1 : PHASE_KINDS[phase.kind].mostActive;
}
