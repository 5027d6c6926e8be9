/** Plans and creates orders, and passes the API's other calls on to the registry and the executor. */

import { formatSteering } from "../../../shared/advice/format-request.ts";
import type { Clock } from "../../../shared/clock.ts";
import { listNames } from "../../../shared/document/nearest.ts";
import { MusterError } from "../../../shared/errors.ts";
import type { Verb } from "../../../shared/verbs.ts";
import type { OrderApi, StartOrderRequest } from "../../api/orchestrator-api.ts";
import type { GivenApproval } from "../../cluster/approvals/approval.ts";
import { noObservations } from "../../cluster/observations/observation-reader.ts";
import { overridesOf } from "../../cluster/plan/checks/overrides.ts";
import { plan as createPlan } from "../../cluster/plan/create-plan.ts";
import { clusterState } from "../../cluster/plan/node-states.ts";
import type { Plan, PlanOptions } from "../../cluster/plan/plan-types.ts";
import { withRunOptions } from "../../cluster/plan/run-options.ts";
import { unknownNeeds } from "../../cluster/related/needs.ts";
import type { Run } from "../../cluster/run/model/run.ts";
import { validateWindowOptions } from "../../cluster/windows/window-rule.ts";
import { type RequestedBefore, RequestKeys } from "../../runtime/execution/run-starter.ts";
import { needsAmong } from "../../runtime/planning/related-clusters.ts";
import type { ClusterRegistry } from "../../store/cluster-registry.ts";
import { findHolder, findRefusal, waitsForWindows } from "../../store/jobs/occupancy.ts";
import { listUnits, type Order, readSteps } from "../../store/jobs/order.ts";
import { CLUSTER_VERBS, isHostOrder, NO_CLUSTER } from "../../store/jobs/order-events.ts";
import { applyShortcuts } from "../clusters/deadline.ts";
import { describeForecast, estimateStop, forecastStop, needsShortcuts } from "../clusters/estimate-stop.ts";
import type { OrderContext } from "../hosts/inspect-hosts.ts";
import { planHostOrder } from "../patch/plan-patch.ts";
import { addPowerSteps } from "../power/plan-power.ts";
import { listSilentNodes } from "../power/unattended.ts";
import { awaitWithin, describeRefusals, PLANNED_WITHIN_MS } from "./begin-step.ts";
import { estimateOrder } from "./estimate-order.ts";
import { judgeUnitDependencies } from "./judge-unit-dependencies.ts";
import type { OrderExecutor } from "./order-executor.ts";
import type { OrderRegistry } from "./order-registry.ts";
import { pinTasks } from "./order-tasks.ts";
import {
  digestPlan,
  hasDeadline,
  type OrderScope,
  omitPower,
  type PlannedOrder,
  resolveScope,
  selectRunOptions,
  switchesPower,
} from "./scope.ts";
import { addCanarySteps, sequenceClusters, sequenceRolls } from "./sequence-clusters.ts";
import { digestClusters, refuseUnfitWindows, reviewWindows } from "./windows.ts";

