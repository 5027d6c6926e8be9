/** What a start makes of RabbitMQ's data folders. The agent's own probes read real files, laid out as RabbitMQ leaves them. */
import { mkdirSync, utimesSync, writeFileSync } from "node:fs";
import { userInfo } from "node:os";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { runProbe } from "../../../agent/probes/run-probe.ts";
import { readFolders } from "../../../shared/products/rabbitmq/parsers/folders.ts";
import { calm, folder, node, ports } from "../../agent/probes/support.ts";
import {
  definition,
  listRefusals,
  makePlan,
  type Outputs,
  print,
  readFixture,
  STOPPED,
  showRunning,
} from "./support.ts";

/** Contents by path. */
type Disk = Record<string, string>;

/** Each further file of a disk is a second newer. */
const FIRST_WRITTEN = 1_000;
const ALL = ["rabbit@mq-1", "rabbit@mq-2", "rabbit@mq-3"];
const formatList = (names: readonly string[]) => `[${names.map((name) => `'${name}'`).join(",")}]`;

const buildMnesia = (name: string, running: readonly string[], members = ALL): Disk => ({
  [`${name}/rabbit_serial`]: "1.\n",
  [`${name}/cluster_nodes.config`]: `{${formatList(members)},${formatList(members)}}.\n`,
  [`${name}/nodes_running_at_shutdown`]: `${formatList(running)}.\n`,
  [`${name}-feature_flags`]: "[quorum_queue,\n stream_queue].\n",
});
const buildKhepri = (name: string, running: readonly string[] = []): Disk => ({
  ...buildMnesia(name, running, [name]),
  [`${name}-feature_flags`]: "[feature_flags_v2,\n khepri_db,\n quorum_queue].\n",
});
const stopInOrder = (names = ALL) => names.map((name, index) => buildMnesia(name, names.slice(index), names));

async function probeDisk(name: string, disk: Disk): Promise<[string, Outputs]> {
  const data = join(folder(), "mnesia");
  for (const [index, [path, content]] of Object.entries(disk).entries()) {
    mkdirSync(dirname(join(data, path)), { recursive: true });
    writeFileSync(join(data, path), content);
    utimesSync(join(data, path), 0, FIRST_WRITTEN + index);
  }
  const agent = ports({
    definitions: new Map([["rabbitmq", definition]]),
    host: `${name}.corp.example`,
    pinnedOptions: { rabbitmq: { data, user: userInfo().username } },
  });
  const member = node({ node: name, product: "rabbitmq", roles: ["member"], digest: definition.digest });
  const outputs = { ...STOPPED };
  for (const probe of ["folders", "flags", "members", "left"]) {
    const { yields, raw } = await runProbe(member, probe, agent, calm());
    if (yields.result !== "seen") throw new Error(`${probe}: ${yields.reason}`);
    outputs[probe] = raw ?? print(yields.value);
  }
  return [name, outputs];
}

const probeDisks = async (disks: readonly Disk[]) =>
  Object.fromEntries(await Promise.all(disks.map((disk, index) => probeDisk(`mq-${index + 1}`, disk))));

test.each([[ALL], [["a@mq-1.corp.example", "b@mq-2.corp.example", "c@mq-3.corp.example"]]])(
  "Mnesia needs the node that stopped last, and no majority: %j",
  async (names) => {
    const nodes = await probeDisks(stopInOrder(names));
    expect(makePlan("start", nodes, { without: ["mq-3"] }).refused).toMatchObject([
      { override: "awaited:mq-3", message: expect.stringMatching(/Last of them to stop: mq-2$/) },
    ]);
    expect(makePlan("start", nodes, { without: ["mq-1", "mq-2"] }).refused).toEqual([]);
  },
);

test("after force_boot Mnesia waits for nobody", async () => {
  const disks = stopInOrder();
  const nodes = await probeDisks(disks.with(1, { ...disks[1], "rabbit@mq-2/force_load": "" }));
  expect(makePlan("start", nodes, { without: ["mq-3"] }).refused).toEqual([]);
});

