/** Definitions with `format: 2`, judged by the commands that they run and by their long forms. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { afterAll, expect, test } from "vitest";
import { resolvePlanOptions } from "../../../controller/cluster/plan/run-options.ts";
import { ClusterRegistry } from "../../../controller/store/cluster-registry.ts";
import { readCluster } from "../../../shared/cluster/load-cluster.ts";
import { evaluate } from "../../../shared/definition/conditions/expression.ts";
import { digestOf, loadDefinition, readDefinition } from "../../../shared/definition/load-definition.ts";
import * as presets from "../../../shared/definition/schema/presets.ts";
import { resolveTemplate } from "../../../shared/definition/template.ts";
import { createLogger } from "../../../shared/log.ts";
import { readStamps } from "../../../shared/products/follow-products.ts";
import { KeptDefinitions } from "../../../shared/products/kept-definitions.ts";
import { listReleasedDigests } from "../../../shared/products/released-definitions.ts";
import { compareDefinitions } from "../../products/compare/compare-definitions.ts";
import { loadBundled } from "../../simulation/products/model.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";

const TOY = `format: 2
product: toy
title: Toy
source: test
presets: [systemd]
roles: { member: { title: Member } }
options:
  unit: { default: toy }
  secret: { type: path, default: /etc/toy, decidedBy: host, why: test }
endpoints:
  db: { sql: { port: "7", user: ann, passwordFile: "{secret}" } }
actions:
  greet: { script: greet.sh, run: ["{node}"] }
  flush: { endpoint: db, sql: [{ file: flush.sql }, B], finally: C }
values:
  big: state.rows.filter(r, r > 1)
  each: { let: { above: r > state.least }, is: "state.rows.map(r, @above)" }
  shown:
    let: { first: "@big[0]" }
    cases:
      - { when: size(@big) == 0, then: '"none"' }
    otherwise: string(@first)
probes:
  state: { run: [/bin/true], format: json }
conditions:
  up: { says: up, all: [unit-active] }
  stopped: { says: stopped, all: [unit-down] }
rules:
  outside-unit: { reportedAs: stray, passes: { any: [state.a, state.b] }, says: "@shown", passesWhen: never }
procedures:
  stop:
    phases:
      - { phase: Stop, do: stop, why: test }
`;
const GREET = `#!/bin/sh\necho "$1 {node} me@big"\n`;
const log = createLogger("silent", {});

function install(text = TOY, greet = GREET, products = createTemporaryFolder()) {
  const folder = join(products, "toy");
  mkdirSync(folder, { recursive: true });
  const files = { "product.yaml": text, "greet.sh": greet, "flush.sql": "-- why\nSET @@big\n  = 1\n" };
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
  return loadDefinition(join(folder, "product.yaml"));
}

const toy = install(TOY, GREET, createTemporaryFolder(afterAll));

test("a script runs as it was written, with its arguments", async () => {
  const [program = "", ...words] = (toy.actions.greet?.run ?? []).map((word) => resolveTemplate(word, { node: "a b" }));
  expect((await execa(program, words)).stdout).toBe("a b {node} me@big");
});

test("an SQL action calls the agent's program with the endpoint's login", () => {
  expect(toy.actions.flush?.run.join("|")).toBe(
    "{agent}|sql|--protocol=mysql|--address={address}|--port=7|--user=ann|--password-file={secret}|SET @@big = 1|B|--finally=C",
  );
});

test("a procedure begins with the roll call", () => {
  expect(toy.procedures.stop).toMatchObject({ phases: [{ do: "check-roll-call" }, { do: "stop", on: "all" }] });
});

test("a changed script is noticed and changes the digest, and the earlier one is kept", () => {
  const [products, state] = [createTemporaryFolder(), createTemporaryFolder()];
  const before = install(TOY, GREET, products);
  new KeptDefinitions(state, new Map([["toy", before]]), log);
  const stamps = readStamps([products]);
  writeFileSync(join(products, "toy/greet.sh"), "echo changed\n");
  const after = loadDefinition(before.file);
  expect(readStamps([products])).not.toBe(stamps);
  expect(after.digest).not.toBe(before.digest);
  const kept = new KeptDefinitions(state, new Map([["toy", after]]), log);
  expect(kept.find("toy", before.digest)?.actions).toEqual(before.actions);
});

test("a value is evaluated once and only if needed, and one that reads a loop's variable for each row", () => {
  let reads = 0;
  const state = {
    least: 2,
    get rows() {
      reads += 1;
      return [1, 2, 3];
    },
  };
  evaluate("size(state.rows.filter(r, r > 1))", { state });
  const ofOneUse = reads;
  expect([evaluate(toy.values.shown ?? "", { state }), reads]).toEqual([{ known: true, value: "2" }, 2 * ofOneUse]);
  expect(evaluate(toy.values.shown ?? "", { state: { rows: [] } })).toEqual({ known: true, value: "none" });
  expect(evaluate(toy.values.each ?? "", { state })).toEqual({ known: true, value: [false, false, true] });
});

test.each([{}, { state: {} }, { state: { rows: "x" } }])(
  "an unknown value is explained as its text would be: %j",
  (scope) => {
    const pasted = 'size(state.rows.filter(r, r > 1)) == 0 ? "none" : string(state.rows.filter(r, r > 1)[0])';
    expect(evaluate(toy.values.shown ?? "", scope)).toEqual({ ...evaluate(pasted, scope), known: false });
  },
);

test("--override takes a rule's common name and the one that is reported", () => {
  const text = "cluster: c\nproduct: toy\nnodes: { a: { roles: [member] } }";
  const { cluster } = readCluster("c.yaml", text, new Map([["toy", toy]]));
  const typed = { overrides: ["outside-unit:a", "outside-unit", "stray:a"], without: [], leader: null };
  expect(Object.keys(toy.rules)).toEqual(["stray"]);
  expect(resolvePlanOptions(cluster, toy, typed).overrides).toEqual(["stray:a", "stray", "stray:a"]);
});

test.each([
  ["format: 2", "format: 3", /:1: format is 3/],
  ["unit: { default: toy }", "unit: { why: test }", /:8: options.unit.default is missing/],
  ["endpoint: db", "endpoint: bd", /:14: there is no endpoint "bd"/],
  ["decidedBy: host, ", "", /:14: \{secret\} names a secret/],
  ["greet.sh", "../greet.sh", /:13: .*own folder/],
  ["greet.sh", "gone.sh", /:13: gone.sh: there is no such file/],
  ["size(@big) == 0", "size(@big)) == (0", /:21: .*invalid CEL/],
  ["    otherwise: string(@first)\n", "", /:18: .*`cases` and `otherwise`/],
  ["otherwise:", "else:", /:22: unknown key "else"/],
  ["[unit-down]", "[unit-gone]", /:27: there is no clause "unit-gone"/],
  ["state.b]", "stat.b]", /:29: reads "stat"/],
  ["reportedAs: stray", "reportedAs: outside-unit", /:29: the name outside-unit is used twice/],
  ["do: stop", "do: halt", /:33: there is no action "halt"/],
])("%s written as %s is refused at its line", (right, wrong, message) => {
  expect(() => install(TOY.replace(right, wrong))).toThrow(message);
});

test("an action's script may not have what systemd would replace", () => {
  expect(() => install(TOY, "true\necho $$\n")).toThrow(/line 2 of greet.sh/);
});

test("without `format` nothing is added", () => {
  expect(() => readDefinition("a.yaml", TOY.replace("format: 2\n", ""))).toThrow(/unknown key "presets"/);
});

test("a new controller uses the released definition for hosts that hold no other", () => {
  const definitions = new Map([["etcd", loadBundled("etcd")]]);
  const held = new KeptDefinitions(createTemporaryFolder(), definitions, log);
  const [released] = listReleasedDigests("etcd");
  const without = (_: unknown, digest: string) => (digest === released ? [] : ["a"]);
  const registry = new ClusterRegistry({ definitions, held, log, inUse: () => null, without });
  registry.add("c", {
    file: "c.yaml",
    text: "cluster: c\nproduct: etcd\nnodes: { a: { roles: [member] } }",
    version: 1,
  });
  expect(registry.get("c").definition.digest).toBe(released);
});

test.each([
  ["r > 1", "r >= 1", "rules.stray.says"],
  ["[{ file: flush.sql }, B]", "[B, { file: flush.sql }]", "actions.flush.run (order)"],
  ["passesWhen: never", "passesWhen: never, overridable: false", "rules.stray.overridable"],
])("the comparison of definitions finds %s changed to %s", (right, wrong, place) => {
  const states = { scopes: [{ state: { rows: [1, 2] } }], requests: [] };
  const { differences } = compareDefinitions(toy, install(TOY.replace(right, wrong)), states);
  expect(differences.map((one) => one.split("\n")[0])).toEqual([place]);
});

test("the presets stay as they were released: hosts of other versions expand the same digest with theirs", () => {
  // A condition's wording decides nothing.
  const { "data-folder": _unreleased, ...released } = presets.PRESETS;
  const meaning = JSON.stringify({ ...presets, PRESETS: released })
    .replace("ports closed", "ports shut")
    .replace(", or systemd is starting it again", "")
    .replace(/unit.active == \\"failed\\" \? \\"unit down, failed .*? : /, "");
  expect(digestOf(meaning)).toBe("9ee9059cfed2");
});
