/** Plans of three nodes a, b and c, from real replies in which a is the master. Each case changes a few values. */
import { readFileSync } from "node:fs";
import { crc32 } from "node:zlib";
import { expect, test } from "vitest";
import { matchRow } from "../../../controller/cluster/observations/match-member.ts";
import { copiesOf } from "../../../controller/cluster/observations/most-advanced.ts";
import { ROLL_CALL_PROBE } from "../../../controller/cluster/observations/node-evaluation.ts";
import type { ObservationReader } from "../../../controller/cluster/observations/observation-reader.ts";
import { plan } from "../../../controller/cluster/plan/create-plan.ts";
import { EMPTY_CLUSTER_RECORD, type PlanRequest } from "../../../controller/cluster/plan/plan-types.ts";
import { readCluster } from "../../../shared/cluster/load-cluster.ts";
import { countErrors } from "../../../shared/parsers/error-lines.ts";
import type { Parser } from "../../../shared/parsers/parser.ts";
import { readDisk } from "../../../shared/products/redis/parsers/disk.ts";
import { chooseMarks } from "../../../shared/products/redis/parsers/log-tail.ts";
import { readSentinel, readServer } from "../../../shared/products/redis/parsers/replies.ts";
import { formatArgv } from "../../../shared/text.ts";
import { readVerb } from "../../../shared/verbs.ts";
import { loadBundled } from "../../simulation/products/model.ts";
import { discoverHost } from "../../support/discover-host.ts";

const definition = loadBundled("redis");
const NAMES = ["a", "b", "c"];
const ADDRESSES = ["10.0.4.11", "10.0.4.12", "10.0.4.13"];
const [A, B] = ADDRESSES;
const readFixture = (name: string) =>
  readFileSync(new URL(`../../fixtures/redis/${name}.out`, import.meta.url), "utf8");
const [MASTER = "", REPLICA = "", SENTINEL = ""] = ["master", "replica", "sentinel"].map((name) =>
  readFixture(`redis-7.0-${name}`),
);
const DISK = "appendonly yes\nrewritable yes\nwritable yes\npath /var/lib/redis/dump.rdb\nlog 100 1700000000\nend";

function parse(parser: Parser, stdout: string): object {
  const read = parser({ exit: 0, stdout, stderr: "" });
  if (!read.ok) throw new Error(read.reason);
  return read.value as object;
}

function declare(members: readonly string[] = ADDRESSES) {
  const nodes = NAMES.map((name, i) => [name, { roles: ["server", "sentinel"], member: members[i] }]);
  const file = JSON.stringify({ cluster: "kv", product: "redis", nodes: Object.fromEntries(nodes) });
  return readCluster("kv.yaml", file, new Map([["redis", definition]])).cluster;
}

/** By probe; null: it yields nothing. */
type Changes = Readonly<Record<string, object | null>>;
const showPorts = (state: string) => ({ ports: [6379, 26379].map((port) => ({ port, state })) });
const INACTIVE = { active: "inactive", mainPid: 0 };
const DOWN: Changes = { unit: INACTIVE, watcher: INACTIVE, server: null, sentinel: null, ports: showPorts("closed") };
const UNLINKED: Changes = { server: { linked: false } };

function observe(changes: readonly Changes[]): ObservationReader {
  const unit = { loaded: "loaded", active: "active", mainPid: 7, restarts: 0, stopTimeoutSeconds: null };
  const usual = ADDRESSES.map(
    (address, i): Changes => ({
      ...{ unit, watcher: unit, ports: showPorts("open"), processes: { processes: [] } },
      server: parse(readServer, i === 0 ? MASTER : REPLICA.replaceAll("10.0.4.12", address)),
      sentinel: parse(readSentinel, SENTINEL),
      disk: { ...parse(readDisk, DISK), damage: "", addresses: [address], master: i === 0 ? null : A },
      tail: { marks: {}, damage: "", writtenSinceBoot: false },
      noted: { master: A, epoch: "0" },
      configured: { demandsLogin: "yes", logsIn: "yes", onlyTls: "no", followsWithTls: "no" },
      masterauth: { logsIn: "yes" },
    }),
  );
  return (node, probe) => {
    if (probe === ROLL_CALL_PROBE) return { seen: false, why: "not-looked", reason: "not in the capture" };
    const [value, change] = [usual, changes].map((all) => all[NAMES.indexOf(node)]?.[probe]);
    if (change === null) return { seen: false, why: "unknown", reason: "no answer" };
    return { seen: true, value: { ...value, ...change }, ageMs: 0, id: "" };
  };
}

