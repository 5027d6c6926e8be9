/** Turns a product's table of cases into tests, and checks that the table leaves no clause out. */
import { expect, test } from "vitest";
import type { Definition } from "../../../shared/definition/schema.ts";
import type { Case as Scene } from "../../simulation/cases/scenes.ts";
import { loadBundled, type ProductWorld } from "../../simulation/products/model.ts";
import { type Change, judgeCase, readSight } from "./judge-case.ts";
import { listClauses } from "./list-clauses.ts";

/** `outcome`: the beginning of what `judgeCase` returns. */
type Case = readonly [node: string, change: Change, outcome: string];

/** By subject, as `judgeCase` names it. Several that share their cases are separated by a space. */
export type Cases = Readonly<Record<string, readonly Case[]>>;

interface JudgedCase {
  readonly subject: string;
  readonly node: string;
  readonly outcome: string;
  /** As much of the result as `outcome` gives. */
  judge(by: Definition): string;
}

/** `scene`: a healthy cluster, from which each case differs by its change. */
export async function testVariants(product: string, scene: Scene<ProductWorld>, table: Cases): Promise<JudgedCase[]> {
  const definition = loadBundled(product);
  const sight = await readSight(scene);
  const cases = Object.entries(table).flatMap(([subjects, rows]) =>
    subjects.split(" ").flatMap((subject) =>
      rows.map(([node, change, outcome]): JudgedCase => {
        const judge = (by: Definition): string => judgeCase(by, sight, subject, node, change).slice(0, outcome.length);
        return { subject, node, outcome, judge };
      }),
    ),
  );
  test.each(cases)("$subject on $node: $outcome", ({ judge, outcome }) => {
    expect(judge(definition)).toBe(outcome);
  });
  return cases;
}

/** For the table that has both sides of every clause. */
export async function testCases(product: string, scene: Scene<ProductWorld>, table: Cases): Promise<void> {
  const definition = loadBundled(product);
  const cases = await testVariants(product, scene, table);

  test("a case fails if any clause, rule or check is replaced by true or by false", () => {
    const unnoticed = listClauses(definition).flatMap(({ path, source }) => {
      const own = cases.filter(({ subject }) => subject.split(".", 2).join() === path.slice(0, 2).join());
      return ["true", "false"]
        .filter((constant) => constant !== source)
        .filter((constant) => own.every((one) => one.judge(replaceAt(definition, path, constant)) === one.outcome))
        .map((constant) => `${path.join(".")}: ${constant}`);
    });
    expect(unnoticed).toEqual([]);
  });
}

function replaceAt<T>(whole: T, [key, ...rest]: readonly PropertyKey[], source: string): T {
  if (key === undefined) return source as T;
  const copy = Array.isArray(whole) ? [...whole] : { ...whole };
  return Object.assign(copy as T & object, { [key]: replaceAt(whole[key as keyof T], rest, source) });
}

export const FAULT = { ok: false, says: "its program is missing" };

/** For the rules of the preset `data-folder`. `stopped`: what makes the node count as one that starts. */
export function listDataCases(node: string, stopped: Change, missingRule: string): Cases {
  const data = { path: "/data/db", present: true, volume: "/data", inMemory: false, mountedByStart: false };
  const after = (now: object): Change => ({ ...stopped, baseline: { data }, stored: { data: { ...data, ...now } } });
  return {
    [`rules.${missingRule}`]: [
      [node, after({}), "yes"],
      [node, after({ present: false }), `no: ${node} has no data in /data/db`],
      [node, after({ present: false, mountedByStart: true }), "yes"],
      [node, { ...after({ present: false }), baseline: {} }, "yes"],
      [node, { ...after({ present: false }), baseline: { data: { ...data, present: false } } }, "yes"],
    ],
    "rules.volume-missing": [
      [node, after({}), "yes"],
      [node, after({ volume: "/" }), `no: ${node} had its data on the volume at /data`],
      [node, after({ volume: "/", mountedByStart: true }), "yes"],
      [node, after({ volume: "/", path: "/var/db" }), "yes"],
      [node, { ...after({ volume: "/" }), baseline: {} }, "yes"],
      [node, { ...after({ volume: "/" }), baseline: { data: { ...data, volume: "/" } } }, "yes"],
    ],
  };
}
