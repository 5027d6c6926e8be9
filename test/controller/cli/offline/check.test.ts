import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import type { Problem } from "../../../../shared/errors.ts";
import { createTemporaryFolder } from "../../../support/temporary-folder.ts";
import { json, muster } from "../support/run-cli.ts";

const file = (path: string) => fileURLToPath(new URL(`../../../../${path}`, import.meta.url));
const MISTAKEN = file("test/fixtures/definitions/mistaken.yaml");
const ETCD = file("shared/products/etcd/product.yaml");

test("a user's own definition is valid", async () => {
  const { exit, stdout } = await muster(["check", ETCD]);
  expect(stdout).toMatch(/valid definition of etcd@[0-9a-f]{12}: start, stop, restart, roll for member, learner$/);
  expect(exit).toBe(0);
});

test("a misspelt state is a warning with its line, and the definition stays valid", async () => {
  const own = join(createTemporaryFolder(), "product.yaml");
  const text = readFileSync(file("shared/products/atscale/product.yaml"), "utf8").replace('== "open"', '== "opne"');
  writeFileSync(own, text);
  const line = text.split("\n").findIndex((one) => one.includes("opne")) + 1;
  const { exit, stdout } = await muster(["check", own]);
  expect(stdout.split("\n").slice(1)).toEqual([
    `Warning: line ${line}: p.state is never "opne"; did you mean open? one of: open, closed, unknown.`,
  ]);
  expect(exit).toBe(0);
});

test("all errors of a definition are reported at once, each with its line and the valid alternatives", async () => {
  const { exit, stdout } = await muster(["check", MISTAKEN, "-o", "json"]);
  expect(exit).toBe(2);
  const { errors } = json(stdout) as { errors: Problem[] };
  expect(errors.map(({ line }) => line)).toEqual(linesWithMistakes());
  expect(new Set(errors.map((error) => error.file))).toEqual(new Set([MISTAKEN]));
  expect(errors.map(({ message, fix }) => `${message} - ${fix}`)).toEqual([
    'the default of option patience is "ten minutes" - write a duration such as 90s, 10m or 1h30m',
    expect.stringMatching(/^invalid pattern: .*\[a-z.* - correct it$/),
    "nothing fills {unti} - one of: unit, patience, words, limit, node, member, id, port, address; for the text itself, write {literal_unti}",
    "the action drain has `underway` and no `goal`: nothing shows when it is done - name the condition it makes true as `goal`",
    'there is no parameter "querry" - one of: query',
    'there is no probe "units" - one of: unit, health',
    'there is no value "runing" - one of: @running',
    expect.stringContaining('reads "helth", which is not a probe - one of: unit, health, '),
    expect.stringMatching(/^invalid CEL: .* - correct the expression$/),
    'there is no condition "upp" - one of: up, moving',
    'there is no number option "unit" - one of: limit',
    "the rule big has `recheck` and reads no probe: nothing in it can change during a run - leave `recheck` out",
    'there is no flag option "graceful" - one of: none',
    'there is no requirement "flor" - one of: floor',
    'there is no duration option "limit" - one of: patience',
    'there is no binding "leader" - one of: none',
  ]);
});

test("people read each mistake as file, line, what is wrong and what to write", async () => {
  const { exit, stderr } = await muster(["check", MISTAKEN]);
  expect(exit).toBe(2);
  const [, , , , , , seventh = 0] = linesWithMistakes();
  expect(stderr).toContain(`${MISTAKEN}:${seventh}: there is no value "runing"`);
});

/** Lines of the fixture that are marked as wrong. */
function linesWithMistakes(): number[] {
  const lines = readFileSync(MISTAKEN, "utf8").split("\n");
  return lines.flatMap((line, i) => (/# \[\d+\]/.test(line) ? [i + 1] : []));
}

test("a cluster file that names another user is valid, with a warning: each host must allow it", async () => {
  const folder = createTemporaryFolder();
  const cluster = join(folder, "bi.yaml");
  const nodes = "nodes: { c1: { roles: [coordinator] }, e1: { roles: [engine] } }";
  writeFileSync(cluster, `cluster: bi\nproduct: atscale\n${nodes}\noptions: { user: bi, root: /srv/atscale }\n`);
  const { exit, stdout } = await muster(["check", cluster]);
  expect(exit).toBe(0);
  expect(stdout).toContain('Warning: option user is decided by each host: agents refuse "bi" unless');
  expect(stdout).not.toContain("option root");
});
