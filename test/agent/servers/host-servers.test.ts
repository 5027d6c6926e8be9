/** The agent on a host that is a folder: proc, and what systemd says of its units. */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { systemAccounts } from "../../../agent/host/accounts.ts";
import { ProbeProcessGroups } from "../../../agent/host/probe-process-groups.ts";
import type { NodeRef } from "../../../agent/node-ref.ts";
import { optionsHere } from "../../../agent/options-here.ts";
import { UnkillableProcesses } from "../../../agent/probes/leftover-probes.ts";
import type { ProbeDependencies } from "../../../agent/probes/probe-dependencies.ts";
import { HostServers } from "../../../agent/servers/host-servers.ts";
import { chooseAddress, parseAddress } from "../../../agent/servers/sockets.ts";
import type { UnitProperties } from "../../../agent/systemd/read-units.ts";
import { loadDefinition, readDefinition } from "../../../shared/definition/load-definition.ts";
import { resolveTemplate } from "../../../shared/definition/template.ts";
import { DISCOVERY } from "../../../shared/state/found-server.ts";
import { describeUnit } from "../../support/inspected-host.ts";

const etcd = loadDefinition("shared/products/etcd/product.yaml");

let definition = etcd;
let root = "";
let nowMs = 0;
let units: Record<string, UnitProperties> = {};
let listeners: string[] = [];
let pins: Record<string, unknown> = {};
let servers: HostServers;

const startAgent = () => {
  servers = new HostServers(root, { etcd: pins }, { now: () => nowMs });
};
const writeListeners = () => writeFileSync(join(root, "proc/net/tcp"), `  sl local_address\n${listeners.join("")}`);

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "muster-servers-"));
  mkdirSync(join(root, "proc/net"), { recursive: true });
  [definition, units, listeners, pins] = [etcd, {}, [], {}];
  writeListeners();
  startAgent();
});
afterEach(() => rmSync(root, { recursive: true }));

function addUnit(name: string, start = "/opt/etcd/etcd", more: Partial<UnitProperties> = {}) {
  units[name] = describeUnit([start], {
    Id: `${name}.service`,
    ControlGroup: `/system.slice/${name}.service`,
    ...more,
  });
}

/** It listens on 10.0.0.5. */
function startServer(pid: number, group: string, port: number, more = "") {
  const folder = join(root, "proc", String(pid));
  mkdirSync(join(folder, "fd"), { recursive: true });
  const argv = ["etcd", `--listen-client-urls=https://10.0.0.5:${port}`, "--data-dir", "/srv/dcs"];
  writeFileSync(join(folder, "cmdline"), `${argv.join("\0")}\0`);
  writeFileSync(join(folder, "stat"), `${pid} (etcd) S ${"1 ".repeat(30)}\n`);
  writeFileSync(join(folder, "status"), `Uid:\t${userInfo().uid}\n${more}`);
  writeFileSync(join(folder, "cgroup"), `0::${group}\n`);
  symlinkSync("/opt/etcd/etcd", join(folder, "exe"));
  symlinkSync("/", join(folder, "cwd"));
  symlinkSync(`socket:[${pid}]`, join(folder, "fd/3"));
  const hex = port.toString(16).toUpperCase().padStart(4, "0");
  listeners.push(`   0: 0500000A:${hex} 00000000:0000 0A 0:0 00:0 0 ${userInfo().uid} 0 ${pid} 1\n`);
  writeListeners();
}

function stopServer(pid: number) {
  rmSync(join(root, "proc", String(pid)), { recursive: true });
  listeners = listeners.filter((row) => !row.includes(` ${pid} `));
  writeListeners();
}

async function look(options: NodeRef["options"] = {}, cluster = "keys", laterMs = 200_000) {
  const keys = { id: null, port: null, member: null };
  const node = { cluster, node: "a", product: "etcd", roles: ["member"], digest: definition.digest, options, keys };
  const dependencies = {
    ...{ proc: join(root, "proc"), accounts: systemAccounts(), unkillable: new UnkillableProcesses() },
    processGroups: new ProbeProcessGroups(),
    readUnits: async (names: readonly string[]) =>
      names.map((name) => units[name] ?? describeUnit([], { Id: `${name}.service`, LoadState: "not-found" })),
  } as unknown as ProbeDependencies;
  nowMs += laterMs;
  await servers.refresh(node, definition, dependencies, new AbortController().signal);
  const values = optionsHere(node, definition, { pinnedOptions: { etcd: pins }, servers });
  const refuse = (template: string) => servers.whyImpostor(node, definition, values, [template]);
  return { values, site: servers.describeSite(node, definition), refuse };
}

