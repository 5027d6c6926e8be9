import type { Plan } from "../../controller/cluster/plan/plan-types.ts";

/** The nodes that a roll would take, in their order. Empty if it is refused. */
export const listPlannedTurns = ({ phases, refused }: Pick<Plan, "phases" | "refused">): string[] =>
  refused.length > 0 ? [] : [...new Set(phases.flatMap(({ turn }) => turn ?? []))];
