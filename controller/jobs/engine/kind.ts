/** What a kind of job provides, and what it works with. The table of kinds is controller/jobs/kinds.ts. */

import type { Clock } from "../../../shared/clock.ts";
import type { Logger } from "../../../shared/log.ts";
import type { Redundancy } from "../../../shared/wire/generated/muster/controller/v1/Redundancy.ts";
import type { FleetIdentity } from "../../access/fleet-identity.ts";
import type { ObservationStore } from "../../cluster/observations/observation-store.ts";
import type { ClusterRecord, Plan, PlanOptions, Refusal } from "../../cluster/plan/plan-types.ts";
import type { Choice } from "../../cluster/run/base/choice.ts";
import type { AdvisedKind } from "../../health/advice/fleet-state.ts";
import type { Agents } from "../../runtime/agents/agents.ts";
import type { CommandDelivery } from "../../runtime/agents/command-delivery.ts";
import type { PowerSetup } from "../../runtime/agents/power-devices.ts";
import type { ExecutorRegistry } from "../../runtime/execution/executor-registry.ts";
import type { HoldKeeper } from "../../runtime/holds/hold-keeper.ts";
import type { Leadership } from "../../runtime/leadership.ts";
import type { NodeAssignmentDependencies } from "../../runtime/node-assignment.ts";
import type { Planner } from "../../runtime/planning/planner.ts";
import type { RunRegistry } from "../../runtime/run-registry.ts";
import type { ClusterRegistry } from "../../store/cluster-registry.ts";
import type { EventStore } from "../../store/event-store.ts";
import type { CommandStep, HostCommand, Job, JobPause, PowerStep, RunStep } from "../../store/jobs/job.ts";
import type { JobEventBody } from "../../store/jobs/job-events.ts";
import type { JobScope } from "../../store/jobs/scope.ts";
import type { Attempt } from "./begin-step.ts";
import type { JobApi } from "./job-api.ts";
import type { JobRegistry } from "./job-registry.ts";
import type { PlannedJob } from "./planned-job.ts";
import type { PolicyKind } from "./policy.ts";
import type { Services, UpsSetup } from "./services.ts";

/** What the plans and steps of jobs work with. */
export interface JobContext {
  /** The name of this controller, which by default is that of its host. */
  readonly name: string;
  readonly kinds: readonly JobKind[];
  readonly clusters: ClusterRegistry;
  readonly runs: RunRegistry;
  readonly jobRegistry: JobRegistry;
  readonly planner: Planner;
  readonly holds: Pick<HoldKeeper, "place" | "isHeldAtBoot">;
  readonly readClusterRecord: (cluster: string) => ClusterRecord;
  readonly agents: Agents;
  readonly power: PowerSetup;
  readonly observations: ObservationStore;
  readonly fleet?: Pick<FleetIdentity, "members"> | null;
  readonly redundancy?: (() => Redundancy) | undefined;
  readonly clock: Clock;
  /** Real time, even in a rehearsal. */
  readonly realTime: Clock;
  readonly signal: AbortSignal;
}

export interface JobKind extends AdvisedKind, PolicyKind {
  /** Probes the clusters and puts the steps in sequence. The engine adds tasks, windows and estimates. Changes nothing. */
  readonly plan: (context: JobContext, scope: JobScope) => Promise<PlannedJob>;
  /** How many batches may be under way at once. `hasSolitary` says that one of them must run alone. The default is any number. */
  readonly countBatchesAtOnce?: (options: PlanOptions, hasSolitary: boolean) => number;
  readonly runSteps?: RunStepHooks;
  /** Carries out the steps on hosts. Missing if all steps of this kind are runs. */
  readonly hostSteps?: HostStepHandler;
  /** Lists what a person can do about a pause. The advice ranks these choices. */
  readonly listChoices: (job: Job, pause: JobPause) => Choice[];
  /** Selects whose end is sent as a notification: that of each run (the default), that of the job, or both. */
  readonly selectNotices?: (job: Job) => "runs" | "job" | "both";
  readonly createServices?: (context: ServiceContext) => Partial<Services>;
}

/** What a kind adds when a step's run begins. */
interface RunStepHooks {
  /** Further checks before the first run of a batch is planned. */
  readonly checkBatch?: (context: JobContext, job: Job, step: RunStep) => Promise<Refusal[]>;
  readonly adaptOptions?: (context: JobContext, job: Job, step: RunStep, options: PlanOptions) => PlanOptions;
  /** Calls `startRun`, possibly with other options, and decides what follows from a refusal. */
  readonly start?: (context: JobContext, job: Job, step: RunStep, startRun: StartStepRun) => Promise<Attempt>;
}

/** Plans the step's run, and starts it unless the plan is refused. */
export type StartStepRun = (change?: (options: PlanOptions) => PlanOptions) => Promise<Plan>;

export interface HostStepHandler {
  /** Checks a step, and returns the event that begins it. Throws run-open, in-order, and planning errors. */
  readonly attempt: (context: JobContext, job: Job, step: CommandStep | PowerStep) => Promise<Attempt>;
  /** Follows an issued command, and returns the event that ends it, or null if the signal aborts. Sends it only while `maySend`. */
  readonly follow: (
    context: JobContext,
    delivery: CommandDelivery,
    command: HostCommand,
    maySend: () => boolean,
  ) => Promise<JobEventBody | null>;
}

interface ServiceContext extends JobContext, NodeAssignmentDependencies {
  readonly ups?: UpsSetup | undefined;
  readonly store: EventStore;
  readonly clusters: ClusterRegistry;
  readonly runs: RunRegistry;
  readonly leadership: Leadership;
  readonly jobs: JobApi;
  readonly executors: Pick<ExecutorRegistry, "of">;
  readonly natsUnavailableSince: () => number | null;
  readonly log: Logger;
  readonly announce: () => void;
}
