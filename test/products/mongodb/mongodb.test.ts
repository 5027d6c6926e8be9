/** Plans for MongoDB, from a real member's replies changed to each state. test/lab/mongodb brings real members into these states. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { shortCommand } from "../../../controller/cli/output/plan/phase-table.ts";
import { ROLL_CALL_PROBE } from "../../../controller/cluster/observations/node-evaluation.ts";
import type { ObservationReader } from "../../../controller/cluster/observations/observation-reader.ts";
import { readIdentity } from "../../../controller/cluster/plan/checks/identity.ts";
import { plan } from "../../../controller/cluster/plan/create-plan.ts";
import { evaluateState, readNow } from "../../../controller/cluster/plan/node-states.ts";
import { EMPTY_CLUSTER_RECORD } from "../../../controller/cluster/plan/plan-types.ts";
import { listRuleProblems } from "../../../controller/health/rule-problems.ts";
import type { ClusterNode } from "../../../shared/cluster/cluster.ts";
import { readCluster } from "../../../shared/cluster/load-cluster.ts";
import { BUNDLED_PRODUCTS } from "../../../shared/config/parts.ts";
import { loadDefinition } from "../../../shared/definition/load-definition.ts";
import { listErrors } from "../../../shared/products/mongodb/parse-texts.ts";
import { readVerb } from "../../../shared/verbs.ts";
import { discoverHost } from "../../support/discover-host.ts";

const definition = loadDefinition(join(BUNDLED_PRODUCTS, "mongodb/product.yaml"));
const [SERVER, SET] = ["server", "set"].map((probe) =>
  readFileSync(new URL(`../../fixtures/mongodb/8.3.7-secondary-${probe}.out`, import.meta.url), "utf8"),
) as [string, string];

/** How it differs from a healthy secondary. */
interface Member {
  readonly role?: string;
  readonly leads?: boolean;
  readonly down?: boolean;
  readonly lag?: number;
  /** The member whose heartbeats it misses. */
  readonly misses?: number;
  readonly copiesFrom?: number;
  readonly hello?: object;
  readonly config?: object;
  readonly settings?: object;
  readonly w?: number;
  readonly probes?: object;
}

const PRIMARY: Member = { leads: true };
const STOPPED: Member = { down: true };
const EMPTY: Member = { down: true, probes: { data: { exists: false } } };
const ARBITER: Member = {
  role: "arbiter",
  hello: { secondary: false, arbiterOnly: true },
  config: { priority: 0, arbiterOnly: true },
  probes: { set: undefined },
};
const PASSIVE: Member = { hello: { passive: true }, config: { priority: 0 } };
const DELAYED: Member = { ...PASSIVE, lag: 9000, hello: { passive: true, hidden: true, secondaryDelaySecs: 3600 } };
const NON_VOTING: Member = { ...PASSIVE, role: "non-voting", config: { priority: 0, votes: 0 } };
const SYNCING: Member = { hello: { secondary: false }, probes: { set: undefined } };

function buildProbes(members: readonly Member[], own: number): Record<string, unknown> {
  const { leads = false, down, hello, settings, w = "majority", probes } = members[own] ?? {};
  const hosts = members.map((_, n) => `n${n}:27017`);
  const [server, set] = [JSON.parse(SERVER), JSON.parse(SET)];
  const primary = hosts[members.findIndex((member) => member.leads)];
  Object.assign(
    server.hello[0],
    { hosts, primary, me: hosts[own], isWritablePrimary: leads, secondary: !leads },
    hello,
  );
  const { config } = set.config[0];
  config.members = members.map((member, n) => ({ ...config.members[0], host: hosts[n], ...member.config }));
  Object.assign(config.settings, settings);
  set.concern[0].defaultWriteConcern.w = w;
  set.status[0].members = members.map((member, n) => ({
    ...set.status[0].members[1],
    ...{ name: hosts[n], self: n === own || undefined, health: member.down || members[own]?.misses === n ? 0 : 1 },
    syncSourceHost: hosts[member.copiesFrom ?? 0],
    stateStr: member.leads ? "PRIMARY" : "SECONDARY",
    optime: { ts: { $timestamp: { t: 10_000 - (member.lag ?? 0) } } },
  }));
  const values = {
    unit: { loaded: "loaded", active: down ? "inactive" : "active", sub: "", mainPid: down ? 0 : 7 },
    ports: { ports: [{ port: 27017, state: down ? "closed" : "open" }] },
    processes: { processes: down ? [] : [{ pid: 7, unit: "mongod.service" }] },
    ...{ data: { exists: true }, sharding: { number: 0 }, ...(down ? {} : { server, set }) },
  };
  return JSON.parse(JSON.stringify({ ...values, ...probes }));
}

