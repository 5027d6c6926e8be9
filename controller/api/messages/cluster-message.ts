/** One cluster of the status: state, nodes with evidence and age, bindings and debts. */
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { BindingStatusInput } from "../../../shared/wire/generated/muster/controller/v1/BindingStatus.ts";
import type { ClusterInfoInput } from "../../../shared/wire/generated/muster/controller/v1/ClusterInfo.ts";
import type { ClusterStatusInput } from "../../../shared/wire/generated/muster/controller/v1/ClusterStatus.ts";
import type { NodeStatusInput } from "../../../shared/wire/generated/muster/controller/v1/NodeStatus.ts";
import type { OrchestratorApi } from "../../orchestrator/orchestrator-api.ts";
import type { PlannedNode } from "../../plan/plan-types.ts";
import type { KnownCluster } from "../../store/cluster-registry.ts";
import { NO_AGE, wireAge } from "./age.ts";
import { statusBindings } from "./bindings-message.ts";
import type { CurrentCluster, LastSeen } from "./cluster-state.ts";
import { inOrder } from "./order-message.ts";
import { quorumsOf } from "./quorums-message.ts";
import { debtsOf, stateOf } from "./run-message.ts";
import { progressOf } from "./run-progress.ts";

export function clusterView(
  orchestrator: OrchestratorApi,
  now: CurrentCluster,
  lastSeen: LastSeen,
  wallMs: number,
): ClusterStatusInput {
  const { cluster } = now.known;
  const bindings = statusBindings(now.snapshot, orchestrator.facts(cluster.name).bindings, wallMs);
  const nodes = now.nodes.map((node) => nodeView(lastSeen, cluster.name, node, bindings));
  return {
    name: cluster.name,
    product: cluster.product,
    state: now.state,
    up: now.nodes.filter((node) => node.isNow === "up").length,
    declared: now.nodes.length,
    nodes,
    bindings,
    debts: debtsOf(orchestrator.facts(cluster.name).debts),
    run: now.open?.run.id ?? "",
    runState: now.open ? stateOf(now.open.run) : "",
    runSentence: sanitize(now.open?.sentence ?? ""),
    seenAgeMs: oldest(nodes.map((node) => Number(node.ageMs))),
    title: now.known.definition.title,
    ...inOrder(orchestrator, cluster.name),
    quorums: quorumsOf(now.snapshot),
    ...progressOf(orchestrator, now.open?.run ?? null, wallMs),
  };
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
  };
}

/** The age of an unknown node is the time since its last observation. */
function nodeView(
  lastSeen: LastSeen,
  cluster: string,
  node: PlannedNode,
  bindings: readonly BindingStatusInput[],
): NodeStatusInput {
  const ageMs = node.isNow === "unknown" ? lastSeen(cluster, node.node) : node.ageMs;
  return {
    node: node.node,
    host: node.host,
    roles: [...node.roles],
    state: node.isNow,
    evidence: sanitize(node.evidence),
    ageMs: wireAge(ageMs),
    bindings: bindings.flatMap((b) => (b.standing === "seen" && b.node === node.node ? [b.name ?? ""] : [])),
  };
}

/** No age for the cluster if one node was never observed. */
const oldest = (ages: readonly number[]) => (ages.length === 0 || ages.includes(NO_AGE) ? NO_AGE : Math.max(...ages));
