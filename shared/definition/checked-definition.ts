/**
 * Bundled definitions as they are once read and checked: systemd/bundle.ts writes each to a `product.json` beside its `product.yaml`.
 * Every agent loads them at its start, and reading the YAML took a third of that. Only installations have these files, so they
 * are never older than the code that reads them.
 */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { deflateSync, inflateSync } from "node:zlib";
import { BUNDLED_PRODUCTS } from "../config/parts.ts";
import type { Definition } from "./schema.ts";

/** An agent keeps the definitions of all products, and reads these sections of few. They stay compressed until their first use. */
const PACKED: readonly string[] = [
  "values",
  "actions",
  "conditions",
  "requirements",
  "rules",
  "notes",
  "checks",
  "discovery",
  "procedures",
] satisfies (keyof Definition)[];

export function formatChecked(definition: Omit<Definition, "file">): string {
  const pack = (section: unknown): string => deflateSync(JSON.stringify(section)).toString("base64");
  const entries = Object.entries(definition).map(([key, value]) => [key, PACKED.includes(key) ? pack(value) : value]);
  return JSON.stringify(Object.fromEntries(entries));
}

export function parseChecked(text: string, file: string): Definition {
  const definition = { ...JSON.parse(text), file };
  for (const key of PACKED.filter((one) => one in definition)) {
    const packed: string = definition[key];
    let section: unknown;
    Object.defineProperty(definition, key, {
      get: () => {
        section ??= JSON.parse(inflateSync(Buffer.from(packed, "base64")).toString());
        return section;
      },
    });
  }
  return definition;
}

/**
 * Null if the YAML must be read: it does not come with Muster. A copy of a bundled folder may have been checked by an
 * older version.
 */
export function checkedDefinition(file: string): Definition | null {
  const checked = checkedFile(file);
  if (dirname(dirname(file)) !== BUNDLED_PRODUCTS || !existsSync(checked)) return null;
  return parseChecked(readFileSync(checked, "utf8"), file);
}

export const checkedFile = (file: string) => join(dirname(file), "product.json");
