/** What the API and the background services may ask of the engine. */
import type { Verb } from "../../../shared/verbs.ts";
import type { PlanOptions, Refusal } from "../../cluster/plan/plan-types.ts";
import type { OfOrder } from "../../cluster/run/model/run-events.ts";
import type { StartOrderRequest } from "../../runtime/run-requests.ts";
import type { HeldStep } from "../../store/jobs/occupancy.ts";
import type { Order } from "../../store/jobs/order.ts";
import type { PowerSwitch } from "../../store/jobs/past-orders.ts";
import type { OperatorOrderRequest } from "./order-request.ts";
import type { PlannedOrder } from "./planned-order.ts";

/** Plans, starts and reads orders, and accepts operator requests for them. */
export interface OrderApi {
  /** The open orders, the last that have ended, and those of unfinished jobs, newest first. */
  all(): readonly Order[];
  /** Only among `all`. */
  find(id: string): Order | undefined;
  /** Any order; an old one is read from the journal. To follow one, call it again at each `onChange`. Throws not-found. */
  read(id: string): Promise<Order>;
  /** The open orders of a cluster, or of all, and its newest ones. Newest first. Old ones lack their runs. */
  list(cluster: string | null): Promise<readonly Order[]>;
  /** By host: how an order has last switched it, however long ago. */
  listSwitches(): ReadonlyMap<string, PowerSwitch>;
  /** Whether the run of this step is being planned now. */
  isBeginning(step: OfOrder): boolean;
  /** Why such a step is being planned again; empty at its first attempt. */
  whyRefused(step: OfOrder): string;
  /** Why a part of this order that is still to be done fits no maintenance window. */
  refuseUnfitWindows?(order: Order): Refusal | undefined;
  /** The open order with an unfinished step of this cluster. */
  holding(cluster: string): HeldStep | null;
  /** Probes and plans every cluster in sequence. Changes nothing. Throws needs-cycle, bad-input, not-found. */
  plan(clusters: readonly string[], verb: Verb, options: PlanOptions): Promise<PlannedOrder>;
  /** `order` is null if a plan is refused. Throws run-open, in-order, plan-changed, and the errors of `plan`. */
  start(request: StartOrderRequest): Promise<{ readonly order: Order | null; readonly plan: PlannedOrder }>;
  request(id: string, ask: OperatorOrderRequest): Promise<Order>;
}
