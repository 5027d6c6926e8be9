/** One cluster of the status: state, nodes with evidence and age, bindings and debts. */

import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { BindingStatusInput } from "../../../shared/wire/generated/muster/controller/v1/BindingStatus.ts";
import type { ClusterInfoInput } from "../../../shared/wire/generated/muster/controller/v1/ClusterInfo.ts";
import type { ClusterStatusInput } from "../../../shared/wire/generated/muster/controller/v1/ClusterStatus.ts";
import type { NodeStatusInput } from "../../../shared/wire/generated/muster/controller/v1/NodeStatus.ts";
import { readNotes } from "../../cluster/plan/checks/shown-notes.ts";
import { isSeenRestored } from "../../cluster/plan/node-states.ts";
import { estimateTimeLeft, listUsualTimes } from "../../cluster/run/earlier/estimate-run.ts";
import { summarizeRun } from "../../cluster/run/earlier/summarize-run.ts";
import { findQuotedError } from "../../cluster/run/model/quoted-error.ts";
import type { Run } from "../../cluster/run/model/run.ts";
import { listed } from "../../cluster/run/model/truncate-evidence.ts";
import { type CurrentNode, isOnItsWayUp } from "../../health/cluster-view.ts";
import { describeQuorums } from "../../health/quorums.ts";
import type { KnownCluster } from "../../store/cluster-registry.ts";
import { explainRestart, findRestartNeed } from "../nodes/node-rows.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";
import { NO_AGE, wireAge } from "./age.ts";
import { statusBindings } from "./bindings-message.ts";
import type { CurrentCluster, LastSeen } from "./cluster-state.ts";
import { describePlaceInJob } from "./job-message.ts";
import { debtsOf, stateOf } from "./run-message.ts";

export function clusterView(
  orchestrator: OrchestratorApi,
  now: CurrentCluster,
  lastSeen: LastSeen,
  wallMs: number,
  isSummary = false,
): ClusterStatusInput {
  const { cluster } = now.known;
  const clusterRecord = orchestrator.readClusterRecord(cluster.name);
  const { speed } = orchestrator.observations;
  const bindings = statusBindings(now.snapshot, clusterRecord.bindings, wallMs, speed);
  const debts = clusterRecord.debts.filter((debt) => now.open || !isSeenRestored(now.snapshot, debt));
  const nodes = (isSummary ? [] : now.nodes).map((node) => nodeView(lastSeen, now, node, bindings, speed));
  return {
    name: cluster.name,
    product: cluster.product,
    state: now.state,
    up: now.nodes.filter((node) => node.isNow === "up").length,
    fileVersion: now.known.version,
    declared: now.nodes.length,
    nodes,
    bindings,
    debts: debtsOf(debts, now.known.definition),
    run: now.open?.run.id ?? "",
    runState: now.open ? stateOf(now.open.run) : "",
    runSentence: sanitize(now.open?.sentence ?? ""),
    seenAgeMs: oldest(now.nodes.map((node) => wireAge(findShownAge(lastSeen, cluster.name, node), speed))),
    labels: { ...cluster.labels },
    description: sanitize(cluster.description ?? ""),
    title: now.known.definition.title,
    ...describePlaceInJob(orchestrator, cluster.name),
    ...(now.autostart && {
      autostart: {
        state: now.autostart.state,
        sentence: sanitize(now.autostart.sentence),
        nodes: [...now.autostart.due],
        watched: now.autostart.watched,
      },
    }),
    quorums: [
      ...describeQuorums(now.snapshot, clusterRecord),
      ...readNotes(now.snapshot, "status").flatMap(({ texts }) => texts),
      ...describeHolds(orchestrator, now),
    ],
    ...progressOf(orchestrator, now.open?.run ?? null, wallMs),
  };
}

/** From the last heartbeats, so also of hosts that are off. */
function describeHolds(orchestrator: OrchestratorApi, { known: { cluster } }: CurrentCluster): string[] {
  const held = new Set(orchestrator.listHeldNodes(cluster.name));
  const names = cluster.nodes.flatMap(({ name }) => (held.has(name) ? name : []));
  return names.length > 0 ? [`units held until Muster's start: ${listed(names)}`] : [];
}

export function clusterInfo({ cluster, version, warning }: KnownCluster): ClusterInfoInput {
  return {
    name: cluster.name,
    product: cluster.product,
    nodes: cluster.nodes.length,
    hosts: new Set(cluster.nodes.map((node) => node.host)).size,
    version,
    needs: [...cluster.needs],
    warning,
    autostart: cluster.autostart ?? false,
    labels: { ...cluster.labels },
    description: sanitize(cluster.description ?? ""),
  };
}

/** The age of an unknown node is the time since its last observation. */
const findShownAge = (lastSeen: LastSeen, cluster: string, { isNow, node, ageMs }: CurrentNode): number | null =>
  isNow === "unknown" ? lastSeen(cluster, node) : ageMs;

function nodeView(
  lastSeen: LastSeen,
  { known, open, starting, leader }: CurrentCluster,
  node: CurrentNode,
  bindings: readonly BindingStatusInput[],
  speed: number,
): NodeStatusInput {
  const ageMs = findShownAge(lastSeen, known.cluster.name, node);
  const prefix = !open && isOnItsWayUp(starting.get(node.node)) ? "starting: " : "";
  return {
    node: node.node,
    host: node.host,
    roles: [...node.roles],
    state: node.isNow,
    failed: node.hasFailed,
    evidence: prefix + sanitize(node.evidence),
    ageMs: wireAge(ageMs, speed),
    bindings: bindings.flatMap((b) => (b.standing === "seen" && b.node === node.node ? [b.name ?? ""] : [])),
    leads: node.node === leader,
    version: node.restart.version,
    needsRestart: findRestartNeed(node, known.definition),
    restartReason: explainRestart(node, known.definition),
    pendingSettings: [...node.restart.settings],
    replacedPrograms: [...node.restart.programs],
  };
}

/** No age for the cluster if one node was never observed. */
const oldest = (ages: readonly number[]) => (ages.length === 0 || ages.includes(NO_AGE) ? NO_AGE : Math.max(...ages));

/** The progress of a run in one line: phase, time paused, time left. */
function progressOf(orchestrator: OrchestratorApi, run: Run | null, wallMs: number) {
  if (!run) return { runPhase: 0, runPhases: 0, runPausedMs: NO_AGE, runLeftMs: NO_AGE };
  const { phase, phases } = summarizeRun(run);
  return {
    runPhase: phase,
    runPhases: phases,
    runError: findQuotedError(run),
    runPausedMs: run.status.is === "paused" ? wireAge(wallMs - run.status.atMs) : NO_AGE,
    runLeftMs: wireAge(estimateTimeLeft(run, listUsualTimes(run, orchestrator.runs(run.cluster.name)), wallMs)),
  };
}
