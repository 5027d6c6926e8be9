/** The manual: the installed files, and a generated reference for each installed product. */
import { globSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { nearest, shorten } from "../../../shared/document/nearest.ts";
import { MusterError } from "../../../shared/errors.ts";
import { describeInvalid } from "../../../shared/products/load-products.ts";
import { suggestProduct } from "../../../shared/products/suggest-product.ts";
import { findPage } from "../commands/find-page.ts";
import { installedProducts, listInstalledProducts } from "../offline/known-products.ts";
import { writeMonitoringReference } from "./monitoring-reference.ts";
import { writeProductReference } from "./product-reference.ts";
import { writeRulesReference } from "./rules-reference.ts";
import { readTracedCommands } from "./traced-commands.ts";

interface ManualAnswer {
  /** For `-o json`. */
  readonly document: object;
  readonly text: string;
}

const FOLDER = fileURLToPath(new URL("../../../docs", import.meta.url));
const REFERENCE = "reference/";
/** The references that belong to no product. */
const WRITERS = new Map([
  ["rules", writeRulesReference],
  ["monitoring", writeMonitoringReference],
]);

const listPages = (): string[] => globSync("**/*.{md,yaml,json}", { cwd: FOLDER }).sort();

export function listManual(): ManualAnswer {
  const pages = listPages();
  const references = [...listInstalledProducts(), ...WRITERS.keys()].map((name) => `${REFERENCE}${name}`);
  const lists = [
    [`${FOLDER}:`, ...pages],
    ["Generated references:", ...references],
  ];
  return { document: { folder: FOLDER, pages, references }, text: lists.map((list) => list.join("\n  ")).join("\n") };
}

/** Throws MusterError("bad-input") if there is no such page. */
export function readManualPage(asked: string): ManualAnswer {
  const pages = listPages();
  const found = findPage(asked, pages);
  if (found) {
    const text = readFileSync(join(FOLDER, found), "utf8");
    return { document: { page: found, text }, text };
  }
  const name = basename(asked, ".md").toLowerCase();
  // A product without a written page, such as a user's own, has only its reference.
  if (asked.includes(REFERENCE) || listInstalledProducts().includes(name) || WRITERS.has(name)) {
    const text = WRITERS.get(name)?.() ?? readReference(name);
    return { document: { page: `${REFERENCE}${name}`, text }, text };
  }
  const near = pages.filter((page) => nearest(name, [basename(page, ".md")]).length > 0);
  const guess = near.length > 0 ? ` (did you mean ${near.join(" or ")}?)` : "";
  throw new MusterError("bad-input", `there is no page ${shorten(asked)}${guess}; muster docs lists them`);
}

function readReference(product: string): string {
  const { definitions } = installedProducts();
  const definition = definitions.get(product);
  if (!definition) {
    const unknown = `there is no product ${shorten(product)}; ${suggestProduct(product, [...definitions.values()])}`;
    throw new MusterError("bad-input", describeInvalid(definitions, product) ?? unknown);
  }
  return writeProductReference(definition, readTracedCommands());
}
