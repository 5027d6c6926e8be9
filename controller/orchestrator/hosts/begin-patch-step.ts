/**
 * Decides from new observations whether a step of a patch begins. A package or a boot may have started a node again, so
 * finished drains and stops prove nothing: they are repeated where a node is seen running.
 */
import { type HostAction, isHostAction } from "../../../shared/config/patching.ts";
import type { RunOfStep } from "../../orders/decide-order.ts";
import { selectRunOptions } from "../../orders/hosts/host-scope.ts";
import { ACTIONS_FOR } from "../../orders/hosts/sequence-hosts.ts";
import type { Order } from "../../orders/order.ts";
import type { SequencedStep } from "../../orders/sequence.ts";
import type { PlannedNode, Refusal } from "../../plan/plan-types.ts";
import { type BegunStep, STILL_STARTING } from "../execution/begin-step.ts";
import type { Occupancy } from "../planning/occupancy.ts";
import { type HostPlanDependencies, inspectHost } from "./plan-host-order.ts";
import { refuseUnreadClusters } from "./reboot-check.ts";

/** Whatever starts a node more often than this before one step needs a person. */
const MOST_REPEATS = 2;

export interface PatchStep extends HostPlanDependencies {
  readonly occupancy: Occupancy;
  readonly order: Order;
  readonly step: SequencedStep;
  readonly index: number;
  readonly runOf: RunOfStep;
  readonly startRun: () => Promise<BegunStep>;
}

/** Throws run-open, in-order, and planning errors. */
export async function beginPatchStep(context: PatchStep): Promise<BegunStep> {
  const { step, startRun } = context;
  const refused = step.opens ? await checkUnit(context) : [];
  if (refused.length > 0) return refuse(refused);
  if (isHostAction(step.verb)) return await prepareCommand(context, step.verb, step.host ?? "");
  const begun = await startRun();
  const [refusal] = begun.plan.refused;
  const isRepeated = context.order.repeatedFor?.some((i) => context.order.steps[i]?.unit === step.unit);
  if (refusal && step.verb === "stop" && isRepeated) {
    const message = `a node has started by itself (muster status ${step.cluster}), and the stop is refused: ${refusal.message}`;
    return refuse([{ ...refusal, message, passesWhen: "that node was stopped by hand" }]);
  }
  const early = step.verb === "start" && begun.plan.refused.find(({ rule }) => rule === "out-of-order");
  return (early && repeatStops(context, [step.cluster], early.message)) || begun;
}

const refuse = (refused: readonly Refusal[]): BegunStep => ({ run: null, plan: { refused } });

/** Nothing is stopped for a host that could not be patched, or drained only in part. */
async function checkUnit({ order, step, agents, clusters, planner, occupancy }: PatchStep): Promise<Refusal[]> {
  const steps = order.steps.filter((one, i) => one.unit === step.unit && !order.skipped.has(i));
  const checks = steps.map(async (one) => {
    const { verb, cluster, host = "", nodes } = one;
    if (verb === "patch")
      return (await inspectHost(agents, host, ACTIONS_FOR[order.options.reboot ?? "if-needed"])).refused;
    if (verb !== "drain" || one === step) return [];
    occupancy.mustBeFree(cluster, { order: order.id });
    const options = selectRunOptions(order, clusters.get(cluster).cluster, nodes);
    // The executor checks windows, and not for a drain that is repeated.
    return (await planner.plan(cluster, verb, { ...options, inWindow: true }, new Set(order.clusters))).refused;
  });
  return (await Promise.all(checks)).flat();
}

