/** Plans and creates orders, and passes the API's other calls on to the registry and the executor. */

import type { Clock } from "../../../shared/clock.ts";
import { MusterError } from "../../../shared/errors.ts";
import { takesHosts } from "../../../shared/verbs.ts";
import type { GivenApproval } from "../../cluster/approvals/approval.ts";
import { validateWindowOptions } from "../../cluster/windows/window-rule.ts";
import { type RequestedBefore, RequestKeys } from "../../runtime/execution/run-starter.ts";
import type { StartOrderRequest } from "../../runtime/run-requests.ts";
import type { ClusterRegistry } from "../../store/cluster-registry.ts";
import { findHolder, waitsForWindows } from "../../store/jobs/occupancy.ts";
import { listUnits, type Order, readSteps } from "../../store/jobs/order.ts";
import { NO_CLUSTER } from "../../store/jobs/order-events.ts";
import { getKind, hasDeadline, type OrderScope, resolveScope, type ScopedKind } from "../../store/jobs/scope.ts";
import { estimateOrder } from "./estimate-order.ts";
import { judgeUnitDependencies } from "./judge-unit-dependencies.ts";
import type { OrderContext } from "./kind.ts";
import type { OrderApi } from "./order-api.ts";
import type { OrderExecutor } from "./order-executor.ts";
import type { OrderRegistry } from "./order-registry.ts";
import { type PlannedOrder, pinTasks } from "./planned-order.ts";
import { digestClusters, refuseUnfitWindows, reviewWindows } from "./windows.ts";

export interface OrdersDependencies {
  readonly kinds: readonly ScopedKind[];
  readonly orderRegistry: OrderRegistry;
  readonly executor: OrderExecutor;
  readonly clusters: Pick<ClusterRegistry, "all" | "get">;
  readonly plan: (scope: OrderScope) => Promise<PlannedOrder>;
  readonly clock: Pick<Clock, "wall">;
  /** Throws MusterError("not-leader"). */
  readonly mustLead: () => void;
  /** Null if no cluster needs a second person. Throws approval-needed, own-approval, approval-over. */
  readonly mustBeApproved: (request: StartOrderRequest) => GivenApproval | null;
}

type StartedOrder = Awaited<ReturnType<OrderApi["start"]>>;

export class Orders implements OrderApi {
  readonly #dependencies: OrdersDependencies;
  readonly #keys = new RequestKeys<StartedOrder>();
  /** One order is created at a time, so that no two take the same cluster. */
  #creating: Promise<unknown> = Promise.resolve();

  constructor(dependencies: OrdersDependencies) {
    this.#dependencies = dependencies;
  }

  all: OrderApi["all"] = () => this.#dependencies.orderRegistry.all();
  find: OrderApi["find"] = (id) => this.#dependencies.orderRegistry.find(id);
  read: OrderApi["read"] = (id) => this.#dependencies.orderRegistry.read(id);
  list: OrderApi["list"] = (cluster) => this.#dependencies.orderRegistry.list(cluster);
  listSwitches: OrderApi["listSwitches"] = () => this.#dependencies.orderRegistry.listSwitches();
  holding: OrderApi["holding"] = (cluster) => findHolder(this.#dependencies.orderRegistry.openOrders, cluster);
  isBeginning: OrderApi["isBeginning"] = (step) => this.#dependencies.executor.isBeginning(step);
  whyRefused: OrderApi["whyRefused"] = (step) => this.#dependencies.executor.whyRefused(step);
  refuseUnfitWindows: NonNullable<OrderApi["refuseUnfitWindows"]> = (order) =>
    refuseUnfitWindows(order, this.#dependencies.orderRegistry.readSituation());
  request: OrderApi["request"] = (id, request) => this.#dependencies.executor.request(id, request);
  plan: OrderApi["plan"] = (clusters, verb, options) => this.#dependencies.plan({ clusters, verb, options });

  start(request: StartOrderRequest): Promise<StartedOrder> {
    const started = this.#creating.then(() =>
      this.#keys.once(
        request,
        () => this.#findCreated(request),
        () => this.#create(request),
      ),
    );
    this.#creating = started.catch(() => undefined);
    return started;
  }

