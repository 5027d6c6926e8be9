/**
 * The configuration of one simulated cluster of any product: a JSON file for `main.ts`.
 */
import { z } from "zod";
import { checkFaults, commonKeys, commonNodeKeys, nodesSchema } from "../config.ts";
import { faults } from "./world/faults.ts";

const nodeSchema = z.strictObject({ ...commonNodeKeys, roles: z.array(z.string()).min(1), member: z.string().min(1) });

export const worldSchema = z
  .strictObject({
    ...commonKeys,
    nodes: nodesSchema(nodeSchema),
    /** File of the copy that rehearsed-definition.ts made. */
    definition: z.string().startsWith("/"),
    /** By binding. */
    boundNodes: z.record(z.string(), z.string()).default({}),
    /** Nodes that it leaves out. */
    leftOut: z.array(z.string()).default([]),
  })
  .superRefine(checkFaults(faults));

/** With all defaults filled in. */
export type FullWorldConfig = z.output<typeof worldSchema>;
