/** Lists what needs a person: one sentence each, with the exact next command. */

import { formatPreview } from "../../../shared/advice/format-request.ts";
import { findNode } from "../../../shared/cluster/cluster.ts";
import { inOneUnit } from "../../../shared/duration-text.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { INVALID_DIGEST } from "../../../shared/products/held-definitions.ts";
import { VERSION } from "../../../shared/version.ts";
import type { AttentionInput } from "../../../shared/wire/generated/muster/controller/v1/Attention.ts";
import { isLeftToAutostart } from "../../autostart/decide-autostart.ts";
import { listAgentFaults } from "../../observations/agent-faults.ts";
import { type AgentPresence, agentPresence } from "../../observations/agent-presence.ts";
import { holdsDefinition } from "../../observations/held-by-host.ts";
import { listAlarms } from "../../observations/layout/compare-layout.ts";
import { formatDifference } from "../../observations/layout/differences.ts";
import { ROLL_CALL_PROBE } from "../../observations/node-evaluation.ts";
import { versionGaps } from "../../observations/version-gap.ts";
import type { OrchestratorApi } from "../../orchestrator/orchestrator-api.ts";
import { notNewest } from "../../orchestrator/planning/planner.ts";
import { describeRivals, hasOutlastedHandOver, listRivalWriters } from "../../plan/checks/two-leaders.ts";
import { describeDrain } from "../../plan/drain/drained-nodes.ts";
import { readDrift } from "../../plan/found-options.ts";
import { isSeenRestored, nameOwedState } from "../../plan/node-states.ts";
import type { DrainedHost } from "../../plan/plan-types.ts";
import { type ClusterFacts, listHostDrains, listUnfinished } from "../../plan/unfinished/unfinished.ts";
import { compareNewestFirst } from "../../run/earlier/run-outline.ts";
import { createOutageFilter } from "../../run/model/expected-outage.ts";
import { reportLogins, reportProxies } from "./access-alarms.ts";
import { reportApprovals } from "./approval-alarms.ts";
import type { Found } from "./attention-reasons.ts";
import { reportAutostart } from "./autostart-alarms.ts";
import { bindingNow } from "./bindings-message.ts";
import type { CurrentCluster } from "./cluster-state.ts";
import { reportFallen } from "./fallen-cluster.ts";
import { isExpectedDown } from "./hosts-message.ts";
import { findAdvice } from "./next-steps.ts";
import { meanwhile, ongoingWorkNow } from "./run-message.ts";
import { isOnItsWayUp } from "./starting-nodes.ts";
import { reportMixedVersions, reportUnfinished } from "./unfinished-alarms.ts";

/** More names than this do not help; the command lists all. */
const NAMES_SHOWN = 5;
/** These alarms get a start if one passes, also where a job has a way on of its own. */
const MENDED_BY_START: readonly string[] = ["node-differs", "debt"];

/** `unreachable`: hosts that cannot reach NATS. */
export function attention(
  orchestrator: OrchestratorApi,
  now: CurrentCluster,
  unreachable: ReadonlySet<string>,
  wallMs: number,
): AttentionInput[] {
  const hosts = hostsOf(orchestrator, now);
  const removed = [...hosts.keys()].filter(orchestrator.isRemoved);
  for (const host of removed) hosts.delete(host);
  const recorded = { cluster: now.known.cluster, facts: orchestrator.facts(now.known.cluster.name) };
  const drains = listHostDrains(recorded);
  const away = new Set(drains.map(({ host }) => host));
  for (const drain of drains)
    if (isExpectedDown(drain, wallMs) && hosts.get(drain.host)?.is !== "present") hosts.delete(drain.host);
  const unreached = [...hosts.keys()].filter((host) => unreachable.has(host)).sort();
  const faults = listAgentFaults(orchestrator.observations, hosts.keys(), orchestrator.now());
  const { autostart } = now;
  const isComingBack = autostart !== null && autostart.state !== "ready" && !autostart.waitsForPerson;
  const rivals = reportTwoLeaders(orchestrator, now);
  const found: Found[] = [
    ...rivals,
    ...(isLeftToAutostart(now.open?.run, now.autostart) ? [] : paused(orchestrator, now, wallMs)),
    ...risen(now, hosts),
    ...orderPaused(orchestrator, now, wallMs),
    ...reportApprovals(orchestrator, now, wallMs),
    ...cannotReport(unreached),
    ...reportRemoved(removed),
    ...[...Map.groupBy(faults, ({ rule }) => rule)].map(([reason, same]) => {
      const texts = same.map(({ message }) => message);
      return { reason, message: list(texts, "; "), command: "muster doctor" };
    }),
    // Agents report through NATS: without it, their silence says nothing.
    ...(orchestrator.natsAwaySince() === null
      ? [...silentAgents(hosts, unreached, orchestrator.observations.speed), ...degradedAgents(hosts)]
      : []),
    ...reportUnfinished(recorded, now, (host) => hosts.get(host)?.is === "present"),
    ...reportMixedVersions(recorded, now),
    ...drains.flatMap((drain) => reportDrain(orchestrator, drain, wallMs)),
    ...(isComingBack
      ? []
      : (reportLeftRunning(orchestrator, now) ?? nodes(now, hosts, away, orchestrator.observations.speed))),

    ...reportLogins(now),
    ...reportProxies(orchestrator, now),
    ...reportAutostart(orchestrator, now),
    ...(isComingBack ? [] : [...reportFallen(orchestrator, now), ...owed(recorded, now, away)]),
    ...reportDrift(now),
    ...(rivals.length > 0 ? [] : disagreement(now)),
    ...reportLayout(orchestrator, now),
    ...otherDigests(now, hosts),
    ...versionGaps(orchestrator.observations, hosts.keys(), VERSION).map((message) => ({
      reason: "version-differs" as const,
      message,
      command: "muster hosts",
    })),
    ...fileDiffers(now),
  ];
  const steps = found.some(({ command }) => !command) ? findAdvice(orchestrator, now, wallMs) : [];
  const start = steps.find(({ verb, options, needs }) => verb === "start" && !options?.resumes && !needs);
  return found.map(({ reason, message, command }) => {
    const next = MENDED_BY_START.includes(reason) ? (start ?? steps[0]) : steps[0];
    return {
      cluster: now.known.cluster.name,
      message: sanitize(message),
      reason,
      ...(command ? { command } : { command: next?.command ?? "muster doctor", ...(next?.says && { next }) }),
    };
  });
}

