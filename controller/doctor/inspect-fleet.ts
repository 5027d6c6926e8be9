/** Collects facts about hosts and nodes, with calls that every released agent knows. Never requests an intrusive probe. */

import { type Cluster, type ClusterNode, findNode } from "../../shared/cluster/cluster.ts";
import { adviseBootSetup, type BootUnit, listBootUnits } from "../../shared/definition/boot-setup.ts";
import { freeNames } from "../../shared/definition/conditions/expression.ts";
import { variableOf } from "../../shared/definition/conditions/probe-variable.ts";
import { isEnabled, isEnabledHere } from "../../shared/definition/feature-flags.ts";
import { FOR_CHECKS } from "../../shared/definition/schema/probe-schema.ts";
import type { Definition } from "../../shared/definition/schema.ts";
import type { Certificates } from "../../shared/identity/certificates.ts";
import { isIntrusive } from "../../shared/state/intrusive-probe.ts";
import type { OrchestratorApi } from "../api/orchestrator-api.ts";
import { agentPresence } from "../cluster/observations/agent-presence.ts";
import { resolveBinding } from "../cluster/observations/bindings.ts";
import { compareLayout, listAlarms } from "../cluster/observations/layout/compare-layout.ts";
import { formatDifference } from "../cluster/observations/layout/differences.ts";
import { evaluateOnNode, ROLL_CALL_PROBE } from "../cluster/observations/node-evaluation.ts";
import { noObservations, type Reading } from "../cluster/observations/observation-reader.ts";
import { listBootFindings } from "../cluster/plan/checks/boot-checks.ts";
import { evaluateCheck, listCheckProbes, listChecks } from "../cluster/plan/checks/stop-checks.ts";
import { canDrain, isRollHalf } from "../cluster/plan/drain/roll-halves.ts";
import { readDrift } from "../cluster/plan/found-options.ts";
import { nodeStateNow } from "../cluster/plan/node-states.ts";
import { probesOf } from "../cluster/plan/required-probes.ts";
import { rollCallAbout, rollCallCondition } from "../cluster/plan/roll-call.ts";
import type { Agents } from "../runtime/agents/agents.ts";
import type { PresenceCollector } from "../runtime/agents/presence-collector.ts";
import { ROUTINE } from "../runtime/agents/probe-scheduler.ts";
import { Turns } from "../runtime/agents/turns.ts";
import { askDependentNodes } from "../runtime/planning/ask-dependent-units.ts";
import type { Planner } from "../runtime/planning/planner.ts";
import type { KnownCluster } from "../store/cluster-registry.ts";
import { attempt, type ClusterFact, type FleetFacts, type HostFact } from "./facts.ts";

/** Each call occupies a connection. */
const HOSTS_AT_ONCE = 64;

export interface FleetAccess {
  readonly orchestrator: OrchestratorApi & Pick<Planner, "probe">;
  readonly agents: Pick<Agents, "describe" | "hostFacts">;
  readonly presence: Pick<PresenceCollector, "collect">;
  readonly certificates: Pick<Certificates, "validUntil"> | undefined;
}

/** `only`: a cluster's name; empty for all, with the hosts that no cluster uses. Throws MusterError("not-found"). */
export async function inspectFleet(access: FleetAccess, only: string): Promise<FleetFacts> {
  const { orchestrator } = access;
  const isUnusable = orchestrator.listUnusable().some(({ cluster }) => cluster === only);
  const known = only === "" ? orchestrator.clusters() : isUnusable ? [] : [orchestrator.cluster(only)];
  const declared = known.flatMap(({ cluster }) => cluster.nodes.map(({ host }) => host));
  const heard =
    only === "" ? [...orchestrator.observations.agents.keys()].filter((host) => !orchestrator.isRemoved(host)) : [];
  const hosts = await inspectHosts(access, [...new Set([...declared, ...heard])].sort());
  const reachable = new Set(hosts.filter(({ call, reports }) => call.ok && reports === "yes").map(({ host }) => host));
  const reported = hosts.flatMap(({ host, system }) =>
    system.ok ? system.value.bootUnits.map((unit) => ({ ...unit, host })) : [],
  );
  const units = Map.groupBy(reported, ({ cluster, node, host }) => `${cluster}/${node}/${host}`);
  const clusters = await Promise.all(known.map((one) => inspectCluster(access, one, reachable, units)));
  return { natsIsLocal: orchestrator.busIsLocal(), hosts, clusters };
}

