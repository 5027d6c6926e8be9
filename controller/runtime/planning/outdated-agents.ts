/** Refuses a plan in which an outdated agent takes part. Pure. */
import { listNames } from "../../../shared/document/nearest.ts";
import { isOutdated, OLDEST_SUPPORTED } from "../../../shared/version.ts";
import type { ObservationStore } from "../../cluster/observations/observation-store.ts";
import { isHurried } from "../../cluster/plan/origin.ts";
import type { PlanOptions, Refusal } from "../../cluster/plan/plan-types.ts";

/**
 * Returns one refusal for each outdated version. Work with a deadline is not refused: it treats such an agent like a silent one, whose
 * nodes can be left out.
 */
export function refuseOutdatedAgents(
  { agents }: ObservationStore,
  hosts: readonly string[],
  options: PlanOptions,
): Refusal[] {
  if (isHurried(options)) return [];
  const byVersion = Map.groupBy(new Set(hosts), (host) => agents.get(host)?.heartbeat.version ?? "");
  return [...byVersion]
    .filter(([version]) => isOutdated(version))
    .map(([version, names]) => ({
      rule: "agent-outdated",
      message: `the agent on ${listNames(names)} is Muster ${version}, and this controller needs ${OLDEST_SUPPORTED} or newer`,
      passesWhen:
        "Muster's packages there are upgraded, one minor version at a time (muster docs install), which does not touch the database",
      override: null,
    }));
}
