/** Refuses a plan in which an outdated agent takes part: its cluster runs on that agent's definition, without the rules added since. Pure. */
import { listNames } from "../../../shared/document/nearest.ts";
import type { ObservationStore } from "../../cluster/observations/observation-store.ts";
import { isOutdated } from "../../cluster/observations/version-gap.ts";
import { isHurried } from "../../cluster/plan/origin.ts";
import type { PlanOptions, Refusal } from "../../cluster/plan/plan-types.ts";

const RULE = "agent-outdated";

/** `own`: the controller's version. Work with a deadline goes ahead. */
export function refuseOutdatedAgents(
  { agents }: ObservationStore,
  hosts: readonly string[],
  own: string,
  options: PlanOptions,
): Refusal[] {
  if (isHurried(options)) return [];
  const byVersion = Map.groupBy(new Set(hosts), (host) => agents.get(host)?.heartbeat.version ?? "");
  return [...byVersion]
    .filter(([version]) => isOutdated(version, own))
    .map(([version, names]) => ({
      rule: RULE,
      message: `the agent on ${listNames(names)} is Muster ${version}, and this controller is ${own}`,
      passesWhen: "that agent is upgraded (muster docs install), which does not touch the database",
      override: RULE,
      risk: `runs with the rules of Muster ${version}, without the safeguards that were added since`,
    }));
}