const makePlan = (
  verb: string,
  changes: readonly Changes[],
  probing: PlanRequest["probing"] = "capture",
  clusterRecord = EMPTY_CLUSTER_RECORD,
) =>
  plan({
    ...{
      cluster: declare(),
      definition,
      verb: readVerb(verb),
      readObservation: observe(changes),
      probing,
      clusterRecord,
    },
    options: { overrides: [], without: [], leader: probing === "none" ? "a" : null },
  });

const configure = (settings: Record<string, string>, appendOnly = true): Changes => {
  let text = MASTER.replace("aof_enabled:1", `aof_enabled:${Number(appendOnly)}`);
  for (const [name, value] of Object.entries(settings))
    text = text.replace(new RegExp(`^${name}\n.*`, "m"), `${name}\n${value}`);
  return { server: parse(readServer, text), disk: { appendOnly } };
};
const snapshotsOnly = (master: Changes) => [master, ...NAMES.slice(1).map(() => ({ disk: { appendOnly: false } }))];
const saved = (offset: number, history = "one"): Changes => ({ ...DOWN, disk: { appendOnly: false, offset, history } });
const logged = (writtenMs: number, ending: string | null, syncsAlways = false): Changes => ({
  ...DOWN,
  disk: { writtenMs, ending, syncsAlways },
});
const AFTER_FAILOVER: Changes = { ...DOWN, noted: { master: B, epoch: "1" } };
const SLOW_SAVE = {
  server: { appendOnly: false, saveSeconds: 80 },
  disk: { appendOnly: false },
  unit: { stopTimeoutSeconds: 90 },
};

test.each<[string, string, Changes[], string]>([
  ["restart", "a healthy cluster", [], "a"],
  ["stop", "snapshots only", snapshotsOnly(configure({}, false)), "a"],
  ["roll", "no persistence", [configure({ save: "" }, false)], "a"],
  ["start", "a master that missed its failover", [DOWN, AFTER_FAILOVER, AFTER_FAILOVER], "b"],
  ["start", "a replica with the newest snapshot", [saved(5), saved(6), saved(9)], "c"],
  ["start", "the same last write, or an earlier one", [logged(5, "x"), logged(6, "x"), logged(4, "y")], "a"],
  ["start", "a replica that only rewrote its file", [logged(5, "x"), logged(6, null), logged(5, "x")], "a"],
  ["start", "a master that syncs every write", [logged(5, "x", true), logged(6, "y"), logged(6, "y")], "a"],
  ["start", "equal snapshots", [saved(9), saved(9), saved(9)], "a"],
])("%s with %s passes", (verb, _, changes, master) => {
  expect(makePlan(verb, changes)).toMatchObject({ refused: [], bindings: { leader: { node: master } } });
});

