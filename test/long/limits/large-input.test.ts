/** Input at its limits, in the shapes that take most memory, under a heap of 512 MB. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { execa } from "execa";
import { afterAll, expect, test } from "vitest";
import { LIMITS } from "../../../shared/limits.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";

const folder = createTemporaryFolder(afterAll);
const SLOW = { timeout: 600_000 };

function save(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

async function expectExit(codes: readonly number[], main: string, ...args: string[]): Promise<void> {
  const program = fileURLToPath(new URL(`../../../${main}`, import.meta.url));
  const { exitCode, stderr } = await execa(process.execPath, ["--max-old-space-size=512", program, ...args], {
    reject: false,
    stdout: "ignore",
  });
  expect(codes, stderr.slice(0, 1500)).toContain(exitCode);
  expect(stderr.slice(0, 1500)).not.toMatch(/larger than|too many entries/);
}

const CLI = "controller/cli/main.ts";
const repeat = (count: number, write: (i: number) => string): string =>
  Array.from({ length: count }, (_, i) => write(i)).join("");
/** With the euro sign, each character of the file takes two bytes of memory. */
const fill = (unit: string, bytes: number = LIMITS.capture.bytes - 1000): string =>
  `€${unit.repeat(bytes / Buffer.byteLength(unit))}`;
const CLUSTER = "cluster: bi\nproduct: atscale\nnodes:\n  c: { roles: [coordinator] }\n  e: { roles: [engine] }\n";
const HEAD = "cluster: bi\ntaken: now\nnodes:\n";
const ONE = `${HEAD} e:\n  services:\n   exit: 0\n   stdout: `;
const listNodes = (count: number): string => CLUSTER + repeat(count, (i) => `  q${i}: { roles: [query-engine] }\n`);
const planWith = (codes: readonly number[], nodes: number, capture: string): Promise<void> =>
  expectExit(
    codes,
    CLI,
    "plan",
    "stop",
    "-o",
    "json",
    "-f",
    save("cluster", listNodes(nodes)),
    "--capture",
    save("capture", capture),
  );

test.each<[string, number, () => string]>([
  [
    "one JSON string",
    0,
    () => JSON.stringify({ cluster: "bi", taken: "now", nodes: { e: { services: { exit: 0, stdout: fill("x") } } } }),
  ],
  ["one quoted string with escapes and line breaks", 0, () => `${ONE}"${fill("abcdefgh\\e\n    ")}"`],
  ["one block of short lines", 0, () => `${ONE}|\n    ${fill("\n    a")}`],
  ["one block of empty lines", 0, () => `${ONE}>\n    ${fill("\n")}    a`],
  ["one pasted block", 0, () => `${ONE.replaceAll(" ", "\u00a0")}|\n    ${fill(`\n    ${"x".repeat(70)}`)}`],
  [
    "160 long strings",
    160,
    () => HEAD + repeat(160, (i) => ` q${i}: {services: {exit: 0, stdout: "${fill("x", 400_000)}"}}\n`),
  ],
])("a capture of %s is planned", SLOW, (_, nodes, write) => planWith([0, 3], nodes, write()));

test.each<[string, () => string]>([
  [
    "outputs of undeclared nodes, as JSON",
    () =>
      `{"cluster":"bi","taken":0,"nodes":{${repeat(110_000, (i) => `"n${i}":{"services":{"exit":0,"stdout":"${fill("x", 540)}"}},`)}"e":{}}}`,
  ],
  ["empty outputs", () => `${HEAD} e:\n${repeat(245_000, (i) => `  p${i}${fill("x", 240)}: {}\n`)}`],
  ["empty pairs", () => `${HEAD} [${": ,".repeat(398_000)}]`],
  ["syntax errors", () => `${HEAD} ${"&a ".repeat(990_000)}`],
])("a capture full of %s is read and refused", SLOW, (_, write) => planWith([2], 0, write()));

test.each<[string, number, () => string]>([
  ["full of nodes", 0, () => listNodes(22_000)],
  [
    "full of aliases",
    0,
    () => `${CLUSTER}  q: &q { roles: [query-engine] }\n${repeat(57_000, (i) => `  q${i}: *q\n`)}`,
  ],
  [
    "of one string",
    0,
    () => `${CLUSTER}  f: { roles: [engine], member: "${fill("x", LIMITS.clusterFile.bytes - 1000)}" }`,
  ],
  ["full of errors", 2, () => `${CLUSTER}approval: [${'"",'.repeat(199_000)}]`],
])("a cluster file %s is checked", SLOW, (_, exit, write) =>
  expectExit([exit], CLI, "check", save("cluster", write())),
);

test.each<[string, () => string]>([
  ["many values", () => '"a",'.repeat(49_000)],
  ["one string", () => `"${fill("x", LIMITS.document.bytes - 1000)}"`],
])("a configuration and a definition of %s are checked", SLOW, async (_, write) => {
  await expectExit([0], "agent/main.ts", "--check", "--config", save("agent", `nats: { servers: [${write()}] }`));
  await expectExit([2], CLI, "check", save("product", `procedures: { stop: { phases: [${write()}] } }`));
});

test.each([
  ["one line", "€", "x", ""],
  ["words", "", "ab ", ""],
  ["short lines", "", "a RUNNING\n", ""],
  ["table rows", "+-+\n|Member|Role|State|Database|\n+-+\n", "|a|b|c|d|\n", "+-+"],
  ["JSON values", "[", "{},", "{}]"],
])("every parser survives output of %s", SLOW, (_, ...parts) =>
  expectExit([0], "test/long/limits/parse-longest.ts", ...parts),
);
