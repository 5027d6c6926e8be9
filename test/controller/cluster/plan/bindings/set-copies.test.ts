/** Copies that are only partly ordered, judged by plain lists of their transactions. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { captureReader } from "../../../../../controller/cluster/plan/capture-reader.ts";
import { plan } from "../../../../../controller/cluster/plan/create-plan.ts";
import { EMPTY_CLUSTER_RECORD } from "../../../../../controller/cluster/plan/plan-types.ts";
import { readCluster } from "../../../../../shared/cluster/load-cluster.ts";
import { evaluate } from "../../../../../shared/definition/conditions/expression.ts";
import { readDefinition } from "../../../../../shared/definition/load-definition.ts";
import type { Definition } from "../../../../../shared/definition/schema.ts";
import { writeCluster } from "../../../../simulation/products/model.ts";

const define = (furthest: string) =>
  readDefinition(
    "product.yaml",
    `product: toy
title: Toy
source: none
roles: { member: { min: 1, title: Member, why: any } }
actions: { start: { run: [/bin/true], goal: up }, stop: { run: [/bin/true], goal: stopped } }
probes: { disk: { run: [/bin/true], format: json } }
conditions: { up: { says: up, all: [{ that: disk.up }] }, stopped: { says: down, all: [{ that: "!disk.up" }] } }
bindings:
  first: { title: First, among: [member], probe: disk, rows: disk.rows, match: [name], is: "true", furthest: { says: disk.set, ${furthest} } }
procedures:
  stop: { phases: [{ phase: All, on: all, do: stop, why: any }] }
  start: { phases: [{ phase: First, on: { is: first }, do: start, why: any }] }
`,
  );

const NODES = ["n0", "n1", "n2"];
function createPlanner(definition: Definition) {
  const text = writeCluster("db", "toy", Object.fromEntries(NODES.map((node) => [node, ["member"]])));
  const { cluster } = readCluster("db.yaml", text, new Map([["toy", definition]]));
  return (sets: readonly string[], leader: string | null) => {
    const print = (set = "") => ({ disk: { exit: 0, stdout: JSON.stringify({ up: false, set }), stderr: "" } });
    const nodes = Object.fromEntries(NODES.map((node, index) => [node, print(sets[index])]));
    const readObservation = captureReader({ cluster: "db", taken: 0, nodes }, definition);
    const options = { overrides: [], without: [], leader };
    return plan({
      cluster,
      definition,
      verb: "start",
      readObservation,
      probing: "capture",
      clusterRecord: EMPTY_CLUSTER_RECORD,
      options,
    });
  };
}

/** Doubles cannot tell these numbers apart. */
const BASE = 2n ** 62n;
const range = fc.tuple(fc.constantFrom("a", "A", "a:tag", "b"), fc.nat(12), fc.nat(5)).map(([source, from, more]) => ({
  text: `${source}:${BASE + BigInt(from)}-${BASE + BigInt(from + more)}`,
  items: Array.from({ length: more + 1 }, (_, i) => `${source.toLowerCase()}:${BASE + BigInt(from + i)}`),
}));
const drawCopies = (maxLength: number) =>
  fc.array(range, { maxLength }).chain((ranges) => {
    const copy = fc.shuffledSubarray(ranges).map((own) => ({
      text: own.map(({ text }) => text).join(",\n"),
      items: [...new Set(own.flatMap(({ items }) => items))],
    }));
    return fc.tuple(copy, copy, copy);
  });

test("setMinus and setSize agree with lists", () => {
  const agrees = fc.property(drawCopies(10), ([a, b]) => {
    const left = a.items.filter((item) => !b.items.includes(item));
    const scope = { a: a.text, b: b.text, left: left.join() };
    const found = evaluate('[setSize(setMinus(a, b)), setMinus(a, b) == setMinus(left, "")]', scope);
    expect(found).toEqual({ known: true, value: [left.length, true] });
  });
  fc.assert(agrees, { seed: 31, numRuns: 400 });
});

test.each([false, true])("a start passes exactly from a copy that holds everything (afterStart: %s)", (afterStart) => {
  const planStart = createPlanner(define(`set: disk.set, afterStart: ${afterStart}`));
  const outcomes = new Set<string>();
  const isSafe = fc.property(drawCopies(5), fc.constantFrom(null, "n1"), (copies, leader) => {
    const all = new Set(copies.flatMap(({ items }) => items));
    const whole = NODES.filter((_, index) => copies[index]?.items.length === all.size);
    const { refused, bindings } = planStart(
      copies.map(({ text }) => text),
      leader,
    );
    const rule = whole.length === 0 ? "first-diverged" : leader && !whole.includes(leader) ? "first-behind" : "";
    expect(refused.map((one) => one.rule).join()).toBe(rule);
    if (rule === "") expect(whole).toContain(bindings.first?.node);
    if (rule === "first-behind") expect(whole).toContain(refused[0]?.passesWhen.split(" ").at(-1));
    outcomes.add(rule);
  });
  fc.assert(isSafe, { seed: 31, numRuns: 120 });
  expect(outcomes.size).toBe(3);
});

test.each(["a", "a:", "a:1-", "a:5-1", ":1", "a:1:tag", "a:1.5", "a:1e3", "a:1 b:2", `a:${"9".repeat(21)}`])(
  "%s is no set",
  (text) => {
    expect(evaluate("setSize(text)", { text }).known).toBe(false);
  },
);

test.each(["of: disk.set", 'set: disk.set, by: "[1.0]"', 'set: disk.set, atLeast: "true"'])(
  "furthest with %s is refused",
  (keys) => {
    expect(() => define(keys)).toThrow(/`by`/);
  },
);
