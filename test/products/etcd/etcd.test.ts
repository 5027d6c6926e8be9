/**
 * Plans for etcd, from captures of what its members answer. test/lab/etcd/states.test.ts brings real members into these states.
 */
import { join } from "node:path";
import { expect, test } from "vitest";
import { captureReader } from "../../../controller/cluster/plan/capture-reader.ts";
import { plan as createPlan } from "../../../controller/cluster/plan/create-plan.ts";
import { EMPTY_CLUSTER_RECORD } from "../../../controller/cluster/plan/plan-types.ts";
import { readCluster } from "../../../shared/cluster/load-cluster.ts";
import { BUNDLED_PRODUCTS } from "../../../shared/config/parts.ts";
import { evaluate } from "../../../shared/definition/conditions/expression.ts";
import { loadDefinition } from "../../../shared/definition/load-definition.ts";
import type { RawOutput } from "../../../shared/state/observation.ts";
import { readVerb } from "../../../shared/verbs.ts";
import { describeServer, discoverServers } from "../../support/found-servers.ts";

const definition = loadDefinition(join(BUNDLED_PRODUCTS, "etcd/product.yaml"));

type Outputs = Record<string, RawOutput | undefined>;

const print = (stdout: string): RawOutput => ({ exit: 0, stdout, stderr: "" });
const printJson = (value: unknown) => print(JSON.stringify(value));
const answer = (status: number, body: object) => printJson({ status, body: JSON.stringify(body), reachable: "yes" });
const answerUnhealthy = (reason?: string) => answer(503, { health: "false", reason });
const answerRaft = (id: string, lead: string) => answer(200, { "raft.status": { id, lead, term: 2, progress: {} } });
const printUnit = (active: string, pid: number) =>
  print(
    `Id=etcd.service\nLoadState=loaded\nActiveState=${active}\nSubState=${pid ? "running" : "dead"}\nMainPID=${pid}\n`,
  );
const printProcess = (unit: string) => printJson({ visible: "all", processes: [{ pid: 77, name: "etcd", unit }] });
const printMembers = (...learners: boolean[]) =>
  print(learners.map((is, n) => `a${n}, started, n${n}, http://n${n}:2380, http://n${n}:2379, ${is}\n`).join(""));

const HEALTHY = answer(200, { health: "true" });
const REFUSED = printJson({ status: null, body: "", reachable: "refused" });
const UP: Outputs = {
  ...{ unit: printUnit("active", 77), processes: printProcess("etcd.service"), health: HEALTHY, alarms: HEALTHY },
  ...{
    ports: printJson({ ports: [{ port: 2379, state: "open" }] }),
    wal: print("1\n"),
    members: printMembers(false, false, false),
  },
};
const STOPPED: Outputs = {
  ...{ unit: printUnit("inactive", 0), health: REFUSED, alarms: REFUSED, raft: REFUSED, members: undefined },
  ports: printJson({ ports: [{ port: 2379, state: "closed" }] }),
  processes: printJson({ visible: "all", processes: [] }),
};
const EMPTY = { ...STOPPED, wal: print("0\n"), founding: printJson({ isForced: false, hasLog: false }) };
const OLD_CAPTURE: Outputs = { alarms: undefined, members: undefined, processes: undefined, wal: undefined };
const repeat = (outputs: Outputs, count = 3) => Array.from({ length: count }, () => outputs);

/** Node nN has the id aN, and differs from a healthy one by its outputs. n0 leads. */
function plan(line: string, outputs: readonly Outputs[], { learner = -1, options = {}, cannotAsk = "" } = {}) {
  const [verb = "", ...without] = line.split(" --without ");
  const mapNodes = (make: (n: number) => object) => Object.fromEntries(outputs.map((_, n) => [`n${n}`, make(n)]));
  const declared = mapNodes((n) => ({ roles: [n === learner ? "learner" : "member"], member: `a${n}` }));
  const captured = mapNodes((n) => ({ ...UP, raft: answerRaft(`a${n}`, "a0"), ...outputs[n] }));
  const file = JSON.stringify({ cluster: "keys", product: "etcd", options, nodes: declared });
  const { cluster } = readCluster("keys.yaml", file, new Map([["etcd", definition]]));
  const capture = JSON.parse(JSON.stringify({ cluster: "keys", taken: "2026-01-10T02:00:00Z", nodes: captured }));
  const readCaptured = captureReader(capture, definition);
  const readObservation: typeof readCaptured = (node, probe) =>
    probe === cannotAsk ? { seen: false, why: "cannot-ask", reason: "no such program" } : readCaptured(node, probe);
  const { nodes, notes, refused, warnings } = createPlan({
    cluster,
    definition,
    verb: readVerb(verb),
    readObservation,
    probing: "capture",
    clusterRecord: EMPTY_CLUSTER_RECORD,
    options: { without, overrides: [], leader: null },
  });
  return {
    text: JSON.stringify({ nodes, notes, refused }),
    warnings: warnings.join("\n"),
    states: nodes.map(({ isNow, evidence }) => `${isNow}: ${evidence}`),
    refused: refused.map(({ rule, message }) => `${rule}: ${message}`).join("\n"),
  };
}