function observe(members: readonly Member[]) {
  const nodes = Object.fromEntries(members.map(({ role = "member" }, n) => [`n${n}`, { roles: [role] }]));
  const file = JSON.stringify({ cluster: "docs", product: "mongodb", nodes });
  const { cluster } = readCluster("docs.yaml", file, new Map([["mongodb", definition]]));
  const all = members.map((_, n) => buildProbes(members, n));
  const readObservation: ObservationReader = (node, probe) => {
    if (probe === ROLL_CALL_PROBE) return { seen: false, why: "not-looked", reason: "not in the capture" };
    const value = all[Number(node.slice(1))]?.[probe];
    return value
      ? { seen: true, value, ageMs: 0, id: `${node}/${probe}` }
      : { seen: false, why: "unknown", reason: "no answer" };
  };
  return { cluster, definition, readObservation, baseline: {}, forgiving: false };
}

function createPlan(line: string, members: readonly Member[]) {
  const [verb = "", ...without] = line.split(" --without ");
  return plan({
    ...observe(members),
    verb: readVerb(verb),
    probing: "capture",
    clusterRecord: EMPTY_CLUSTER_RECORD,
    options: { without, overrides: [], leader: null },
  });
}

const answerAlone = (hello: object): Member => ({ probes: { server: { hello: [hello], failed: {} }, set: undefined } });

