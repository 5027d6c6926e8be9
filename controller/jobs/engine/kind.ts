/** What a kind of job provides, and what it works with. The table of kinds is controller/jobs/kinds.ts. */

import type { Clock } from "../../../shared/clock.ts";
import type { Logger } from "../../../shared/log.ts";
import type { Redundancy } from "../../../shared/wire/generated/muster/controller/v1/Redundancy.ts";
import type { FleetIdentity } from "../../access/fleet-identity.ts";
import type { ObservationStore } from "../../cluster/observations/observation-store.ts";
import type { Facts, Plan, PlanOptions, Refusal } from "../../cluster/plan/plan-types.ts";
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
import type { CommandStep, HostCommand, Order, OrderPause, PowerStep, RunStep } from "../../store/jobs/order.ts";
import type { OrderEventBody } from "../../store/jobs/order-events.ts";
import type { OrderScope } from "../../store/jobs/scope.ts";
import type { Attempt } from "./begin-step.ts";
import type { OrderApi } from "./order-api.ts";
import type { OrderRegistry } from "./order-registry.ts";
import type { PlannedOrder } from "./planned-order.ts";
import type { PolicyKind } from "./policy.ts";
import type { Services, UpsSetup } from "./services.ts";

/** What the plans and steps of orders work with. */
export interface OrderContext {
  /** Of this controller: by default its host's. */
  readonly name: string;
  readonly kinds: readonly JobKind[];
  readonly clusters: ClusterRegistry;
  readonly runs: RunRegistry;
  readonly orderRegistry: OrderRegistry;
  readonly planner: Planner;
  readonly holds: Pick<HoldKeeper, "place" | "isHeldAtBoot">;
  readonly facts: (cluster: string) => Facts;
  readonly agents: Agents;
  readonly power: PowerSetup;
  readonly observations: ObservationStore;
  readonly fleet?: Pick<FleetIdentity, "members"> | null;
  readonly redundancy?: (() => Redundancy) | undefined;
  readonly clock: Clock;
  /** Real time, even in a rehearsal. */
  readonly technical: Clock;
  readonly signal: AbortSignal;
}

export interface JobKind extends AdvisedKind, PolicyKind {
  /** Probes the clusters and puts the steps in sequence. The engine adds tasks, windows and estimates. Changes nothing. */
  readonly plan: (context: OrderContext, scope: OrderScope) => Promise<PlannedOrder>;
  /** How many units may be under way at once. `hasSolitary`: one of them must run alone. Default: any number. */
  readonly countUnitsAtOnce?: (options: PlanOptions, hasSolitary: boolean) => number;
  readonly runSteps?: RunStepHooks;
  /** Missing if all its steps are runs. */
  readonly hostSteps?: HostStepHandler;
  /** What a person can do about a pause. The advice ranks them. */
  readonly listChoices: (order: Order, pause: OrderPause) => Choice[];
  /** Which ends are sent to the receivers of notifications. Default: those of its runs. */
  readonly selectNotices?: (order: Order) => "runs" | "order" | "both";
  readonly createServices?: (context: ServiceContext) => Partial<Services>;
}

/** What a kind adds when a step's run begins. */
export interface RunStepHooks {
  /** Further checks before the first run of a unit is planned. */
  readonly checkUnit?: (context: OrderContext, order: Order, step: RunStep) => Promise<Refusal[]>;
  readonly adaptOptions?: (context: OrderContext, order: Order, step: RunStep, options: PlanOptions) => PlanOptions;
  /** Calls `startRun`, possibly with other options, and decides what follows from a refusal. */
  readonly start?: (context: OrderContext, order: Order, step: RunStep, startRun: StartStepRun) => Promise<Attempt>;
}

/** Plans the step's run, and starts it unless the plan is refused. */
export type StartStepRun = (change?: (options: PlanOptions) => PlanOptions) => Promise<Plan>;

export interface HostStepHandler {
  /** Checks a step, and returns the event that begins it. Throws run-open, in-order, and planning errors. */
  readonly attempt: (context: OrderContext, order: Order, step: CommandStep | PowerStep) => Promise<Attempt>;
  /** Follows an issued command to the event that ends it; null if the signal aborts. It is sent only while `maySend`. */
  readonly follow: (
    context: OrderContext,
    delivery: CommandDelivery,
    command: HostCommand,
    maySend: () => boolean,
  ) => Promise<OrderEventBody | null>;
}

export interface ServiceContext extends OrderContext, NodeAssignmentDependencies {
  readonly ups?: UpsSetup | undefined;
  readonly store: EventStore;
  readonly clusters: ClusterRegistry;
  readonly runs: RunRegistry;
  readonly leadership: Leadership;
  readonly orders: OrderApi;
  readonly executors: Pick<ExecutorRegistry, "of">;
  readonly natsAwaySince: () => number | null;
  readonly log: Logger;
  readonly announce: () => void;
}