export function reportMissingClusters(orchestrator: OrchestratorApi): AttentionInput[] {
  return [...orchestrator.listMissingClusters()].map(([cluster, hosts]) => {
    const seen = `agents probe it on ${list([...hosts].sort())}, but the journal has no file of it, so Muster neither stops nor starts it`;
    const message = sanitize(`${seen}. Apply its file again; if it is retired, run muster cluster remove ${cluster}`);
    return { cluster, reason: "cluster-missing", message, command: `muster apply -f ${cluster}.yaml` };
  });
}

type Hosts = ReadonlyMap<string, AgentPresence>;

function hostsOf(orchestrator: OrchestratorApi, { known }: CurrentCluster): Map<string, AgentPresence> {
  const now = orchestrator.now();
  return new Map(known.cluster.nodes.map(({ host }) => [host, agentPresence(orchestrator.observations, host, now)]));
}

function paused(orchestrator: OrchestratorApi, { open, known }: CurrentCluster, wallMs: number): Found[] {
  if (open?.run.life.is !== "paused") return [];
  const going = ongoingWorkNow(
    { ...open, observations: orchestrator.observations },
    { now: orchestrator.now(), wallMs },
  );
  const { reason, atMs } = open.run.life;
  const message = `${open.run.id} paused for ${inOneUnit(wallMs - atMs)}: ${reason}${going.length > 0 ? `.${meanwhile(going)}` : ""}`;
  return [{ reason: "run-paused", message, command: `muster why ${known.cluster.name}` }];
}

/** Hosts declared dead in the open run whose agent reports again: commands settled as unknown may still run there. */
function risen({ open }: CurrentCluster, hosts: Hosts): Found[] {
  if (!open) return [];
  return [...open.run.deadHosts].flatMap(([host, { who, reason }]) => {
    if (hosts.get(host)?.is !== "present") return [];
    const text = `${who} declared ${host} dead (${reason}), but its agent answers again`;
    const message = `${text}: ${open.run.id} does not use it; see what runs there before anything else is done`;
    return [{ reason: "dead-host-answers", message, command: `muster why ${open.run.id}` }];
  });
}

/** The order itself. A paused run of it is reported with the run. */
function orderPaused(orchestrator: OrchestratorApi, { known }: CurrentCluster, wallMs: number): Found[] {
  const { cluster } = known;
  return listUnfinished({ cluster, facts: orchestrator.facts(cluster.name) }, { kind: "open-work" }).flatMap(
    ({ work }) => {
      const { life } = orchestrator.orders.find(work.id) ?? {};
      if (life?.is !== "paused") return [];
      const message = `${work.id} paused for ${inOneUnit(wallMs - life.atMs)}: ${life.reason}`;
      return { reason: "order-paused" as const, message, command: `muster why ${work.id}` };
    },
  );
}

