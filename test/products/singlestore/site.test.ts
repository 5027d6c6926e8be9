/** What the definition makes of a site: a tarball installation, units that start at boot, and the status. */
import { expect, test } from "vitest";
import { renderStatus } from "../../../controller/cli/output/render-status.ts";
import type { ObservationReader } from "../../../controller/cluster/observations/observation-reader.ts";
import { readNotes } from "../../../controller/cluster/plan/checks/shown-notes.ts";
import { readCluster } from "../../../shared/cluster/load-cluster.ts";
import type { Status } from "../../../shared/wire/generated/muster/controller/v1/Status.ts";
import { WH_ONE } from "../../scenarios/singlestore-clusters.ts";
import { done } from "../../simulation/cases/checks.ts";
import { singlestoreScene } from "../../simulation/cases/scenes.ts";
import { singlestore } from "../../simulation/products/singlestore.ts";
import { surveySite } from "../../support/surveyed-site.ts";

const FOLDER = "/home/dba/memsql/singlestoredb-server-8.5.14-3f2a";
const PINS = { user: "dba", nodeTool: `${FOLDER}/memsqlctl`, queryTool: `${FOLDER}/memsqlctl` };
const MASTER = { id: "A1", role: "master", port: 3306, host: null, connectable: true, process: "running" };
const runFrom = (folder: string, user: string) => ({
  processes: [{ name: "memsqld", shown: `${folder}/memsqld`, user }],
});

test.each([
  [FOLDER, "dba", "there is no user memsql", [PINS]],
  [FOLDER, "dba", { nodes: [] }, [PINS]],
  ["/opt/singlestoredb-server-8.5.14", "dba", "permission denied", [{ user: "dba" }]],
  ["/opt/singlestoredb-server-8.5.14", "memsql", "no answer within 15s", []],
])("a server in %s as %s, where the tool yields %j", (folder, user, nodes, pins) => {
  const { seenServers } = surveySite(singlestore, { a: { probes: { processes: runFrom(folder, user), nodes } } });
  expect(seenServers[0]?.asks.map((ask) => ask.pins)).toEqual(pins);
});

test("a pinned tool that lists no node may need its configuration", () => {
  const probes = { processes: runFrom(FOLDER, "dba"), nodes: { nodes: [] } };
  const { seenServers } = surveySite(singlestore, { a: { probes } }, PINS);
  expect(seenServers).toMatchObject([{ asks: [{ says: expect.stringContaining("toolConfig") }] }]);
});

test.each([
  ["enabled", true],
  ["disabled", false],
])("a discovery with memsql.service %s", (UnitFileState, warns) => {
  const nodes = { nodes: [MASTER, { ...MASTER, id: "A2", role: "leaf", port: 3307 }] };
  const listed = { aggregators: { rows: [] }, leaves: { rows: [{ host: "a", port: 3307 }] } };
  const probes = { processes: runFrom(FOLDER, "dba"), nodes, ...listed, unit: { UnitFileState } };
  const notes = surveySite(singlestore, { a: { probes } }).clusters.flatMap((one) => one.notes);
  expect(/regardless of the cluster's order.*On a: systemctl disable memsql.service/.test(notes.join())).toBe(warns);
});

test.each([
  ["8.5.14", []],
  ["8.5.1", ["tool-version", "tool-version"]],
])("the tool of %s for a server of 8.5.14", async (version, rules) => {
  const text = `${WH_ONE}options: { nodeTool: /opt/memsql-server-${version}/memsqlctl }`;
  expect((await singlestoreScene({ text }).fleet.plan("restart")).refused.map(({ rule }) => rule)).toEqual(rules);
});

test.each(["", "/home/dba/memsqlctl.hcl"])(
  "every call of the tool gets toolConfig, if it is set: %j",
  { tags: ["long"] },
  async (path) => {
    const scene = singlestoreScene({ text: `${WH_ONE}options: { toolConfig: "${path}" }`, attachDelaySeconds: 2 });
    await done(scene, "restart");
    const calls = scene.hosts.given.filter(({ argv }) => argv[0]?.endsWith("memsqlctl"));
    const flags = calls.map(({ argv }) => argv.filter((word) => word.startsWith("--config")).join());
    expect(new Set(flags)).toEqual(new Set([path && `--config=${path}`]));
  },
);

test.each([
  ["running", "online", "healthy", "master m1, leaves 2/2, all copies online"],
  ["running", "detached", "degraded", "master m1, leaves 1/2, copies MISSING"],
  ["running", "offline", "offline", "master m1, leaves 1/2, partitions OFFLINE"],
  ["running", "online", "novel", "master m1, leaves 2/2, copies ?"],
  ["stopped", "online", "healthy", "master stopped"],
])("the status with the master %s, a leaf %s and a database %s", (process, state, summary, text) => {
  const leaves = ["online", state].map((one, port) => ({ host: "a", port, state: one }));
  const values: Record<string, object> = {
    nodes: { nodes: [{ ...MASTER, process }] },
    cluster: { leaves, databases: [{ database_name: "sales", summary }] },
  };
  const readObservation: ObservationReader = (_, probe) => ({
    seen: true,
    value: values[probe] ?? {},
    ageMs: 0,
    id: probe,
  });
  const site = readCluster("wh.yaml", WH_ONE, new Map([["singlestore", singlestore]]));
  const notes = readNotes({ ...site, readObservation, baseline: {} }, "status");
  expect(notes.flatMap(({ texts }) => texts).join(", ")).toBe(text);
});

test("a status that is too wide for its column takes a line for each part, and stays a table", () => {
  const quorums = ["master aggregator-1", "leaves 64/64", "all copies online"];
  const idle = { bindings: [], nodes: [], debts: [], run: "", order: "", seenAgeMs: 2_000 };
  const clusters = [{ name: "wh-prod", title: "SingleStore", state: "up", up: 66, declared: 66, quorums, ...idle }];
  const status = { clusters, degraded: "", drained: [], attention: [] } as unknown as Status;
  const [header = "", ...lines] = renderStatus(status, false, { width: 80, colour: false }, false).split("\n");
  expect(lines.map((line) => line.slice(header.indexOf("QUORUM"), header.indexOf("RUN")).trim())).toEqual(quorums);
  expect(renderStatus(status, false, { width: 120, colour: false })).toContain(quorums.join(", "));
});
