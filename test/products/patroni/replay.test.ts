/** Replicas that receive every write and do not replay it. test/lab/patroni-etcd/unwell.test.ts has real ones. */
import { expect, test } from "vitest";
import { Recorded } from "../recorded.ts";

const record = (): Recorded => new Recorded("patroni", "replay-held");
const LATE = /"replaysLate" : true/g;
const formatRefusal = (replicas: string): string =>
  `successor-replays: pg-1 may hand over to ${replicas}, whose WAL replay is blocked: no writes would be accepted until it has caught up`;

/** Only this replica is held up, and the leader has not noticed it yet. */
function holdOnly(replica: string): Recorded {
  const other = replica === "pg-2" ? "pg-3" : "pg-2";
  return record().edit(other, "postgres", '"query"', '""').edit("pg-1", "postgres", LATE, '"replaysLate" : false');
}

test("the leader may not stop while no replica replays, and a replica may", () => {
  const refused = [formatRefusal("pg-2 or pg-3")];
  expect(record().listRefusals("roll")).toEqual(refused);
  for (const verb of ["ok-to-stop", "drain"] as const)
    expect(["pg-1", "pg-2"].map((host) => record().listStopRefusals(verb, host))).toEqual([refused, []]);
});

test.each([
  ["pg-2", "pg-3"],
  ["pg-3", "pg-2"],
])("while %s cannot replay, Muster hands over to %s, and does not leave the choice to Patroni", (held, other) => {
  expect(holdOnly(held).listRefusals("roll")).toEqual([]);
  expect(holdOnly(held).readGiven("hand-over", "candidate")).toBe(other);
  expect(holdOnly(held).listStopRefusals("drain", "pg-1")).toEqual([]);
  expect(holdOnly(held).listStopRefusals("ok-to-stop", "pg-1")).toEqual([formatRefusal(held)]);
});

test("a replica that goes down with the leader is no successor", () => {
  expect(holdOnly("pg-2").listStopRefusals("drain", "pg-1", "pg-3")).toContain(formatRefusal("pg-2"));
});

test("a replica that is late without saying why gets no hand-over, unless it is delayed on purpose", () => {
  const late = record().edit("pg-2", "postgres", '"query"', '""');
  expect(late.listRefusals("roll")).toEqual([formatRefusal("pg-2 or pg-3")]);
  late.edit("pg-2", "postgres", '"delayed" : false', '"delayed" : true');
  expect(late.listRefusals("roll")).toEqual([]);
  expect(late.readGiven("hand-over", "candidate")).toBe("pg-2");
});

test("a replay that is held up is a problem, unless PostgreSQL ends the query soon or the replica may never lead", () => {
  expect(holdOnly("pg-2").listProblems()).toEqual([
    "no-replay: pg-2 cannot replay the WAL that it receives: a query there blocks the replay",
  ]);
  expect(holdOnly("pg-2").edit("pg-2", "postgres", ": -1", ": 30000").listProblems()).toEqual([]);
  const tagged = holdOnly("pg-2").edit("pg-2", "cluster", '"name":"pg-2",', '$&"tags":{"nofailover":true},');
  expect(tagged.listProblems()).toEqual([]);
  expect(tagged.edit("pg-2", "postgres", '"query"', '"pause"').listProblems()).toEqual([
    "no-replay: pg-2 does not replay the WAL that it receives: its replay is paused",
  ]);
});

test("a late replay is a problem, unless it is delayed on purpose", () => {
  const late = record().edit("pg-2", "postgres", '"query"', '""').edit("pg-3", "postgres", '"query"', '""');
  expect(late.edit("pg-3", "postgres", '"delayed" : false', '"delayed" : true').listProblems()).toEqual([
    "no-replay: pg-2 replays the WAL that it receives over 30 s late",
  ]);
});

test("an override still has a candidate", () => {
  expect(record().readGiven("hand-over", "candidate", ["successor-replays"])).toMatch(/^pg-[23]$/);
});
