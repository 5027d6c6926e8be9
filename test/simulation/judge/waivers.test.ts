/** A skip or an override excuses only the harm that follows from it. */
import { expect, test } from "vitest";
import type { RunEvent } from "../../../controller/cluster/run/model/run-events.ts";
import { Waivers } from "./waivers.ts";

const late = { harm: "out-of-order", node: "n2", message: "start began on n2 before n1 was up", atMs: 15 };
const lost = { ...late, harm: "stale-first" };
const skip = { type: "skipped", node: "n1" };
const override = (risk?: string) => [
  { type: "paused", node: "n2", refusal: { override: "behind:n2", risk } },
  { type: "resumed", accept: ["behind:n2"] },
];

/** The events happen at 10 ms, and their run ends at 20 ms. */
function waive(...events: object[]): Waivers {
  const waivers = new Waivers();
  for (const event of events) waivers.takeEvent("db.1", event as RunEvent, 10);
  waivers.takeEvent("db.1", { type: "run-ended" } as RunEvent, 20);
  return waivers;
}

test("a skip covers the order relative to that node, until its run ends", () => {
  const others = [{ atMs: 5 }, { atMs: 25 }, { message: "start began on n2 before n10 was up" }, lost];
  expect(waive(skip).covers(late)).toBe(true);
  expect(others.filter((other) => waive(skip).covers({ ...late, ...other }))).toEqual([]);
});

test("an override covers lost data only if its refusal warned of a risk", () => {
  expect([late, lost].map((harm) => waive(...override()).covers(harm))).toEqual([true, false]);
  expect(waive(...override("writes are lost")).covers(lost)).toBe(true);
});

test("an accepted requirement covers its node, and accepted roles cover nothing", () => {
  const accept = (rule: string, node: string) =>
    waive({ type: "paused", rule, node }, { type: "resumed", accept: [rule] });
  expect([late, lost].map(accept("parity-kept", "n2").covers)).toEqual([true, false]);
  expect(accept("parity-kept", "n3").covers(late)).toBe(false);
  expect(accept("roles-changed", "n2").covers(late)).toBe(false);
});

test("a resume that overrides nothing covers nothing", () => {
  expect(waive(override()[0] ?? {}, { type: "resumed", accept: [] }).covers(late)).toBe(false);
});