async function inspectHosts(
  { orchestrator, agents, presence, certificates }: FleetAccess,
  hosts: readonly string[],
): Promise<HostFact[]> {
  const { observations } = orchestrator;
  const before = new Map(observations.agents);
  const findPresence = (host: string) => agentPresence(observations, host, orchestrator.now()).is;
  const turns = new Turns(HOSTS_AT_ONCE);
  const describe = async (host: string) => {
    const first = await attempt(() => agents.describe(host));
    // A connection from before says nothing about the host now.
    return first.ok || !/Connection dropped|ECONNRESET|EPIPE/.test(first.error)
      ? first
      : await attempt(() => agents.describe(host));
  };
  const placed = orchestrator.clusters().flatMap((known) => known.cluster.nodes.map(({ host }) => ({ host, known })));
  const clustersOn = Map.groupBy(placed, ({ host }) => host);
  const callHost = async (host: string) => {
    const removed = orchestrator.isRemoved(host);
    const call = removed ? ({ ok: false, error: "" } as const) : await describe(host);
    const system = call.ok ? await attempt(() => agents.hostFacts(host)) : call;
    const here = clustersOn.get(host)?.map(({ known }) => known) ?? [];
    if (!call.ok || here.length < 2) return { host, removed, call, system };
    const { found, error } = await askDependentNodes(agents, host);
    // An agent may still know a node that has left its cluster file.
    const isHere = (name: string, node: string): boolean =>
      here.some(({ cluster }) => cluster.name === name && findNode(cluster, node)?.host === host);
    const declared = found.filter(
      (one) => isHere(one.cluster, one.node) && isHere(one.stoppedCluster, one.stoppedNode),
    );
    return { host, removed, call, system, dependents: { found: declared, error } };
  };
  const called = await Promise.all(hosts.map((host) => turns.take(() => callHost(host))));
  const hasNats = () => orchestrator.natsUnavailableSince() === null;
  // An agent that has just ended still counts as present: only a new heartbeat proves this direction.
  if (hasNats()) await presence.collect(called.filter(({ call }) => call.ok).map(({ host }) => host));
  const validUntil = certificates?.validUntil;
  return called.map(({ host, removed, call, ...answers }) => {
    const latest = observations.agents.get(host);
    // An agent without pulses may be too old to send a heartbeat on request.
    const isHeard =
      findPresence(host) === "present" && (latest !== before.get(host) || (call.ok && !latest?.heartbeat.pulseMs));
    return {
      ...{ host, removed, call, ...answers },
      reports: !hasNats() ? "unknown" : isHeard ? "yes" : latest ? "no" : "never",
      version: call.ok ? call.value.version : (latest?.heartbeat.version ?? ""),
      problem: isHeard ? (latest?.heartbeat.degraded ?? "") : "",
      observesOnly: latest?.heartbeat.observeOnly ?? false,
      certificateUntilMs: validUntil?.get(host) ?? null,
    };
  });
}

