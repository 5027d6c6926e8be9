/**
 * Which copy must lead first, judged by a model of PostgreSQL that knows which writes each copy really has.
 */
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { betterThan, copiesOf, furthest } from "../../../../controller/cluster/observations/most-advanced.ts";
import { readControldata } from "../../../../shared/parsers/controldata.ts";
import { definition } from "../../../agent/probes/support.ts";
import { atscale, clusterOf, sightOf } from "../../../support/atscale-sight.ts";
import { PostgresHistory, type Step } from "./postgres-history.ts";

const NAMES = ["e1", "e2", "e3"];
const cluster = clusterOf(
  `cluster: bi-prod\nproduct: atscale\nnodes:\n  c1: { roles: [coordinator] }\n${NAMES.map((name) => `  ${name}: { roles: [engine] }\n`).join("")}`,
);

/** The control files as Muster reads them. */
function copiesAfter(history: PostgresHistory) {
  const world = Object.fromEntries(
    history.copies.map(({ control }, i) => [
      NAMES[i] ?? "",
      { controldata: { ...control, systemId: "7", location: `0/${control.position.toString(16)}` } },
    ]),
  );
  const copies = copiesOf(cluster, atscale, "leader", sightOf(world), []);
  if (!copies) throw new TypeError("nothing is compared");
  return copies;
}

const node = fc.nat(2);
const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 5, arbitrary: fc.constant<Step>({ does: "write" }) },
  { weight: 1, arbitrary: fc.constant<Step>({ does: "switch over" }) },
  { weight: 1, arbitrary: fc.constantFrom<Step>({ does: "step down" }, { does: "restart" }) },
  {
    weight: 8,
    arbitrary: fc.record({
      does: fc.constantFrom("follow", "checkpoint", "crash", "stop", "start", "promote"),
      node,
    }) as fc.Arbitrary<Step>,
  },
);

test("if the disks decide who leads first, no write of the last leader is lost, whatever happened to the copies", () => {
  let decided = 0;
  fc.assert(
    fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
      const history = new PostgresHistory(3);
      for (const one of steps) history.step(one);
      const copies = copiesAfter(history);
      const far = furthest(copies);
      if (far.is === "decided") {
        decided += 1;
        for (const name of far.nodes) expect(history.lost(NAMES.indexOf(name)), name).toBe(0);
      }
      // Also, nobody who names the last leader gets the advice to choose a copy that lacks writes.
      const last = NAMES[history.last] ?? "";
      const better = betterThan(copies, last);
      if (better) expect(history.lost(NAMES.indexOf(better.node)), `${better.node} for ${last}`).toBe(0);
    }),
    { numRuns: 5_000 },
  );
  expect(decided).toBeGreaterThan(2_000);
});

/** Checkpoint, REDO and minimum recovery locations, as PostgreSQL 15 printed them around a leader's restart as a replica. */
const [STEPPED_DOWN, LAGGING] = ["0/3016170 0/3016170 0/3016170", "0/2000060 0/2000028 0/2000100"];

test.each([
  ["lags", LAGGING, ["e1"]],
  ["has replayed the shutdown", "0/2000060 0/2000028 0/30161E8", ["e1"]],
  ["has made it a restart point", "0/3016170 0/3016170 0/30161E8", ["e2", "e1"]],
  ["has passed an older shutdown", "0/2000028 0/2000028 0/3000000", ["e1"]],
  ["goes beyond the shutdown", "0/2000060 0/2000028 0/3016300", null],
  ["ends with another shutdown", "0/3010000 0/3010000 0/3010000", null],
])("a leader has stepped down, and another copy %s", (_, other, nodes) => {
  const show = (locations: string) => {
    const [checkpoint, redo, recovery] = locations.split(" ");
    const stdout = `Database system identifier: 7
Database cluster state: in archive recovery
Latest checkpoint location: ${checkpoint}
Latest checkpoint's REDO location: ${redo}
Latest checkpoint's TimeLineID: 1
Minimum recovery ending location: ${recovery}
Min recovery ending loc's timeline: 1`;
    const read = readControldata({ exit: 0, stdout, stderr: "" });
    return { controldata: read.ok ? read.value : expect.unreachable() };
  };
  const sight = sightOf({ e1: show(STEPPED_DOWN), e2: show(other), e3: show(LAGGING) });
  const decide = (without: string[], stopped: string[]) =>
    furthest(copiesOf(cluster, atscale, "leader", sight, without, stopped) ?? expect.unreachable());
  expect(decide([], [])).toMatchObject(nodes ? { nodes } : { is: "undecided" });
  expect(decide(["e3"], ["e3"])).toMatchObject(nodes ? { nodes } : { is: "undecided" });
  expect(decide(["e3"], []).is).toBe("undecided");
});

describe("a product whose copies report one exact number (Galera's seqno)", () => {
  const galera = definition({
    roles: { engine: { title: "Member" } },
    probes: { saved: { file: "/var/lib/mysql/grastate.dat" } },
    bindings: {
      first: {
        ...{ title: "First", among: ["engine"], probe: "saved", rows: "[]", match: ["name"], is: "true" },
        furthest: { of: "saved.uuid", by: "[saved.seqno, saved.safe]", says: '"seqno " + string(saved.seqno)' },
      },
    },
  });
  const decided = (...saved: readonly [string, number, number][]) => {
    const world = saved.map(([uuid, seqno, safe], i) => [NAMES[i], { saved: { uuid, seqno, safe } }]);
    const copies = copiesOf(cluster, galera, "first", sightOf(Object.fromEntries(world)), []);
    return copies && furthest(copies);
  };

  test("begins with the highest, among equals with the one that left last", () => {
    expect(decided(["a", 7, 0], ["a", 9, 0], ["a", 8, 1])).toEqual({ is: "decided", nodes: ["e2"] });
    expect(decided(["a", 9, 0], ["a", 9, 1], ["a", 9, 0])).toEqual({ is: "decided", nodes: ["e2"] });
    expect(decided(["a", 9, 0], ["a", 9, 0], ["a", 8, 0])).toEqual({ is: "decided", nodes: ["e1", "e2"] });
  });

  test("has no result for copies of another cluster, nor while one cannot be read", () => {
    expect(decided(["a", 9, 0], ["b", 8, 0], ["a", 7, 0])?.is).toBe("undecided");
    expect(decided(["a", 9, 1], ["a", 8, 0])?.is).toBe("undecided");
  });
});
