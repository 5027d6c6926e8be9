/**
 * The configuration of one simulated system: a JSON file for `main.ts`, or a value for `startWorld`.
 */
import { z } from "zod";
import { checkFaults, commonKeys, commonNodeKeys, nodesSchema } from "../../config.ts";
import { faults } from "./world/faults.ts";
import { ROLES, type Setup } from "./world/state.ts";

const nodeSchema = z.strictObject({ ...commonNodeKeys, roles: z.array(z.enum(ROLES)).min(1) });

export const worldSchema = z
  .strictObject({
    ...commonKeys,
    nodes: nodesSchema(nodeSchema),
    /** Whether Loaders have LAT; without it they load with pipelines. */
    lat: z.boolean().default(true),
    /** This many Foundation nodes may be down while the data is still readable. Same as the option `parityWidth`. */
    parityWidth: z.int().min(0).default(1),
    /** TimeoutStopSec of rolehostd; the vendor's default is 30 min. */
    stopTimeoutSeconds: z.int().positive().default(1_800),
  })
  .superRefine(checkFaults(faults));

/** As written, with optional keys. */
export type WorldConfig = z.input<typeof worldSchema>;
/** With all defaults filled in. */
export type FullWorldConfig = z.output<typeof worldSchema>;

export function setupOf(config: FullWorldConfig, epochMs: number): Setup {
  const { cluster, seed, start, options, lat } = config;
  const nodes = Object.fromEntries(
    Object.entries(config.nodes).map(([node, { roles, address, member, host }]) => [
      node,
      { roles, names: [node, address, ...(member ? [member] : []), ...(host ? [host] : [])] },
    ]),
  );
  return {
    cluster,
    seed,
    start,
    epochMs,
    nodes,
    lat,
    units: { rolehostd: word(options.rolehostdUnit, "rolehostd"), lat: word(options.latUnit, "lat") },
    ports: {
      sql: number(options.sqlPort, 4050),
      lat: number(options.latPort, 8080),
      stats: number(options.statsPort, 9090),
    },
    parityWidth: number(options.parityWidth, config.parityWidth),
    stopTimeoutMs: config.stopTimeoutSeconds * 1_000,
  };
}

const word = (value: unknown, standard: string) => (typeof value === "string" ? value : standard);
const number = (value: unknown, standard: number) => (typeof value === "number" ? value : standard);
