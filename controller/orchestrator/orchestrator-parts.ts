/** Creates the parts of the orchestrator and connects them. Each knows only those that were created before it. */

import { type Clock, systemClock } from "../../shared/clock.ts";
import { powerSchema } from "../../shared/config/power.ts";
import type { Definition } from "../../shared/definition/schema.ts";
import type { Logger } from "../../shared/log.ts";
import { type HeldDefinitions, onlyInstalled } from "../../shared/products/held-definitions.ts";
import type { Agents } from "../agents/agents.ts";
import { connectPower, type PowerSetup } from "../agents/power-devices.ts";
import type { PresenceCollector } from "../agents/presence-collector.ts";
import type { ProbeScheduler } from "../agents/probe-scheduler.ts";
import type { FleetIdentity } from "../identity/fleet-identity.ts";
import type { Journal } from "../journal/journal.ts";
import { ROLL_CALL_PROBE } from "../observations/node-evaluation.ts";
import type { ObservationStore } from "../observations/observation-store.ts";
import { hostsWithout } from "../observations/upgrades/held-by-host.ts";
import { hasDeadline } from "../orders/deadline/deadline.ts";
import { resolveScope, selectRunOptions } from "../orders/hosts/host-scope.ts";
import { isPowerStep } from "../orders/power/power-account.ts";
import { type Facts, noFacts } from "../plan/plan-types.ts";
import { ClusterRegistry } from "../store/cluster-registry.ts";
import { listDrainedHosts } from "../store/drained-hosts.ts";
import { EventStore } from "../store/event-store.ts";
import { Approvals } from "./approvals.ts";
import { Changes } from "./changes.ts";
import { DeadlineKeeper } from "./deadline/deadline-keeper.ts";
import { planWithin } from "./deadline/plan-within.ts";
import { approvalCheck } from "./execution/approval-check.ts";
import { closeRun } from "./execution/close-run.ts";
import { ExecutorRegistry } from "./execution/executor-registry.ts";
import { OrderExecutor } from "./execution/order-executor.ts";
import type { RunExecutorDependencies } from "./execution/run-executor.ts";
import { RunStarter } from "./execution/run-starter.ts";
import { CUT_OFF } from "./finish-restore.ts";
import { beginPatchStep } from "./hosts/begin-patch-step.ts";
import { HostCommandRunner } from "./hosts/host-command-runner.ts";
import { planHostOrder } from "./hosts/plan-host-order.ts";
import { findRebootObstacle } from "./hosts/reboot-check.ts";
import { Leadership } from "./leadership.ts";
import { assignNodes } from "./node-assignment.ts";
import { BindingRecorder } from "./planning/binding-recorder.ts";
import { needsAmong } from "./planning/dependency-check.ts";
import { addLostRuns } from "./planning/lost-runs.ts";
import { NodeRefresher } from "./planning/node-refresher.ts";
import { Occupancy } from "./planning/occupancy.ts";
import { Planner } from "./planning/planner.ts";
import { WindowGate } from "./planning/window-gate.ts";
import { addPowerSteps } from "./power/plan-power.ts";
import { PowerSteps } from "./power/power-steps.ts";
import { findOpenRun, RunRegistry } from "./run-registry.ts";
import { UpsExecutor } from "./ups/ups-executor.ts";
import type { UpsSetup } from "./ups/ups-monitor.ts";

