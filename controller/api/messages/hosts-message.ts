/**
 * All hosts: those that clusters declare and those whose agent reported. A silent agent says nothing about its
 * database.
 */

import type { HostInfoInput } from "../../../shared/wire/generated/muster/controller/v1/HostInfo.ts";
import { type AgentPresence, agentPresence } from "../../observations/agent-presence.ts";
import { ignoredEpoch } from "../../observations/highest-epoch.ts";
import { ROLL_CALL_PROBE } from "../../observations/node-evaluation.ts";
import type { ObservationStore } from "../../observations/observation-store.ts";
import type { OrchestratorApi } from "../../orchestrator/orchestrator-api.ts";
import type { KnownCluster } from "../../store/cluster-registry.ts";
import { wireAge } from "./age.ts";
import { drainedHostView } from "./drained-hosts-message.ts";

export function hostsView(
  orchestrator: Pick<
    OrchestratorApi,
    "clusters" | "observations" | "now" | "name" | "epoch" | "isRemoved" | "drainedHosts"
  >,
): HostInfoInput[] {
  const clusters = orchestrator.clusters();
  const declared = clusters.flatMap(({ cluster }) => cluster.nodes.map((node) => node.host));
  const hosts = [...new Set([...declared, ...orchestrator.observations.agents.keys()])].sort();
  const controller = { name: orchestrator.name, epoch: orchestrator.epoch() };
  const drained = orchestrator.drainedHosts();
  return hosts.map((host) => {
    const drain = drained.get(host);
    const view = {
      ...hostView(orchestrator.observations, clusters, host, orchestrator.now()),
      ...(drain && { drained: drainedHostView(drain) }),
    };
    if (orchestrator.isRemoved(host)) return { ...view, state: "REMOVED", degraded: "" };
    const ignored = ignoredEpoch(orchestrator.observations, host, controller);
    return ignored === null ? view : { ...view, degraded: ignored };
  });
}

function hostView(
  observations: ObservationStore,
  clusters: readonly KnownCluster[],
  host: string,
  now: number,
): HostInfoInput {
  const presence = agentPresence(observations, host, now);
  const nodes = clusters.flatMap(({ cluster }) =>
    cluster.nodes.filter((node) => node.host === host).map((node) => `${cluster.name}/${node.name}`),
  );
  if (presence.is === "never-seen") {
    return { host, state: "NEVER_SEEN", version: "", nodes, ageMs: -1, address: "", runner: "", degraded: "" };
  }
  const { heartbeat, retained } = presence.sighting;
  return {
    host,
    state: stateOf(presence.is),
    version: heartbeat.version,
    nodes,
    ageMs: wireAge(retained ? null : presence.ageMs),
    address: heartbeat.address,
    runner: runnerOf(observations, host),
    degraded: retained ? "not heard since this controller started" : heartbeat.degraded,
  };
}

function stateOf(is: Exclude<AgentPresence["is"], "never-seen">): NonNullable<HostInfoInput["state"]> {
  switch (is) {
    case "present":
      return "PRESENT";
    case "silent":
      return "SILENT";
    case "awaited":
      return "STATE_UNSPECIFIED";
  }
}

/** How the agent runs commands, from its last roll call. Empty before the first. */
function runnerOf(observations: ObservationStore, host: string): string {
  for (const { observation } of observations.observations.values()) {
    if (observation.host !== host || observation.probe !== ROLL_CALL_PROBE || observation.yields.result !== "seen")
      continue;
    const { value } = observation.yields;
    if (typeof value === "object" && value !== null && "runner" in value) return String(value.runner);
  }
  return "";
}
