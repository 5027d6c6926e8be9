/** Plans a change of one cluster, which is carried out as a run. */

import type { Procedure } from "../../../shared/definition/procedures.ts";
import { MusterError } from "../../../shared/errors.ts";
import type { RequestOf } from "../../../shared/wire/fleet-methods.ts";
import type { Plan } from "../../../shared/wire/generated/muster/controller/v1/Plan.ts";
import { encodePlanOptions } from "../../api/messages/plan-options.ts";
import { startOrAsk } from "../client/ask-approval.ts";
import type { FleetSession } from "../client/session.ts";
import { isCheck } from "../output/plan/phase-table.ts";
import { planDocument } from "../output/plan/plan-document.ts";
import { summaryLines } from "../output/plan/plan-summary.ts";
import { renderPlan } from "../output/plan/render-plan.ts";
import { shownRun } from "../output/run/shown-run.ts";
import { type PlanFlags, planOptions } from "./plan-flags.ts";
import type { Asked, PlannedChange, Started } from "./planned-change.ts";

export async function planRun(
  fleet: FleetSession,
  verb: Procedure | "patch",
  cluster: string,
  flags: PlanFlags,
): Promise<PlannedChange> {
  const request = { cluster, verb, options: encodePlanOptions(planOptions(flags)) };
  return await planRunOf(fleet, { ...request, needsRole: "operator" });
}

export const planRunOf = async (
  fleet: FleetSession,
  request: RequestOf<"MakePlan">,
  toRun = true,
): Promise<PlannedChange> => plannedRun(fleet, request, await fleet.call("MakePlan", { ...request, toRun }));

function plannedRun(fleet: FleetSession, request: RequestOf<"MakePlan">, plan: Plan): PlannedChange {
  return {
    kind: "run",
    id: plan.id,
    document: planDocument(plan),
    refusal: plan.refused.length > 0 ? `${plan.verb} ${plan.cluster} is refused` : null,
    // Only a run closes the job that it resumes.
    isNeedless: request.options?.ifNeeded === true && !request.options.resumes && plan.phases.every(isCheck),
    confirmation: plan.cluster,
    changed: "The plan changed since it was shown.",
    called: (id) => `plan ${id}`,
    render: (ending, style) => renderPlan(plan, ["", `Plan ${plan.id}.${ending}`], style),
    summary: (style) => summaryLines(plan, style),
    start: (asked) => start(fleet, request, plan, asked),
  };
}

async function start(
  fleet: FleetSession,
  request: RequestOf<"MakePlan">,
  plan: Plan,
  { withoutApproval, ...asked }: Asked,
): Promise<Started> {
  const refused = (now: Plan): Started => ({ is: "refused", plan: plannedRun(fleet, request, now) });
  try {
    const pinned = { ...request, pin: plan.id, ...asked };
    const begin = async (): Promise<Started> => {
      const answer = await fleet.call("StartRun", { ...pinned, withoutApproval });
      return answer.run ? { is: "started", state: shownRun(answer.run) } : refused(answer.plan ?? plan);
    };
    return await startOrAsk(fleet, begin, pinned);
  } catch (error) {
    if (!(error instanceof MusterError)) throw error;
    if (error.code === "plan-refused") return refused(await fleet.call("MakePlan", request));
    if (error.code !== "controller-away") throw error;
    throw new MusterError(
      error.code,
      `${error.message}. It is unknown whether the run was started; see: muster runs ${plan.cluster}`,
    );
  }
}
