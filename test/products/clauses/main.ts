/**
 * `npm run coverage [-- TEST...]`: runs tests with vitest's coverage, and then lists the clauses, rules and checks of the bundled definitions
 * that no test saw both true and false. Equal expressions of one product count as one. Long tests run only with a `--tagsFilter` that selects them.
 */
import { globSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { execa } from "execa";
import { BUNDLED_PRODUCTS } from "../../../shared/config/parts.ts";
import { loadDefinition, writtenDefinition } from "../../../shared/definition/load-definition.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { listClauses } from "./list-clauses.ts";
import type { Side, Sighting } from "./record-clauses.ts";

/** These only wait for an answer, or say that it is missing. Their other side is unknown, because false would claim too much. */
const NEVER_FALSE = /^size\([\w.]+\) >= 0$|\? true : unknown\(("[^"]*"\)$|once\()/;

const folder = mkdtempSync(join(tmpdir(), "muster-clauses-"));
try {
  const env = { MUSTER_CLAUSES: folder, NODE_OPTIONS: `--import=${join(import.meta.dirname, "record-clauses.ts")}` };
  const args = process.argv.slice(2);
  // One long test can take minutes while its branches are counted.
  const filter = args.some((arg) => arg.startsWith("--tagsFilter")) ? [] : ["--tagsFilter=!long"];
  const command = ["run", "--coverage", ...filter, ...args];
  const { failed } = await execa("vitest", command, { env, stdio: "inherit", reject: false });
  const seenServers = globSync(join(folder, "*.jsonl")).flatMap(readSightings);
  for (const file of globSync(join(BUNDLED_PRODUCTS, "*/product.yaml")).sort())
    console.log(describeCoverage(loadDefinition(file), seenServers).join("\n"));
  process.exitCode = failed ? 1 : 0;
} finally {
  rmSync(folder, { recursive: true });
}

function readSightings(file: string): Sighting[] {
  const lines = readFileSync(file, "utf8").split("\n").slice(0, -1);
  return lines.map((line) => JSON.parse(line));
}

function listSides(source: string): Side[] {
  // Such a rule refuses every node that it selects.
  if (source === "false") return ["false"];
  return ["true", NEVER_FALSE.test(source) ? "unknown" : "false"];
}

function describeCoverage(definition: Definition, seenServers: readonly Sighting[]): string[] {
  const { product, file, options } = definition;
  const own = seenServers.filter(([names]) => names.length > 0 && names.every((name) => name in options));
  if (own.length === 0) return [`${product}: not used by these tests`];
  const { lineOf } = writtenDefinition(file, readFileSync(file, "utf8"));
  const clauses = listClauses(definition);
  const gaps = clauses.flatMap(({ path, source }) => {
    const missing = listSides(source).filter((value) => !own.some(([, seen, as]) => seen === source && as === value));
    const place = `${relative(process.cwd(), file)}:${lineOf([...path])}`;
    return missing.length === 0 ? [] : [`  ${place} ${path.slice(0, -1).join(".")} was never ${missing.join(" or ")}`];
  });
  return [`${product}: ${clauses.length - gaps.length} of ${clauses.length} were seen on both sides`, ...gaps];
}
