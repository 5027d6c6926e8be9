/**
 * Writes every product's kept results into docs/lab.md.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execaSync } from "execa";
import { BUNDLED_PRODUCTS } from "../../../shared/config/parts.ts";
import { loadDefinition } from "../../../shared/definition/load-definition.ts";
import { REPOSITORY } from "../hosts.ts";
import { keptResults, type Results } from "./results.ts";
import { overviewOf, sectionOf, summary } from "./table.ts";
import { formatVariantTable, loadVariantResults } from "./variant-results.ts";

const PAGE = join(REPOSITORY, "docs/lab.md");
const BEGIN = "<!-- results: written by npm run lab -- report -->";
const END = "<!-- end of results -->";

export const written = (results: Results): string =>
  sectionOf(loadDefinition(join(BUNDLED_PRODUCTS, results.product, "product.yaml")), results);

export function showInDocs(): void {
  const page = readFileSync(PAGE, "utf8");
  const [before, after] = [page.indexOf(BEGIN), page.indexOf(END)];
  if (before < 0 || after < before) throw new Error(`${PAGE} lacks the lines between which results stand`);
  const all = keptResults();
  const results = [
    BEGIN,
    formatVariantTable(loadVariantResults()),
    "### Results of the drills",
    overviewOf(all),
    ...all.map((drill) => `**${drill.product}**: ${summary(drill)}`),
  ].join("\n\n");
  writeFileSync(PAGE, `${page.slice(0, before)}${results}\n\n${page.slice(after)}`);
  // Aligns the columns, and the records as `npm run check` wants them.
  execaSync("biome", ["format", "--write", PAGE, join(REPOSITORY, "test/lab/report/results")], {
    preferLocal: true,
    localDir: REPOSITORY,
  });
}
