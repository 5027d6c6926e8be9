/** What plans and steps need to know about a host before it is patched or its power is switched. Changes nothing. */

import type { Clock } from "../../../shared/clock.ts";
import type { HostAction } from "../../../shared/config/patching.ts";
import { isHostAction, PATCHING_KEYS } from "../../../shared/config/patching.ts";
import { describeError } from "../../../shared/text.ts";
import type { DescribeResponse } from "../../../shared/wire/generated/muster/agent/v1/DescribeResponse.ts";
import type { Redundancy } from "../../../shared/wire/generated/muster/controller/v1/Redundancy.ts";
import type { FleetIdentity } from "../../access/fleet-identity.ts";
import type { ObservationStore } from "../../cluster/observations/observation-store.ts";
import { applyOverrides } from "../../cluster/plan/checks/overrides.ts";
import { describeComingStart, type PowerObstacle } from "../../cluster/plan/hosts-down/host-power.ts";
import type { Facts, PlanOptions, Refusal } from "../../cluster/plan/plan-types.ts";
import { listHostDrains } from "../../cluster/plan/unfinished/unfinished.ts";
import type { Agents } from "../../runtime/agents/agents.ts";
import type { PowerReading, PowerSetup } from "../../runtime/agents/power-devices.ts";
import type { HoldKeeper } from "../../runtime/holds/hold-keeper.ts";
import { checkHostPower } from "../../runtime/planning/check-host-power.ts";
import type { Planner } from "../../runtime/planning/planner.ts";
import { refuseMajorityLoss } from "../../runtime/replication/judge-redundancy.ts";
import { isSameHost } from "../../runtime/replication/local-nats.ts";
import type { RunRegistry } from "../../runtime/run-registry.ts";
import type { ClusterRegistry } from "../../store/cluster-registry.ts";
import { isRun, listOpenCommands, type Order } from "../../store/jobs/order.ts";
import { listOrderHosts } from "../../store/jobs/results.ts";
import { listHostPower } from "../../store/jobs/steps.ts";
import { refuse } from "../engine/begin-step.ts";
import type { OrderRegistry } from "../engine/order-registry.ts";
import { LEADERLESS } from "../power/autostart/leaderless-stop.ts";