test("healthy members may be rolled and stopped ones started, also from an old capture", () => {
  for (const age of [{}, OLD_CAPTURE]) {
    expect(plan("roll", repeat(age)).refused).toBe("");
    expect(plan("start", repeat({ ...STOPPED, ...age })).refused).toBe("");
  }
});

test("a lone member that waits for its quorum can be stopped", () => {
  const waiting = { unit: printUnit("activating", 77), health: REFUSED, alarms: REFUSED, raft: REFUSED };
  expect(plan("stop", [waiting, STOPPED, STOPPED]).refused).toBe("");
});

test("members that speak only TLS are not called unhealthy, and the refusal names the option", () => {
  const tls = printJson({ status: 400, body: "Client sent an HTTP request to an HTTPS server.\n", reachable: "yes" });
  const { refused, text } = plan("roll", repeat({ ...OLD_CAPTURE, health: tls, raft: tls }));
  expect(refused).toMatch(/only TLS.*scheme/);
  expect(text).not.toContain("not healthy");
});

test.each([
  ["3.4", { alarms: answerUnhealthy() }],
  ["3.5", { alarms: answerUnhealthy("ALARM NOSPACE") }],
  ["an old capture", { ...OLD_CAPTURE, health: answerUnhealthy("ALARM NOSPACE") }],
])("with the alarm NOSPACE a member is up, and the remedy is named: %s", (_, outputs) => {
  const { refused, states } = plan("roll", repeat(outputs));
  expect(refused).toBe("");
  expect(states[1]).toMatch(/^up: .*NOSPACE.*alarm disarm/);
});

test.each([
  [undefined, "0", /no leader/],
  ["RAFT NO LEADER", "0", /no leader.*network/],
  ["ALARM NOSPACE", "0", /no leader/],
  ["ALARM CORRUPT", "a0", /CORRUPT.*replace/],
  ["RANGE ERROR:context deadline exceeded", "a0", /RANGE ERROR/],
])("a member that cannot serve is not up and does not count for the floor: %s", (reason, lead, cause) => {
  // n1 takes the first turn, and relies on n2.
  const first = { health: answerUnhealthy("ALARM CORRUPT") };
  const { refused, states } = plan("roll", [
    {},
    first,
    { health: answerUnhealthy(reason), raft: answerRaft("a2", lead) },
  ]);
  expect(states[2]).toMatch(/^partial/);
  expect(states[2]).toMatch(cause);
  expect(refused).toContain("member-floor: n1");
});

test("a newly installed etcd that leads a cluster of its own is not up", () => {
  const { states } = plan("roll", [{}, {}, { raft: answerRaft("8e9e", "8e9e") }]);
  expect(states[2]).toMatch(/^partial: .*8e9e, not a2/);
});

test("a learner never counts for the floor, however it is declared", () => {
  const twoVoters = repeat({ members: printMembers(false, false, true) });
  expect(plan("roll", twoVoters).refused).toContain("n2 does not vote");
  expect(plan("roll", twoVoters, { learner: 2 }).refused).toMatch(/member-floor: n1.*1 of 2/);
  const threeVoters = repeat({ members: printMembers(false, false, false, true) }, 4);
  expect(plan("roll", threeVoters, { learner: 3 }).refused).toBe("");
});

test("a voter that is declared as a learner, or not at all, stops a roll", () => {
  const fourVoters = repeat({ members: printMembers(false, false, false, false) });
  expect(plan("roll", [...fourVoters, STOPPED], { learner: 3 }).refused).toContain("n3 votes");
  expect(plan("roll", fourVoters).refused).toContain("4 voters");
});

test("without etcdctl a roll says that the voters were not checked; a list that fails stops it", () => {
  expect(plan("roll", repeat({}), { cannotAsk: "members" })).toMatchObject({
    refused: "",
    text: expect.stringContaining("not checked (members)"),
  });
  const warning = '{"level":"warn","logger":"etcd-client","msg":"retrying of unary invoker failed"}';
  const members = { exit: 2, stdout: "", stderr: `${warning}\nError: etcdserver: authentication failed` };
  expect(plan("roll", repeat({ members })).refused).toMatch(/member-floor: .*authentication failed/);
});

test("a process outside the unit is not stopped, unless it belongs to another cluster's service", () => {
  const readState = (unit: string, options = {}) =>
    plan("start", repeat({ ...STOPPED, processes: printProcess(unit) }), { options }).states[0];
  for (const unit of ["session-4.scope", "etcd.service", "events.service"])
    expect(readState(unit)).toMatch(/^partial: .*pid 77/);
  expect(readState("events.service", { otherUnits: ["events"] })).toMatch(/^stopped/);
});

