/**
 * The configuration of one simulated cluster: a JSON file for `main.ts`, or a value for `startWorld`.
 */
import { z } from "zod";
import { checkFaults, commonKeys, commonNodeKeys, nodesSchema } from "../../config.ts";
import { chance } from "../../world/chance.ts";
import { settingsPath } from "./paths.ts";
import { faults } from "./world/faults.ts";
import type { NodeSetup, Setup } from "./world/state.ts";

const nodeSchema = z.object({
  /** A node of this product has one. */
  roles: z.array(z.enum(["master-aggregator", "child-aggregator", "leaf"])).length(1),
  address: commonNodeKeys.address,
  /** Nodes of one host share its file tree, which has the name of the first. Default: the node's own name. */
  host: z.string().min(1).optional(),
  /** The host in the toolbox's list, unless it is just the node's name. */
  member: z.string().optional(),
  /** MemSQL id, complete or its first digits; derived from the node's name if left out. */
  id: z
    .string()
    .regex(/^[0-9A-Fa-f]{1,40}$/, "write up to 40 hex digits")
    .optional(),
  port: z.int().min(1).max(65_535).default(3306),
});

export const worldSchema = z
  .object({
    ...commonKeys,
    nodes: nodesSchema(nodeSchema),
    /** Copies of a partition; also read from the options. If neither is set: 2 if there are leaves to pair. */
    redundancy: z.union([z.literal(1), z.literal(2)]).optional(),
    fanout: z.enum(["paired", "load_balanced"]).default("paired"),
    replicaShownAs: z.enum(["replica", "Replica", "async replica", "Sync Slave", "child"]).default("replica"),
    /** Partitions by user database; `sales` and `hr` if left out. */
    databases: z.record(z.string().regex(/^\w+$/), z.int().min(1)).optional(),
    snapshotted: z.boolean().optional(),
    /** attach_rebalance_delay_seconds; default from the vendor. */
    attachDelaySeconds: z.int().min(1).default(120),
    pendingShownAs: z.enum(["Recovering", "Online"]).default("Recovering"),
    /** Root's password; none if left out. */
    password: z.string().default(""),
  })
  .superRefine((config, context) => {
    const nodes = Object.keys(config.nodes);
    const having = (role: string) => nodes.filter((node) => config.nodes[node]?.roles[0] === role);
    if (having("master-aggregator").length !== 1)
      context.addIssue({ code: "custom", path: ["nodes"], message: "a cluster has one master-aggregator" });
    if (having("leaf").length === 0)
      context.addIssue({ code: "custom", path: ["nodes"], message: "a cluster has a leaf" });
  })
  .superRefine(checkFaults(faults));

/** As written, with optional keys. */
export type WorldConfig = z.input<typeof worldSchema>;
/** With all defaults filled in. */
export type FullWorldConfig = z.output<typeof worldSchema>;

export const keepsServing = (procedure = ""): boolean => ["roll", "drain", "return"].includes(procedure);

export function setupOf(config: FullWorldConfig, epochMs: number): Setup {
  const { cluster, seed, start, pendingShownAs, replicaShownAs, fanout, password, attachDelaySeconds } = config;
  const leaves = Object.values(config.nodes).filter(({ roles }) => roles[0] === "leaf").length;
  const asked = config.redundancy ?? config.options.redundancy;
  return {
    cluster,
    seed,
    start,
    pendingShownAs,
    replicaShownAs,
    fanout,
    password,
    epochMs,
    attachDelaySeconds,
    nodes: nodesOf(config),
    keepsServing: keepsServing(config.procedure),
    redundancy: asked === 1 || asked === 2 ? asked : leaves > 1 ? 2 : 1,
    databases: config.databases ?? { sales: 2 * leaves, hr: leaves },
    // After a prepared stop; a running cluster has had no snapshot for days.
    snapshotted: config.snapshotted ?? start === "stopped",
  };
}

function nodesOf({ dir, nodes, seed }: FullWorldConfig): Record<string, NodeSetup> {
  const firsts = new Map<string, string>();
  for (const [name, { host }] of Object.entries(nodes)) if (!firsts.has(host ?? name)) firsts.set(host ?? name, name);
  const entries = Object.entries(nodes).map(([name, written]): [string, NodeSetup] => {
    const { roles, address, port } = written;
    const id = wholeId(written.id ?? "", name, seed);
    const host = firsts.get(written.host ?? name) ?? name;
    const registeredAs =
      written.member !== undefined && written.member !== name ? written.member : (written.host ?? name);
    return [
      name,
      { role: roles[0] ?? "leaf", id, config: settingsPath(dir, host, id), host, registeredAs, address, port },
    ];
  });
  return Object.fromEntries(entries);
}

/** Forty digits that start with the given ones. */
function wholeId(written: string, name: string, seed: number): string {
  const drawn = Array.from({ length: 40 }, (_, digit) => Math.floor(16 * chance(seed, "id", name, digit)).toString(16));
  return `${written}${drawn.join("").slice(written.length)}`.toUpperCase();
}
