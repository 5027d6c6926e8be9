/**
 * If the cluster file alone decides about a majority, an offline plan says so without observing any node. The vendor's table: one or two
 * administrators tolerate no failure, three tolerate one.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { checkFile } from "../../../../controller/cli/offline/check-file.ts";
import { offlinePlan } from "../../../../controller/cli/offline/offline-plan.ts";
import { planDocument } from "../../../../controller/cli/output/plan/plan-document.ts";
import { createTemporaryFolder } from "../../../support/temporary-folder.ts";
import { raw } from "../support/captures.ts";
import { muster } from "../support/run-cli.ts";

const folder = createTemporaryFolder(afterAll);

const nodesOf = (administrators: number) => [
  ...Array.from({ length: administrators }, (_, i) => [`a-${i + 1}`, "administrator"] as const),
  ...(["s-1", "s-2"] as const).map((name) => [name, "sql"] as const),
  ...(["f-1", "f-2"] as const).map((name) => [name, "foundation"] as const),
];

function clusterFile(administrators: number): string {
  const file = join(folder, `oc-${administrators}.yaml`);
  const lines = nodesOf(administrators).map(([name, role]) => `  ${name}: { roles: [${role}] }\n`);
  writeFileSync(file, `cluster: oc\nproduct: ocient\nnodes:\n${lines.join("")}`);
  return file;
}

/** Everything has been up for days. */
function capture(administrators: number): string {
  const show =
    "Id=rolehostd.service\nLoadState=loaded\nActiveState=active\nSubState=running\nMainPID=4121\nResult=success\nNRestarts=0\nTimeoutStopUSec=30min\n";
  const unit = "Restart=no\nUnitFileState=enabled\nExecMainStartTimestampMonotonic=12345\n";
  const common = { rolehostd: raw(show), unit: raw(unit), age: raw("900000\n") };
  const sql = { queries: raw(""), segments: raw('[\n    {\n        "status": "INTACT",\n        "n": 12\n    }\n]\n') };
  const nodes = nodesOf(administrators).map(([name, role]) => [name, role === "sql" ? { ...common, ...sql } : common]);
  const file = join(folder, `capture-${administrators}.json`);
  writeFileSync(file, JSON.stringify({ cluster: "oc", taken: "x", nodes: Object.fromEntries(nodes) }));
  return file;
}

function planned(administrators: number, captured: string | null, nodes: readonly string[] = []) {
  const options = { overrides: [], without: [], leader: null, nodes };
  const file = clusterFile(administrators);
  return planDocument(offlinePlan({ verb: "roll", file, capture: captured, options }));
}

describe.each([
  ["from the file alone", () => null],
  ["with a capture of a healthy system", capture],
])("an offline plan of a roll, %s,", (_, captured) => {
  test.each([1, 2])("is refused with %i administrators, each of them by name", (n) => {
    const floor = planned(n, captured(n)).refused.filter(({ rule }) => rule === "administrator-floor");
    expect(floor.map(({ message }) => message.slice(0, 3))).toEqual(["a-1", "a-2"].slice(0, n));
    expect(floor[0]?.passesWhen).toContain("muster restart oc");
  });

  test("succeeds with three, and for nodes that are not administrators", () => {
    expect(planned(3, captured(3)).refused).toEqual([]);
    expect(planned(1, captured(1), ["f-1"]).refused).toEqual([]);
  });
});

test("such a plan exits as refused", async () => {
  const { exit } = await muster(["plan", "roll", "-f", clusterFile(2), "-o", "json"]);
  expect(exit).toBe(3);
});

test("muster check warns of two administrators, and of no other number", () => {
  const warned = [1, 2, 3, 4].map((n) => checkFile(clusterFile(n)).warnings);
  expect(warned).toEqual([[], [expect.stringMatching(/^2 Administrator nodes are no safer than 1/)], [], []]);
});
