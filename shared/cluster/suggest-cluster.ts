/** Says what a name is that somebody took for a cluster's. Pure. */
import { listNames, nearest } from "../document/nearest.ts";
import type { Cluster } from "./cluster.ts";

/** To append to "there is no cluster NAME". Empty if the name resembles nothing. */
export function suggestCluster(typed: string, fleet: readonly { readonly cluster: Cluster }[]): string {
  const clusters = fleet.map(({ cluster }) => cluster);
  const isTyped = (name: string): boolean =>
    [name, name.split(".")[0]].some((one) => one?.toLowerCase() === typed.toLowerCase());
  for (const [key, kind] of [
    ["name", "node"],
    ["host", "host"],
  ] as const) {
    const owners = clusters.filter(({ nodes }) => nodes.some((node) => isTyped(node[key])));
    if (owners.length > 0) return `: that is a ${kind} of ${listNames(owners.map(({ name }) => name))}`;
  }
  const near = nearest(
    typed,
    clusters.map(({ name }) => name),
  );
  return near.length > 0 ? ` (did you mean ${near.join(" or ")}?)` : "";
}