test.each<[string, string, Changes[]]>([
  ["stop", "data-would-be-lost", snapshotsOnly(configure({ save: "" }, false))],
  ["stop", "data-would-be-lost", snapshotsOnly(configure({ "shutdown-on-sigterm": "nosave now" }, false))],
  ["stop", "data-would-be-lost", [configure({ dir: "/srv" })]],
  ["stop", "data-would-be-lost", [{ server: { appendOnly: false } }]],
  ["stop", "data-would-be-lost", [{ server: { settings: null } }]],
  ["stop", "data-would-be-lost", snapshotsOnly(SLOW_SAVE)],
  ["restart", "data-would-be-lost", [{ disk: { filesystem: "tmpfs" } }]],
  ["stop", "saves-fail", [{ server: parse(readServer, MASTER.replace("write_status:ok", "write_status:err")) }]],
  ["stop", "rewriting", [{ server: { rewriting: true } }]],
  ["stop", "shared-sentinel", [{ sentinel: { monitored: ["mymaster", "other"] } }]],
  ["stop", "redis-cluster", [{ server: { cluster: true } }]],
  ["stop", "undeclared-node", [{ server: { replicas: ["10.0.4.99"] } }]],
  [
    "stop",
    "runs-outside-unit",
    [{ processes: { processes: [{ pid: 9, name: "redis-server", unit: "session-1.scope" }] } }],
  ],
  [
    "stop",
    "runs-outside-unit",
    [{ processes: { processes: [{ pid: 9, name: "redis-server", unit: "redis-pod.service", inContainer: true }] } }],
  ],
  ["start", "redis-cluster", [{ ...DOWN, disk: { cluster: true } }, DOWN, DOWN]],
  ["restart", "included-replicaof", [{ disk: { includedReplicaof: "/etc/redis/a.conf" } }]],
  ["start", "replicas-run", [DOWN, UNLINKED, UNLINKED]],
  ["start", "sentinel-differs", [{ unit: INACTIVE, server: null }, AFTER_FAILOVER, AFTER_FAILOVER]],
  ["start", "not-last-master", [saved(5), saved(6), saved(9, "other")]],
  ["start", "later-write", [logged(5, "x"), logged(5, "x"), logged(6, "y")]],
  ["stop", "snapshot-only", [configure({}, false)]],
  ["start", "wrong-member", [{ ...DOWN, disk: { addresses: ["10.9.9.9"] } }, DOWN, DOWN]],
  ["start", "empty-master", [{ server: { empty: true } }, DOWN, DOWN]],
  ["start", "leader-behind", [configure({}, false), saved(1e12), saved(1)]],
  ["roll", "survives-rewrite", [{}, { configured: { copiedByRewrite: ["a line"] } }]],
  ["restart", "sentinel-survives-rewrite", [{ "sentinel-configured": { copiedByRewrite: ["a line"] } }]],
  ["restart", "copy-damaged", [{ ...DOWN, tail: { damage: "zeros" } }, DOWN, DOWN]],
  ["start", "copy-damaged", [{ ...DOWN, tail: null }, DOWN, DOWN]],
  ["restart", "log-loads", [{ disk: { damage: "zeros" } }]],
  ["roll", "config-differs", [{}, { disk: { master: null } }]],
  ["roll", "config-read-only", [{ disk: { rewritable: false } }]],
  ["roll", "listed-twice", [{}, { sentinel: parse(readSentinel, SENTINEL + readFixture("redis-7.0-listed-twice")) }]],
  ["roll", "writable-replica", [configure({ "replica-read-only": "no" })]],
  ["roll", "min-replicas", [configure({ "min-replicas-to-write": "2" })]],
  ["roll", "sentinel-quorum", [{ sentinel: { quorum: 3 } }]],
  ["roll", "sentinel-quorum", [{ sentinel: { known: 4 } }]],
  ["roll", "others-ready sentinel-majority", [{}, { server: { loading: true } }, { server: { loading: true } }]],
])("%s is refused by %s (%#)", (verb, rules, changes) => {
  expect([...new Set(makePlan(verb, changes).refused.map(({ rule }) => rule))].join(" ")).toBe(rules);
});

test("if the last master's disk is lost, its replica ranks above the master that it had replaced", () => {
  const readObservation = observe([DOWN, { ...AFTER_FAILOVER, disk: { empty: true } }, AFTER_FAILOVER]);
  expect(copiesOf(declare(), definition, "leader", readObservation, [])?.read[0]?.node).toBe("c");
});

test("a stop names a replica that would start at boot", () => {
  expect(makePlan("stop", [{}, { boot: { UnitFileState: "enabled" } }]).notes).toEqual([
    expect.stringContaining("b starts at boot"),
  ]);
});

test("an offline plan has set-master for every node, and a screen shows its script as one line", () => {
  const phases = makePlan("start", [DOWN, DOWN, DOWN], "none").phases.filter(({ action }) => action === "set-master");
  expect(phases.flatMap(({ nodes }) => nodes)).toEqual(NAMES);
  expect(formatArgv(definition.actions["set-master"]?.run ?? [])).toMatch(
    /^\/bin\/sh -c \[script: write.*\] set-master\.sh \{master\}$/,
  );
});

test("discovery finds each server's address, and so knows the members that the others list", () => {
  const hosts = declare([]);
  expect(hosts.nodes.map((node) => discoverHost(hosts, definition, node, observe([])))).toMatchObject(
    ADDRESSES.map((member) => ({ member, roles: ["server", "sentinel"], unknown: [] })),
  );
});

test("a start is refused if the servers' ports differ, but not for a host that has not told its port", () => {
  const listRefusals = (ports: readonly (number | null)[]) => {
    const stopped = observe([DOWN, DOWN, DOWN]);
    const readObservation: ObservationReader = (node, probe) => {
      const serverPort = ports[NAMES.indexOf(node)];
      const reading = stopped(node, probe);
      if (!serverPort && probe !== ROLL_CALL_PROBE) return { seen: false, why: "unknown", reason: "no answer" };
      return reading.seen ? { ...reading, options: { serverPort } } : reading;
    };
    const { refused } = plan({
      ...{
        cluster: declare(),
        definition,
        verb: "start",
        readObservation,
        probing: "capture",
        clusterRecord: EMPTY_CLUSTER_RECORD,
      },
      options: { overrides: [], without: [], leader: null },
    });
    return refused.map(({ rule }) => rule);
  };
  expect(listRefusals([7000, 7000, 7001])).toContain("ports-differ");
  expect(listRefusals([7000, 7000, null])).not.toContain("ports-differ");
});

