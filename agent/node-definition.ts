/**
 * Which definition a node is probed and commanded with: the one that its controller names, if this host has it.
 */
import type { Definition } from "../shared/definition/schema.ts";
import type { AvailableDefinitions } from "../shared/products/available-definitions.ts";
import type { NodeRef } from "./node-ref.ts";

export interface HostDefinitions {
  /** The definitions installed on this host, by product. */
  readonly definitions: ReadonlyMap<string, Definition>;
  /** Also those that it has kept of earlier versions. */
  readonly held?: AvailableDefinitions | undefined;
}

/** The installed one if the host does not have the one that is named: its digest, in every observation, says so. */
export function nodeDefinition(
  { product, digest }: Pick<NodeRef, "product" | "digest">,
  { definitions, held }: HostDefinitions,
): Definition | undefined {
  const installed = definitions.get(product);
  return installed?.digest === digest ? installed : (held?.find(product, digest) ?? installed);
}
