/** The rows of the list of nodes, and its filters. */

import type { Definition } from "../../../shared/definition/schema.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { NodeRowInput } from "../../../shared/wire/generated/muster/controller/v1/NodeRow.ts";
import type { NodesRequest } from "../../../shared/wire/generated/muster/controller/v1/NodesRequest.ts";
import { describeNeed } from "../../cluster/plan/pending-restart.ts";
import type { CurrentNode } from "../../health/cluster-view.ts";
import type { KnownCluster } from "../../store/cluster-registry.ts";
import { requireChoices } from "../context.ts";
import { wireAge } from "../messages/age.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";
import type { NodeEntry } from "./node-entry.ts";
import { findAgeMs } from "./node-entry.ts";

const STATES = ["up", "stopped", "moving", "partial", "unknown", "failed", "down"];
/** A pass over all nodes takes this long only while the controller is very busy. */
const PENDING_AFTER_MS = 5_000;

/** In a filter for a role: whichever node leads now. */
const LEADER = "leader";

interface OfCluster {
  readonly known: KnownCluster;
  readonly leader: string | null;
}

/** Nothing calls for a restart, but the definition cannot tell whether settings have changed. */
const isPartlyChecked = ({ restart, isNow }: CurrentNode, { running }: Definition): boolean =>
  restart.needed === "no" && isNow !== "stopped" && running?.settings === undefined;

export const findRestartNeed = (node: CurrentNode, definition: Definition): string =>
  isPartlyChecked(node, definition) ? "unknown" : node.restart.needed;

/** A server may print further text, or the versions of two programs. */
const hasVersion = (printed: string, wanted: string): boolean =>
  printed.split(/[\s,()]+/).some((word) => word.startsWith(wanted) && !/\d/.test(word.charAt(wanted.length)));

/** For the nodes of the selected clusters. Throws MusterError("bad-input"). */
export function createNodeFilter(
  orchestrator: OrchestratorApi,
  request: NodesRequest,
): (entry: NodeEntry, cluster: OfCluster) => boolean {
  const { states, role, host, serverVersion, needsRestart } = request;
  const products = orchestrator.products();
  const product = products.find(({ title }) => title === request.product)?.product ?? request.product.toLowerCase();
  requireChoices("state", states, STATES);
  requireChoices("needsRestart", [needsRestart], ["yes", "no", "unknown"]);
  requireChoices(
    "product",
    [product],
    products.map((one) => one.product),
  );
  requireChoices("role", [role], [...new Set([LEADER, ...products.flatMap(({ roles }) => Object.keys(roles))])]);
  const hasState = ({ isNow, hasFailed }: CurrentNode): boolean =>
    states.some(
      (state) => state === isNow || (state === "down" && isNow !== "up") || (state === "failed" && hasFailed),
    );
  return (entry, { known, leader }) =>
    (states.length === 0 || hasState(entry.state)) &&
    (product === "" || known.cluster.product === product) &&
    (role === "" || entry.node.roles.includes(role) || (role === LEADER && entry.node.name === leader)) &&
    (host === "" || entry.node.host === host) &&
    (serverVersion === "" || hasVersion(entry.lastVersion, serverVersion)) &&
    (needsRestart === "" || findRestartNeed(entry.state, known.definition) === needsRestart);
}

export function buildNodeRow(
  orchestrator: OrchestratorApi,
  entry: NodeEntry,
  { known, leader }: OfCluster,
): NodeRowInput {
  const { node, state } = entry;
  const [now, { speed }] = [orchestrator.now(), orchestrator.observations];
  return {
    cluster: known.cluster.name,
    node: node.name,
    host: node.host,
    product: known.cluster.product,
    roles: [...node.roles],
    labels: { ...known.cluster.labels },
    state: state.isNow,
    failed: state.hasFailed,
    leads: node.name === leader,
    sinceMs: Math.round(entry.sinceMs),
    sinceExact: entry.isSinceExact,
    version: entry.lastVersion,
    needsRestart: findRestartNeed(entry.state, known.definition),
    restartReason: explainRestart(state, known.definition),
    evidence: sanitize(state.evidence),
    ageMs: wireAge(findAgeMs(entry, now), speed),
    pending: now - entry.checkedAt > PENDING_AFTER_MS * speed,
  };
}

export const explainRestart = (node: CurrentNode, definition: Definition): string =>
  isPartlyChecked(node, definition) ? "no program was replaced; settings were not checked" : describeNeed(node.restart);