async function prepareCommand(context: PatchStep, action: HostAction, host: string): Promise<BegunStep> {
  const { order, index, agents } = context;
  // Before the probes: the agent refuses the command if it has rebooted since.
  const { agent, refused } = await inspectHost(agents, host, [action]);
  refused.push(...refuseUnreadClusters(context.clusters, order.options.overrides));
  const command = agent?.hostCommands.find((one) => one.action === action);
  if (!agent || !command || refused.length > 0) return refuse(refused);
  const running = action === "reboot-needed" ? [] : await findRunningNodes(context, host);
  if (running.length > 0 && running.every(({ isInOrder }) => isInOrder)) {
    const message = `${running.map(({ node }) => node).join(", ")} started at boot, and is not up yet`;
    return refuse([{ rule: STILL_STARTING, message, passesWhen: "it is up, or stopped", override: null }]);
  }
  if (running.length > 0) {
    const message = running
      .map(({ cluster, node, isNow }) => `${node} of ${cluster} is ${isNow}, not stopped`)
      .join("; ");
    // An unknown node may be up, and need the one that is: its stop is repeated too, and comes first.
    const again = running.some(({ isNow }) => isNow !== "unknown") ? running.map(({ cluster }) => cluster) : [];
    const passesWhen = "it is seen stopped, and nothing starts it again";
    return (
      repeatStops(context, again, message) ?? refuse([{ rule: "not-stopped", message, passesWhen, override: null }])
    );
  }
  const attempt = (order.commands?.get(index)?.attempt ?? 0) + 1;
  const id = `${order.id}/${index + 1}/host/${action}/${attempt}`;
  const { argv, withinMs } = command;
  const event = {
    type: "host-command-issued",
    step: index,
    id,
    host,
    action,
    attempt,
    boot: agent.boot,
    argv,
    withinMs,
  } as const;
  return { ...refuse([]), event };
}

/**
 * Of every cluster that is on the host now, planned or not. Where the order of a start matters, the whole of a stopped
 * cluster counts: two nodes that have started at boot might elect the wrong leader.
 */
async function findRunningNodes(context: PatchStep, host: string) {
  const { order, step, clusters, planner, occupancy } = context;
  const here = clusters.all().filter(({ cluster }) => cluster.nodes.some((node) => node.host === host));
  const found = here.map(async ({ cluster, definition }) => {
    const { name } = cluster;
    const { start } = definition.procedures;
    const isDrained = order.steps.some((one) => one.unit === step.unit && one.cluster === name && one.verb === "drain");
    const isWhole = !isDrained && !(start && "adopts" in start && start.adopts);
    const { without } = selectRunOptions(order, cluster);
    const nodes = await planner.observeNodes(name);
    occupancy.mustBeFree(name, { order: order.id });
    const isInOrder =
      isWhole &&
      hasStartedInOrder(
        context,
        nodes.filter(({ node }) => !without.includes(node)),
      );
    return nodes
      .filter((one) => !isInOrder || one.isNow !== "up")
      .filter((one) => one.isNow !== "stopped" && (one.host === host || (isWhole && !without.includes(one.node))))
      .map((one) => ({ ...one, cluster: name, isInOrder }));
  });
  return (await Promise.all(found)).flat();
}

/** Whether exactly the hosts before this one run. An outage of one cluster takes them in the order of its start. */
function hasStartedInOrder({ order, step }: PatchStep, nodes: readonly PlannedNode[]): boolean {
  const steps = order.steps.filter(({ unit }) => unit === step.unit);
  const hosts = steps.flatMap(({ verb, host }) => (verb === "patch" ? [host] : []));
  const earlier = hosts.slice(0, hosts.indexOf(step.host));
  if (steps.filter(({ verb }) => verb === "stop").length !== 1) return false;
  return nodes.every(({ host, isNow }) => hosts.includes(host) && earlier.includes(host) === (isNow !== "stopped"));
}

/** Null if this unit has not stopped these clusters, or has done so often enough. */
function repeatStops(
  { order, step, index, runOf }: PatchStep,
  clusters: readonly string[],
  reason: string,
): BegunStep | null {
  const anew = order.steps.flatMap(({ unit, cluster, verb, host }, i) => {
    const stops = verb === "stop" || (verb === "drain" && host === step.host);
    return unit === step.unit && stops && clusters.includes(cluster) ? (runOf(i)?.id ?? []) : [];
  });
  const repeats = order.repeatedFor?.filter((one) => one === index).length ?? 0;
  if (anew.length === 0 || repeats >= MOST_REPEATS) return null;
  return { ...refuse([]), event: { type: "order-repeated", step: index, anew, reason } };
}
