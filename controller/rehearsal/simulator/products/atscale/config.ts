/**
 * The configuration of one simulated cluster: a JSON file for `main.ts`, or a value for `startWorld`.
 */
import { z } from "zod";
import { checkFaults, commonKeys, commonNodeKeys, nodesSchema } from "../../config.ts";
import { faults } from "./world/faults.ts";
import { ROLES, type Setup, STANDARD_PORTS } from "./world/state.ts";
import { hasPostgres } from "./world/topology.ts";

const nodeSchema = z.strictObject({
  ...commonNodeKeys,
  roles: z.array(z.enum(ROLES)).min(1),
});

export const worldSchema = z
  .strictObject({
    ...commonKeys,
    nodes: nodesSchema(nodeSchema),
    /** The node whose copy of Postgres leads, or led last if the world starts stopped. */
    leader: z.string(),
    layout: z.enum(["seed", "stock"]).default("seed"),
    columns: z.enum(["old", "new"]).default("old"),
    replicaState: z.enum(["running", "streaming"]).default("running"),
    /**
     * Whether a load balancer is in front of the query engines: then stopping one without draining is harm. Same as the option `balancer`.
     */
    balancer: z.boolean().default(false),
  })
  .superRefine((config, context) => {
    const nodes = Object.keys(config.nodes);
    if (!nodes.includes(config.leader))
      context.addIssue({ code: "custom", path: ["leader"], message: `${config.leader} is not one of the nodes` });
    else if (!hasPostgres(config, config.leader))
      context.addIssue({ code: "custom", path: ["leader"], message: `${config.leader} carries no copy of Postgres` });
  })
  .superRefine(checkFaults(faults));

/** As written, with optional keys. */
export type WorldConfig = z.input<typeof worldSchema>;
/** With all defaults filled in. */
export type FullWorldConfig = z.output<typeof worldSchema>;

export function setupOf(config: FullWorldConfig, epochMs: number): Setup {
  const { cluster, seed, leader, start, layout, columns, replicaState } = config;
  const balancer = config.balancer || config.options.balancer === true;
  const nodes = Object.fromEntries(
    Object.entries(config.nodes).map(([node, { roles, member }]) => [node, { roles, member: member ?? node }]),
  );
  const ports = {
    designCenter: portOf(config.options.designCenterPort, STANDARD_PORTS.designCenter),
    engine: portOf(config.options.enginePort, STANDARD_PORTS.engine),
    authentication: portOf(config.options.authenticationPort, STANDARD_PORTS.authentication),
    postgres: portOf(config.options.postgresPort, STANDARD_PORTS.postgres),
  };
  return { cluster, seed, leader, start, layout, columns, replicaState, balancer, nodes, epochMs, ports };
}

const portOf = (value: unknown, standard: number) => (typeof value === "number" ? value : standard);
