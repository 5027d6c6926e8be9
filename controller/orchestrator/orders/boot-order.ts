/** Finds out whether the hosts of an outage must reboot in the order of a start, and whether the next one may. Changes nothing. */

import { type Cluster, listNodesOn } from "../../../shared/cluster/cluster.ts";
import { listBootUnits } from "../../../shared/definition/boot-setup.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { OWN_START_MS } from "../../autostart/autostart-view.ts";
import { findObservedBoot } from "../../observations/observation-store.ts";
import type { CommandStep, Order } from "../../orders/order.ts";
import { isRun } from "../../orders/order.ts";
import type { BootGate } from "../../orders/order-events.ts";
import { STILL_STARTING } from "../../orders/policies/hosts.ts";
import type { Refusal } from "../../plan/plan-types.ts";
import { listed } from "../../run/model/truncate-evidence.ts";
import { refuse } from "./begin-step.ts";
import type { OrderContext } from "./inspect-hosts.ts";

/** The state of each unit that may start a node of the cluster there. Empty if they cannot be read. */
async function readUnitStates({ agents }: OrderContext, cluster: string, host: string): Promise<string[]> {
  const facts = await agents.hostFacts(host).catch(() => null);
  return facts?.bootUnits.flatMap((unit) => (unit.cluster === cluster ? unit.state : [])) ?? [];
}

/** Without a known unit, anything may start the nodes. */
export async function areUnitsDisabled(
  context: OrderContext,
  { cluster, definition }: { readonly cluster: Cluster; readonly definition: Definition },
  hosts: readonly string[],
): Promise<boolean> {
  const nodes = cluster.nodes.filter(({ host }) => hosts.includes(host));
  if (nodes.some(({ roles }) => listBootUnits(definition, roles).length === 0)) return false;
  const own = [...new Set(nodes.map(({ host }) => host))];
  const states = await Promise.all(own.map((host) => readUnitStates(context, cluster.name, host)));
  return states.every((some) => some.length > 0 && some.every((state) => state === "disabled"));
}

/** After a boot, the agent may answer before a unit starts its node. `probedMs`: when the probes of its nodes began. */
export function refuseFreshBoot({ clusters, observations }: OrderContext, host: string, probedMs: number): Refusal[] {
  const boots = clusters
    .all()
    .flatMap(({ cluster }) =>
      listNodesOn(cluster, host).flatMap(({ name }) => findObservedBoot(observations, cluster.name, name) ?? []),
    );
  if (boots.every(({ sinceMs }) => probedMs - sinceMs >= OWN_START_MS)) return [];
  const message = `${host} may have just booted, so a unit may still start its nodes`;
  return [refuse(STILL_STARTING, message, `they stay stopped for ${OWN_START_MS / 1_000} s`)];
}

/** Right before a reboot. */
export async function checkBootOrder(context: OrderContext, order: Order, step: CommandStep): Promise<Refusal[]> {
  if (step.needsDisabledUnits) return await refuseEnabledUnits(context, order, step);
  const waits = await Promise.all((step.gates ?? []).map((gate) => checkGate(context, order, gate)));
  return waits.flat();
}

/** The patch may have enabled one. */
async function refuseEnabledUnits(context: OrderContext, order: Order, step: CommandStep): Promise<Refusal[]> {
  const stops = order.steps.filter(isRun).filter(({ unit, verb }) => unit === step.unit && verb === "stop");
  const checks = stops.map(async ({ cluster }) => {
    if (await areUnitsDisabled(context, context.clusters.get(cluster), [step.host])) return [];
    const message = `the units of ${cluster} on ${step.host} are no longer seen disabled, and the hosts reboot in no order`;
    return refuse("starts-at-boot", message, "they are disabled again; or abort and resume, to reboot in order");
  });
  return (await Promise.all(checks)).flat();
}

/** Nodes that start at boot must reach what the start waits for. An agent may be back before its host's unit has begun. */
async function checkGate(context: OrderContext, order: Order, { cluster, hosts, until }: BootGate): Promise<Refusal[]> {
  const rebooted = new Set(
    order.steps.flatMap(({ verb, state, host }) => (verb === "reboot" && state === "done" ? host : [])),
  );
  const nodes = await context.planner.observeNodes(cluster, hosts, until);
  const late = nodes.map(async ({ node, host, isNow }) => {
    if (isNow !== "stopped") return isNow === "up" ? [] : node;
    // A task holds the unit until Muster starts the node.
    if (!rebooted.has(host) || order.options.whileDown) return [];
    return (await readUnitStates(context, cluster, host)).includes("enabled") ? node : [];
  });
  const names = (await Promise.all(late)).flat();
  if (names.length === 0) return [];
  const message = `${listed(names)} of ${cluster} may start at boot, and is not ${until} yet`;
  return [refuse(STILL_STARTING, message, `it is ${until}, or stopped with its unit disabled`)];
}
