/**
 * Bundled definitions as they are once read and checked: systemd/bundle.ts writes each to a `product.json` beside its `product.yaml`.
 * Every agent loads them at its start, and reading the YAML took a third of that. Only installations have these files, so they
 * are never older than the code that reads them.
 */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { BUNDLED_PRODUCTS } from "../config/parts.ts";
import type { Definition } from "./schema.ts";

/**
 * Null if the YAML must be read: it does not come with Muster. A copy of a bundled folder may have been checked by an
 * older version.
 */
export function checkedDefinition(file: string): Definition | null {
  const checked = checkedFile(file);
  if (dirname(dirname(file)) !== BUNDLED_PRODUCTS || !existsSync(checked)) return null;
  return { ...(JSON.parse(readFileSync(checked, "utf8")) as Definition), file };
}

export const checkedFile = (file: string) => join(dirname(file), "product.json");
