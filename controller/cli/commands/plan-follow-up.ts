/** Plans the request with which the controller would undo or resume a job. */

import { findJobNeed } from "../../../shared/job-need.ts";
import { readVerb } from "../../../shared/verbs.ts";
import type { FollowUp } from "../../../shared/wire/generated/muster/controller/v1/FollowUp.ts";
import type { FleetSession } from "../client/session.ts";
import { planJobOf } from "./plan-job.ts";
import { planRunOf } from "./plan-run.ts";
import type { PlannedChange } from "./planned-change.ts";

/** `toRun`: refused at once if other work has one of its clusters. */
export function planFollowUp(
  fleet: FleetSession,
  { verb, clusters, options }: FollowUp,
  overrides: readonly string[],
  needsRole: "viewer" | "operator",
  toRun = false,
): Promise<PlannedChange> {
  const request = { verb, options: { ...options, overrides: [...overrides] }, needsRole };
  const need = findJobNeed({
    ...options,
    verb: readVerb(verb),
    clusters,
    hasDeadline: Boolean(options?.withinSeconds),
  });
  if (need !== null) return planJobOf(fleet, { ...request, clusters }, toRun);
  return planRunOf(fleet, { ...request, cluster: clusters[0] ?? "" }, toRun);
}
