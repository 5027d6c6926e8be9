/**
 * Shows that a rewritten bundled definition does what it did before. Exits 1 if it does not.
 *
 *     node test/products/compare/main.ts PRODUCT [--before COMMIT] [--record] [TEST...]
 *
 * The states come from the product's tests and its simulator. They are recorded at the first call, or with --record, and kept in .tools/states/.
 */
import { existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { deserialize } from "node:v8";
import { execa } from "execa";
import { variableOf } from "../../../shared/definition/conditions/probe-variable.ts";
import { loadDefinition } from "../../../shared/definition/load-definition.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { describeError } from "../../../shared/text.ts";
import { compareDefinitions, type States } from "./compare-definitions.ts";

const ROOT = join(import.meta.dirname, "../../..");
const SEEDS = "1..10";
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { before: { type: "string", default: "main" }, record: { type: "boolean", default: false } },
});
const [product = "", ...moreTests] = positionals;
const folder = `shared/products/${product}`;
const file = join(ROOT, ".tools/states", product);

try {
  const after = loadDefinition(join(ROOT, folder, "product.yaml"));
  const before = await loadCommitted(values.before);
  if (values.record || moreTests.length > 0 || !existsSync(file)) await recordStates();
  const states = readStates(before);
  const { differences, remarks, identical, plans } = compareDefinitions(before, after, states);
  if (plans === 0) differences.push("no plan was recorded: name a test that makes some");
  for (const remark of remarks) console.log(`note: ${remark}`);
  for (const difference of differences.slice(0, 40)) console.log(`DIFFERENT: ${difference}`);
  const counts = `${identical} identical expressions, ${states.scopes.length} states of nodes, ${plans} plans`;
  console.log(`${product}: ${differences.length} differences from ${values.before}; ${counts}`);
  process.exitCode = differences.length > 0 ? 1 : 0;
} catch (error) {
  console.error(describeError(error));
  process.exitCode = 2;
}

async function loadCommitted(commit: string): Promise<Definition> {
  const copy = mkdtempSync(join(tmpdir(), "muster-compare-"));
  try {
    await execa("git", ["archive", commit, folder], { cwd: ROOT }).pipe("tar", ["-x", "-C", copy]);
    return loadDefinition(join(copy, folder, "product.yaml"));
  } finally {
    rmSync(copy, { recursive: true });
  }
}

async function recordStates(): Promise<void> {
  mkdirSync(join(file, ".."), { recursive: true });
  writeFileSync(file, "");
  const naming = globSync("test/controller/{plan,observations}/**/*.test.ts", { cwd: ROOT }).filter((test) =>
    readFileSync(join(ROOT, test), "utf8").toLowerCase().includes(product),
  );
  const tests = [...globSync(`test/products/${product}{/**/*,*}.test.ts`, { cwd: ROOT }), ...naming, ...moreTests];
  const simulated = existsSync(join(ROOT, `test/simulation/products/${product}.ts`));
  const env = { MUSTER_STATES: file, NODE_OPTIONS: `--import=${join(import.meta.dirname, "record-states.ts")}` };
  console.log(`recording the states of ${tests.length} test files${simulated ? " and the simulator" : ""}`);
  const commands = [
    ...(tests.length > 0 ? [["node_modules/vitest/vitest.mjs", "run", "--maxWorkers=1", ...tests]] : []),
    ...(simulated ? [["test/simulation/main.ts", "--product", product, "--seeds", SEEDS]] : []),
  ];
  for (const command of commands) {
    const { failed, all } = await execa(process.execPath, command, { cwd: ROOT, env, reject: false, all: true });
    if (failed) console.log(`${all.slice(-3_000)}\nnote: ${command[0]} failed; its states are used all the same`);
  }
}

/** Those tests use other products too. */
function readStates({ options, probes }: Definition): States {
  const lines = new Set(readFileSync(file, "utf8").split("\n").slice(0, -1));
  const states = [...lines].map((line) => deserialize(Buffer.from(line, "base64")));
  const isOwn = (scope: Record<string, object>): boolean =>
    Object.keys(probes).some((probe) => variableOf(probe) in scope) &&
    Object.keys(scope.option ?? {}).every((option) => option in options);
  return {
    scopes: states.flatMap(({ scope }) => (scope && isOwn(scope) ? scope : [])),
    requests: states.flatMap(({ request }) => (request?.cluster.product === product ? request : [])),
  };
}
