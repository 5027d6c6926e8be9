/** Options set for one run: only those that the definition allows, with all errors at once. */
import { expect, test } from "vitest";
import { withRunOptions } from "../../../../controller/cluster/plan/run-options.ts";
import type { Cluster } from "../../../../shared/cluster/cluster.ts";
import type { Definition } from "../../../../shared/definition/schema.ts";
import { InputError } from "../../../../shared/errors.ts";

const definition = {
  product: "p",
  title: "P",
  options: {
    graceful: { type: "flag", default: false, why: "", perRun: true },
    limit: { type: "duration", default: "15m", why: "", perRun: true },
    root: { type: "path", default: "/opt/p", why: "" },
  },
} as unknown as Definition;
const cluster: Cluster = {
  ...{ name: "c", product: "p", nodes: [], needs: [], fileDigest: "" },
  options: { graceful: false, limit: "20m", root: "/srv/p" },
};

test("what is set for one run replaces the file's value; the rest stays as the file has it", () => {
  expect(withRunOptions(cluster, definition, { graceful: true }).options).toEqual({
    ...{ graceful: true, limit: "20m", root: "/srv/p" },
  });
  expect(withRunOptions(cluster, definition, {})).toBe(cluster);
});

test("an option that cannot be set for one run is refused with those that can", () => {
  const problems = refused({ root: "/tmp", speed: 3 });
  expect(problems.map(({ message }) => message)).toEqual([
    'P has nothing called "root" that is set for one run',
    'P has nothing called "speed" that is set for one run',
  ]);
  expect(problems[0]?.fix).toBe("one of: graceful, limit");
});

test("a refusal lists a hundred unknown options at most, and shortens their names", () => {
  const problems = refused(Object.fromEntries(Array.from({ length: 200 }, (_, i) => [`${i}${"x".repeat(300)}`, 1])));
  expect(problems).toHaveLength(100);
  expect(problems[0]?.message).toBe(`P has nothing called "0${"x".repeat(99)}..." that is set for one run`);
});

test("a wrong value is refused with what to write", () => {
  expect(refused({ graceful: "maybe", limit: 5 }).map(({ fix }) => fix)).toEqual([
    "write true or false",
    "write a duration such as 90s, 10m or 1h30m",
  ]);
});

function refused(set: Record<string, unknown>) {
  try {
    withRunOptions(cluster, definition, set);
  } catch (error) {
    if (error instanceof InputError) return error.problems;
  }
  throw new Error("it was not refused");
}
