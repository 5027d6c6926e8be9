/**
 * Puts the copy of a definition where the agents, the controller and the simulator of a rehearsal find it.
 */
import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { loadDefinition } from "../../../shared/definition/load-definition.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { rehearsedDefinition } from "./rehearsed-definition.ts";

export const definitionFile = (products: string, product: string) => join(products, product, "product.yaml");

/** `products`: a folder as in `products:` of agent.yaml. */
export async function writeRehearsedDefinition({ product, file }: Definition, products: string): Promise<void> {
  const to = definitionFile(products, product);
  await mkdir(dirname(to), { recursive: true });
  // Read again: what is given may lack the parts that one cluster's options leave out. JSON is YAML.
  await writeFile(to, JSON.stringify(rehearsedDefinition(loadDefinition(file)), null, 2));
}