async function inspectCluster(
  { orchestrator }: FleetAccess,
  known: KnownCluster,
  reachable: ReadonlySet<string>,
  units: ReadonlyMap<string, readonly BootUnit[]>,
): Promise<ClusterFact> {
  const { name, product } = known.cluster;
  const [open] = orchestrator.openRuns(name);
  // An open run reads these observations too, so they must be made with its options.
  const { cluster, definition } = open
    ? { cluster: open.run.cluster, definition: open.definition }
    : orchestrator.cluster(name);
  const mayRun = (probe: string) => !isIntrusive(definition.probes[probe]);
  const verb = canDrain(definition) ? "roll" : "restart";
  const checks = listChecks({ cluster, definition, verb }).filter(({ interrupts }) => !interrupts);
  const listOwn = (node: ClusterNode) =>
    probesOf(definition, node).filter((probe) => !definition.probes[probe]?.verbs?.includes(FOR_CHECKS));
  const results = await attempt(() =>
    orchestrator.probe(cluster, definition, {
      mode: ROUTINE,
      beatMs: 0,
      nodes: cluster.nodes.filter(({ host }) => reachable.has(host)),
      listProbes: (node) => [...probesOf(definition, node).filter(mayRun), ROLL_CALL_PROBE],
    }),
  );
  const readObservation = results.ok ? results.value.read : noObservations;
  const snapshot = { cluster, definition, readObservation, baseline: orchestrator.readClusterRecord(name).baseline };
  const options = { overrides: [], without: [], leader: null };
  const request = {
    ...snapshot,
    verb,
    options,
    probing: "live",
    clusterRecord: orchestrator.readClusterRecord(name),
  } as const;
  const boundNodes: Record<string, string> = {};
  for (const binding of Object.keys(definition.bindings)) {
    const bound = resolveBinding(cluster, definition, binding, readObservation);
    if (bound.is === "seen") boundNodes[binding] = bound.node;
  }
  const acted = new Set(cluster.nodes.map((node) => node.name));
  const broken = checks.map((check) => evaluateCheck({ request, snapshot, acted, boundNodes }, check));
  const nodes = cluster.nodes.map((node) => {
    const about = rollCallAbout(definition, listActions(cluster, definition, node));
    const probes = listOwn(node).map((probe) => ({
      probe,
      reading: mayRun(probe) ? readObservation(node.name, probe) : null,
      isOptional: isOptionalProbe(definition, probe, readObservation(node.name, probe)),
    }));
    return {
      name: node.name,
      host: node.host,
      state: nodeStateNow(snapshot, node).isNow,
      probes: results.ok && reachable.has(node.host) ? probes : null,
      drift: readDrift(readObservation(node.name, ROLL_CALL_PROBE)),
      checks: checks.map((check, i) => {
        const { name } = check;
        const found = broken[i]?.find((one) => one.node === node.name);
        if (!found) return { name, holds: "yes", says: "" } as const;
        const readings = listCheckProbes(definition, node, [check]).map((probe) => readObservation(node.name, probe));
        // A probe that needs a value of an inapplicable one fails with that one's code.
        if (!found.known && readings.some((reading) => !reading.seen && reading.code === "not-asked"))
          return { name, holds: "inapplicable", says: "" } as const;
        return { name, holds: found.known ? "no" : "unknown", says: found.why || found.refusal.message } as const;
      }),
      boot: listBootFindings(snapshot, node),
      rollCall: evaluateOnNode({ ...snapshot, node, baseline: {}, about }, rollCallCondition, [ROLL_CALL_PROBE])
        .verdict,
    };
  });
  const last = orchestrator.runs(name).find(({ verb }) => !isRollHalf(verb));
  const wasStopped = last?.verb === "stop" && last.status.is === "ended" && last.status.how === "done";
  const listUnits = ({ name: node, host, roles }: ClusterNode): readonly BootUnit[] =>
    units.get(`${name}/${node}/${host}`) ?? listBootUnits(definition, roles).map(() => ({ node, unit: "", state: "" }));
  return {
    ...{ name, product, digest: definition.digest, nodes },
    run: open ? "open" : wasStopped ? "stopped" : "other",
    layout: {
      differences: listAlarms(snapshot, request.clusterRecord.undeclared).map(formatDifference),
      unchecked: nodes.every(({ state }) => state === "up") ? compareLayout(snapshot).unchecked : [],
    },
    autostart: known.cluster.autostart ?? false,
    boot: adviseBootSetup(definition, cluster.nodes.flatMap(listUnits)),
  };
}

/**
 * Whether a healthy node may lack it: it is the listing of versions, conditions only report that it has no result, or they do without
 * its program. A refused login is a fault even then.
 */
export function isOptionalProbe({ running, conditions }: Definition, probe: string, reading: Reading): boolean {
  const lacksProgram = !reading.seen && reading.code === "program-missing";
  const clauses = Object.values(conditions).flatMap(({ all }) =>
    all.filter(({ that }) => freeNames(that).has(variableOf(probe))),
  );
  if (clauses.length === 0) return probe === running?.listedBy;
  return clauses.every(({ unknown }) => unknown === "report" || (unknown === "pass" && lacksProgram));
}

/** Those that some procedure may run on this node. A host need not have the programs of other roles. */
function listActions({ options }: Cluster, definition: Definition, node: ClusterNode): string[] {
  const used = Object.values(definition.procedures)
    .flatMap((procedure) => (procedure && "phases" in procedure ? procedure.phases : []))
    .filter((phase) => isEnabledHere(definition, phase, options))
    .filter(({ on }) => on === "all" || (on.roles?.some((role) => node.roles.includes(role)) ?? true))
    .flatMap((phase) => [phase.before, phase.do, phase.after]);
  return Object.entries(definition.actions).flatMap(([name, { when }]) =>
    used.includes(name) && isEnabled(definition, when, options) ? [name] : [],
  );
}