test.each<[string, string, Member[], string]>([
  ["roll", "a healthy set", [PRIMARY, {}, {}], ""],
  ["restart", "every kind of member", [PRIMARY, DELAYED, ARBITER, NON_VOTING], ""],
  ["start", "stopped members", [STOPPED, STOPPED, STOPPED], ""],
  ["stop", "a minority", [{}, STOPPED, STOPPED], ""],
  ["roll", "a member down", [PRIMARY, {}, STOPPED], ""],
  ["roll", "a member behind", [PRIMARY, {}, { lag: 11 }], "others-in-step"],
  ["roll", "a broken link", [PRIMARY, { misses: 2 }, { misses: 1 }], "quorum-linked"],
  ["roll", "a broken link among five", [PRIMARY, { misses: 2 }, { misses: 1 }, {}, {}], ""],
  ["roll", "an arbiter", [{ ...PRIMARY, w: 1 }, { w: 1 }, ARBITER], ""],
  ["roll", "an arbiter and majority writes", [PRIMARY, {}, ARBITER], "majority-writes"],
  ["roll", "a delayed voter", [PRIMARY, {}, DELAYED], "majority-writes"],
  ["roll", "no other electable member", [PRIMARY, PASSIVE, PASSIVE], "successor"],
  ["roll", "a non-voting fourth", [PRIMARY, {}, {}, NON_VOTING], ""],
  ["roll", "a non-voting third", [PRIMARY, {}, NON_VOTING], "majority-writes member-floor"],
  ["roll", "a wrong role", [PRIMARY, {}, { ...NON_VOTING, role: "member" }], "roles-differ"],
  [
    "roll",
    "a takeover without catch-up",
    [{ ...PRIMARY, config: { priority: 2 }, settings: { catchUpTimeoutMillis: 0 } }, {}, {}],
    "no-catch-up",
  ],
  ["restart", "a refused login", [PRIMARY, {}, { probes: { set: undefined } }], "roles-differ"],
  ["restart", "two sets", [PRIMARY, {}, { settings: { replicaSetId: { $oid: "0" } } }], "other-set"],
  ["restart", "a standalone server", [answerAlone({ isWritablePrimary: true })], "standalone"],
  ["stop", "a mongos", [answerAlone({ isWritablePrimary: true, msg: "isdbgrid" })], "sharded"],
  ["stop", "a config server", [{ ...PRIMARY, hello: { configsvr: 2 } }], "sharded"],
  ["stop", "a shard", [{ probes: { set: { failed: { concern: "is not supported on shard nodes." } } } }], "sharded"],
  ["start", "a stopped shard", [{ down: true, probes: { sharding: { number: 1 } } }], "sharded"],
  [
    "start",
    "a process started by hand",
    [{ down: true, probes: { processes: { processes: [{ pid: 9, unit: "" }] } } }],
    "outside-unit",
  ],
  ["start --without n2", "no primary", [STOPPED, STOPPED, STOPPED], "newest-left-out"],
  ["start --without n2", "a primary", [PRIMARY, {}, STOPPED], ""],
  ["start", "an empty member", [STOPPED, STOPPED, EMPTY], "data-missing empty-votes"],
  ["start", "an empty member beside a primary", [PRIMARY, {}, EMPTY], "data-missing"],
  ["start", "two empty members", [STOPPED, EMPTY, EMPTY], "data-missing"],
  ["start --without n0", "two empty members", [STOPPED, EMPTY, EMPTY], "data-missing newest-left-out"],
  ["start --without n0 --without n1", "a minority", [STOPPED, STOPPED, STOPPED], "majority-up newest-left-out"],
])("%s with %s", (line, _, members, rules) => {
  const made = createPlan(line, members);
  expect([...new Set(made.refused.map(({ rule }) => rule))].sort().join(" ")).toBe(rules);
  expect(JSON.stringify(made)).not.toMatch(/the result of [^"]*/);
});

test.each<[string, Member[], string]>([
  ["up", [PRIMARY, DELAYED, ARBITER, SYNCING, STOPPED], "yes yes yes no no"],
  ["up", [{}, {}], "no no"],
  ["running", [{}, SYNCING, answerAlone({ isreplicaset: true }), STOPPED], "yes yes no no"],
  ["connected", [{}, SYNCING], "yes yes"],
  ["connected", [{}, {}, STOPPED], "no no no"],
  ["follows", [PRIMARY, {}], "no yes"],
  [
    "rejoined",
    [PRIMARY, DELAYED, ARBITER, { lag: 11 }, { config: { priority: 2 } }, STOPPED],
    "yes yes yes unknown unknown no",
  ],
])("the condition %s, case %#", (condition, members, expected) => {
  const snapshot = observe(members);
  const verdicts = snapshot.cluster.nodes.map((node) => evaluateState(snapshot, node, condition).verdict);
  expect(verdicts.map(({ holds }) => holds).join(" ")).toBe(expected);
  expect(JSON.stringify(verdicts)).not.toContain("the result of ");
});

test.each<[string, Member[], number[]]>([
  ["freeze", [{}, STOPPED, PASSIVE, ARBITER], [1, 1, 0, 0]],
  ["elect", [{}, { config: { priority: 2 } }, { config: { priority: 2 } }, SYNCING], [0, 1, 0, 0]],
  ["unfreeze", [{}, {}], [1, 1]],
])("%s goes to the members that need it, and to none of a running set", (action, members, expected) => {
  const count = (set: Member[]) =>
    set.map((_, n) => (readNow(observe(set), `n${n}`, definition.actions[action]?.each?.of ?? "") as string[]).length);
  expect(count(members)).toEqual(expected);
  expect(count([{}, PRIMARY])).toEqual([0, 0]);
});

test("a roll steps the primary down last, and names the command", () => {
  const steps = createPlan("roll", [PRIMARY, {}, {}]).phases.slice(-3);
  expect(steps.map(({ action, nodes }) => `${shortCommand(definition.actions[action]?.run ?? [])} ${nodes}`)).toEqual([
    "replSetStepDown 300 n0",
    "{systemctl} stop n0",
    "{systemctl} start n0",
  ]);
});

test("discovery tells the roles, and the name of a member that is known by its address", () => {
  const { cluster, readObservation } = observe([
    PRIMARY,
    { ...ARBITER, role: "member", hello: { arbiterOnly: true, me: "10.0.0.2:27017" } },
    NON_VOTING,
    STOPPED,
  ]);
  const provisional = cluster.nodes.map((node) => ({ ...node, roles: Object.keys(definition.roles) }));
  expect(provisional.map((node) => discoverHost(cluster, definition, node, readObservation))).toMatchObject([
    { roles: ["member"], member: null },
    { roles: ["arbiter"], member: "10.0.0.2:27017" },
    { roles: ["non-voting"] },
    { roles: [] },
  ]);
});

test("a member that does not find itself in rs.conf() is not called empty or removed", () => {
  const error = "Our replica set config is invalid or we are not a member of it";
  const set = { ...JSON.parse(SET), status: undefined, failed: { status: error } };
  const server = { hello: [{ isWritablePrimary: false, secondary: false, isreplicaset: true }] };
  const made = createPlan("roll", [PRIMARY, {}, { probes: { server, set } }]);
  expect(made.nodes[2]?.evidence).toContain("net.bindIp");
  expect(JSON.stringify(made.notes)).toContain(error);
  expect(JSON.stringify(made)).not.toMatch(/is empty|removed|unexpected output/);
});

test("a rule that refuses nothing when it is unknown is reported as not checked", () => {
  const listUnchecked = (verb: string, members: Member[]): string[] =>
    createPlan(verb, members).warnings.filter((line) => /^Not checked: (sharded|standalone|other-set)/.test(line));
  expect(listUnchecked("restart", [PRIMARY, {}, ARBITER])).toEqual([]);
  expect(listUnchecked("restart", [PRIMARY, {}, { probes: { sharding: undefined } }])).toEqual([
    expect.stringMatching(/^Not checked: sharded on n2: /),
  ]);
  expect(listUnchecked("start", [STOPPED, STOPPED, STOPPED])).toEqual([
    "Not checked: sharded, standalone, other-set on n0, n1, n2: not read while a node is stopped",
  ]);
});

const REJOINS = {
  ...{ address: { ok: true }, data: { ok: true }, logins: { accepted: ["aaaa"], isNewer: false } },
  program: { series: "8.3", oldest: "8.0", accepted: ["8.0", "8.2", "8.3"] },
};

test.each<[string, object, string?, string?]>([
  ["", {}],
  ["keeps-address:n2", { address: { ok: false, says: "" } }],
  ["Not checked: keeps-address on n2", { address: { unread: "NAT" } }],
  ["keeps-data:n2", { data: { ok: false, says: "" } }],
  ["shares-key:n2", { logins: { accepted: ["none"], isNewer: false } }],
  ["", { logins: { accepted: ["bbbb", "aaaa"], isNewer: false } }],
  ["Not checked: shares-key on n2", { logins: { accepted: ["aaaa"], isNewer: true } }],
  ["", {}, "8.0.4", "8.0"],
  ["version-fits:n2", {}, "8.0.4", "7.0"],
  ["version-fits:n2", {}, "9.0.0", "9.0"],
  ["Not checked: version-fits on n2", {}, "8.0.4"],
])("whether a member would rejoin: %j, case %#", (expected, change, running = "8.3.7", version = undefined) => {
  const probes = { rejoin: REJOINS, build: { info: [{ version: "8.3.7" }] } };
  const features = version
    ? { level: [{ featureCompatibilityVersion: { version } }] }
    : { failed: { level: "not authorized" } };
  const changed = { rejoin: { ...REJOINS, ...change }, build: { info: [{ version: running }] }, features };
  const { refused, warnings } = createPlan("restart", [{ leads: true, probes }, { probes }, { probes: changed }]);
  const unchecked = warnings.join("\n").match(/Not checked: (keeps-address|keeps-data|shares-key|version-fits)[^:]*/g);
  expect([...refused.map(({ override }) => override), ...(unchecked ?? [])].join()).toBe(expected);
});

test("behind NAT a member has the identity that its configuration gives it, and another port is another identity", () => {
  const readName = (member: Member): string | undefined => {
    const snapshot = observe([PRIMARY, member]);
    return readIdentity(snapshot, snapshot.cluster.nodes[1] as ClusterNode).name;
  };
  const running = readName({ hello: { me: "gateway:30001" } });
  expect(running).toBe("port 27017");
  expect(readName({ down: true, probes: { loads: { port: "27017" } } })).toBe(running);
  expect(readName({ down: true, probes: { loads: { port: "27018" } } })).not.toBe(running);
});

test("mongod's own error is quoted, and never its configuration", () => {
  const logged = '{"s":"I","msg":"a"}\n{"s":"F","msg":"b","attr":{"error":{"errmsg":"Unknown --setParameter"}}}';
  expect(listErrors(`${logged}\npassword: private`, "")).toEqual(["Unknown --setParameter"]);
  expect(listErrors("", "Unrecognized option: a\ntry 'mongod --help'\n")).toEqual(["Unrecognized option: a"]);
});

const LOCKED: Member = { lag: 60, probes: { lock: { state: [{ fsyncLock: true }] } } };

test.each<[string, Member[], string[]]>([
  ["a broken link", [PRIMARY, { misses: 2 }, { misses: 1 }], ["broken-link"]],
  ["a member that has just started", [PRIMARY, { misses: 2 }, {}], []],
  ["a member behind", [PRIMARY, {}, { lag: 11 }], ["behind"]],
  ["a delayed member", [PRIMARY, {}, DELAYED], []],
  ["a locked member, and one that copies from it", [PRIMARY, LOCKED, { lag: 30, copiesFrom: 1 }], []],
  ["a locked member, and one that is behind by itself", [PRIMARY, LOCKED, { lag: 30 }], ["behind"]],
])("the problems of a set with %s", (_, members, names) => {
  const problems = listRuleProblems(observe(members), EMPTY_CLUSTER_RECORD, new Set(members.map((_, n) => `n${n}`)));
  expect(problems.map(({ code, name = code }) => name)).toEqual(names);
});
