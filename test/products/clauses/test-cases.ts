/** Turns a product's table of cases into tests, and checks that the table leaves no clause out. */
import { expect, test } from "vitest";
import type { Definition } from "../../../shared/definition/schema.ts";
import type { Case as Scene } from "../../simulation/cases/scenes.ts";
import { loadBundled, type ProductWorld } from "../../simulation/products/model.ts";
import { type Change, judgeCase, readSight } from "./judge-case.ts";
import { listClauses } from "./list-clauses.ts";

/** `yes`, or the verdict and the beginning of what a person reads. */
type Case = readonly [node: string, change: Change, outcome: string];

/** By subject, as `judgeCase` names it. Several that share their cases are separated by a space. */
export type Cases = Readonly<Record<string, readonly Case[]>>;

/** `scene`: a healthy cluster, from which each case differs by its change. */
export async function testCases(product: string, scene: Scene<ProductWorld>, table: Cases): Promise<void> {
  const definition = loadBundled(product);
  const sight = await readSight(scene);
  const cases = Object.entries(table).flatMap(([subjects, rows]) =>
    subjects
      .split(" ")
      .flatMap((subject) => rows.map(([node, change, outcome]) => ({ subject, node, change, outcome }))),
  );
  const judge = (by: Definition, { subject, node, change, outcome }: (typeof cases)[number]): string =>
    judgeCase(by, sight, subject, node, change).slice(0, outcome.length);

  test.each(cases)("$subject on $node: $outcome", (one) => {
    expect(judge(definition, one)).toBe(one.outcome);
  });

  test("a case fails if any clause, rule or check is replaced by true or by false", () => {
    const unnoticed = listClauses(definition).flatMap(({ path, source }) => {
      const own = cases.filter(({ subject }) => subject.split(".", 2).join() === path.slice(0, 2).join());
      return ["true", "false"]
        .filter((constant) => constant !== source)
        .filter((constant) => own.every((one) => judge(replaceAt(definition, path, constant), one) === one.outcome))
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
    ],
    "rules.volume-missing": [
      [node, after({}), "yes"],
      [node, after({ volume: "/" }), `no: ${node} had its data on the volume at /data`],
      [node, after({ volume: "/", mountedByStart: true }), "yes"],
    ],
  };
}