test("Khepri needs a majority, whatever Mnesia's old file says", async () => {
  const nodes = await probeDisks(ALL.map((name) => buildKhepri(name, ALL)));
  expect(makePlan("start", nodes, { without: ["mq-3"] }).refused).toEqual([]);
  const alone = makePlan("start", nodes, { without: ["mq-1", "mq-2"] });
  expect(listRefusals(alone)).toEqual(["start-majority:mq-1", "start-majority:mq-2"]);
});

test("a capture without the feature flags, in which each node lists only itself, needs a majority", async () => {
  const nodes = await probeDisks(ALL.map((name) => buildKhepri(name, [name])));
  for (const outputs of Object.values(nodes))
    for (const probe of ["folders", "flags", "members"]) delete outputs[probe];
  expect(makePlan("start", nodes, { without: ["mq-2", "mq-3"] }).refused[0]?.message).toMatch(/Khepri.*majority/);
});

test.each([
  ["no folder", {}, "no-data"],
  ["a new file system", { "lost+found/rabbit_serial": "" }, "no-data"],
  ["only the folder of another host name", buildKhepri("rabbit@mq-10"), "no-data"],
  ["a new installation", buildMnesia("rabbit@mq-1", ["rabbit@mq-1"], ["rabbit@mq-1"]), "own-cluster"],
])("a node is not started with %s, and the others start without it", async (_, disk, rule) => {
  const nodes = await probeDisks(stopInOrder().with(0, disk));
  expect(listRefusals(makePlan("start", nodes))).toEqual([`${rule}:mq-1`]);
  expect(makePlan("start", nodes, { without: ["mq-1"] }).refused).toEqual([]);
});

test("of a renamed node's folders the one that was used last counts", async () => {
  const disks = stopInOrder();
  const nodes = await probeDisks(disks.with(0, { ...buildMnesia("a@mq-1", [], ["a@mq-1"]), ...disks[0] }));
  expect(makePlan("start", nodes).refused).toEqual([]);
});

test("a cluster without any data starts with a warning", async () => {
  const plan = makePlan("start", await probeDisks([{}, {}, {}]));
  expect(plan.refused).toEqual([]);
  expect(JSON.stringify(plan)).toContain("mq-1 has no data in /var/lib/rabbitmq/mnesia, so it starts empty");
});

test("folders that are missing or older than the last stop saw them are refused", async () => {
  const disks = ALL.map((name) => buildKhepri(name));
  const newer = await probeDisks(disks.with(2, { "rabbit@mq-3.pid": "7", ...disks[2] }));
  for (const outputs of Object.values(newer)) Object.assign(outputs, showRunning(readFixture("4.2.5-healthy.out")));
  const { baseline } = makePlan("stop", newer);
  expect(listRefusals(makePlan("start", await probeDisks(disks), { baseline }))).toEqual(["old-data:mq-3"]);
  expect(listRefusals(makePlan("start", await probeDisks([{}, {}, {}]), { baseline }))).toContain("no-data:mq-1");
});

test("a new Khepri store is refused, unless the cluster has run since the last stop", async () => {
  const probeStores = (ids: readonly string[], earlier: Disk = {}) =>
    probeDisks(
      ALL.map((name, i) => ({
        ...earlier,
        ...buildKhepri(name),
        [`${name}/coordination/${name}/RABBIT${ids[i]}/config`]: "",
      })),
    );
  const before = await probeStores(["A", "B", "C"]);
  for (const outputs of Object.values(before)) Object.assign(outputs, showRunning(readFixture("4.2.5-healthy.out")));
  const { baseline } = makePlan("stop", before);
  expect(listRefusals(makePlan("start", await probeStores(["A", "B", "D"]), { baseline }))).toEqual([
    "own-cluster:mq-3",
  ]);
  const bootedLater = await probeStores(["A", "B", "D"], { pid: "7" });
  expect(makePlan("start", bootedLater, { baseline }).refused).toEqual([]);
});

test("a folder that cannot be read is unknown, not empty", () => {
  expect(readFolders({ exit: 1, stdout: "", stderr: "find: '/data': Permission denied\n" }).ok).toBe(false);
});
