/** Doctor finds nothing wrong with the probes and commands of a healthy cluster, up or stopped. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import type { Diagnosis } from "../../shared/wire/generated/muster/controller/v1/Diagnosis.ts";
import { rehearsed } from "../support/rehearsed.ts";

const CASES = ["bi", "oc", "wh"].flatMap((name) => (["up", "stopped"] as const).map((start) => ({ name, start })));

test.each(CASES)("the example $name, $start", { timeout: 240_000 }, async ({ name, start }) => {
  const text = readFileSync(new URL(`../../docs/examples/fleet/${name}.yaml`, import.meta.url), "utf8");
  await using scene = await rehearsed({ text, start, speed: 1 });
  const { findings, clusters } = await scene.call<Diagnosis>("diagnose", {});
  const problems = findings.filter(({ verdict }) => verdict !== "ok" && verdict !== "skipped");
  expect(problems.filter(({ check }) => check === "probes" || check === "commands")).toEqual([]);
  expect(clusters).toMatchObject([{ state: start }]);
});
