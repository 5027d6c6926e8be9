/**
 * The keys of a simulated cluster's configuration that are the same for all products.
 */
import { isIPv4 } from "node:net";
import { z } from "zod";
import { parseFault } from "./world/faults.ts";

/** With defaults filled in. */
export interface AnyConfig {
  readonly cluster: string;
  readonly dir: string;
  readonly speed: number;
  readonly pace?: string | undefined;
  readonly seed: number;
  readonly nodes: Readonly<Record<string, { readonly address: string; readonly host?: string | undefined }>>;
  readonly faults: readonly string[];
}

export const commonKeys = {
  cluster: z.string().min(1),
  /** An absolute path; created if missing. */
  dir: z.string().startsWith("/"),
  /** Simulated milliseconds per real millisecond. */
  speed: z.number().positive().default(1),
  /** The file of the rehearsal's pace. */
  pace: z.string().optional(),
  seed: z.int().default(1),
  /** The procedure that is rehearsed, for judges that depend on it. */
  procedure: z.string().optional(),
  start: z.enum(["up", "stopped"]).default("up"),
  /** The cluster's options as resolved by the definition. */
  options: z.record(z.string(), z.unknown()).default({}),
  /** `NODE:FAULT`, as in the product's `faults`. */
  faults: z.array(z.string()).default([]),
};

export const commonNodeKeys = {
  /** Of its ports: its host's own loopback address. */
  address: z.string().refine(isIPv4, "write an IPv4 address, e.g. 127.83.12.11"),
  /** Its name in the product's listings; the node's name if left out. */
  member: z.string().min(1).optional(),
  host: z.string().optional(),
  id: z.union([z.string(), z.number()]).nullish(),
  port: z.int().nullish(),
};

export const nodesSchema = <N extends z.ZodType>(node: N) =>
  z.record(z.string().regex(/^[A-Za-z0-9][A-Za-z0-9._-]*$/), node);

/** For superRefine: every fault is in the product's list and names a node of the cluster. */
export function checkFaults(known: Readonly<Record<string, string>>) {
  return (config: { nodes: object; faults: readonly string[] }, context: z.RefinementCtx): void => {
    for (const [position, fault] of config.faults.entries()) {
      if (parseFault(known, fault, Object.keys(config.nodes)) === null)
        context.addIssue({ code: "custom", path: ["faults", position], message: `"${fault}" is no known NODE:FAULT` });
    }
  };
}
