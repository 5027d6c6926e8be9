/** A member under a backup's lock keeps its old list of members. test/lab/galera/locked-member.test.ts locks a real one. */
import { expect, test } from "vitest";
import { listRivalWriters } from "../../../controller/cluster/plan/checks/two-leaders.ts";
import { Recorded } from "../recorded.ts";
import { captureRunning, formatRefusals, type Outputs, planFrom } from "./captured.ts";

const record = (): Recorded => new Recorded("galera", "locked-member");

test("its old list makes no second leader, no second cluster and no dispute", () => {
  expect(listRivalWriters(record().snapshot)).toEqual([]);
  expect(record().listProblems()).toEqual([]);
  expect([record().listRefusals("start"), record().listRefusals("stop")]).toEqual([[], []]);
});

test("members are rivals once their lists lack each other", () => {
  const split = record()
    .edit("gal-2", "wsrep", /,\{"name":"gal-3"[^}]*\}/, "")
    .edit("gal-3", "wsrep", /\{"name":"gal-2"[^}]*\},/, "");
  expect(listRivalWriters(split.snapshot).map(({ group }) => group)).toEqual(["gal-2", "gal-3"]);
  expect(split.listRefusals("stop").join()).toMatch(/two-leaders.*two-clusters/);
  expect(split.listProblems()).toEqual([expect.stringMatching(/^split: gal-2 is in a cluster of gal-2, and/)]);
});

/** Each text has the numbers of the members that one of db-1, db-2 and so on lists. */
function refuseStop(lists: readonly string[], suffix = ""): string {
  const hosts = lists.map((list, i): Outputs => {
    const members = [...list].map((n) => ({ name: `db-${n}${suffix}`.slice(0, 31), address: `10.0.0.${n}:0` }));
    return captureRunning({ members, variables: { node_name: `db-${i + 1}${suffix}` } });
  });
  return /TWO LEADERS.*/.exec(formatRefusals(planFrom("stop", hosts)))?.[0] ?? "";
}

test.each([
  [["123", "2", "13"], "Keep db-1, db-3. On db-2"],
  [["1", "123", "23"], "Keep db-2, db-3. On db-1"],
])("an old list that names both rivals hides neither: %j", (lists, advice) => {
  expect(refuseStop(lists)).toContain(advice);
});

test("lists of different ages need not name each other's first member", () => {
  expect(refuseStop(["12", "23"])).toBe("");
  expect(refuseStop(["13", "123", "23"])).toBe("");
});

test("a member finds itself in the lists by a name that Galera has cut off", () => {
  const domain = ".databases.production.corp.example";
  expect(refuseStop(["12", "12"], domain)).toBe("");
  expect(refuseStop(["12", "23"], domain)).toBe("");
  expect(refuseStop(["1", "2"], domain)).not.toBe("");
});
