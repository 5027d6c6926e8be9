/**
 * Finds the bundled simulators by convention, at most one per product: `PRODUCT/main.ts` in controller/rehearsal/simulator/products runs one cluster,
 * `PRODUCT/world/faults.ts` lists the possible faults. Every other product is simulated by its definition alone.
 */

import { existsSync } from "node:fs";
import { basename, join } from "node:path";
import { pathToFileURL } from "node:url";
import { BUNDLED_PRODUCTS } from "../../shared/config/parts.ts";
import { neededProgram, programFile } from "./programs.ts";
import { HOST_FAULTS } from "./simulator/calls/host-commands.ts";
import { parseFault } from "./simulator/world/faults.ts";

/** Folder of the simulator that knows no product. */
export const ANY_PRODUCT = "any-product";

export interface Simulator {
  /** Options in which its hosts cannot differ from the defaults. A rehearsal says so, and leaves them out. */
  readonly fixedOptions?: readonly string[];
  /** Its folder: the product's name, or ANY_PRODUCT. */
  readonly product: string;
  /** Every fault with its effect; those that end in "=" take a number. */
  readonly faults: Readonly<Record<string, string>>;
  /** Null if `NODE:FAULT` is not in the list or names an unknown node. */
  parseFault(text: string, nodes: readonly string[]): unknown;
}

/** Whether there is a simulator that behaves like this product. */
export const hasOwnSimulator = (product: string): boolean =>
  existsSync(join(BUNDLED_PRODUCTS, product)) &&
  programFile(`controller/rehearsal/simulator/products/${product}/main.ts`) !== null;

const folderOf = (product: string) => (hasOwnSimulator(product) ? `products/${product}` : ANY_PRODUCT);

export const simulatorProgram = (product: string): string =>
  neededProgram(`controller/rehearsal/simulator/${folderOf(product)}/main.ts`);

export async function simulatorOf(product: string): Promise<Simulator> {
  const folder = folderOf(product);
  const file = neededProgram(`controller/rehearsal/simulator/${folder}/world/faults.ts`);
  const model = (await import(pathToFileURL(file).href)) as Pick<Simulator, "faults" | "fixedOptions">;
  const faults = { ...model.faults, ...HOST_FAULTS };
  return {
    product: basename(folder),
    faults,
    fixedOptions: model.fixedOptions ?? [],
    parseFault: (text, nodes) => parseFault(faults, text, nodes),
  };
}