/** What the plans and steps of orders work with. */
export interface OrderContext {
  /** Of this controller: by default its host's. */
  readonly name: string;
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

export interface InspectedHost {
  readonly host: string;
  readonly clusters: readonly string[];
  /** Null if it is silent. */
  readonly agent: DescribeResponse | null;
  /** Null if it was not asked. */
  readonly device: PowerReading | null;
}

export async function inspectPower(
  { agents, clusters, power: { devices } }: OrderContext,
  host: string,
  asksDevice: boolean,
): Promise<InspectedHost> {
  const [agent, device] = await Promise.all([
    describeAgent(agents, host),
    asksDevice || !devices.programOf(host) ? devices.call(host, "status") : null,
  ]);
  return { host, clusters: clusters.listOn(host), agent, device };
}

export const describeAgent = (agents: Agents, host: string): Promise<DescribeResponse | null> =>
  agents.describe(host).catch(() => null);

/** Whether a controller or NATS runs there. Names match with or without their domain. */
export function isControlHost(
  { name, power, fleet }: OrderContext,
  host: string,
  agent: DescribeResponse | null,
): boolean {
  const controllers = [...(fleet?.members.all.values() ?? [])].filter(
    ({ kind, removed }) => kind === "controller" && !removed,
  );
  const isHost = (other: string) => isSameHost(host, other);
  return (
    Boolean(agent?.controlUnits.length) || [name, ...power.last, ...controllers.map((one) => one.name)].some(isHost)
  );
}

/** For a drain of these hosts, or their reboot. */
export function refuseOwnMajority(
  context: OrderContext,
  hosts: readonly string[],
  { overrides }: PlanOptions,
): Refusal[] {
  const redundancy = context.redundancy?.();
  if (!redundancy?.controllers.some(({ name, votes }) => votes && hosts.some((host) => isSameHost(host, name))))
    return [];
  const drained = context.clusters
    .all()
    .flatMap(({ cluster }) => listHostDrains({ cluster, facts: context.facts(cluster.name) }))
    .map(({ host }) => host);
  return refuseMajorityLoss(redundancy, hosts, drained, overrides);
}

/** Empty if it can. */
export const whyCannotPowerOff = ({ hostCommands, version }: DescribeResponse): string =>
  hostCommands.find(({ action }) => action === "power-off")?.problem ??
  `its agent ${version} must be upgraded to power off`;

/** What forbids `--power-off` on this host. `toBeStopped`: the clusters that the plan stops first. */
export async function refusePowerOff(
  context: OrderContext,
  host: string,
  { overrides, withinMs }: PlanOptions,
  toBeStopped: readonly string[] = [],
): Promise<Refusal[]> {
  const findState = (cluster: string) => (toBeStopped.includes(cluster) ? "to-be-stopped" : undefined);
  const counts = toBeStopped.length > 0 ? "none" : undefined;
  const refusals = (await checkHostPower(context, { hosts: [host], findState, counts }))
    // Unread clusters are refused once for all hosts. Before a deadline, a shutdown is better than the loss of power.
    .filter(({ rule }) => rule !== "cluster-unread" && (rule !== "host-unsearched" || withinMs === undefined))
    .map(({ rule, what, remedy }) => ({
      rule,
      message: `${what} there`,
      passesWhen: `that is resolved (${remedy})`,
      override: rule === "undeclared-server" || rule === "host-unsearched" ? `${rule}:${host}` : null,
    }));
  return applyOverrides(refusals, overrides).refused;
}

/** The battery is running out, or the power-off of Muster's own host waits for the verdict. */
const HURRIED_CHECK_MS = 4_000;

/** After the last step of a stop or a drain. A host that was shut down was judged right before that. */
export async function checkOrderHosts(context: OrderContext, order: Order): Promise<PowerObstacle[]> {
  const { verb, options, deadline, clusters, steps } = order;
  const down = new Set(
    listHostPower(order).flatMap(({ host, power, stopped }) => (stopped || power === "off" ? host : [])),
  );
  const hosts = listOrderHosts(order, context.clusters.all());
  if (options.unattended && options.set?.[LEADERLESS])
    return clusters.flatMap((cluster) => hosts.map((host) => describeComingStart(cluster, host)));
  const isHurried = deadline || listOpenCommands(order).length > 0;
  const finished = steps.filter(isRun).filter(({ state, work }) => state === "done" && !work?.unverified?.length);
  // Unless time is short, the clusters of a stop are probed again: the first may have stopped hours ago.
  const stopped = new Set(isHurried || options.hosts ? finished.map(({ cluster }) => cluster) : []);
  return await checkHostPower(context, {
    hosts: hosts.filter((host) => !down.has(host)),
    wholeClusters: verb === "stop" ? clusters : [],
    findState: (cluster) => (stopped.has(cluster) ? "stopped" : undefined),
    withinMs: isHurried ? HURRIED_CHECK_MS : undefined,
  });
}

/** Asks a host's agent whether it may run these actions. */
export async function inspectHost(
  agents: Agents,
  host: string,
  actions: readonly HostAction[],
): Promise<{ readonly host: string; readonly agent: DescribeResponse | null; readonly refused: Refusal[] }> {
  const refuseHost = (rule: string, why: string, passesWhen: string) => [refuse(rule, `${host}: ${why}`, passesWhen)];
  let agent: DescribeResponse;
  try {
    agent = await agents.describe(host);
  } catch (error) {
    return { host, agent: null, refused: refuseHost("agent-silent", describeError(error), "its agent answers") };
  }
  if (agent.hostCommands.length === 0)
    return {
      host,
      agent,
      refused: refuseHost("cannot-patch", `its agent ${agent.version} cannot patch`, "that agent is upgraded"),
    };
  const unusable = agent.hostCommands
    .filter(({ action, problem }) => problem !== "" && actions.some((one) => one === action))
    .filter(({ action, argv }) => action !== "has-updates" || argv.length > 0);
  const otherwise = unusable.some(({ action }) => action === "patch" || action === "has-updates")
    ? ""
    : ", or with --reboot never";
  const passesWhen = `that is corrected and its agent is restarted (muster docs patching)${otherwise}`;
  // Commands that are not set have no argv, and are named in one sentence.
  const problems = unusable
    .map(({ action, argv, problem }, i) => {
      const isUnsetToo = argv.length === 0 && unusable[i - 1]?.argv.length === 0 && isHostAction(action);
      return isUnsetToo ? `, patching.${PATCHING_KEYS[action]}` : `${i > 0 ? "; " : ""}${problem}`;
    })
    .join("");
  return { host, agent, refused: problems === "" ? [] : refuseHost("cannot-patch", problems, passesWhen) };
}
