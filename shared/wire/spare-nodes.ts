/** How many more nodes of a quorum may fail, in words. An unknown node never counts as healthy, nor as failed. Pure. */
import { formatCount } from "../text.ts";
import type { Quorum } from "./generated/muster/controller/v1/Quorum.ts";

type Counts = Pick<Quorum, "healthy" | "unknown" | "needed"> & { readonly whyUnknown?: string };

export function describeSpare({ healthy, unknown, needed, whyUnknown }: Counts): {
  /** For a cell of a table. */
  readonly text: string;
  readonly sentence: string;
  readonly tone: "good" | "warn" | "bad" | "unknown";
} {
  const spare = healthy - needed;
  if (spare > 0)
    return {
      text: `Can lose ${spare} more`,
      sentence: `The cluster can lose ${formatCount(spare, "more node")}`,
      tone: unknown > 0 ? "warn" : "good",
    };
  if (spare === 0)
    return { text: "Cannot lose another", sentence: "The cluster cannot lose another node", tone: "warn" };
  if (whyUnknown || spare + unknown >= 0)
    return { text: "Unknown", sentence: "It is unknown whether enough nodes are healthy", tone: "unknown" };
  return { text: "Too few are healthy", sentence: "Too few nodes are healthy", tone: "bad" };
}

export function nameQuorum({ title, roles, option }: Pick<Quorum, "title" | "roles" | "option">): string {
  const group = roles.join(" and ") || "Cluster";
  return title || (option === "" ? `${group} quorum` : `${group} nodes`);
}