const FOUND = { unit: "dcs", clientPort: 12379, address: "10.0.0.5", scheme: "https", walDir: "/srv/dcs/member/wal" };

test("unit, port, address, TLS and data are found, and stay while the server is stopped and the agent restarts", async () => {
  addUnit("dcs");
  startServer(70, "/system.slice/dcs.service", 12379);
  expect(await look()).toMatchObject({ values: FOUND, site: { drift: [] } });
  stopServer(70);
  expect((await look()).values).toMatchObject(FOUND);
  startAgent();
  expect(await look()).toMatchObject({ values: FOUND, site: { servers: [{ running: false }] } });
  startServer(71, "/system.slice/dcs.service", 22379);
  expect((await look()).values).toMatchObject({ clientPort: 22379 });
});

test("the first probe after a task has the settings as they are now", async () => {
  addUnit("dcs");
  startServer(70, "/system.slice/dcs.service", 12379);
  await look();
  stopServer(70);
  startServer(71, "/system.slice/dcs.service", 22379);
  await servers.expire();
  expect((await look({}, "keys", 1_000)).values).toMatchObject({ clientPort: 22379 });
});

test("a value that only a stopped server's file showed is forgotten when the edit is taken back", async () => {
  const found =
    "has(found.etcd.settings.wal) ? found.etcd.settings.wal : found.etcd.running ? '/srv/ran' : unknown('')";
  definition = { ...etcd, options: { ...etcd.options, walDir: { type: "path", default: "/", why: "", found } } };
  const config = join(root, "etcd.yaml");
  const findAfterEdit = async (text: string) => {
    writeFileSync(config, text);
    await servers.expire();
    return (await look()).values.walDir;
  };
  addUnit("dcs");
  startServer(70, "/system.slice/dcs.service", 12379);
  writeFileSync(join(root, "proc/70/cmdline"), `etcd\0--config-file=${config}\0`);
  expect(await findAfterEdit("name: a")).toBe("/srv/ran");
  stopServer(70);
  expect(await findAfterEdit("wal-dir: /srv/other")).toBe("/srv/other");
  startAgent();
  expect(await findAfterEdit("name: a")).toBe("/srv/ran");
});

test("nothing is sent to another user's process on the port of the stopped server", async () => {
  addUnit("dcs");
  startServer(70, "/system.slice/dcs.service", 12379);
  expect((await look()).refuse("http://{address}")).toBeNull();
  stopServer(70);
  listeners.push("   0: 00000000:305B 00000000:0000 0A 0:0 00:0 0 54321 0 99 1\n");
  writeListeners();
  const { refuse } = await look();
  expect(refuse("http://{address}")).toContain("a process of user 54321 listens on 0.0.0.0:12379");
  expect(refuse("{unit}")).toBeNull();
});

test("the cluster file and a pin win, and the difference is reported", async () => {
  addUnit("dcs");
  startServer(70, "/system.slice/dcs.service", 12379);
  expect(await look({ clientPort: 2379, walDir: "/old" })).toMatchObject({
    values: { clientPort: 2379, walDir: "/old" },
    site: {
      drift: [
        "etcd listens on 10.0.0.5:12379, not on port 2379 (option clientPort in the cluster file)",
        "etcd has walDir /srv/dcs/member/wal, and the cluster file says /old",
      ],
    },
  });
  pins = { scheme: "http" };
  startAgent();
  expect((await look()).values.scheme).toBe("http");
});

test("a cluster file cannot choose the address, and a default that it states yields to a pin", async () => {
  await expect(look({ address: "10.9.9.9" })).rejects.toThrow("this host allows only");
  pins = { clientPort: 3000 };
  startAgent();
  expect((await look({ clientPort: 2379 })).values.clientPort).toBe(3000);
});

test("beside a stopped default unit another server is never taken for the node", async () => {
  addUnit("etcd");
  addUnit("dcs");
  startServer(70, "/system.slice/dcs.service", 12379);
  expect(await look()).toMatchObject({
    values: { unit: "etcd", clientPort: 2379, address: "127.0.0.1" },
    site: { drift: ["etcd runs in the unit dcs, not in etcd (option unit)"] },
  });
  expect((await look({ unit: "dcs" })).values).toMatchObject(FOUND);
});

