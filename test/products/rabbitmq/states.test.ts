/** When a RabbitMQ node is up or stopped, from real outputs. */
import { expect, test } from "vitest";
import { whyNotProbed } from "../../../agent/probes/run-probe.ts";
import type { Plan } from "../../../controller/cluster/plan/plan-types.ts";
import { readStatus } from "../../../shared/products/rabbitmq/parsers/status.ts";
import { node } from "../../agent/probes/support.ts";
import { listPlannedTurns } from "../../support/list-turns.ts";
import { definition, makePlan, type Outputs, print, readFixture, STOPPED, showRunning } from "./support.ts";

const repeat = (outputs: Outputs, prefix = "mq") =>
  Object.fromEntries([1, 2, 3].map((n) => [`${prefix}-${n}`, outputs]));
const listStates = ({ nodes }: Plan) => nodes.map(({ isNow }) => isNow);
const HEALTHY = readFixture("3.8.19-healthy.out");
const showChanged = (change: object) => showRunning(print({ ...JSON.parse(HEALTHY.stdout), ...change }));
const WARNING = `\n15:02:11.482 [warning] Description: ~c"Authenticity is not established"
     Reason: ~c"Option {verify, verify_peer} and cacertfile/cacerts is missing"\n\n`;

test.each([
  ["3.8", HEALTHY],
  ["4.1.3, which joins the names", readFixture("4.1.3-healthy.out")],
  ["4.2", readFixture("4.2.5-healthy.out")],
  ["a TLS warning before the JSON", print(WARNING + HEALTHY.stdout)],
])("a healthy cluster is up and may roll: %s", (_, output) => {
  const plan = makePlan("roll", repeat(showRunning(output)));
  expect(listStates(plan)).toEqual(["up", "up", "up"]);
  expect(plan.refused).toEqual([]);
});

test("joined names are split into whole names of members, or not at all", () => {
  const read = (running_nodes: string) => readStatus(print({ disk_nodes: ["r@q1", "r@q10", "r@q2"], running_nodes }));
  expect(read("r@q10r@q2")).toMatchObject({ value: { running_nodes: ["r@q10", "r@q2"] } });
  expect(read("r@q11r@q2").ok).toBe(false);
});

test("a Khepri node that is cut off is not up, and goes first in a roll", () => {
  const plan = makePlan("roll", {
    ...repeat(showRunning(readFixture("4.2.5-cut-off-majority.out")), "db"),
    "db-3": showRunning(readFixture("4.2.5-cut-off.out")),
  });
  expect(listStates(plan)).toEqual(["up", "up", "partial"]);
  expect(plan.nodes[2]?.evidence).toContain("only 1 of 3 nodes, which is not a majority");
  expect(listPlannedTurns(plan)[0]).toBe("db-3");
});

test.each([
  ["stop_app", showRunning(readFixture("4.2.5-app-stopped.err"), "closed"), "partial", "rabbitmqctl start_app"],
  ["a Mnesia minority", showChanged({ running_nodes: ["r3@mq-3"] }), "partial", "start r1@mq-1, r2@mq-2 or repair"],
  [
    "listed peers that gave no answer",
    showChanged({ versions: { "r2@mq-2": { rabbitmq_version: "" }, "r3@mq-3": { rabbitmq_version: "4.0.5" } } }),
    "partial",
    "only 1 of 3",
  ],
  ["the first minute of a cut", showRunning(readFixture("4.0.5-just-cut-off.out")), "partial", "only 1 of 3"],
  ["a partition", showChanged({ partitions: { "r3@mq-3": ["r1@mq-1"] } }), "partial", "network partition"],
  ["a new disk", showChanged({ disk_nodes: ["r3@mq-3"], running_nodes: ["r3@mq-3"] }), "partial", "cluster of its own"],
  ["another cluster", showChanged({ disk_nodes: ["r3@mq-3", "r@x", "r@y"] }), "partial", "cluster of its own"],
  ["another listener", showRunning(HEALTHY, "closed"), "partial", "listens on 5673, but the option port is 5672"],
  ["another node name", showRunning(readFixture("4.2.5-no-such-node.err")), "unknown", "set NODENAME"],
])("a node is not up, and the cause is named: %s", (_, outputs, isNow, cause) => {
  const plan = makePlan("roll", { ...repeat(showRunning(HEALTHY)), "mq-3": outputs });
  expect(plan.nodes[2]).toMatchObject({ isNow, evidence: expect.stringContaining(cause) });
  expect(listPlannedTurns(plan)[0]).toBeOneOf(["mq-3", undefined]);
});

test("only the drained node is not up, and a start says how to revive it", () => {
  const plan = makePlan("start", repeat(showRunning(readFixture("4.2.5-maintenance.out")), "db"));
  expect(listStates(plan)).toEqual(["up", "up", "partial"]);
  expect(plan.refused).toMatchObject([{ passesWhen: expect.stringContaining("rabbitmq-upgrade revive") }]);
});

test("the node with an alarm is not up, and the cluster can still be stopped", () => {
  const plan = makePlan("stop", repeat(showRunning(readFixture("4.2.5-alarm.out"))));
  expect(listStates(plan)).toEqual(["up", "partial", "up"]);
  expect(plan.nodes[1]?.evidence).toContain("memory alarm blocks all publishers");
  expect(plan.refused).toEqual([]);
});

test("nodes that are not named after their hosts are found by member", () => {
  const nodes = repeat(showRunning(HEALTHY), "host");
  expect(makePlan("roll", nodes).nodes[0]?.evidence).toContain("set member in the cluster file");
  const members = { "host-1": "r1@mq-1", "host-2": "r2@mq-2", "host-3": "r3@mq-3" };
  expect(listStates(makePlan("roll", nodes, { members }))).toEqual(["up", "up", "up"]);
});

const SERVER = { pid: 41, name: "beam.smp", unit: "other.service", contains: { server: true } };
const TOOL = { ...SERVER, contains: { server: false } };
const EPMD = { ...TOOL, name: "epmd" };

test("a server outside its unit is not stopped; epmd, rabbitmqctl and a declared neighbour do not count", () => {
  const nodes = {
    ...repeat({ ...STOPPED, processes: print({ processes: [TOOL, EPMD] }) }),
    "mq-3": { ...STOPPED, processes: print({ processes: [SERVER] }) },
  };
  const plan = makePlan("start", nodes);
  expect(listStates(plan)).toEqual(["stopped", "stopped", "partial"]);
  expect(plan.refused).toMatchObject([{ message: expect.stringContaining("mq-3 runs outside its unit (pid 41)") }]);
  expect(makePlan("start", nodes, { options: { otherUnits: ["other"] } }).refused).toEqual([]);
});

test.each([
  [[SERVER, EPMD], true],
  [[SERVER], false],
  [[TOOL, EPMD], false],
])("rabbitmqctl runs only beside a server and epmd: %#", async (processes, runs) => {
  const values: Record<string, unknown> = { unit: { active: "active" }, processes: { processes } };
  const reason = await whyNotProbed(definition.probes.cluster ?? expect.unreachable(), {
    node: node(),
    host: "mq-1",
    options: { otherUnits: [] },
    probes: Object.keys(definition.probes),
    readProbe: async (probe) => ({ yields: { result: "seen", value: values[probe] } }),
  });
  expect(reason === null).toBe(runs);
});