export interface OrchestratorDependencies {
  readonly name: string;
  readonly journal: Journal;
  readonly agents: Agents;
  /** Default: no power devices. */
  readonly power?: PowerSetup;
  /** Null or left out where there are no members, as in a rehearsal. */
  readonly fleet?: Pick<FleetIdentity, "members" | "audit"> | null;
  readonly probeScheduler: ProbeScheduler;
  readonly observations: ObservationStore;
  /** Without it, only heartbeats show which agents are there. */
  readonly presence?: Pick<PresenceCollector, "collecting" | "collect">;
  readonly clock: Clock;
  readonly speed: number;
  /** See EventStoreDependencies. */
  readonly snapshotEvery?: number;
  /**
   * For the lease, calls and polls: real time, even in a rehearsal. The system clock, unless a simulation replaces it.
   */
  readonly technical?: Clock;
  /** The decision function of runs. The simulation replaces it to test deliberate bugs. */
  readonly decider?: RunExecutorDependencies["decider"];
  /** The installed ones, by product. */
  readonly definitions: ReadonlyMap<string, Definition>;
  /** Also those of earlier versions; only the installed if left out. */
  readonly held?: HeldDefinitions;
  readonly ups?: UpsSetup | undefined;
  readonly log: Logger;
  /** What hinders this controller, such as a missing NATS or lease. For display. */
  readonly degraded: () => string;
  readonly busIsLocal: () => boolean;
  /** Milliseconds since 1970, null while NATS answers. */
  readonly natsAwaySince: () => number | null;
  readonly leader: () => string | null;
  readonly signal: AbortSignal;
  /** Called when another controller leads: this one must stop. */
  readonly onLost: (reason: unknown) => void;
}

export type OrchestratorParts = ReturnType<typeof connectParts>;

