/** Begins a step that is a run. Before the first step of a unit, the whole unit is checked. */

import type { Plan, PlanOptions, Refusal } from "../../cluster/plan/plan-types.ts";
import type { RolloutMemory } from "../../cluster/plan/rollout/rollout-types.ts";
import { compareNewestFirst } from "../../cluster/run/earlier/run-outline.ts";
import type { RunStarter } from "../../runtime/execution/run-starter.ts";
import { hasBegun, waitsForWindows } from "../../store/jobs/occupancy.ts";
import type { Order, RunStep } from "../../store/jobs/order.ts";
import { isRun, listRuns, pickSteps } from "../../store/jobs/order.ts";
import { applyShortcuts, isTimeShort } from "../clusters/deadline.ts";
import type { OrderContext } from "../hosts/inspect-hosts.ts";
import { inspectHost } from "../hosts/inspect-hosts.ts";
import { repeatStops } from "../patch/policy.ts";
import { ACTIONS_FOR } from "../patch/sequence-patch.ts";
import { LEADERLESS, needsLeaderlessStop } from "../power/autostart/leaderless-stop.ts";
import { listSilentNodes } from "../power/unattended.ts";
import { type Attempt, awaitWithin } from "./begin-step.ts";
import { addTaskJob } from "./order-tasks.ts";
import { refusePartialChange, refusePartialStart } from "./removed-nodes.ts";
import { selectRunOptions } from "./scope.ts";
import { listNewlyRunning } from "./windows.ts";

/** How long a stop on battery waits for a power device, before it asks the agents again. Real time. */
const DEVICE_WITHIN_MS = 10_000;

/** Throws run-open, in-order, and planning errors. */
export async function attemptRun(
  context: OrderContext,
  starter: Pick<RunStarter, "start">,
  order: Order,
  step: RunStep,
): Promise<Attempt> {
  const isPatch = order.verb === "patch";
  const ofRemoved =
    step.verb === "start" ? refusePartialStart(context, order, step) : refusePartialChange(context, order, step);
  if (ofRemoved.length > 0) return { refused: ofRemoved };
  const afterWait = await recheckUnit(context, order, step);
  // A stop that is repeated in the middle of an outage finds hosts that the unit itself has drained.
  const isMidway = order.steps.some(({ unit, state, asks }) => unit === step.unit && state === "done" && !asks);
  const ofUnit =
    afterWait.length === 0 && isPatch && step.opens && !isMidway
      ? await checkPatchUnit(context, order, step)
      : afterWait;
  if (ofUnit.length > 0) return { refused: ofUnit };
  const { id, who, reason, ticket, onPause } = order;
  const { cluster, verb, index } = step;
  const options = chooseOptions(context, order, step);
  const request = { cluster, verb, options, who, reason, ticket, onPause, pin: "", order: { id, step: index } };
  let { plan } = await starter.start(request);
  const seenOff = order.options.unattended && verb === "stop" ? await listHostsOff(context, plan) : [];
  if (seenOff.length > 0) ({ plan } = await starter.start({ ...request, options: { ...options, seenOff } }));
  const waitedMs = step.waiting ? Math.abs(context.clock.wall() - step.waiting.sinceMs) : 0;
  // Waiting would not help. The UPS stops those nodes, and orders the start again.
  if (
    order.approval?.is === "armed" &&
    verb === "start" &&
    needsLeaderlessStop(context.clusters.get(cluster).definition, plan, waitedMs)
  )
    return {
      refused: [],
      event: { type: "order-gave-up", step: index, reason: "some of its nodes run without a leader" },
    };
  return isPatch ? reviewPatchRefusals(order, step, plan.refused) : { refused: plan.refused };
}

/** Among the hosts of left-out nodes. A dead host's device may hang, so it is asked only if its answer could lift a refusal. */
async function listHostsOff({ clusters, power, technical }: OrderContext, plan: Plan): Promise<string[]> {
  const { rules } = clusters.get(plan.cluster).definition;
  if (!plan.refused.some(({ rule }) => rules[rule]?.unlessOff)) return [];
  const hosts = new Set(plan.nodes.flatMap(({ node, host }) => (plan.without.includes(node) ? host : [])));
  let isWanted = true;
  const readings = [...hosts].map(async (host) => {
    const asking = power.devices.call(host, "status", () => isWanted);
    return (await awaitWithin(asking, DEVICE_WITHIN_MS, technical))?.is === "off" ? [host] : [];
  });
  const off = (await Promise.all(readings)).flat();
  isWanted = false;
  return off;
}

function selectStepOptions(clusters: OrderContext["clusters"], order: Order, step: RunStep): PlanOptions {
  const { cluster } = clusters.get(step.cluster);
  return addTaskJob(selectRunOptions(order, cluster, step.nodes), order, step, cluster);
}