  /** Throws not-found, run-open, in-order. An order with a deadline waits for its clusters instead. */
  mustAdmit({ clusters: names, verb, options }: OrderScope): void {
    const { orderRegistry, clusters } = this.#dependencies;
    orderRegistry.mustAdmitUndo(options.undo);
    for (const name of hasDeadline(options) ? [] : names)
      orderRegistry.mustAdmitOrder(clusters.get(name).cluster.name, verb);
  }

  /** What the same request has started before. Its plan has been carried out: only its steps are still known. */
  async #findCreated({ key = "" }: StartOrderRequest): Promise<RequestedBefore<StartedOrder> | null> {
    this.#dependencies.mustLead();
    const id = this.#dependencies.orderRegistry.findIdByKey(key);
    if (id === undefined) return null;
    const order = await this.read(id);
    const steps = order.steps.map((step) => ({ ...NO_CLUSTER, ...step }));
    return { ...order, answer: { order, plan: { id: "", verb: order.verb, steps, plans: [], warnings: [] } } };
  }

  async #create(asked: StartOrderRequest): Promise<StartedOrder> {
    const { orderRegistry, executor, clock, mustLead, mustBeApproved } = this.#dependencies;
    const request = resolveScope(this.#dependencies.kinds, asked, this.#dependencies.clusters.all());
    const { clusters, pin, approval: _, ...about } = request;
    mustLead();
    const deadlineMs = clock.wall() + (about.options.withinMs ?? 0);
    this.mustAdmit(request);
    validateWindowOptions(request);
    const waits = waitsForWindows(request);
    if (waits) this.#mustNotWaitTwice(request);
    const approval = mustBeApproved(request);
    const plan = await this.plan(clusters, about.verb, about.options);
    if (plan.plans.some(({ refused }) => refused.length > 0)) return { order: null, plan };
    if (pin !== "" && pin !== plan.id)
      throw new MusterError(
        "plan-changed",
        `the plan is ${plan.id} now, not ${pin}: the state of the cluster has changed`,
      );
    // Planning takes time, and somebody may have started a run of one of the clusters meanwhile.
    this.mustAdmit(request);
    const { id, ...gap } = orderRegistry.nextId();
    const { verb, steps } = plan;
    await executor.write(id, {
      type: "order-created",
      ...(takesHosts(verb) && { clusters }),
      ...((waits || (about.options.without.length > 0 && !plan.deadline)) && {
        digests: digestClusters(
          { verb, options: about.options, units: listUnits(readSteps(steps)) },
          orderRegistry.readSituation(),
        ),
      }),
      ...(plan.deadline && { deadline: { ...plan.deadline, atMs: deadlineMs } }),
      order: id,
      ...gap,
      ...about,
      verb,
      steps,
      ...(approval ? { approval } : {}),
    });
    executor.turn();
    return { order: await this.read(id), plan };
  }

  /** A request that is sent again must not cause a second outage. Throws in-order. */
  #mustNotWaitTwice({ verb, clusters, options: { hosts } }: OrderScope): void {
    const overlaps = (order: Order) =>
      hosts?.length
        ? hosts.some((host) => order.options.hosts?.includes(host))
        : order.clusters.some((name) => clusters.includes(name));
    const { id } =
      this.#dependencies.orderRegistry.openOrders.find(
        (order) => order.verb === verb && waitsForWindows(order) && overlaps(order),
      ) ?? {};
    if (id)
      throw new MusterError("in-order", `${id} already waits for a window to ${verb} there; see: muster why ${id}`);
  }
}

/** Throws needs-cycle, bad-input, and planning errors. */
export async function planOrder(context: OrderContext, scope: OrderScope): Promise<PlannedOrder> {
  const { kinds, orderRegistry, runs, clusters } = context;
  const kind = getKind(kinds, scope);
  const sequenced = await kind.plan(context, kind.resolveScope ? resolveScope(kinds, scope, clusters.all()) : scope);
  // An order with a deadline has no tasks, waits for no window, and has its forecast as an estimate.
  if (sequenced.deadline) return sequenced;
  const planned = judgeUnitDependencies(sequenced, scope.options.overrides);
  const situation = orderRegistry.readSituation();
  const runsOf = (cluster: string) => runs.all(cluster);
  const reviewed = reviewWindows(pinTasks(planned, scope.options), scope.options, situation, runsOf);
  const definitionOf = (cluster: string) => clusters.get(cluster).definition;
  return estimateOrder(kind, reviewed, scope.options, { past: situation.past, runsOf, definitionOf });
}
