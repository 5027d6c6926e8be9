/**
 * Long queries: faults start them; a cancel, a kill, their own end or the loss of a required node ends them.
 */
import { uuid } from "../../../world/chance.ts";
import { dataAvailable, hasQuorum } from "./availability.ts";
import { harm, hasRole, isQuiescing, isReady, nodesWith, type Scene, schedule } from "./scene.ts";
import type { Fault, Query } from "./state.ts";

/** Starts nothing without a SQL node, a quorum and readable data. */
export function beginQuery(scene: Scene, node: string, fault: Fault): void {
  const { world } = scene;
  const servers = nodesWith(world, "sql").filter((one) => isReady(world, one));
  const server = hasRole(world, node, "sql") && servers.includes(node) ? node : servers.find((one) => one !== node);
  if (server === undefined || !hasQuorum(world) || !dataAvailable(world)) return;
  world.queryCount += 1;
  const nodes = [...new Set([node, server, ...nodesWith(world, "foundation")])].filter(
    (one) => !isQuiescing(world, one),
  );
  const id = uuid(world.setup.seed, "query", world.queryCount);
  const unkillable = fault.name === "query-unkillable";
  world.queries.push({ id, server, nodes, sinceMs: world.nowMs, unkillable, fault: `${node}:${fault.name}` });
  if (fault.value !== null) schedule(scene, fault.value * 1_000, { kind: "query-ends", query: id });
}

/** False if there is no query with that id any more. */
export function endQuery(scene: Scene, id: string): boolean {
  const { world } = scene;
  const known = world.queries.some((query) => query.id === id);
  world.queries = world.queries.filter((query) => query.id !== id);
  return known;
}

/** Ends the queries that need the node. Harmful only if a quiesce was cut short, because SIGKILL is how the whole system is stopped. */
export function loseQueries(scene: Scene, node: string, cut: boolean): void {
  const { world } = scene;
  const lost = world.queries.filter((query) => isLost(scene, query, node));
  if (cut)
    for (const { id, nodes } of world.queries)
      if (nodes.includes(node)) harm(scene, "query-cut", node, `${node} was killed while it quiesced for query ${id}`);
  world.queries = world.queries.filter((query) => !lost.includes(query));
}

const isLost = ({ world }: Scene, { server }: Query, node: string) =>
  server === node || !hasQuorum(world) || !dataAvailable(world);
