/**
 * All hosts: those that clusters declare and those whose agent reported. A silent agent says nothing about its
 * database.
 */

import { warnOfNearAgents } from "../../../shared/cluster/names.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { bringsBack } from "../../../shared/verbs.ts";
import type { DrainedHostInput } from "../../../shared/wire/generated/muster/controller/v1/DrainedHost.ts";
import type { HostInfoInput } from "../../../shared/wire/generated/muster/controller/v1/HostInfo.ts";
import type { HostInventory } from "../../../shared/wire/generated/muster/controller/v1/HostInventory.ts";
import { type AgentPresence, agentPresence } from "../../cluster/observations/agent-presence.ts";
import { ignoredEpoch } from "../../cluster/observations/highest-epoch.ts";
import { ROLL_CALL_PROBE } from "../../cluster/observations/node-evaluation.ts";
import type { ObservationStore } from "../../cluster/observations/observation-store.ts";
import { returnCommand } from "../../cluster/plan/drain/drained-nodes.ts";
import type { DrainedHost } from "../../cluster/plan/plan-types.ts";
import { isDone } from "../../health/advice/fleet-state.ts";
import type { Job } from "../../store/jobs/job.ts";
import { findPendingWork, type Pending } from "../../store/jobs/pending-work.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";
import { wireAge } from "./age.ts";
import { describeUnknownInventory, inventoryView } from "./host-inventory.ts";

export function hostsView(
  orchestrator: Pick<
    OrchestratorApi,
    "clusters" | "observations" | "now" | "name" | "epoch" | "isRemoved" | "drainedHosts" | "jobs"
  >,
): HostInfoInput[] {
  const clusters = orchestrator.clusters();
  const declared = clusters.flatMap(({ cluster }) => cluster.nodes.map((node) => node.host));
  const hosts = [...new Set([...declared, ...orchestrator.observations.agents.keys()])].sort();
  const controller = { name: orchestrator.name, epoch: orchestrator.epoch() };
  const drained = orchestrator.drainedHosts();
  const placed = clusters.flatMap(({ cluster }) =>
    cluster.nodes.map(({ host, name }) => ({ host, name: `${cluster.name}/${name}` })),
  );
  const nodes = Map.groupBy(placed, ({ host }) => host);
  const runners = listRunners(orchestrator.observations);
  return hosts.map((host) => {
    const drain = drained.get(host);
    const view = {
      ...hostView(orchestrator.observations, host, orchestrator.now(), runners.get(host) ?? ""),
      nodes: nodes.get(host)?.map(({ name }) => name) ?? [],
      inventory: readInventory(orchestrator, host),
      ...(drain && { drained: drainedHostView(drain, orchestrator.jobs) }),
    };
    if (orchestrator.isRemoved(host)) return { ...view, state: "REMOVED", degraded: "" };
    const ignored = ignoredEpoch(orchestrator.observations, host, controller);
    return ignored === null ? view : { ...view, degraded: ignored };
  });
}

export function readInventory(
  orchestrator: Pick<OrchestratorApi, "observations" | "now" | "isRemoved">,
  host: string,
): HostInventory {
  if (orchestrator.isRemoved(host)) return describeUnknownInventory("it was removed from the fleet");
  const now = orchestrator.now();
  return inventoryView(agentPresence(orchestrator.observations, host, now), now);
}

export function addPendingWork(hosts: readonly HostInfoInput[], jobs: readonly Job[], wallMs: number): HostInfoInput[] {
  const pending = findPendingWork(jobs);
  const view = ({ atMs, ...about }: Pending) => ({ ...about, ageMs: wireAge(Math.max(0, wallMs - atMs)) });
  return hosts.map((host) => {
    const { updates, reboot } = pending.get(host.host ?? "") ?? {};
    return { ...host, ...(updates && { updates: view(updates) }), ...(reboot && { reboot: view(reboot) }) };
  });
}

function hostView(observations: ObservationStore, host: string, now: number, runner: string): HostInfoInput {
  const presence = agentPresence(observations, host, now);

  if (presence.is === "never-seen") {
    return { host, state: "NEVER_SEEN", version: "", ageMs: -1, address: "", runner: "", degraded: "" };
  }
  const { heartbeat, retained } = presence.lastSeen;
  return {
    host,
    state: stateOf(presence.is),
    version: heartbeat.version,
    ageMs: wireAge(retained ? null : presence.ageMs, observations.speed),
    address: heartbeat.address,
    ...(heartbeat.observeOnly && { observeOnly: true }),
    runner,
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

/** Returns by host how its agent runs commands, from its last roll call. A host is missing before the first. */
function listRunners({ observations }: ObservationStore): ReadonlyMap<string, string> {
  const runners = new Map<string, string>();
  for (const { observation } of observations.values()) {
    const { host, probe, yields } = observation;
    if (probe !== ROLL_CALL_PROBE || yields.result !== "seen" || runners.has(host)) continue;
    const { value } = yields;
    if (typeof value === "object" && value !== null && "runner" in value) runners.set(host, String(value.runner));
  }
  return runners;
}

export function drainedHostView(drain: DrainedHost, jobs: Pick<OrchestratorApi["jobs"], "find">): DrainedHostInput {
  const { host, state, who, reason, job: jobId, atMs, by, clusters } = drain;
  // A patch that has not finished returns its hosts itself, or says what is left. Before that, a host may be half patched.
  const job = jobs.find(by);
  const isInPatch = job && bringsBack(job.verb) && !isDone(job);
  return {
    ...{ host, state, who, job: jobId, reason: sanitize(reason), sinceMs: atMs, order: by },
    clusters: Object.keys(clusters),
    command: isInPatch ? `muster why ${by}` : returnCommand(drain),
  };
}

type Asked = Pick<OrchestratorApi, "busIsLocal" | "clusters" | "observations" | "name">;

/** Declared hosts that cannot reach NATS, because it listens on loopback only; without the controller's own. */
export function unreachableHosts(orchestrator: Asked): string[] {
  if (!orchestrator.busIsLocal()) return [];
  return neverSeen(orchestrator).filter((host) => host !== orchestrator.name);
}

function neverSeen(orchestrator: Asked): string[] {
  const { agents } = orchestrator.observations;
  const unseen = new Set<string>();
  for (const { cluster } of orchestrator.clusters())
    for (const { host } of cluster.nodes) if (!agents.has(host)) unseen.add(host);
  return [...unseen].sort();
}

/** Empty if all hosts can reach NATS. */
export function unreachableAdvice(orchestrator: Asked): string[] {
  const hosts = unreachableHosts(orchestrator);
  if (hosts.length === 0) return [];
  return [
    `NATS listens on loopback only: the agents on ${hosts.join(", ")} cannot reach it. In /etc/muster/nats.conf write`,
    `  listen: "0.0.0.0:4222"`,
    "and then restart it: systemctl restart muster-nats",
  ];
}

/** Empty if every declared host has reported at least once. */
export function joiningAdvice(orchestrator: Asked): string[] {
  const [first, ...others] = neverSeen(orchestrator);
  if (first === undefined) return [];
  const hosts = others.length === 0 ? first : `${first} and ${others.length} more`;
  const declared = orchestrator.clusters().flatMap(({ cluster }) => cluster.nodes.map(({ host }) => host));
  return [
    ...warnOfNearAgents(declared, orchestrator.observations.agents),
    `${hosts} never reported. A host that has not joined the fleet yet: muster host add ${first}`,
    "One that has: systemctl status muster-agent there says what it waits for.",
  ];
}
