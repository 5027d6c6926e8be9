/**
 * Describes what limits this agent, as one text for people.
 */
import type { LoadedProducts } from "../../shared/products/load-products.ts";
import type { KnownNodes } from "./known-nodes.ts";

export interface HealthInput {
  readonly definitions: LoadedProducts;
  readonly nodes: Pick<KnownNodes, "all" | "problem">;
  /** Those of agent.yaml that cannot work. */
  readonly settings?: readonly string[];
  /** Wall time in milliseconds since 1970; null while the bus is connected. */
  readonly busAwaySince: number | null;
}

/** Empty if nothing is wrong. */
export function healthText({ definitions, nodes, settings = [], busAwaySince }: HealthInput): string {
  const missing = new Set(
    nodes
      .all()
      .map((node) => node.product)
      .filter((product) => !definitions.definitions.has(product) && !definitions.definitions.invalid?.has(product)),
  );
  const parts = [
    ...(busAwaySince === null ? [] : [`NATS is away since ${new Date(busAwaySince).toISOString()}`]),
    ...definitions.problems.map((p) => `${p.file}:${p.line}: ${p.message}`),
    ...[...missing].map((product) => `no definition of the product ${product}`),
    ...(nodes.problem ? [nodes.problem] : []),
    ...settings,
  ];
  return parts.join("; ");
}