test("IPv6 addresses that differ only in their last group are different members", () => {
  expect(matchRow(declare(["fd00::1", "fd00::2", "fd00::3"]), { ip: "fd00::2" }, ["ip"]).node?.name).toBe("b");
});

test("Valkey's replies to the documented ACL users are read", () => {
  const healthy = { address: "127.0.0.1", saveFailed: false, settings: { priority: 100, savesAtStop: true } };
  expect(parse(readServer, readFixture("valkey-9.1-master"))).toMatchObject({ ...healthy, role: "master" });
  expect(parse(readServer, readFixture("valkey-9.1-replica"))).toMatchObject({ ...healthy, linked: true });
  expect(parse(readSentinel, readFixture("valkey-9.1-sentinel"))).toMatchObject({ flags: "master", hasQuorum: true });
});

test("an error or half a reply is no value, although redis-cli exits 0", () => {
  expect(() => parse(readServer, "NOAUTH Authentication required.\n")).toThrow("passwordFile");
  expect(() => parse(readServer, "BUSY Redis is busy running a script.\n")).toThrow("NOSAVE loses the writes");
  expect(() => parse(readServer, MASTER.slice(0, MASTER.indexOf("# Keyspace")))).toThrow("no complete reply");
  expect(() => parse(readSentinel, SENTINEL.replace(/^OK .*/m, "NOPERM this user"))).toThrow("sentinelLogin");
  expect(() => parse(readSentinel, "master0:name=shop,\nERR No such master with that name")).toThrow("monitors shop");
});

test.each([
  [
    "ERR unknown command 'CONFIG', with args beginning with: 'GET' 'save' ",
    /unknown command 'CONFIG'.*rename-command/,
    /login/,
  ],
  [
    "NOPERM this user has no permissions to run the 'config|get' command",
    /NOPERM .* allow CONFIG GET for the login/,
    /rename/,
  ],
])("every refusal of a roll quotes the answer to CONFIG GET: %s", (error, says, never) => {
  const answer = (info: string): Changes => ({
    server: parse(readServer, `${info.replace(/^(save|dir)\n.*\n/gm, "")}${error}\n`),
  });
  const { refused } = makePlan("roll", [
    answer(MASTER),
    answer(REPLICA),
    answer(REPLICA.replaceAll("10.0.4.12", "10.0.4.13")),
  ]);
  expect(refused.map(({ rule }) => rule)).toEqual(expect.arrayContaining(["writable-replica", "min-replicas"]));
  for (const { message } of refused) {
    expect(message).toMatch(says);
    expect(message).not.toMatch(never);
  }
});

const NO_LOGIN = { logsIn: "no" };
const FIRST_MASTER: Changes = { configured: NO_LOGIN, masterauth: NO_LOGIN };
const OPEN: Changes = { ...FIRST_MASTER, configured: { ...NO_LOGIN, demandsLogin: "no" } };

test.each<[string, string, Changes[], string[]]>([
  ["roll", "a master that never needed masterauth", [FIRST_MASTER], ["can-follow:a"]],
  ["restart", "a master that never needed masterauth", [FIRST_MASTER], []],
  ["roll", "a master that has it only in its file", [{ masterauth: NO_LOGIN }], ["can-follow:a"]],
  ["roll", "a master whose hand-over writes it to its file", [{ configured: NO_LOGIN }], []],
  ["restart", "a replica that lacks it in its file", [{}, { configured: NO_LOGIN }], ["can-follow:b"]],
  ["roll", "no passwords", [OPEN, OPEN, OPEN], []],
  [
    "restart",
    "a replica that speaks no TLS to its master",
    [{ configured: { onlyTls: "yes" } }],
    ["follows-with-tls:b", "follows-with-tls:c"],
  ],
])("%s with %s is judged by the role that each server gets", (verb, _, changes, overrides) => {
  expect(makePlan(verb, changes).refused.map(({ override }) => override)).toEqual(overrides);
});

test("the plan names a full sync", () => {
  const sending = { server: parse(readServer, MASTER.replace("state=online", "state=send_bulk")) };
  expect(JSON.stringify(makePlan("roll", [sending]))).toContain("a is writing or sending a snapshot");
  expect(JSON.stringify(makePlan("roll", []))).not.toContain("is writing or sending a snapshot");
});

