/** The report of what was tried on a lab's cluster. */
import { expect, test } from "vitest";
import type { PhaseDefinition } from "../../shared/definition/schema.ts";
import type { Results, Trial } from "./report/results.ts";
import { overviewOf, sectionOf } from "./report/table.ts";
import { formatVariantTable, mergeResults, type VariantResults } from "./report/variant-results.ts";

const phase = (name: string, action: string, more: Partial<PhaseDefinition> = {}) =>
  ({ phase: name, do: action, ...more }) as PhaseDefinition;
const stop = {
  ...{ warns: [], adopts: false },
  phases: [
    phase("Replicas", "stop"),
    phase("Leader", "stop", { before: "announce" }),
    phase("Leader", "drain", { when: "graceful" }),
  ],
};
const definition = { title: "Some database", procedures: { stop, roll: { refused: "the vendor has none" } } };

const trial: Trial = {
  ...{ procedure: "stop", flags: "", besides: "", ended: "done", harm: [], pauses: [], seconds: 60, fault: null },
  phases: [
    { name: "Replicas", action: "stop" },
    { name: "Leader, db-1: announce", action: "announce" },
  ],
};
const results: Results = {
  ...{ product: "some", database: "a stand-in", judge: "its harm log", again: "npm run lab -- test --seed 7" },
  ...{ day: "2026-01-02", version: "1.0.0", minutes: 3, untried: {}, endSeenMs: null, memory: null },
  trials: [trial],
};
const rows = (tried: Partial<Results>) => sectionOf(definition, { ...results, ...tried }).split("\n");

test("the report lists every phase that the definition has, and says why one was not run", () => {
  const listed = rows({});
  expect(listed).toContain("| stop | Replicas | done | · | · |");
  expect(listed).toContain("|  | Leader | done | · | · |");
  expect(listed).toContain("|  | Leader | not run: only with the option graceful | · | · |");
  expect(listed).toContain(
    "| roll | (all phases) | not run: Muster refuses it: the vendor has no such procedure | · | · |",
  );
});

test("a fault stands at the phase that it struck, with what it did", () => {
  const fault = { blow: "cable", phase: { name: "Leader", action: "stop" }, host: "db-2", seenMs: 6_240 } as const;
  const listed = rows({ trials: [trial, { ...trial, fault, harm: ["row 7 is missing"] }] });
  expect(listed).toContain("| stop | Replicas | done | · | · |");
  expect(listed).toContain("|  | Leader | done | · | db-2, seen after 6.2 s; done, **harm** |");
  expect(listed.join("\n")).toContain("**row 7 is missing** in 2 runs");
});

test("the overview counts what was promised to a client, and shows what is missing", () => {
  const fault = { blow: "power", phase: { name: "Leader", action: "stop" }, host: "db-2" } as const;
  const trials = [trial, { ...trial, fault, ended: "paused", harm: ["write 7 is missing"] }];
  const all = [{ ...results, trials, writes: { acknowledged: 900, missing: 1 } }];
  expect(overviewOf(all).split("\n").at(-1)).toBe("| some | 2 | 1 | 1 | 900 | 1 | 1 |");
  expect(rows({ trials })).toContain("|  | Leader | done | db-2; paused, **harm** | · |");
});

test("running one test again hides neither another's failure, nor a lost write, nor a silent probe", () => {
  const failed = { passed: false, commit: "aaa" };
  const whole: VariantResults = {
    ...{ product: "some", flags: "--release 13", system: "Debian 13", server: "Some 2.1", day: "2026-01-02" },
    ...{ partial: false, tests: { stop: failed, roll: failed }, writes: { acknowledged: 900, missing: 1 } },
    silentProbes: { left: null },
  };
  const again: VariantResults = {
    ...whole,
    ...{ partial: true, tests: { roll: { passed: true, commit: "bbb" } }, writes: { acknowledged: 50, missing: 0 } },
    silentProbes: { left: null, saved: null },
  };
  expect(formatVariantTable([mergeResults(whole, again)])).toContain("| 1 of 2 | 1 of 900 | **left** | aaa, bbb |");
  expect(formatVariantTable([again])).toContain("| 1 of 1 selected |");
});
