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
  /** Lists the open jobs, those that ended last, and those whose work is unfinished, newest first. */
  all(): readonly Job[];
  /** Finds a job among those that `all` lists. */
  find(id: string): Job | undefined;
  /** Reads any job, an old one from the journal. To follow a job, call this again at each `onChange`. Throws not-found. */
  read(id: string): Promise<Job>;
  /** Lists the open and the newest jobs of a cluster, or of all clusters if null, newest first. Old jobs lack their runs. */
  list(cluster: string | null): Promise<readonly Job[]>;
  /** Returns for each host how a job last switched its power, however long ago. */
  listSwitches(): ReadonlyMap<string, PowerSwitch>;
  /** Whether the run of this step is being planned now. */
  isBeginning(step: ParentJob): boolean;
  /** Says why the last attempt to begin this step was refused, while it is planned again. Empty during the first attempt. */
  whyRefused(step: ParentJob): string;
  /** Returns a refusal if some remaining part of this job fits no maintenance window. */
  refuseUnfitWindows?(job: Job): Refusal | undefined;
  /** The open job with an unfinished step of this cluster. */
  findOccupant(cluster: string): Occupant | null;
  /** Probes and plans every cluster in sequence. Changes nothing. Throws needs-cycle, bad-input, not-found. */
  plan(clusters: readonly string[], verb: Verb, options: PlanOptions): Promise<PlannedJob>;
  /** Plans and creates a job. `job` is null if a plan is refused. Throws run-open, in-order, plan-changed, and the errors of `plan`. */
  start(request: StartJobRequest): Promise<{ readonly job: Job | null; readonly plan: PlannedJob }>;
  request(id: string, ask: OperatorJobRequest): Promise<Job>;
}