/** A stopped server whose log ends with the write of that number. Its last 3,000 writes were read. */
function endingAt(last: number, more = {}): Changes {
  const writes = Array.from({ length: 3000 }, (_, i) => crc32(`SET ${last - 2999 + i}`));
  return {
    ...DOWN,
    disk: { ending: `${last}`, ...more },
    tail: { marks: chooseMarks(writes), writtenSinceBoot: true, ...more },
  };
}
const ZEROS = { damage: "zeros" };
const LATER = { writtenMs: 1_800_000_000_000 };

test.each<[string, Changes[], RegExp]>([
  ["equal logs", [endingAt(9), endingAt(9), endingAt(9)], /^$/],
  ["a replica that lags, with a clock that is ahead", [endingAt(900), endingAt(9, LATER), endingAt(900)], /^$/],
  ["a deposed master with writes of its own", [endingAt(9), endingAt(20, { master: null }), endingAt(9)], /^$/],
  [
    "a master that outlived its replicas",
    [endingAt(9000, { ...LATER, writtenSinceBoot: false }), endingAt(9), endingAt(9)],
    /^$/,
  ],
  ["a damaged replica", [endingAt(9), endingAt(8, ZEROS), endingAt(9)], /^$/],
  ["a damaged master", [endingAt(8, ZEROS), endingAt(9), endingAt(10)], /^copy-damaged: .*--leader c --without a$/],
  ["a damaged master that is ahead", [endingAt(20, ZEROS), endingAt(9), endingAt(9)], /^copy-damaged: .*No other copy/],
  [
    "a repaired master",
    [endingAt(8, LATER), endingAt(9), endingAt(1008)],
    /^log-behind: .*b has 1 more, c has 1000 more. Give --leader c /,
  ],
  ["a master that was cut far back", [endingAt(8, LATER), endingAt(9000), endingAt(9000)], /^logs-uncompared: /],
])("a start after a power loss, with %s", (_, changes, refusal) => {
  expect(
    makePlan("start", changes)
      .refused.map(({ rule, message }) => `${rule}: ${message}`)
      .join("\n"),
  ).toMatch(refusal);
});

test("a busy master starts as its stop left it, but not after its log was changed", () => {
  const stopWith = (writtenMs: number) => [endingAt(9000, { writtenMs }), endingAt(9), endingAt(9)];
  const copies = copiesOf(declare(), definition, "leader", observe(stopWith(LATER.writtenMs)), [])?.read ?? [];
  const leader = { binding: "leader", node: "a", identity: null, detail: "", atMs: 0, run: null, copies };
  const clusterRecord = {
    ...EMPTY_CLUSTER_RECORD,
    bindings: { leader: { ...leader, standing: "confirmed-at-stop" as const } },
  };
  expect(makePlan("start", stopWith(LATER.writtenMs), "capture", clusterRecord).refused).toEqual([]);
  expect(makePlan("start", stopWith(LATER.writtenMs + 1), "capture", clusterRecord).refused).toMatchObject([
    { rule: "logs-uncompared" },
  ]);
});

test("a replica of a replica is named", () => {
  const chain = [{ server: { replicas: [B] } }, { server: { replicas: [ADDRESSES[2]] } }, { server: { master: B } }];
  expect(makePlan("roll", chain).refused.map(({ override }) => override)).toContain("chained-replica:b");
});

test("a stopped server that would start as a second master is told the line that its file lacks", () => {
  const refusal = makePlan("roll", [{}, { ...DOWN, disk: { master: null } }]).refused.find(
    ({ rule }) => rule === "config-differs",
  );
  expect(refusal?.message).toBe(`b would start as a second master: its file lacks the line replicaof ${A} 6379`);
  expect(refusal?.passesWhen).not.toContain("muster start");
});

test("of the master's errors during a failed full sync, the overflow of its buffer is quoted first", () => {
  const fields = Array.from({ length: 34 }, (_, i) => `field-${i}=${i * 1000}`).join(" ");
  const text = [
    `# Client id=41 addr=10.0.4.12:40112 ${fields} scheduled to be closed ASAP for overcoming of output buffer limits.`,
    "# Connection with replica 10.0.4.12:6379 lost.",
    "# Background transfer error",
  ]
    .map((line) => `212:M 05 Jan 2027 17:00:01.100 ${line}`)
    .join("\n");
  const probe = definition.probes.errors;
  expect(countErrors([{ text }], probe && "errors" in probe ? probe.errors : {})[0]?.text).toMatch(
    /addr=10.0.4.12:40112 … scheduled to be closed ASAP for overcoming of output buffer limits/,
  );
});