test("a discovery sees that a managed node has the server without naming its unit", async () => {
  addUnit("dcs");
  startServer(70, "/system.slice/dcs.service", 12379);
  await look();
  expect((await look({ unit: "dcs" }, "DISCOVERY")).site.unnamed).toEqual({ etcd: "dcs" });
});

test("a node keeps its unit when a second server appears, which a second cluster does not get by default", async () => {
  addUnit("dcs");
  startServer(70, "/system.slice/dcs.service", 12379);
  await look();
  expect((await look({}, "second")).values.unit).toBe("etcd");
  stopServer(70);
  addUnit("other");
  startServer(71, "/system.slice/other.service", 22379);
  expect((await look()).values).toMatchObject(FOUND);
});

test.each([
  ["a login session", "/user.slice/session-4.scope", "no-unit", () => {}],
  [
    "a user's unit with a system unit's name",
    "/user.slice/user@1000.service/dcs.service",
    "no-unit",
    () => addUnit("dcs"),
  ],
  ["a transient unit", "/system.slice/dcs.service", "no-unit", () => addUnit("dcs", undefined, { Transient: true })],
  ["cron", "/system.slice/cron.service", "foreign-unit", () => addUnit("cron", "/usr/sbin/cron")],
])("a process in %s chooses nothing, and is named", async (_, group, why, prepare) => {
  prepare();
  startServer(70, group, 12379);
  expect((await look()).values).toMatchObject({ unit: "etcd", clientPort: 2379, address: "127.0.0.1" });
  expect((await look({}, DISCOVERY)).site).toMatchObject({ servers: [], strays: [{ pid: 70, why }] });
});

test("so is one in a container; and a pin vouches for a unit whose file does not name the server", async () => {
  addUnit("dcs");
  addUnit("wrapped", "/usr/bin/launcher");
  startServer(70, "/system.slice/dcs.service", 12379, "NSpid:\t70\t1\n");
  startServer(71, "/system.slice/wrapped.service", 22379);
  pins = { unit: "wrapped" };
  startAgent();
  const { values, site } = await look({}, DISCOVERY);
  expect(values).toMatchObject({ unit: "wrapped", clientPort: 22379 });
  expect(site.strays).toMatchObject([{ pid: 70, why: "container" }]);
});

test("addresses are read as the kernel writes them, and loopback is preferred", () => {
  const rows = [
    "0100007F",
    "00000000000000000000000001000000",
    "0000000000000000FFFF00000500000A",
    "B80D0120000000000000000007000000",
  ];
  expect(rows.map(parseAddress)).toEqual(["127.0.0.1", "::1", "10.0.0.5", "2001:db8::7"]);
  const choose = (...addresses: string[]) =>
    chooseAddress(
      addresses.map((address) => ({ address, port: 1 })),
      1,
    );
  expect([choose("10.0.0.5", "127.0.0.1"), choose("::"), choose("fe80::1", "2001:db8::7"), choose()]).toEqual([
    ...["127.0.0.1", "127.0.0.1", "2001:db8::7", null],
  ]);
  expect(resolveTemplate("http://{address}:1 {address}", { address: "2001:db8::7" })).toBe(
    "http://[2001:db8::7]:1 2001:db8::7",
  );
});

test("a definition may not let the server's user choose a program that runs as root", () => {
  const text = (found: string) => `format: 2
product: p
title: P
source: s
presets: [systemd]
roles: { member: { title: Member } }
servers: { db: { named: [db] } }
options:
  unit: { default: db }
  tool: { type: path, default: /usr/bin/tool, decidedBy: host, why: w, found: ${found} }
actions: { start: { expected: 1m }, stop: { run: ["{tool}"], expected: 1m } }
conditions: { up: { says: up, all: [unit-active] }, stopped: { says: down, all: [unit-down] } }
procedures: { stop: { phases: [{ phase: Stop, do: stop, within: 1m, why: w }] } }
`;
  expect(readDefinition("p.yaml", text('found.db.home + "/tool"')).product).toBe("p");
  expect(() => readDefinition("p.yaml", text("found.db.settings.tool"))).toThrow("what the server's user controls");
});
