import { expect, test } from "vitest";
import type { Taken } from "../peers/take-turns.ts";
import { markdownTable, replaceBetween } from "./markdown.ts";
import type { Measured } from "./parts.ts";
import { restartRows, rowsOf } from "./rows.ts";

const taken = (name: string, p50: number): Taken => ({ name, ms: { count: 1, p50, p99: p50 }, wrong: [] });
const restart = (muster: number, loop: number) => ({
  value: {
    nodes: 4,
    commands: 8,
    phases: 8,
    measured: [taken("Muster", muster), taken("ssh loop", loop)],
    missing: [],
  },
});
const cpu = (ms: number) => ({ firstMs: ms, laterMs: ms });
const measured: Measured = {
  installed: { failed: "no install.sh" },
  few: restart(120, 90),
  many: restart(600, 700),
  memory: { value: { perFinishedRunMb: 0, restMb: 299 } },
  takeover: { value: { thousandS: 2.5, fiveThousandS: 3.5 } },
  status: { value: { nodes: 5_000, reporting: cpu(49), silent: cpu(60), neverHeard: cpu(60) } },
  okToStop: { value: { manyMs: 5, hugeMs: 40 } },
  decisions: { value: [64, 1_024].map((nodes) => ({ nodes, cpuMsPerStep: 0.9 })) },
};
const row = (what: string) => rowsOf(measured).find((one) => one.what.startsWith(what));

test("a row says whether its aims are reached, and how many of them", () => {
  expect(row("restart of 64")).toMatchObject({ reached: "yes" });
  expect(row("restart of 4 ")).toMatchObject({ reached: "1 of 2" });
  expect(restartRows(measured).rows).toEqual([
    ["Muster", "120 ms", "600 ms"],
    ["ssh loop", "90 ms", "700 ms"],
  ]);
  expect(row("takeover")).toMatchObject({ now: "2.50 s; 3.50 s", reached: "no" });
});

test("a row whose part failed says why, and the others stay", () => {
  expect(row("agent start")).toMatchObject({ now: "not measured: no install.sh", reached: "?" });
  expect(row("status")).toMatchObject({ now: "49 ms", reached: "yes" });
});

test("only what stands between its two marks is replaced in a document", () => {
  const table = markdownTable(["a", "b"], [["long cell", "1"]]);
  expect(table).toBe("| a | b |\n|---|---|\n| long cell | 1 |");
  const page = replaceBetween("before\n<!-- t -->\nold\n<!-- end of t -->\nafter", "t", table);
  expect(page).toBe(`before\n<!-- t -->\n\n${table}\n\n<!-- end of t -->\nafter`);
  expect(replaceBetween(page, "t", table)).toBe(page);
  expect(() => replaceBetween("nothing", "t", table)).toThrow("no place");
});
