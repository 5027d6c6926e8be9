/** One cluster of Patroni 3.0.2 with a cascading replica, as the patronictl of 2.0.2 and of 4.1.4 printed it in every form. */
import { expect, test } from "vitest";
import { stringify } from "yaml";
import { readPatronictl } from "../../../shared/parsers/patronictl.ts";
import { recorded, recordings } from "./fixtures.ts";

test.each(recordings("patronictl-versions"))("%s", (name) => {
  expect(readPatronictl(recorded(`patronictl-versions/${name}`))).toMatchObject({
    value: {
      cluster: "pg-prod",
      members: [
        { member: "pg-1", role: "leader", state: "running", timeline: 1, lagMb: null },
        { member: "pg-2", role: "replica", state: "running", timeline: 1, lagMb: 0 },
        { member: "pg-3", role: "replica", state: "running", timeline: 1, lagMb: 0 },
      ],
    },
  });
});

test("a blank lag beside an unknown position is unknown", () => {
  const raw = recorded("patronictl-versions/4.1.4-list");
  const stdout = raw.stdout.replace(/0\/\w+ \| +0 \|/, "unknown | |");
  expect(readPatronictl({ ...raw, stdout })).toMatchObject({
    value: { members: [{ lagMb: null }, { lagMb: "unknown" }, { lagMb: 0 }] },
  });
});

const CITUS = ["Group", "Member", "Role", "State"];
const MACHINE_COLUMNS = ["Cluster", ...CITUS];
const citusRows = (groups: number[]) => groups.map((group, i) => [group, `pg-${i}`, "Leader", "running"]);
const citusObjects = (groups: number[]) =>
  citusRows(groups).map((row) => Object.fromEntries(["shop", ...row].map((cell, i) => [MACHINE_COLUMNS[i], cell])));
const citusTable = (groups: number[], detail = "") =>
  [
    `+ Citus cluster: shop${detail} --+`,
    ...[CITUS, ...citusRows(groups)].map((row) => `| ${row.join(" | ")} |`),
    "+--+",
  ].join("\n");
const readText = (stdout: string) => readPatronictl({ exit: 0, stdout, stderr: "" });

test.each<[string, (groups: number[]) => string]>([
  ["table", citusTable],
  ["table for each group", (groups) => groups.map((group) => citusTable([group])).join("\n")],
  ["JSON list", (groups) => JSON.stringify(citusObjects(groups))],
  ["YAML list", (groups) => stringify(citusObjects(groups))],
  [
    "TSV list",
    (groups) => [MACHINE_COLUMNS, ...citusObjects(groups).map(Object.values)].map((row) => row.join("\t")).join("\n"),
  ],
])("a %s of two Citus groups is refused, and that of one group is read", (_, print) => {
  expect(readText(print([0, 1]))).toEqual({
    ok: false,
    reason: "the list is of several clusters: Citus group 0, Citus group 1",
  });
  expect(readText(print([1]))).toMatchObject({ value: { cluster: "shop", members: [{ role: "leader" }] } });
});

test("the title of one Citus group has its system identifier", () => {
  expect(readText(citusTable([1], " (group: 1, 7121824910042921340)"))).toMatchObject({
    value: { systemId: "7121824910042921340" },
  });
});
