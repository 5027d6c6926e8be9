/** Lists and follows nodes, and returns one cluster or host. These calls show only the clusters that the caller's role is for. */
import { z } from "zod";
import { listNodesOn } from "../../../shared/cluster/cluster.ts";
import { MusterError } from "../../../shared/errors.ts";
import type { NodeChangesInput } from "../../../shared/wire/generated/muster/controller/v1/NodeChanges.ts";
import type { NodeListInput } from "../../../shared/wire/generated/muster/controller/v1/NodeList.ts";
import type { NodeRowInput } from "../../../shared/wire/generated/muster/controller/v1/NodeRow.ts";
import type { NodesRequest } from "../../../shared/wire/generated/muster/controller/v1/NodesRequest.ts";
import { type Answers, type ApiContext, requireFields, selectClusters } from "../context.ts";
import { decodeCursor, encodeCursor } from "../cursors.ts";
import { addPendingWork, hostsView } from "../messages/hosts-message.ts";
import { statusView } from "../messages/status-message.ts";
import { buildNodeRow, createNodeFilter } from "../nodes/node-rows.ts";
import { compareText, getNodeTable } from "../nodes/node-table.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";
import { streamView } from "../stream-view.ts";
import { refreshCluster } from "./status-handler.ts";

const NODES_LISTED = 500;
export const MAX_NODES_LISTED = 5_000;
/** The revision of the first page, and the last cluster and node. */
const CURSOR = z.tuple([z.string(), z.string(), z.string()]);

export function nodeCalls(context: ApiContext): Pick<Answers, "ListNodes" | "WatchNodes" | "GetCluster" | "GetHost"> {
  const { orchestrator, clock } = context;
  return {
    ListNodes: (request) => ({
      hiddenNodes: countHiddenNodes(orchestrator, request),
      ...listNodes(orchestrator, request),
    }),
    WatchNodes: (request, signal) => watchNodes(context, request, signal),
    GetCluster: async ({ cluster, visible }) => {
      requireFields({ cluster });
      listVisible(orchestrator, { cluster, visible, selector: "" });
      await refreshCluster(orchestrator, cluster);
      return statusView(orchestrator, cluster, clock.wall()).clusters?.[0] ?? {};
    },
    GetHost: ({ host, visible }) => {
      const named = hostsView(orchestrator).filter((one) => one.host === host);
      const [found] = addPendingWork(named, orchestrator.jobs.all(), clock.wall());
      const isVisible = (name: string): boolean => visible.length === 0 || visible.includes(name.split("/")[0] ?? "");
      const nodes = found?.nodes?.filter(isVisible) ?? [];
      if (!found) throw new MusterError("not-found", `there is no host ${host}`);
      const hiddenNodes = countHiddenNodes(orchestrator, { host, visible });
      const drained = found.drained && { ...found.drained, clusters: found.drained.clusters?.filter(isVisible) ?? [] };
      return { ...found, nodes, hiddenNodes, drained: drained ?? null };
    },
  };
}

/** Throws not-allowed if the caller may see no node of the host: an empty answer would suggest that nothing runs there. */
function countHiddenNodes(
  orchestrator: OrchestratorApi,
  { host, visible }: Pick<NodesRequest, "host" | "visible">,
): number {
  if (host === "" || visible.length === 0) return 0;
  const owners = orchestrator.clusters().flatMap(({ cluster }) => listNodesOn(cluster, host).map(() => cluster.name));
  const hidden = owners.filter((name) => !visible.includes(name)).length;
  if (hidden < owners.length) return hidden;
  throw new MusterError(
    "not-allowed",
    `your role is only for ${visible.join(", ")}, so it cannot show what runs on ${host}`,
  );
}

function listVisible(
  orchestrator: OrchestratorApi,
  request: Pick<NodesRequest, "cluster" | "selector" | "visible">,
): Set<string> {
  const { cluster, visible } = request;
  const isVisible = (name: string): boolean => visible.length === 0 || visible.includes(name);
  if (cluster !== "" && !isVisible(cluster))
    throw new MusterError("not-allowed", `your role is only for ${visible.join(", ")}`);
  return new Set(
    selectClusters(orchestrator, request)
      .map((known) => known.cluster.name)
      .filter(isVisible),
  );
}

function readTable(orchestrator: OrchestratorApi, request: NodesRequest) {
  const [names, table] = [listVisible(orchestrator, request), getNodeTable(orchestrator)];
  const clusters = table.readAll().filter(({ known }) => names.has(known.cluster.name));
  return {
    table,
    clusters,
    revision: `${table.id}.${table.revision}`,
    matches: createNodeFilter(orchestrator, request),
  };
}

function listNodes(orchestrator: OrchestratorApi, request: NodesRequest): NodeListInput {
  const { clusters, matches, revision: current } = readTable(orchestrator, request);
  const [revision, lastCluster, lastNode] = decodeCursor(request.cursor, CURSOR) ?? [current, "", ""];
  const limit = Math.min(request.limit || NODES_LISTED, MAX_NODES_LISTED);
  const nodes: NodeRowInput[] = [];
  const counts: Record<string, number> = {};
  let [total, remaining] = [0, 0];
  for (const owner of clusters)
    for (const entry of owner.byName) {
      if (!matches(entry, owner)) continue;
      total += 1;
      counts[entry.state.isNow] = (counts[entry.state.isNow] ?? 0) + 1;
      if ((compareText(owner.known.cluster.name, lastCluster) || compareText(entry.node.name, lastNode)) <= 0) continue;
      if (nodes.length < limit) nodes.push(buildNodeRow(orchestrator, entry, owner));
      else remaining += 1;
    }
  const { cluster = "", node = "" } = nodes.at(-1) ?? {};
  return { nodes, total, counts, revision, nextCursor: remaining > 0 ? encodeCursor(revision, cluster, node) : "" };
}

/** Several changes of one node between two messages arrive as one. */
async function* watchNodes(
  context: ApiContext,
  request: NodesRequest,
  signal: AbortSignal,
): AsyncGenerator<NodeChangesInput> {
  countHiddenNodes(context.orchestrator, request);
  let { after } = request;
  let isFirst = true;
  const frame = () => ({ view: listChanges(context.orchestrator, { ...request, after }), last: false });
  for await (const changes of streamView(context, signal, frame)) {
    after = changes.revision;
    if (isFirst || changes.nodes.length + changes.removed.length > 0) yield changes;
    isFirst = false;
  }
}

function listChanges(orchestrator: OrchestratorApi, request: NodesRequest): Required<NodeChangesInput> {
  const { table, clusters, matches, revision } = readTable(orchestrator, request);
  const [, id, number = -1] = /^([\da-f]{12})\.(\d{1,15})$/.exec(request.after) ?? [];
  if (request.after !== "" && !id)
    throw new MusterError("bad-input", "after is no revision; pass that of a list, or the id of the last event");
  if (id && (id !== table.id || Number(number) > table.revision))
    throw new MusterError("cursor-expired", "the controller or a cluster file has changed since that revision");
  const changed = clusters.flatMap((owner) =>
    owner.byName.filter((entry) => entry.revision > Number(number)).map((entry) => ({ entry, owner })),
  );
  const { matching = [], others = [] } = Object.groupBy(changed, ({ entry, owner }) =>
    matches(entry, owner) ? "matching" : "others",
  );
  return {
    nodes: matching.map(({ entry, owner }) => buildNodeRow(orchestrator, entry, owner)),
    removed: id ? others.map(({ entry, owner }) => `${owner.known.cluster.name}/${entry.node.name}`) : [],
    revision,
  };
}
