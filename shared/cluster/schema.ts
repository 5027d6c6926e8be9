/**
 * The schema of the cluster file: the declared nodes of one product.
 */

import { z } from "zod";
import { PROCEDURES } from "../definition/procedures.ts";
import { allowPhrases } from "../document/fit-schema.ts";
import { allowSpellings } from "../document/read.ts";
import { LIMITS } from "../limits.ts";
import { labelsSchema } from "./labels.ts";
import { createProxiesSchema } from "./proxies.ts";
import { rolloutSchema } from "./rollout.ts";
import { ticketSchema } from "./ticket.ts";
import { windowsSchema } from "./windows.ts";

/** Cluster names become one token of a NATS subject and the first part of a run's id. */
export const clusterName = z
  .string()
  .regex(/^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/, "use lower-case letters, digits and hyphens, at most 63")
  .refine((name) => name !== "order", "choose another name: order.7 is the id of a job");
/** Node names become part of command ids and unit names: no slash, no colon. */
const nodeName = z
  .string()
  .regex(
    /^[A-Za-z0-9]([A-Za-z0-9._-]{0,98}[A-Za-z0-9])?$/,
    "use letters, digits, dots, hyphens and underscores, at most 100",
  );
const hostName = z
  .string()
  .regex(/^[A-Za-z0-9]([A-Za-z0-9._-]{0,251}[A-Za-z0-9])?$/, "write only a host name; a port belongs under `port`");

const nodeSchema = z.strictObject({
  roles: z.array(allowPhrases(z.string())).min(1, "name at least one role"),
  /** Host of the node's agent; the node's name if left out. */
  host: hostName.optional(),
  /** The id with which the product identifies nodes on one host. Required if a host has several nodes. */
  id: z
    .string()
    .regex(/^[A-Za-z0-9-]{1,64}$/, "use letters, digits and hyphens, at most 64")
    .optional(),
  port: z.int().min(1).max(65535).optional(),
  /** The node's name in the product's own listings. */
  member: z.string().min(1).optional(),
  /** Options in which this node differs, such as its unit. Only those that agents or `muster discover` can find. */
  options: z.record(z.string(), z.unknown()).optional(),
});

export const clusterFileSchema = z.strictObject({
  cluster: clusterName,
  product: z.string().min(1),
  /** For selectors, such as `-l env=prod`. */
  labels: labelsSchema.optional(),
  /** For people. */
  description: z.string().max(500).nullish(),
  nodes: z.record(nodeName, nodeSchema),
  /** Members that the product still lists, and that are gone for good: by the names in its listing. */
  retired: z.array(z.string().min(1).max(300)).max(1_000).optional(),
  /** Clusters that it reads from: started before it, stopped after it. */
  needs: z.array(clusterName).max(LIMITS.needs, `name at most ${LIMITS.needs} clusters`).default([]),
  /** What a second person must approve before it starts: these procedures, or with `true` all. */
  approval: z.union([z.boolean(), z.array(z.enum(PROCEDURES))]).default(false),
  /** The ticket that a change must name. Starts and the UPS need none. */
  ticket: ticketSchema.optional(),
  /** Whether Muster starts the nodes that ran before their host rebooted. */
  autostart: z.boolean().default(false),
  /** Defaults for restarts, rolls and patches. */
  rollout: rolloutSchema.optional(),
  /** The load balancers and poolers in front of it. */
  proxies: createProxiesSchema(hostName).optional(),
  /** When disruptive runs may begin; at any time if left out. */
  windows: windowsSchema.optional(),
  /** The options that the product's definition declares. */
  options: z.record(z.string(), z.unknown()).default({}),
});
allowSpellings(clusterFileSchema);

export type ClusterFile = z.infer<typeof clusterFileSchema>;