function reportDrain({ orders }: OrchestratorApi, drain: DrainedHost, wallMs: number): Found[] {
  // Nobody is working on a host that an aborted patch has left drained.
  const { verb, life } = orders.find(drain.by) ?? {};
  const isAbandoned = verb === "patch" && life?.is === "ended" && life.how !== "done";
  if (isExpectedDown(drain, wallMs) && !isAbandoned) return [];
  const how =
    drain.state === "incomplete" ? `its ${drain.verb} is incomplete, so nodes may run there` : "it has not returned";
  const message = `${describeDrain(drain)} ${inOneUnit(wallMs - drain.atMs)} ago; ${how}`;
  return [{ reason: "host-drained", message }];
}

function reportRemoved(hosts: readonly string[]): Found[] {
  if (hosts.length === 0) return [];
  const message = `removed from the fleet, but still in the cluster file: ${list(hosts)}`;
  return [{ reason: "host-removed", message, command: "muster hosts" }];
}

function cannotReport(unreached: readonly string[]): Found[] {
  if (unreached.length === 0) return [];
  const message = `NATS listens on loopback only: ${list(unreached)} cannot reach it; muster hosts shows the lines to write`;
  return [{ reason: "nats-unreachable", message, command: "muster hosts" }];
}

/** A silent agent says nothing about the database on its host. */
function silentAgents(hosts: Hosts, unreached: readonly string[], speed: number): Found[] {
  const explained = new Set(unreached);
  const gone = [...hosts].flatMap(([host, presence]) => {
    if (explained.has(host)) return [];
    if (presence.is === "never-seen") return [`${host} (never reported)`];
    return presence.is === "silent" ? [`${host} (${lastHeartbeat(presence, speed)})`] : [];
  });
  if (gone.length === 0) return [];
  const how = gone.length === 1 ? "1 agent is silent" : `${gone.length} agents are silent`;
  return [{ reason: "agent-silent", message: `${how}: ${list(gone)}`, command: "muster hosts" }];
}

const lastHeartbeat = ({ sighting: received, ageMs }: AgentPresence & { is: "silent" }, speed: number) =>
  received.retained ? "not heard since this controller started" : `last heard ${inOneUnit(ageMs / speed)} ago`;

function degradedAgents(hosts: Hosts): Found[] {
  return [...hosts].flatMap(([host, presence]) =>
    presence.is === "present" && presence.sighting.heartbeat.degraded !== ""
      ? [
          {
            reason: "agent-hindered",
            message: `the agent on ${host}: ${presence.sighting.heartbeat.degraded}`,
            command: "muster hosts",
          },
        ]
      : [],
  );
}

const FAILED = "failed";
const ODD_STATES: Readonly<Record<string, string>> = {
  partial: "only partly up",
  moving: "starting or stopping",
  unknown: "in an unknown state",
};

/** Nodes that differ from the others, unless an open run explains that. Silent agents and drained hosts are reported separately. */
function nodes(now: CurrentCluster, hosts: Hosts, away: ReadonlySet<string>, speed: number): Found[] {
  const { open, nodes: all, starting, state } = now;
  if (state === "up" || state === "stopped") return [];
  const isExpected = open ? createOutageFilter(open.run, open.definition) : () => false;
  const odd = all.filter((node) => {
    if (node.isNow === "up" || isExpected(node) || away.has(node.host) || isOnItsWayUp(starting.get(node.node)))
      return false;
    if (node.isNow === "unknown") return hosts.get(node.host)?.is === "present";
    return (
      node.isNow === "partial" ||
      node.isNow === "moving" ||
      (node.isNow === "stopped" && (state === "partial" || open !== null || starting.size > 0))
    );
  });
  if (odd.length === 0) return [];
  const alike = Map.groupBy(
    odd.toSorted((a, b) => Number(b.hasFailed) - Number(a.hasFailed)),
    ({ node, isNow, evidence, hasFailed }) => {
      if (hasFailed) return FAILED;
      const late = starting.get(node);
      if (late) return `not up ${inOneUnit(late.forMs / speed)} after the start (${evidence})`;
      return isNow === "stopped" ? isNow : `${ODD_STATES[isNow] ?? isNow} (${evidence})`;
    },
  );
  const texts = [...alike].map(([says, same]) => {
    const verbs = says === FAILED ? ["has", "have"] : ["is", "are"];
    return `${list(same.map(({ node }) => node))} ${verbs[same.length === 1 ? 0 : 1]} ${says}`;
  });
  return [{ reason: "node-differs", message: list(texts, "; ") }];
}

/** After a finished stop, the odd nodes are those that run. Null if a node that it saw stopped has been started since. */
function reportLeftRunning(
  orchestrator: OrchestratorApi,
  { known, state, nodes: all }: CurrentCluster,
): Found[] | null {
  if (state !== "partial") return null;
  const [last] = orchestrator.runs(known.cluster.name).toSorted(compareNewestFirst);
  const running = all.flatMap(({ node, isNow }) => (isNow === "stopped" || isNow === "unknown" ? [] : node));
  if (last?.verb !== "stop" || !running.every((node) => last.stop?.unverified.includes(node))) return null;
  const message = `${list(running)} still ${running.length === 1 ? "runs" : "run"} after the stop ${last.id}: do not power off`;
  return [
    {
      reason: "node-differs",
      message,
      command: formatPreview({ verb: "stop", clusters: [known.cluster.name], options: {} }),
    },
  ];
}