export interface OrdersDependencies {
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
    const request = resolveScope(asked, this.#dependencies.clusters.all());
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
      ...(isHostOrder(verb) && { clusters }),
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

type PlanCluster = (cluster: string, verb: Verb, options: PlanOptions, handled: ReadonlySet<string>) => Promise<Plan>;

/** Throws needs-cycle, bad-input, and planning errors. */
export async function planOrder(context: OrderContext, scope: OrderScope): Promise<PlannedOrder> {
  const { planner, orderRegistry, runs, clusters } = context;
  if (hasDeadline(scope.options)) return await planWithin(context, scope);
  const sequenced = await planSteps(context, scope, (...asked) => planner.plan(...asked));
  const planned = judgeUnitDependencies(sequenced, scope.options.overrides);
  const situation = orderRegistry.readSituation();
  const runsOf = (cluster: string) => runs.all(cluster);
  const reviewed = reviewWindows(pinTasks(planned, scope.options), scope.options, situation, runsOf);
  const definitionOf = (cluster: string) => clusters.get(cluster).definition;
  return estimateOrder(reviewed, scope.options, { past: situation.past, runsOf, definitionOf });
}

async function planSteps(context: OrderContext, scope: OrderScope, planCluster: PlanCluster): Promise<PlannedOrder> {
  const { verb, clusters: names, options } = scope;
  if (switchesPower(options)) {
    const planRun: PlanCluster = (name, runVerb, _given, handled) =>
      planCluster(name, runVerb, omitPower(options, context.clusters.get(name).cluster), handled);
    return await addPowerSteps(
      context,
      await planSteps(context, { ...scope, options: omitPower(options) }, planRun),
      options,
    );
  }
  if (isHostOrder(verb)) return await planHostOrder(context, resolveScope({ ...scope, verb }, context.clusters.all()));
  const known = CLUSTER_VERBS.find((one) => one === verb);
  if (!known)
    throw new MusterError(
      "bad-input",
      `${verb} is for one cluster at a time; a job of several runs is one of: ${CLUSTER_VERBS.join(", ")}`,
    );
  if (names.length === 0) throw new MusterError("bad-input", "no cluster to act on: name one, or apply its file first");
  const needs = needsAmong(context.clusters.known);
  if (known === "roll" && names.length > 1 && (options.nodes?.length || options.set?.withReboot))
    throw new MusterError(
      "bad-input",
      "--nodes and --with reboot are for the roll of one cluster; to reboot hosts: muster patch --reboot always",
    );
  const sequenced = sequenceClusters(known, names, needs);
  const clusters = [...new Set(sequenced.map(({ cluster }) => cluster))];
  const plans = await Promise.all(clusters.map((cluster) => planCluster(cluster, known, options, new Set(clusters))));
  const isByNode = known === "roll" && options.inWindow;
  const steps = isByNode ? sequenceRolls(plans) : addCanarySteps(sequenced, plans);
  if (isByNode && plans.length === 1) return { id: plans[0]?.id ?? "", verb: known, steps, plans, warnings: [] };
  const id = digestPlan(
    steps,
    plans.map((plan) => plan.id),
  );
  return { id, verb: known, steps, plans, warnings: unknownNeeds(needs, clusters) };
}

/** A cluster that is refused, occupied or slow to answer is reported, and refuses no other. */
async function planWithin(context: OrderContext, scope: OrderScope): Promise<PlannedOrder> {
  const { clusters, runs, planner, orderRegistry, technical, facts } = context;
  const { verb, options } = scope;
  const { withinMs = 0, unattended, set = {} } = options;
  const names = listReadable(clusters, scope.clusters);
  const unread = scope.clusters.filter((name) => !names.includes(name));
  const known = names.map((name) => {
    const { cluster, definition } = clusters.get(name);
    return { definition, cluster: withRunOptions(cluster, definition, selectRunOptions(scope, cluster).set) };
  });
  const about = { needs: needsAmong(clusters.known), fixed: Object.keys(set) };
  const estimate = (stopped: readonly string[]) =>
    estimateStop(verb === "stop" ? known : [], (name) => runs.all(name), options.powerOff, { ...about, stopped });
  const held = new Map(unread.map((name) => [name, "its file or definition cannot be read; see muster status"]));
  const refusals = new Map<string, Plan["refused"]>();
  const silences: string[] = [];
  const assumed = estimate([]).clusters;

  const planned = await planSteps(context, { ...scope, clusters: names }, async (name, _verb, given, handled) => {
    const own = applyShortcuts(given, assumed[name], needsShortcuts(assumed[name], withinMs));
    const busy = findRefusal(orderRegistry, name, { order: null });
    // Nobody reads the plan of an unattended order, and each run is planned again in its turn.
    const planning = unattended || busy ? null : planner.plan(name, verb, own, handled);
    const live =
      planning && (await (names.length > 1 ? awaitWithin(planning, PLANNED_WITHIN_MS, technical) : planning));
    if (live?.refused.length === 0) return live;
    if (live) refusals.set(name, live.refused);
    const silent = (busy || live) && !unattended ? listSilentNodes(orderRegistry.readSituation(), name, false) : [];
    const awaited = silent.filter((node) => !own.without.includes(node));
    if (awaited.length > 0) silences.push(warnOfSilence(name, awaited));
    if (!unattended)
      held.set(name, live ? describeRefusals(live.refused) : (busy?.message ?? "its probes have not answered yet"));
    const { cluster, definition } = clusters.get(name);
    const fromFile = { cluster: withRunOptions(cluster, definition, own.set), definition, verb, options: own };
    const shown =
      live ?? createPlan({ ...fromFile, facts: facts(name), readObservation: noObservations, probing: "none" });
    // Its state may keep changing, which must not outdate the order.
    return { ...shown, id: cluster.fileDigest.slice(0, 8), refused: [] };
  });

  const plans = new Map(planned.plans.map((plan) => [plan.cluster, plan]));
  const stopped = planned.plans.flatMap(({ cluster, nodes }) => (clusterState(nodes) === "stopped" ? cluster : []));
  const shown = Object.entries(assumed).filter(([name]) => !stopped.includes(name));
  const forecast = forecastStop(
    { ...estimate(stopped), clusters: Object.fromEntries(shown) },
    withinMs,
    [...held].map(([cluster, reason]) => ({ cluster, reason: describeHold(runs.openOf(cluster), reason) })),
    (name, rule) => overridesOf({ overridden: plans.get(name)?.overridden ?? [] }).some((one) => one.rule === rule),
  );
  const isRefused = refusals.size === names.length;
  return {
    ...planned,
    id: digestPlan(planned.id, options, forecast.shortcuts),
    plans: planned.plans.map((plan) =>
      isRefused ? { ...plan, refused: [...plan.refused, ...(refusals.get(plan.cluster) ?? [])] } : plan,
    ),
    warnings: [...(verb === "stop" && !isRefused ? describeForecast(forecast) : []), ...silences, ...planned.warnings],
    forecast,
    deadline: { clusters: Object.fromEntries(shown), unread },
  };
}

const warnOfSilence = (cluster: string, nodes: readonly string[]): string =>
  `Nothing happens to ${cluster} while the agent of ${listNames(nodes)} is silent. To go on without it, add --without ${nodes.join(",")}.`;

function describeHold(open: Run | null | undefined, reason: string): string {
  if (!open) return reason;
  const interruption = open.plan.verb === "stop" ? "" : " It is aborted at the last moment, and its commands go on.";
  return `${reason}.${interruption} To stop at once: ${formatSteering({ do: "abort", target: open.id })}`;
}

/** Without the clusters that cannot be read, unless no other is left. */
export function listReadable(
  clusters: Pick<ClusterRegistry, "known" | "listUnusable">,
  names: readonly string[],
): readonly string[] {
  const unusable = clusters.listUnusable().map(({ cluster }) => cluster);
  const readable = [...new Set(names)].filter((name) => clusters.known.has(name) || !unusable.includes(name));
  return readable.length > 0 ? readable : names;
}
