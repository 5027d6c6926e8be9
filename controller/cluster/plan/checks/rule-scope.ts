/** Builds the scope in which a rule's expressions are evaluated for one node. */
import { type ClusterNode, findNode } from "../../../../shared/cluster/cluster.ts";
import { describeSurroundings } from "../../../../shared/cluster/layout.ts";
import { freeNames } from "../../../../shared/definition/conditions/expression.ts";
import { variableOf } from "../../../../shared/definition/conditions/probe-variable.ts";
import { memoizeLast } from "../../../../shared/memoize-last.ts";
import { candidates } from "../../observations/bindings.ts";
import { listedRows, listingScope } from "../../observations/listed-rows.ts";
import { matchRow, type Row } from "../../observations/match-member.ts";
import { nodeScope } from "../../observations/node-evaluation.ts";
import { listDrainedNodes } from "../drain/drained-nodes.ts";
import { isRollHalf } from "../drain/roll-halves.ts";
import { type ClusterSnapshot, nodeStateNow } from "../node-states.ts";
import type { BoundNodes } from "../phases/select.ts";
import type { PlanRequest } from "../plan-types.ts";
import { probesOf, probesReadOnOthers } from "../required-probes.ts";
import { findRecordedNode } from "../unfinished/rivalry.ts";

type Values = Readonly<Record<string, unknown>>;

/**
 * Builds a rule's scope from the node's readings, the row about it (from its own listing, or else from another), the readings of the first
 * binding's bound node (`bearer`), and those of all other nodes (`peers`). If `sources` is given, the costly parts are built only if one of
 * these expressions reads them.
 */
export function ruleScope(
  request: PlanRequest,
  snapshot: ClusterSnapshot,
  node: ClusterNode,
  boundNodes: BoundNodes,
  sources?: readonly (string | undefined)[],
): Values {
  const isRead = (name: string): boolean => sources?.some((source) => source && freeNames(source).has(name)) ?? true;
  const scope = valuesOf(request, snapshot, node, isRead("row"));
  const row = isRead("row") ? (scope.row ?? rowElsewhere(request, node)) : null;
  const boundNode = isRead("bearer") && findNode(request.cluster, Object.values(boundNodes)[0] ?? "");
  // A node that goes down alone comes back as a follower.
  const isRolled = request.verb === "roll" || isRollHalf(request.verb);
  const startsAs = isRolled ? [] : Object.keys(boundNodes).filter((binding) => boundNodes[binding] === node.name);
  const recorded = Object.values(request.clusterRecord.bindings).flatMap(
    (recordedBinding) => recordedBinding?.copies ?? [],
  );
  const stoppedAt = recorded.find((copy) => copy.node === node.name)?.by ?? [];
  const missed = request.clusterRecord.missedBootstraps?.find(
    (one) => findRecordedNode(request.cluster, one.node)?.name === node.name,
  );
  const unread = probesOf(request.definition, node).filter((probe) => !(variableOf(probe) in scope));
  return {
    ...scope,
    node: {
      ...(scope.node as Values),
      ...describeSurroundings(request.cluster, request.definition, node),
      startsAs,
      stoppedAt,
      missedBootstrap: missed !== undefined,
      bootstrappedAt: missed?.at ?? [],
      unread,
      verb: request.verb,
    },
    ...(row ? { row } : {}),
    ...(boundNode ? { bearer: valuesOf(request, snapshot, boundNode) } : {}),
    get peers() {
      return peersOf(request, snapshot, node);
    },
  };
}

/**
 * The readings of every other node. Built only if an expression uses them. A node that the plan leaves out has only its
 * declaration.
 */
function peersOf(request: PlanRequest, snapshot: ClusterSnapshot, { name }: ClusterNode): Values[] {
  return listValues(snapshot, request).filter((_, i) => request.cluster.nodes[i]?.name !== name);
}

/** The scopes of all nodes. They are built once for a plan or a decision, in which every node may read all others. */
const listValues = memoizeLast((snapshot: ClusterSnapshot, request: PlanRequest): readonly Values[] =>
  request.cluster.nodes.map((node) => valuesOf(request, snapshot, node)),
);

/** Whether an expression reads a probe that the capture lacks. That causes a warning, and refuses nothing. */
export function isMissingInCapture(request: PlanRequest, node: ClusterNode, expression: string): boolean {
  if (request.probing !== "capture") return false;
  const names = freeNames(expression);
  const read = probesOf(request.definition, node).filter(
    (probe) => names.has(variableOf(probe)) || names.has("bearer"),
  );
  return (
    read.some((probe) => !isInCapture(request, node, probe)) ||
    (names.has("row") && !hasListing(request)) ||
    probesReadOnOthers(request.definition, [expression]).some((probe) => listMissingOnRunningNodes(request).has(probe))
  );
}

/** The probes that the capture lacks although a running node could answer them. */
const listMissingOnRunningNodes = memoizeLast((request: PlanRequest): ReadonlySet<string> => {
  const snapshot = { ...request, baseline: request.clusterRecord.baseline };
  return new Set(
    request.cluster.nodes
      .filter((node) => !["stopped", "unknown"].includes(nodeStateNow(snapshot, node).isNow))
      .flatMap((node) => probesOf(request.definition, node).filter((probe) => !isInCapture(request, node, probe))),
  );
});

/** Whether the capture has any listing. A node's row may be in any of them, and its absence from a listing counts as an observation. */
const hasListing = (request: PlanRequest) =>
  Object.values(request.definition.bindings).some((binding) =>
    candidates(request.cluster, binding).some((node) => isInCapture(request, node, binding.probe)),
  );

export function isInCapture({ readObservation }: PlanRequest, node: ClusterNode, probe: string): boolean {
  const reading = readObservation(node.name, probe);
  return reading.seen || reading.why !== "not-looked";
}

function valuesOf(request: PlanRequest, snapshot: ClusterSnapshot, node: ClusterNode, withRow = true): Values {
  const readings = probesOf(request.definition, node).map((probe) => ({
    probe,
    reading: request.readObservation(node.name, probe),
  }));
  const about = { without: request.options.without, down: snapshot.down ?? listDrainedNodes(request) };
  return nodeScope({ ...snapshot, node, baseline: snapshot.baseline[node.name] ?? {}, about }, readings, withRow);
}

const rowElsewhere = (request: PlanRequest, node: ClusterNode): Row | null =>
  rowsListed(request).get(node.name) ?? null;

/** Maps each node to the first row about it in any listing. The map is built once for a plan, which asks for every node. */
const rowsListed = memoizeLast((request: PlanRequest): ReadonlyMap<string, Row> => {
  const found = new Map<string, Row>();
  for (const binding of Object.values(request.definition.bindings))
    for (const observer of request.cluster.nodes) {
      const reading = request.readObservation(observer.name, binding.probe);
      if (!reading.seen) continue;
      for (const row of listedRows(binding, listingScope(request.cluster, binding, observer, reading.value)) ?? []) {
        const about = matchRow(request.cluster, row, binding.match).node?.name;
        if (about !== undefined && !found.has(about)) found.set(about, row);
      }
    }
  return found;
});
