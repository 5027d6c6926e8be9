/** What plans and steps need to know about a host before its power is switched. Changes nothing. */
import type { Clock } from "../../../shared/clock.ts";
import type { DescribeResponse } from "../../../shared/wire/generated/muster/agent/v1/DescribeResponse.ts";
import type { Agents } from "../../agents/agents.ts";
import type { PowerReading, PowerSetup } from "../../agents/power-devices.ts";
import type { FleetIdentity } from "../../identity/fleet-identity.ts";
import type { ObservationStore } from "../../observations/observation-store.ts";
import type { HostCommand } from "../../orders/order.ts";
import { isPowerStep } from "../../orders/power/power-account.ts";
import type { ClusterRegistry } from "../../store/cluster-registry.ts";
import type { StoredState } from "../../store/projection.ts";
import type { HostPlanDependencies } from "../hosts/plan-host-order.ts";
import type { Occupancy } from "../planning/occupancy.ts";

export interface PowerDependencies extends HostPlanDependencies {
  readonly power: PowerSetup;
  readonly observations: ObservationStore;
  readonly occupancy: Occupancy;
  readonly fleet?: Pick<FleetIdentity, "members"> | null;
  readonly clock: Clock;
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
  { agents, clusters, power: { devices } }: PowerDependencies,
  host: string,
  asksDevice: boolean,
): Promise<InspectedHost> {
  const [agent, device] = await Promise.all([
    describeAgent(agents, host),
    asksDevice || !devices.programOf(host) ? devices.call(host, "status") : null,
  ]);
  return { host, clusters: listClustersOn(clusters, host), agent, device };
}

export const describeAgent = (agents: Agents, host: string): Promise<DescribeResponse | null> =>
  agents.describe(host).catch(() => null);

export const listClustersOn = (clusters: ClusterRegistry, host: string): string[] =>
  clusters.all().flatMap(({ cluster }) => (cluster.nodes.some((node) => node.host === host) ? cluster.name : []));

/** Whether a controller or NATS runs there. Names match with or without their domain. */
export function isControlHost(
  { name, power, fleet }: PowerDependencies,
  host: string,
  agent: DescribeResponse | null,
): boolean {
  const controllers = [...(fleet?.members.all.values() ?? [])].filter(
    ({ kind, removed }) => kind === "controller" && !removed,
  );
  const isHost = (other: string) => `${other}.`.startsWith(`${host}.`) || host.startsWith(`${other}.`);
  return (
    Boolean(agent?.controlUnits.length) || [name, ...power.last, ...controllers.map((one) => one.name)].some(isHost)
  );
}

/** Empty if it can. */
export const whyCannotPowerOff = ({ hostCommands, version }: DescribeResponse): string =>
  hostCommands.find(({ action }) => action === "power-off")?.problem ??
  `its agent ${version} must be upgraded to power off`;

/** From new observations. Unknown is not stopped. */
export async function listUnstopped({ planner }: PowerDependencies, host: string, clusters: readonly string[]) {
  const found = clusters.map(async (cluster) =>
    (await planner.observeNodes(cluster, [host]))
      .filter(({ isNow }) => isNow !== "stopped")
      .map(({ node, isNow }) => ({ cluster, message: `${node} of ${cluster} is ${isNow}, not stopped` })),
  );
  return (await Promise.all(found)).flat();
}

/** The newest command of any order that may have changed the host's power. */
export function findLastSwitch({ orders }: StoredState, host: string): HostCommand | undefined {
  return [...orders.values()]
    .flatMap(({ commands, steps }) =>
      [...(commands?.values() ?? [])].filter((one) => one.host === host && isPowerStep(steps[one.step])),
    )
    .filter(({ action, life }) => action !== "await-agent" && !(life.is === "ended" && life.how === "failed"))
    .sort((a, b) => a.startedAtMs - b.startedAtMs)
    .at(-1);
}
