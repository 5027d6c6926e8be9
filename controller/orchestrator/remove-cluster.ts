/** Removes a cluster from the inventory. Its history, debts and run numbers stay, and no command goes to a host. */
import { readNeeds } from "../../shared/cluster/load-cluster.ts";
import { MusterError } from "../../shared/errors.ts";
import { type InventoryEvent, inventoryLog } from "../store/projection.ts";
import type { OrchestratorParts } from "./orchestrator-parts.ts";

/** Throws not-found, run-open, in-order, cluster-needed. */
export async function removeCluster(
  parts: OrchestratorParts,
  name: string,
  who: string,
  reason: string,
): Promise<void> {
  const { store, clusters, starter, clock } = parts;
  // A cluster whose definition is gone is stored but not loaded, and can be removed too.
  if (!store.state.files.has(name)) clusters.get(name);
  const occupied = parts.occupancy.findRefusal(name, "a removal");
  if (occupied) throw occupied;
  if (starter.isStarting(name)) throw new MusterError("run-open", `someone is starting a run of ${name} right now`);
  const dependents = [...store.state.files].flatMap(([other, { file, text }]) => {
    const needs = clusters.known.get(other)?.cluster.needs ?? readNeeds(file, text);
    return other !== name && needs.includes(name) ? [other] : [];
  });
  if (dependents.length > 0) throw new MusterError("cluster-needed", `${name} is needed by ${dependents.join(", ")}`);
  const hosts = new Set(clusters.known.get(name)?.cluster.nodes.map(({ host }) => host));
  // Before the write, so that no run starts during it.
  clusters.delete(name);
  try {
    const event: InventoryEvent = { type: "cluster-removed", atMs: clock.wall(), who, reason };
    await store.write(inventoryLog(name), event);
  } finally {
    clusters.load(store.state.files);
  }
  for (const host of hosts) releaseNodes(parts, host, [name]);
  parts.announce();
}

/** Tells an agent to stop probing the removed clusters that its heartbeat or `also` names. If the call fails, the next heartbeat repeats it. */
export function releaseNodes(
  { store, observations, leadership, agents }: OrchestratorParts,
  host: string,
  also: readonly string[] = [],
): void {
  const { removed } = store.state;
  if (removed.size === 0 || !leadership.mayIssue()) return;
  const probed = new Set(observations.agents.get(host)?.heartbeat.nodes.map((node) => node.split("/")[0] ?? ""));
  const forget = [...new Set([...probed, ...also])].filter((cluster) => removed.has(cluster));
  if (forget.length === 0) return;
  const token = leadership.mustLead().nextToken();
  agents.probe(host, { token, looks: [], beatMs: 0, raw: false, once: false, routine: true, forget }).catch(() => {});
}