export function connectParts(given: OrchestratorDependencies) {
  const dependencies = { ...given, held: given.held ?? onlyInstalled(given.definitions) };
  const { observations, technical = systemClock } = dependencies;
  const { onChange, announce } = new Changes();
  const leadership = new Leadership({ ...dependencies, technical });
  const mayIssue = () => leadership.mayIssue();
  const store = new EventStore(dependencies);
  const clusters = new ClusterRegistry({
    ...dependencies,
    inUse: (cluster) => findOpenRun(store.state, cluster)?.digest ?? null,
    without: ({ nodes, product }, digest) =>
      hostsWithout(
        observations,
        nodes.map(({ host }) => host),
        product,
        digest,
      ),
  });
  const occupancy = new Occupancy(store);
  const executors = new ExecutorRegistry({
    ...dependencies,
    callClock: technical,
    // A write that waited for NATS may end before the next heartbeat renews the lease. Commands wait for `mayIssue`.
    nextToken: () => (leadership.lease ?? leadership.mustLead()).nextToken(),
    mayIssue,
    findRebootObstacle: (...reboot) =>
      findRebootObstacle(
        { ...dependencies, clusters, occupancy, observeNodes: planner.observeNodes.bind(planner) },
        ...reboot,
      ),
    onEvent: (run, event) => {
      if (event) store.took(run.id, event, run);
      announce();
    },
  });
  const runs = new RunRegistry({ ...dependencies, store, executors, clusters });
  const drainedHosts = () => listDrainedHosts(store.state, clusters.known);
  const facts = (cluster: string): Facts => {
    const stored = store.state.facts.get(cluster) ?? noFacts;
    const known = clusters.known.get(cluster);
    const life = store.state.restored && runs.last(cluster)?.life;
    const journal = {
      id: dependencies.journal.id,
      newest: store.state.newest.get(cluster) ?? 0,
      skipTo: store.state.restored?.skipTo ?? 0,
      isCutOff: life?.is === "ended" && life.verdict === CUT_OFF,
    };
    const all = known ? addLostRuns(stored, known, journal, observations.agents) : stored;
    const drained = listDrainedHosts(store.state, clusters.known, cluster);
    return drained.size > 0 ? { ...all, drained } : all;
  };
  const shared = {
    ...dependencies,
    power: given.power ?? connectPower(powerSchema.parse({})),
    technical,
    leadership,
    store,
    clusters,
    facts,
    drainedHosts,
    executors,
    runs,
    onChange,
  };
  const planner: Planner = new Planner({ ...shared, occupancy });
  const windows = new WindowGate({ ...shared, planner, occupancy });
  const approved = approvalCheck(shared);
  const starter = new RunStarter({ ...shared, planner, occupancy, windows, mustBeApproved: approved.ofRun });
  const deadlines = new DeadlineKeeper(shared);
  const powerSteps = new PowerSteps({ ...shared, planner, occupancy });
  const orders: OrderExecutor = new OrderExecutor({
    ...dependencies,
    store,
    windows,
    mustBeApproved: approved.ofOrder,
    technical,
    deadlines,
    planWithin: (scope, planSteps) => planWithin({ ...shared, planner, occupancy }, scope, planSteps),
    needs: () => needsAmong(clusters.known),
    plan: (cluster, verb, options, handled) => planner.plan(cluster, verb, options, handled),
    mustLead: () => leadership.mustLead(),
    mayIssue,
    mustBeFree: (cluster, verb) => occupancy.mustAdmitOrder(clusters.get(cluster).cluster.name, verb),
    resolveScope: (request) => resolveScope(request, clusters.all()),
    planHosts: (scope) => planHostOrder({ ...shared, planner }, scope),
    addPower: (planned, options) => addPowerSteps({ ...shared, planner, occupancy }, planned, options),
    hostCommands: new HostCommandRunner(shared),
    // The key is the order's own: a restart has two runs of one cluster.
    begin: async ({ key: _, ...order }, step, of) => {
      if (isPowerStep(step)) return await powerSteps.begin(order, step, of.step);
      const refused = await windows.recheckUnit(order, of.step);
      if (refused.length > 0) return { run: null, plan: { refused } };
      const { cluster, verb, nodes } = step;
      const startRun = () => {
        const options = deadlines.chooseOptions(
          order,
          of.step,
          selectRunOptions(order, clusters.get(cluster).cluster, nodes),
        );
        const overrides = [...options.overrides, ...(step.overrides ?? [])];
        return starter.start({ ...order, cluster, verb, options: { ...options, overrides }, pin: "", order: of });
      };
      if (order.verb !== "patch") return startRun();
      return beginPatchStep({
        ...shared,
        planner,
        occupancy,
        order,
        step,
        index: of.step,
        runOf: orders.runOf(order),
        startRun,
      });
    },
    onChange: announce,
  });
  const approvals = new Approvals({
    ...shared,
    mustLead: () => leadership.mustLead(),
    mustBeFree: ({ kind, clusters: names, verb, options }) => {
      for (const name of hasDeadline(options) ? [] : names)
        if (kind === "order") occupancy.mustAdmitOrder(clusters.get(name).cluster.name, verb);
        else occupancy.mustBeFree(clusters.get(name).cluster.name, { order: null });
    },
    plan: async ({ kind, clusters: names, verb, options }) => {
      if (kind === "order") return await orders.plan(names, verb, options);
      const plan = await planner.plan(names[0] ?? "", verb, options);
      return { id: plan.id, plans: [plan] };
    },
    start: async ({ kind, clusters: names, ...about }, pin, approval) => {
      if (kind === "order") {
        const { order, plan } = await orders.start({ ...about, clusters: names, pin, approval });
        return order ? null : plan.plans;
      }
      const { run, plan } = await starter.start({ ...about, cluster: names[0] ?? "", pin, approval });
      return run ? null : [plan];
    },
    onChange: announce,
  });
  executors.on("ended", (run) => {
    clusters.review(run.cluster.name);
    // Only the roll call: hosts that were just taken down should run no programs of the product, and the next heartbeat
    // is seconds away.
    assignNodes(shared, run.cluster.name, { probes: [ROLL_CALL_PROBE] });
    closeRun(dependencies, run);
    orders.turn();
    announce();
  });
  const bindings = new BindingRecorder(shared);
  const refresher = new NodeRefresher(shared);
  const ups = new UpsExecutor({ ...shared, planner, orders, announce });
  return { ...shared, announce, ups, planner, starter, orders, approvals, occupancy, bindings, refresher };
}
