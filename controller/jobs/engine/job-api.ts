/** What the API and the background services may ask of the engine. */
import type { Verb } from "../../../shared/verbs.ts";
import type { PlanOptions, Refusal } from "../../cluster/plan/plan-types.ts";
import type { ParentJob } from "../../cluster/run/model/run-events.ts";
import type { StartJobRequest } from "../../runtime/run-requests.ts";
import type { Job } from "../../store/jobs/job.ts";
import type { Occupant } from "../../store/jobs/occupancy.ts";
import type { PowerSwitch } from "../../store/jobs/past-jobs.ts";
import type { OperatorJobRequest } from "./job-request.ts";
import type { PlannedJob } from "./planned-job.ts";

/** Plans, starts and reads jobs, and accepts operator requests for them. */
export interface JobApi {
  /** The open jobs, the last that have ended, and those of unfinished jobs, newest first. */
  all(): readonly Job[];
  /** Only among `all`. */
  find(id: string): Job | undefined;
  /** Any job; an old one is read from the journal. To follow one, call it again at each `onChange`. Throws not-found. */
  read(id: string): Promise<Job>;
  /** The open jobs of a cluster, or of all, and its newest ones. Newest first. Old ones lack their runs. */
  list(cluster: string | null): Promise<readonly Job[]>;
  /** By host: how a job has last switched it, however long ago. */
  listSwitches(): ReadonlyMap<string, PowerSwitch>;
  /** Whether the run of this step is being planned now. */
  isBeginning(step: ParentJob): boolean;
  /** Why such a step is being planned again; empty at its first attempt. */
  whyRefused(step: ParentJob): string;
  /** Why a part of this job that is still to be done fits no maintenance window. */
  refuseUnfitWindows?(job: Job): Refusal | undefined;
  /** The open job with an unfinished step of this cluster. */
  findOccupant(cluster: string): Occupant | null;
  /** Probes and plans every cluster in sequence. Changes nothing. Throws needs-cycle, bad-input, not-found. */
  plan(clusters: readonly string[], verb: Verb, options: PlanOptions): Promise<PlannedJob>;
  /** `job` is null if a plan is refused. Throws run-open, in-order, plan-changed, and the errors of `plan`. */
  start(request: StartJobRequest): Promise<{ readonly job: Job | null; readonly plan: PlannedJob }>;
  request(id: string, ask: OperatorJobRequest): Promise<Job>;
}
