/** Plans an order: the sequence of clusters, and the plan of each. Changes nothing. */

import { createHash } from "node:crypto";
import { MusterError } from "../../../shared/errors.ts";
import type { Deadline } from "../../orders/deadline/deadline.ts";
import type { Forecast } from "../../orders/deadline/forecast.ts";
import type { HostOrderVerb } from "../../orders/hosts/host-scope.ts";
import { type Needs, unknownNeeds } from "../../orders/needs.ts";
import { ORDER_VERBS, type OrderVerb, type SequencedStep, sequenceClusters } from "../../orders/sequence.ts";
import { sequenceRoll } from "../../orders/windows/units.ts";
import type { Plan } from "../../plan/plan-types.ts";

export interface PlannedOrder {
  /** Digest of the steps and all plans: the same id means the same work. */
  readonly id: string;
  readonly verb: OrderVerb | HostOrderVerb | "roll";
  readonly steps: readonly SequencedStep[];
  /** One per cluster, in the order in which the steps begin. */
  readonly plans: readonly Plan[];
  readonly warnings: readonly string[];
  /** With a deadline: what is shown of it, and what the order records. */
  readonly forecast?: Forecast;
  readonly deadline?: Omit<Deadline, "atMs">;
}

/** A roll that waits for windows: one run for each node, so that it can rest between them. */
export function planRollOrder(plan: Plan): PlannedOrder {
  return { id: plan.id, verb: "roll", steps: sequenceRoll(plan), plans: [plan], warnings: [] };
}

/** Throws bad-input, needs-cycle, and planning errors. */
export async function planOrder(
  verb: string,
  names: readonly string[],
  needs: Needs,
  planOne: (cluster: string, verb: OrderVerb, handled: ReadonlySet<string>) => Promise<Plan>,
): Promise<PlannedOrder> {
  const known = ORDER_VERBS.find((one) => one === verb);
  if (!known)
    throw new MusterError(
      "bad-input",
      `${verb} is for one cluster at a time; an order is one of: ${ORDER_VERBS.join(", ")}`,
    );
  if (names.length === 0) throw new MusterError("bad-input", "no cluster to act on: name one, or apply its file first");
  const steps = sequenceClusters(known, names, needs);
  const clusters = [...new Set(steps.map(({ cluster }) => cluster))];
  const plans = await Promise.all(clusters.map((cluster) => planOne(cluster, known, new Set(clusters))));
  const decisive = JSON.stringify([steps, plans.map(({ id }) => id)]);
  return {
    id: createHash("sha256").update(decisive).digest("hex").slice(0, 8),
    verb: known,
    steps,
    plans,
    warnings: unknownNeeds(needs, clusters),
  };
}
