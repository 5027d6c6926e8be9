/** The proxies in front of a cluster, as its file declares them. */
import { z } from "zod";
import { readOptionValues, resolveOptions } from "../definition/options.ts";
import type { Definition } from "../definition/schema.ts";
import { oneOf } from "../document/nearest.ts";
import type { Problem } from "../errors.ts";
import { LIMITS } from "../limits.ts";
import type { Cluster, ClusterProxy } from "./cluster.ts";

const word = z.string().regex(/^[A-Za-z0-9_][A-Za-z0-9._:-]{0,252}$/, "use letters, digits and . _ : -");
const words = z.array(word).max(LIMITS.names);

export const createProxiesSchema = (hostName: z.ZodString) =>
  z.record(
    z.string().regex(/^[a-z0-9]([a-z0-9-]{0,34}[a-z0-9])?$/, "use lower-case letters, digits and hyphens, at most 36"),
    z.strictObject({
      product: z.string().min(1),
      /** Host of its agent; the proxy's name if left out. */
      host: hostName.optional(),
      /** HAProxy's backends in which a node is drained before its stop. */
      backends: words.default([]),
      /** HAProxy's backends, or PgBouncer's databases, that lead to the leader alone. */
      leaderBackends: words.default([]),
      /** By node: what the proxy calls it, where that is not its name, host or member. */
      servers: z.record(z.string(), z.union([word, words])).default({}),
      /** The options that the proxy's definition declares. */
      options: z.record(z.string(), z.unknown()).default({}),
    }),
  );

type Written = z.infer<ReturnType<typeof createProxiesSchema>>;
type Finding = Pick<Problem, "message" | "fix"> & { readonly path: readonly string[] };

export function readProxies(written: Written, definitions: ReadonlyMap<string, Definition>): ClusterProxy[] {
  return Object.entries(written).map(([name, { host = name, servers, options, ...proxy }]) => ({
    ...{ name, host, ...proxy },
    servers: Object.fromEntries(Object.entries(servers).map(([node, names]) => [node, [names].flat()])),
    options: readOptionValues(definitions.get(proxy.product) ?? { options: {} }, options) as Cluster["options"],
  }));
}

/** `served`: the definition of the cluster's own product. */
export function* findProxyProblems(
  proxies: readonly ClusterProxy[],
  nodes: readonly string[],
  served: Definition,
  definitions: ReadonlyMap<string, Definition>,
): Generator<Finding> {
  if (proxies.length > LIMITS.proxies)
    yield { path: [], message: `there are more than ${LIMITS.proxies} proxies`, fix: "name fewer" };
  for (const { name, product, backends, leaderBackends, servers, options } of proxies.slice(0, LIMITS.proxies)) {
    const at = (key: string, message: string, fix: string): Finding => ({ path: [name, key], message, fix });
    const definition = definitions.get(product);
    if (!definition?.proxy) {
      const known = [...definitions.values()].flatMap((one) => (one.proxy ? one.product : []));
      yield at("product", `unknown proxy "${product}"`, oneOf(product, known, "none is installed"));
      continue;
    }
    if (nodes.includes(name)) yield at("host", `${name} is a node too`, `rename the proxy, and write host: ${name}`);
    if (backends.length + leaderBackends.length === 0)
      yield at("product", `the proxy ${name} has no backends`, "list them under backends or leaderBackends");
    if (backends.length > 0 && !definition.actions.drain)
      yield at("backends", `${definition.title} cannot drain a node`, "list those of the leader under leaderBackends");
    if (leaderBackends.length > 0 && Object.keys(served.bindings).length === 0)
      yield at("leaderBackends", `${served.title} has no leader`, "list them under backends");
    for (const both of backends.filter((one) => leaderBackends.includes(one)))
      yield at("backends", `${both} is under backends and leaderBackends`, "keep one of them");
    for (const node of Object.keys(servers).filter((one) => !nodes.includes(one)))
      yield at("servers", `there is no node "${node}"`, oneOf(node, nodes));
    const resolved = resolveOptions(definition, options);
    for (const { message, fix } of resolved.ok ? [] : resolved.problems) yield at("options", message, fix);
  }
}