/** What agents see on their hosts instead of what the cluster file or a pin says. */
function reportDrift({ open, known: { cluster, definition }, snapshot }: CurrentCluster): Found[] {
  if (open || !definition.servers) return [];
  const texts = cluster.nodes.flatMap(({ name }) =>
    readDrift(snapshot.readObservation(name, ROLL_CALL_PROBE)).map((text) => `${name}: ${text}`),
  );
  return texts.length > 0 ? [{ reason: "site-differs", message: list(texts, "; "), command: "muster doctor" }] : [];
}

/** Debts that no open run will pay. On a stopped cluster they wait for the start, on a drained host for its return. */
function owed(recorded: ClusterFacts, now: CurrentCluster, away: ReadonlySet<string>): Found[] {
  const { open, known, state, snapshot } = now;
  const debts = listUnfinished(recorded, { kind: "debt" }).filter(
    ({ debt }) => !away.has(findNode(known.cluster, debt.node)?.host ?? "") && !isSeenRestored(snapshot, debt),
  );
  if (open || state === "stopped" || debts.length === 0) return [];
  const alike = Map.groupBy(debts, ({ debt, job }) => `${nameOwedState(known.definition, debt.what)} (run ${job})`);
  const texts = [...alike].map(([leftAs, same]) => `${list(same.map(({ debt }) => debt.node))}: ${leftAs}`);
  return [
    {
      reason: "debt",
      message: `not restored yet on ${list(texts, "; ")}`,
    },
  ];
}

function reportTwoLeaders(orchestrator: OrchestratorApi, { snapshot, known, rivalsForMs }: CurrentCluster): Found[] {
  const writers = rivalsForMs === null ? [] : listRivalWriters(snapshot);
  if (!hasOutlastedHandOver(snapshot, writers, rivalsForMs ?? 0)) return [];
  const [remembered] = Object.values(orchestrator.facts(known.cluster.name).bindings);
  const { message } = describeRivals(snapshot, writers, remembered?.node);
  return [{ reason: "two-leaders", message, command: `muster status ${known.cluster.name}` }];
}

function disagreement({ snapshot, known }: CurrentCluster): Found[] {
  return Object.keys(known.definition.bindings).flatMap((name) => {
    const bound = bindingNow(snapshot, name);
    if (bound.is !== "disagreed") return [];
    return [
      {
        reason: "binding-disputed",
        message: `the ${name} is disputed: ${bound.reason}`,
        command: "muster doctor",
      },
    ];
  });
}

function reportLayout(orchestrator: OrchestratorApi, { snapshot, known }: CurrentCluster): Found[] {
  const { name } = known.cluster;
  const differences = listAlarms(snapshot, orchestrator.facts(name).undeclared);
  const byReason = Map.groupBy(differences, ({ member }) => (member ? "member-undeclared" : "layout-differs"));
  return [...byReason].map(([reason, same]) => ({
    reason,
    message: list(same.map(formatDifference), ". "),
    command: `muster apply -f ${name}.yaml`,
  }));
}

function otherDigests({ known }: CurrentCluster, hosts: Hosts): Found[] {
  const { product, digest } = known.definition;
  const lag = notNewest(known);
  if (lag.length > 0)
    return lag.map((message) => ({ reason: "definition-differs", message, command: "muster products" }));
  return [...hosts].flatMap(([host, presence]): Found[] => {
    if (presence.is !== "present") return [];
    const { heartbeat } = presence.sighting;
    if (holdsDefinition(heartbeat, product, digest)) return [];
    const theirs = heartbeat.digests[product];
    if (theirs === INVALID_DIGEST) {
      const message = `plans are refused, because the definition of ${product} is invalid on ${host}`;
      return [{ reason: "definition-invalid", message, command: "muster hosts" }];
    }
    const has = theirs === undefined ? `no definition of ${product}` : `another definition of ${product}, ${theirs}`;
    return [
      {
        reason: "definition-differs",
        message: `${host} has ${has}; the controller has ${digest}: it would refuse commands`,
        command: "muster products",
      },
    ];
  });
}

function fileDiffers({ known }: CurrentCluster): Found[] {
  return known.warning === "" ? [] : [{ reason: "file-differs", message: known.warning, command: "muster clusters" }];
}

function list(items: readonly string[], between = ", "): string {
  const shown = items.slice(0, NAMES_SHOWN).join(between);
  return items.length > NAMES_SHOWN ? `${shown}${between}and ${items.length - NAMES_SHOWN} more` : shown;
}
