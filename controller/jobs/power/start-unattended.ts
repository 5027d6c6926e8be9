/** The one way in which Muster stops or starts clusters without a person: for the UPS, and for autostart. */
import { MusterError } from "../../../shared/errors.ts";
import type { GivenApproval } from "../../cluster/approvals/approval.ts";
import type { PlanOptions } from "../../cluster/plan/plan-types.ts";
import type { Job } from "../../store/jobs/job.ts";
import type { JobApi } from "../engine/job-api.ts";

interface UnattendedRequest {
  readonly verb: "stop" | "start";
  readonly clusters: readonly string[];
  readonly who: string;
  readonly reason: string;
  readonly approval: GivenApproval;
  readonly options: Omit<PlanOptions, "leader"> & { readonly withinMs: number; readonly leader?: string | null };
}

/** Creates an unattended job. Throws plan-refused, and the errors of creating a job. */
export async function startUnattended(jobs: JobApi, { options, ...request }: UnattendedRequest): Promise<Job> {
  const outage = options.origin?.outage;
  const { job, plan } = await jobs.start({
    ...{ ...request, pin: "", ticket: "", onPause: "ask" },
    options: { leader: null, ...options, origin: { is: "unattended", ...(outage && { outage }) } },
  });
  if (job) return job;
  const [refusal] = plan.plans.flatMap(({ refused }) => refused);
  throw new MusterError("plan-refused", `the ${request.verb} is refused: ${refusal?.message}`);
}
