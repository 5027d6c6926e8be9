/**
 * Loads every product definition found: `FOLDER/PRODUCT/product.yaml`. An invalid one does not affect other products.
 */
import { existsSync, lstatSync, readdirSync, realpathSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { BUNDLED_PRODUCTS } from "../config/parts.ts";
import { loadDefinition } from "../definition/load-definition.ts";
import type { Definition } from "../definition/schema.ts";
import { listEntries, parseYaml } from "../document/parse-yaml.ts";
import { readText } from "../document/read-text.ts";
import { InputError, type Problem } from "../errors.ts";
import { LIMITS } from "../limits.ts";
import type { Logger } from "../log.ts";

/** By product name. */
export interface Definitions extends ReadonlyMap<string, Definition> {
  /** The products whose file is invalid. Nothing may be planned for them. */
  readonly invalid?: ReadonlyMap<string, readonly Problem[]>;
}

export interface LoadedProducts {
  readonly definitions: Definitions;
  /** All problems, with file and line. Definitions with problems are not loaded. */
  readonly problems: readonly Problem[];
}

/** For a program that takes in changes while it runs (follow-products.ts). */
export interface ProductsInUse extends LoadedProducts {
  readonly definitions: Map<string, Definition> & { invalid: Map<string, readonly Problem[]> };
  readonly problems: Problem[];
}

/**
 * A missing folder is fine. A later folder's definition replaces an earlier one of the same product, even if it is invalid. The bundled
 * folder counts as the first: an upgrade may bring a product with the name of a user's own.
 */
export function loadProducts(folders: readonly string[], log?: Pick<Logger, "warn" | "error">): ProductsInUse {
  const invalid = new Map<string, readonly Problem[]>();
  const definitions = Object.assign(new Map<string, Definition>(), { invalid });
  const problems: Problem[] = [];
  const ordered = folders.toSorted((a, b) => Number(isBundled(b)) - Number(isBundled(a)));
  for (const file of ordered.flatMap(definitionFiles)) {
    try {
      const definition = loadDefinition(file);
      definitions.set(definition.product, definition);
      invalid.delete(definition.product);
      for (const warning of definition.warnings ?? []) log?.warn({ file }, warning);
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      const product = readProductName(file) ?? basename(dirname(file));
      definitions.delete(product);
      invalid.set(product, error.problems);
      problems.push(...error.problems);
    }
  }
  for (const problem of problems) log?.error(problem, "invalid product definition");
  return { definitions, problems };
}

export const isBundled = (folder: string): boolean => existsSync(folder) && realpathSync(folder) === BUNDLED_PRODUCTS;

/** Its first problem as a sentence; null if it has none. */
export function describeInvalid({ invalid }: Definitions, product: string): string | null {
  const [first] = invalid?.get(product) ?? [];
  return first ? `the definition of ${product} is invalid: ${first.file}:${first.line}: ${first.message}` : null;
}

function readProductName(file: string): string | null {
  try {
    const { root } = parseYaml(readText(file), LIMITS.document);
    const value = listEntries(root).find(([key]) => key === "product")?.[1];
    const name = value?.kind === "scalar" ? value.value : null;
    return typeof name === "string" && /^[a-z][a-z0-9-]{0,62}$/.test(name) ? name : null;
  } catch {
    return null;
  }
}

export function definitionFiles(folder: string): string[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() || entry.isSymbolicLink())
    .map((entry) => join(folder, entry.name, "product.yaml"))
    .filter(mayExist)
    .sort();
}

/** A broken link, or a folder that may not be read, hides a definition: the bundled one must not take its place. */
function mayExist(file: string): boolean {
  try {
    return lstatSync(file, { throwIfNoEntry: false }) !== undefined || !existsSync(dirname(file));
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== "ENOTDIR";
  }
}