test("a member without data is not started while another may have some", () => {
  expect(plan("start", [STOPPED, STOPPED, EMPTY]).refused).toMatch(/^data-missing: n2/);
  expect(plan("start --without n2", [STOPPED, STOPPED, EMPTY]).refused).toBe("");
  expect(plan("start --without n0", [STOPPED, EMPTY, EMPTY]).refused).toMatch(/^data-missing: n1/);
});

test("a member whose configuration leads to its log in a new folder does not lack its data", () => {
  const moved = { ...EMPTY, founding: printJson({ isForced: false, hasLog: true, walDir: "/srv/keys/member/wal" }) };
  expect(plan("start", [STOPPED, STOPPED, moved]).refused).toBe("");
});

test("replacing a member is advised only where its log was seen to be missing", () => {
  expect(plan("start", [STOPPED, STOPPED, EMPTY]).text).toContain("member remove");
  const founding = printJson({ isForced: false, hasLog: true, walDir: "/srv/keys/member/wal" });
  const { refused, text } = plan("start", repeat({ ...STOPPED, founding }), { cannotAsk: "wal" });
  expect(refused).toMatch(/^data-missing: n0 cannot be checked/);
  expect(text).not.toContain("member remove");
});

test("where no member has a log in the default folder, a start says so and goes ahead", () => {
  const { refused, text } = plan("start", repeat(EMPTY));
  expect(refused).toBe("");
  expect(text).toContain("set the option walDir");
});

test.each([
  ["the voter with the longest log", { a1: 7, a2: 8 }, "a2"],
  ["never a learner", { a1: 7, a2: 6, a3: 9 }, "a1"],
  ["never a voter that it does not reach", { a2: 6 }, "a2"],
  ["itself, without another voter", { a3: 9 }, "a0"],
])("the leader's successor is %s", (_, replicating: Record<string, number>, successor) => {
  const ids = ["a0", "a1", "a2", "a3"];
  const describe = (id: string) => ({
    match: replicating[id] ?? 9,
    state: id === "a0" || id in replicating ? "StateReplicate" : "StateProbe",
  });
  const status = { id: "a0", progress: Object.fromEntries(ids.map((id) => [id, describe(id)])) };
  const declared = ids.map((id) => ({ member: id.toUpperCase(), roles: [id === "a3" ? "learner" : "member"] }));
  const scope = { declared, raft: { json: { "raft.status": status } } };
  expect(evaluate(definition.actions["move-leader"]?.given.successor ?? "", scope)).toEqual({
    known: true,
    value: successor,
  });
});

test("a member that would found its own cluster is neither stopped nor started", () => {
  const forced = { founding: printJson({ isForced: true, hasLog: true }) };
  const moved = { founding: printJson({ isForced: false, hasLog: false, walDir: "/new" }) };
  expect(plan("roll", [{}, {}, forced]).refused).toMatch(/^keeps-cluster: n2 has force-new-cluster/);
  expect(plan("start", [STOPPED, STOPPED, { ...STOPPED, ...forced }]).refused).toMatch(/^own-cluster: n2 has force/);
  expect(plan("start", [STOPPED, STOPPED, { ...STOPPED, ...moved }]).refused).toMatch(/^own-cluster: n2 .*\/new/);
  expect(plan("start", [{ ...STOPPED, ...forced }]).refused).toBe("");
  expect(plan("start", repeat({ ...EMPTY, ...moved })).refused).toBe("");
});

test("a start says that it could not read a member's configuration", () => {
  const unread = { founding: { exit: 1, stdout: "", stderr: "Permission denied" } };
  expect(plan("start", [STOPPED, STOPPED, { ...STOPPED, ...unread }])).toMatchObject({
    refused: "",
    warnings: expect.stringContaining("Not checked: own-cluster on n2: founding of n2"),
  });
});

test("a voter that was added but never started stops a roll and a restart", () => {
  const members = print(`${printMembers(false, false, false).stdout}cb41, unstarted, , http://n3:2380, , false\n`);
  expect(plan("roll", repeat({ members })).refused).toMatch(/n3:2380 was added but never started.*member remove cb41/);
  expect(plan("restart", repeat({ members }))).toMatchObject({
    refused: expect.stringContaining("undeclared-node: etcd lists cb41"),
    text: expect.stringContaining("never started"),
  });
});

test("a discovery names an etcd that is too old", () => {
  const found = describeServer("etcd", "::1", {});
  const servers = ["3.3.25", "3.4.23"].map((etcdserver) => ({
    host: "h",
    found,
    probes: { versions: { json: { etcdserver } } },
  }));
  expect(discoverServers(definition, servers).unsupported).toEqual([expect.stringContaining("3.3.25 is too old")]);
});
