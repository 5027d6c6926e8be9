/** Nodes as a list and as a stream of changes, one cluster, and one host. */
import { z } from "zod";
import { MAX_NODES_LISTED } from "../../handlers/node-handler.ts";
import { cursor, name, number, ofCluster, selector, splitList } from "./inputs.ts";
import { callRoute, type Route } from "./route.ts";

const filters = ofCluster.extend({
  selector,
  state: name
    .default("")
    .describe(
      "Any of these, separated by commas: up, stopped, moving, partial, unknown, failed, or down for all but up.",
    ),
  product: name.default(""),
  role: name.default(""),
  host: name.default(""),
  serverVersion: name.default("").describe("8.5 matches 8.5.14, and not 8.50."),
  needsRestart: z.enum(["", "yes", "no", "unknown"]).default(""),
});
const watched = filters.extend({
  after: name.default("").describe("The `revision` of a list, or the id of the last event."),
});

export const NODE_ROUTES: readonly Route[] = [
  callRoute("GET", "/v1/nodes", {
    says: "The nodes of the clusters that your role is for, by cluster and name.",
    rpc: "ListNodes",
    query: filters.extend({ cursor, limit: number(MAX_NODES_LISTED).default(0).describe("At most so many; 0: 500.") }),
    request: ({ state, ...query }) => ({ ...query, states: splitList(state) }),
  }),
  {
    method: "GET",
    path: "/v1/nodes/events",
    says: "The changes of those nodes. Answers 410 if you must list them again.",
    rpc: "WatchNodes",
    query: watched,
    body: null,
    headers: { "Last-Event-ID": "Replaces `after`. Browsers send it when they connect again." },
    status: 200,
    answer: {
      is: "stream",
      events: { nodes: "NodeChanges" },
      stream: async (input, { calls, caller, signal, header }, to) => {
        const { state, after, ...query } = watched.parse(input);
        const request = { ...query, states: splitList(state), after: header("last-event-id") || after };
        for await (const data of calls.watch("WatchNodes", request, caller, signal)) {
          // Whoever was removed meanwhile hears no more.
          calls.admit("WatchNodes", request, caller);
          await to.send({ event: "nodes", id: data.revision, data });
        }
      },
    },
  },
  callRoute("GET", "/v1/clusters/{cluster}", {
    says: "One cluster. Its nodes are checked first.",
    rpc: "GetCluster",
    reply: (body) => ({ body, headers: { etag: `"${body.fileVersion}"` } }),
  }),
  callRoute("GET", "/v1/hosts/{host}", { says: "One host, and whether its agent answers.", rpc: "GetHost" }),
];
