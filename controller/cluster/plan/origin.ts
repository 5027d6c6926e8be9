/** Defines the origin of a plan: why it is made, if no person has typed its request. Only the controller sets the origin. Pure. */

import type { RolloutMemory } from "./rollout/rollout-types.ts";
import type { TaskJob } from "./tasks/task-types.ts";

export type Origin = Unattended | Step;

/** Marks a stop as part of an outage that a start will end. `continues` means that the cluster is already out of service. */
type Outage = "begins" | "continues";

/** A request of the UPS or of autostart: nobody is there to answer. */
interface Unattended {
  readonly is: "unattended";
  readonly outage?: Outage;
  /** The status shows the refusals of this plan to a person. */
  readonly isShown?: true;
}

type Step = ClusterStep | HostStep | DeadlineStep;

interface AnyStep {
  /** Set if the job has tasks. */
  readonly taskJob?: TaskJob;
  /** What the job's last run of this cluster has found. */
  readonly earlierTurns?: RolloutMemory;
  /** The hosts will go down afterwards, so the plan says what a boot would not bring back. */
  readonly warnsOfBoot?: true;
}

/** A step of a job of several clusters. A `restart-step` is part of a restart, so it may count on the start that follows. */
interface ClusterStep extends AnyStep {
  readonly is: "cluster-step" | "restart-step";
  readonly outage?: Outage;
}

/** A step of a drain, a return or a patch. */
interface HostStep extends AnyStep {
  readonly is: "host-step";
  readonly outage?: Outage;
  /** The nodes whose hosts the job may reboot. */
  readonly rebooted?: readonly string[];
}

/** A step of a job with a deadline, which takes no time for the checks of the next start. */
interface DeadlineStep extends AnyStep {
  readonly is: "deadline-step";
  readonly outage?: never;
  /** The hosts of left-out nodes whose power device has just said "off". */
  readonly seenOff?: readonly string[];
}

/** The options of a plan or run. They may be missing, because a run has none if its log records none. */
type WithOrigin = { readonly origin?: Origin } | null | undefined;

export const isUnattendedRequest = (options: WithOrigin): boolean => options?.origin?.is === "unattended";
export const isHostStep = (options: WithOrigin): boolean => options?.origin?.is === "host-step";
export const isRestartStep = (options: WithOrigin): boolean => options?.origin?.is === "restart-step";
export const isDeadlineStep = (options: WithOrigin): boolean => options?.origin?.is === "deadline-step";
export const beginsOutage = (options: WithOrigin): boolean => options?.origin?.outage === "begins";

/** Returns the origin if the plan is for a step of a job, and otherwise undefined. */
export const readStepOrigin = (options: WithOrigin): Step | undefined =>
  options?.origin?.is === "unattended" ? undefined : options?.origin;

export const findRebootedNodes = (options: WithOrigin): readonly string[] | undefined =>
  options?.origin?.is === "host-step" ? options.origin.rebooted : undefined;

/** Adds fields to the origin of a step. An origin that is not a step's, such as that of the job itself, is not passed on. */
export function extendStepOrigin<Options extends { readonly origin?: Origin }>(
  options: Options,
  added: AnyStep & { readonly outage?: Outage },
): Options {
  return { ...options, origin: { is: "cluster-step", ...readStepOrigin(options), ...added } };
}

/** Whether the work has a deadline, or nobody is there to answer. */
export const isHurried = (options: { readonly origin?: Origin; readonly withinMs?: number }): boolean =>
  isUnattendedRequest(options) || options.withinMs !== undefined || isDeadlineStep(options);

/** Whether a stop goes without the checks for the next start. No other safeguard depends on this. */
export const skipsStartChecks = (options: WithOrigin): boolean =>
  isDeadlineStep(options) || options?.origin?.outage === "continues";