/** What the order's last run of the cluster has passed on. A run of somebody else may have restarted the servers since. */
function recallTurns({ runs }: OrderContext, order: Order, cluster: string): RolloutMemory | undefined {
  const [last] = listRuns(order)
    .filter((run) => run.cluster === cluster && run.rollout)
    .sort(compareNewestFirst);
  if (!last?.rollout) return undefined;
  const [newest] = runs.all(cluster);
  return newest?.order?.id === order.id ? last.rollout : { ...last.rollout, instances: {} };
}

function chooseOptions(context: OrderContext, order: Order, step: RunStep): PlanOptions {
  const { clusters, clock, orderRegistry } = context;
  const { deadline } = order;
  const { cluster, verb, waiting, overrides = [] } = step;
  let options = selectStepOptions(clusters, order, step);
  const earlierTurns = recallTurns(context, order, cluster);
  if (earlierTurns && order.verb !== "restart") options = { ...options, earlierTurns };
  // A stop that a patch repeats comes in the middle of the outage.
  if (verb === "stop" && order.verb !== "stop") {
    const isRepeated = order.steps.some(({ unit, repeats }) => unit === step.unit && repeats > 0);
    options = { ...options, checks: isRepeated ? "midway" : "refuse" };
  }
  if (verb === "stop" && options.without.length > 0) {
    // In the middle of an outage nobody is asked. The start leaves such a node out again.
    const risen = listNewlyRunning(order, [clusters.get(cluster).cluster], orderRegistry.readSituation());
    options = { ...options, without: options.without.filter((node) => !risen.includes(node)) };
  }
  if (deadline)
    options = applyShortcuts(options, deadline.clusters[cluster], isTimeShort(order, deadline, step, clock.wall()));
  // Never in a start, or on the way to one: the silent node may hold the newest data.
  if (deadline && order.options.unattended && verb === "stop" && !options.set?.[LEADERLESS]) {
    const silent = listSilentNodes(orderRegistry.readSituation(), cluster, waiting !== null);
    options = { ...options, without: [...new Set([...silent, ...(step.without ?? [])])] };
  }
  return { ...options, overrides: [...options.overrides, ...overrides] };
}

/** After a wait for a window, no cluster of a unit goes down if another one would be refused. */
async function recheckUnit({ planner, clusters }: OrderContext, order: Order, { index }: RunStep): Promise<Refusal[]> {
  const unit = waitsForWindows(order) && order.units.find(({ steps }) => steps.includes(index));
  if (!unit || unit.steps.length === 1 || hasBegun(order, unit)) return [];
  const plans = pickSteps(order, unit.steps)
    .filter(isRun)
    // The drains of a patch are checked with its host.
    .filter(({ verb, state }) => (verb === "stop" || order.verb === "drain") && state !== "skipped")
    .map((step) => {
      const { cluster, verb } = step;
      const options = selectStepOptions(clusters, order, step);
      return planner.plan(cluster, order.verb === "restart" ? order.verb : verb, options, new Set(unit.clusters));
    });
  return (await Promise.all(plans)).flatMap(({ refused }) => refused);
}

/** Nothing is stopped for a host that could not be patched, or drained only in part. */
async function checkPatchUnit(
  { agents, clusters, planner, orderRegistry }: OrderContext,
  order: Order,
  first: RunStep,
): Promise<Refusal[]> {
  const steps = order.steps.filter(
    ({ unit, state }) => unit === first.unit && state !== "skipped" && state !== "unneeded",
  );
  const checks = steps.map(async (step) => {
    if (step.verb === "patch")
      return (await inspectHost(agents, step.host, ACTIONS_FOR[order.options.reboot ?? "if-needed"])).refused;
    if (step.verb !== "drain" || step === first) return [];
    // The host that an earlier order has left drained returns before the next one goes down.
    if (order.options.resumes && step.host !== first.host) return [];
    const { cluster, verb } = step;
    orderRegistry.mustBeFree(cluster, { order: order.id });
    const options = selectStepOptions(clusters, order, step);
    // The order checks windows itself, and not for a drain that is repeated.
    return (await planner.plan(cluster, verb, { ...options, inWindow: true }, new Set(order.clusters))).refused;
  });
  return (await Promise.all(checks)).flat();
}

/** A package or a boot may have started a node during an outage. */
function reviewPatchRefusals(order: Order, step: RunStep, refused: readonly Refusal[]): Attempt {
  const [first] = refused;
  if (first && step.verb === "stop" && order.steps.some(({ unit, repeats }) => unit === step.unit && repeats > 0)) {
    const message = `a node has started by itself (muster status ${step.cluster}), and the stop is refused: ${first.message}`;
    return { refused: [{ ...first, message, passesWhen: "that node was stopped by hand" }] };
  }
  const early = step.verb === "start" && refused.find(({ rule }) => rule === "out-of-order");
  const event = early && repeatStops(order, step, [step.cluster], early.message);
  return event ? { refused: [], event } : { refused };
}
