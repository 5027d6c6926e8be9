/** What agents find of MongoDB, and what a discovery makes of it. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { findOptions } from "../../../agent/servers/found-options.ts";
import { ProbeError } from "../../../shared/state/failure-code.ts";
import { loadBundled } from "../../simulation/products/model.ts";
import { describeServer, discoverServers, type ProbedServer } from "../../support/found-servers.ts";
import { describeUnit, inspect } from "../../support/inspected-host.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";

const definition = loadBundled("mongodb");

async function read(text: string, flags = {}) {
  const config = join(createTemporaryFolder(), "mongod.conf");
  writeFileSync(config, text);
  const settings = await inspect("mongodb/find", describeUnit([]), { config, folder: "/var", ...flags });
  return Object.fromEntries(Object.entries(settings).filter(([, value]) => value !== ""));
}

test.each([
  'storage:\r\n  dbPath: "/var/d/" # data\r\nsystemLog:\n\n  path: /l\nauditLog:\n  path: /a\nreplication:\n  replSetName: rs\n#sharding:\n#  clusterRole: x',
  "\ufeffsystemLog: { path: /l }\nstorage: {dbPath: d}\nreplication.replSetName: 'rs'\nnet: { tls: { certificateKeyFilePassword: private } }",
  '{"storage": {"dbPath": "/var/d"}, "systemLog": {"path": "/l"}, "replication": {"replSetName": "rs"}}',
  "dbpath = /var/d\nlogpath=/l\nreplSet=rs\n",
])("the data, the log and the set are read from %j, and nothing else", async (text) => {
  expect(await read(text)).toEqual({ data: "/var/d", log: "/l", set: "rs" });
});

test("a flag wins over the file, and a stopped member keeps its port and address", async () => {
  const settings = await read("storage: { dbPath: /a }", { dataFlag: "/b" });
  const find = (ports: number[], earlier = {}) =>
    findOptions(
      definition,
      { mongod: describeServer("mongod", "fd00::5", { settings, ports }) },
      {},
      earlier,
      () => true,
    );
  const running = find([27217]);
  expect(running).toMatchObject({ dbPath: "/b", port: 27217, address: "fd00::5", user: "owner" });
  expect(find([], running)).toEqual(running);
});

const HOSTS = [1, 2, 3];
const NO_LOGIN = new ProbeError("requires authentication: set a login that may run this command", "login-required");

/** h3 is an arbiter. */
function member(n: number, port: number, hello = {}, set?: ProbeError): ProbedServer {
  const [first, second, third] = HOSTS.map((host) => `10.0.0.${host}:${port}`);
  const members = [first, second, third].map((host) => ({ host, votes: 1 }));
  const own = { setName: "rs0", me: `10.0.0.${n}:${port}`, primary: first, hosts: [first, second], arbiters: [third] };
  return {
    host: `h${n}`,
    found: describeServer("mongod", `10.0.0.${n}`, { unit: `m${port}`, ports: [port], settings: { set: "rs0" } }),
    probes: {
      ...{ unit: { loaded: "loaded" }, sharding: { number: 0 } },
      server: { hello: [{ ...own, ...(n === 3 && { arbiterOnly: true }), ...hello }], failed: {} },
      set:
        n === 3
          ? NO_LOGIN
          : (set ?? {
              config: [{ config: { members, settings: { replicaSetId: { $oid: `id${port}` } } } }],
              failed: {},
            }),
    },
  };
}

test("two sets of one name on the same hosts stay apart, each with its arbiter", () => {
  const found = discoverServers(
    definition,
    [1, 2].flatMap((port) => HOSTS.map((n) => member(n, port))),
  );
  expect(found).toMatchObject({ problems: [], supplies: [], unsupported: [] });
  expect(found.clusters.map(({ name, nodes }) => [name, ...nodes.map((one) => `${one.member} ${one.roles}`)])).toEqual([
    ["rs0", "10.0.0.1:1 member", "10.0.0.2:1 member", "10.0.0.3:1 arbiter"],
    ["rs0-2", "10.0.0.1:2 member", "10.0.0.2:2 member", "10.0.0.3:2 arbiter"],
  ]);
});

test("a member that was not found makes the file incomplete", () => {
  expect(discoverServers(definition, [member(1, 1), member(3, 1)]).problems).toEqual([
    expect.stringContaining("10.0.0.2:1 is a member"),
  ]);
});

test("the login is created once on the primary, whose name reaches the shell only if it is plain", () => {
  const ask = (hello = {}) =>
    discoverServers(
      definition,
      HOSTS.map((n) => member(n, 1, hello, NO_LOGIN)),
    );
  expect(ask().clusters).toHaveLength(1);
  expect(ask().supplies).toMatchObject([
    { once: true, command: expect.stringContaining("mongosh 10.0.0.1:1/admin") },
    { hosts: ["h1", "h2"], once: false },
    { hosts: ["h1", "h2"], agentYaml: expect.stringContaining("passwordFile") },
  ]);
  expect(ask({ primary: "a;id" }).supplies[0]?.command).toContain("mongosh PRIMARY:PORT/admin");
});

test("standalone servers, routers and shards are named and left out, also if they do not answer", async () => {
  const mute = (settings: Record<string, string>, program = ""): ProbedServer => ({
    host: "h",
    found: describeServer("mongod", "::1", { settings, program }),
    probes: { server: "it closed the connection; tlsCa" },
  });
  const alone = member(1, 1);
  const { clusters, unsupported } = discoverServers(definition, [
    { ...alone, probes: { ...alone.probes, server: { hello: [{ isWritablePrimary: true }] } } },
    mute({}),
    mute({}, "/usr/bin/mongos"),
    mute(await read("sharding:\n  clusterRole: shardsvr\nreplication:\n  replSetName: a")),
    member(1, 2, { configsvr: 2 }),
  ]);
  expect(clusters).toEqual([]);
  expect(unsupported.map((says) => /standalone|sharded/.exec(says)?.[0]).join()).toBe(
    "standalone,standalone,sharded,sharded,sharded",
  );
});
