/**
 * The proxies of a rehearsal. Each has a real agent, and a copy of its definition whose commands only keep its state as files in a folder.
 * It shows the steps and their order, and has no clients.
 */
import { mkdir, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import type { Cluster } from "../../shared/cluster/cluster.ts";
import type { Definition } from "../../shared/definition/schema.ts";
import { formatDuration } from "../../shared/duration-text.ts";
import { definitionFile } from "./simulator/any-product/rehearsed-definition.ts";

/** Its arguments: the folder, the proxy, the action, and a list. A file stands for a drain, a pause, or a server that was told to lead. */
const SCRIPT = `mkdir -p "$1/$2" && cd "$1/$2" || exit 1
names=$(echo "$4" | tr ,/ ' @')
case $3 in
  drain | pause) touch $names ;;
  undrain | resume) rm -f $names ;;
  route) rm -f leads@*; for name in $names; do touch "leads@$name"; done ;;
  state) echo "{\\"files\\": \\"$(ls | tr '\\n' ' ')\\"}" ;;
esac`;

const LISTS = { drain: "servers", undrain: "servers", route: "to", pause: "backends", resume: "backends" } as const;

/** `products`: a folder as in `products:` of agent.yaml. `state`: a folder for the proxies' state. */
export async function writeRehearsedProxies(
  clusters: readonly Cluster[],
  definitions: ReadonlyMap<string, Definition>,
  { products, state }: { readonly products: string; readonly state: string },
): Promise<void> {
  const declared = clusters.flatMap(({ nodes, proxies = [] }) => proxies.map((proxy) => ({ ...proxy, nodes })));
  for (const [product, proxies] of Map.groupBy(declared, (proxy) => proxy.product)) {
    const definition = definitions.get(product);
    if (!definition?.proxy) continue;
    const { title, source, roles, options, actions, proxy } = definition;
    const run = (...words: string[]): string[] => ["/bin/sh", "-c", SCRIPT, "sh", state, "{node}", ...words];
    const has = (file: string): string => `${JSON.stringify(file)} in state.files.split(" ")`;
    const servers = proxies.flatMap(({ backends, leaderBackends, nodes, servers: names }) =>
      [...backends, ...leaderBackends].flatMap((backend) => {
        if (actions.pause) return `{"backend": "${backend}", "name": "-", "health": "up", "paused": ${has(backend)}}`;
        return nodes.map((node) => {
          const name = names[node.name]?.[0] ?? node.name;
          const health = backends.includes(backend) ? '"up"' : `${has(`leads@${backend}@${name}`)} ? "up" : "down"`;
          return `{"backend": "${backend}", "name": "${name}", "health": ${health}, "drained": ${has(`${backend}@${name}`)}}`;
        });
      }),
    );
    const copies = Object.entries(LISTS)
      .filter(([action]) => action in actions)
      .map(([action, list]) => [
        action,
        { run: run(action, `{${list}}`), parameters: { [list]: { pattern: ".*", why: list } } },
      ]);
    const time = (value: number | string | undefined) => (typeof value === "number" ? formatDuration(value) : value);
    const copy = {
      ...{ product, title, source, roles, options, conditions: {}, procedures: {} },
      actions: Object.fromEntries(copies),
      probes: { state: { run: run("state"), format: "json", within: "5s" } },
      proxy: {
        servers: `[${[...new Set(servers)].join(", ")}]`,
        obstacles: "[]",
        drainWithin: time(proxy.drainWithin),
        pauseLimit: time(proxy.pauseLimit),
      },
    };
    const file = definitionFile(products, product);
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, JSON.stringify(copy, null, 2));
  }
}
