/** What agents find of Redis and Sentinel, and what a discovery makes of it. */
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { NodeRef } from "../../../agent/node-ref.ts";
import { optionsHere } from "../../../agent/options-here.ts";
import { findOptions } from "../../../agent/servers/found-options.ts";
import type { HostServers } from "../../../agent/servers/host-servers.ts";
import { ProbeError } from "../../../shared/state/failure-code.ts";
import { loadBundled } from "../../simulation/products/model.ts";
import { describeServer, discoverServers, type ProbedServer } from "../../support/found-servers.ts";
import { describeUnit, inspect } from "../../support/inspected-host.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";

const definition = loadBundled("redis");

function write(text: string, name = "redis.conf"): string {
  const file = join(createTemporaryFolder(), name);
  writeFileSync(file, text);
  return file;
}
async function read(text: string, flags = {}): Promise<Record<string, string>> {
  const inputs = { config: write(text), ...flags };
  const found = await inspect("redis/find", describeUnit(["/bin/true"]), inputs);
  return Object.fromEntries(Object.entries({ ...inputs, ...found }).filter(([, value]) => value !== ""));
}
const find = async (text: string, ports: number[], stated = {}, server = "server") => {
  const found = describeServer(server, "fd00::5", { settings: await read(text), ports, running: ports.length > 0 });
  return findOptions(definition, { [server]: found }, stated, {}, () => true);
};

test("ports, folders and masters are read through includes, and no password is printed", async () => {
  const included = write('PORT "7000"\r\nrequirepass "private"\r\nsentinel auth-pass shop private\r\n');
  const settings = await read(
    `port 1\ndir /var\nlogfile tmp/a.log\ninclude ${included}\nSentinel Monitor shop ::1 7000 2`,
  );
  expect(settings).toMatchObject({ port: "7000", dir: "/var", logs: "/var/tmp", masters: "shop", loginFile: included });
  expect(JSON.stringify(settings)).not.toContain("private");
  expect((await read("port 1\ninclude /gone.conf", { portFlag: "2" })).port).toBe("2");
  expect(await read("", { config: "" })).toEqual({ port: "6379" });
});

test("the port is the one in the file once the server listens there, and with tlsCa the one for TLS", async () => {
  const both = "port 7000\ntls-port 7001";
  expect(await find(both, [7000, 7001])).toMatchObject({ serverPort: 7000, address: "fd00::5", user: "owner" });
  expect((await find(both, [7000, 7001], { tlsCa: "/ca.pem" })).serverPort).toBe(7001);
  expect(await find(both, [7001])).not.toHaveProperty("serverPort");
  expect((await find(both, [])).serverPort).toBe(7000);
  expect((await find("port 0\ntls-port 7001", [7001])).serverPort).toBe(7001);
});

test("of several masters none is guessed", async () => {
  const findName = async (names: string[], stated = {}) =>
    (await find(names.map((name) => `sentinel monitor ${name} h1 6379 2\n`).join(""), [26379], stated, "sentinel"))
      .masterName;
  expect(await findName(["a"])).toBe("a");
  expect(await findName(["a", "b"])).toBeUndefined();
  expect(await findName(["a", "mymaster"])).toBe("mymaster");
  expect(await findName(["a", "b"], { masterName: "b" })).toBe("b");
});

test("a Sentinel of another user does not choose the file that the server's user rewrites", () => {
  const sentinel = describeServer("sentinel", "::1", { settings: { config: "/etc/other.conf" } });
  const findFile = (user: string) =>
    findOptions(definition, { sentinel, server: describeServer("server", "::1", { user }) }, {}, {}, () => true);
  expect(findFile("owner").sentinelConfig).toBe("/etc/other.conf");
  expect(findFile("root")).not.toHaveProperty("sentinelConfig");
});

test("a unit with a name of the site's own needs a pin, or the agent's word that the server ran in it", () => {
  const resolve = (unit: string, isSeen: boolean, pins = {}) => {
    const node = { product: "redis", roles: ["server"], keys: { port: null }, options: { unit } } as unknown as NodeRef;
    const servers = { findOptions: () => ({}), hasSeen: () => isSeen } as unknown as HostServers;
    return optionsHere(node, definition, { pinnedOptions: { redis: pins }, servers }).unit;
  };
  expect(() => resolve("ssh", false)).toThrow("has not seen Redis run in that unit");
  expect(resolve("carts", true)).toBe("carts");
  expect(resolve("carts", false, { unit: "carts" })).toBe("carts");
  expect(resolve("redis_7000", false)).toBe("redis_7000");
});

const server = async (n: number, port: number, more = "", failure = ""): Promise<ProbedServer> => ({
  host: `h${n}`,
  found: describeServer("server", `10.0.0.${n}`, {
    unit: `s${port}`,
    ports: [port],
    settings: await read(`port ${port}\n${more}`),
  }),
  probes: { server: failure ? new ProbeError(failure, "login-required") : { address: `10.0.0.${n}`, cluster: false } },
});
async function sentinel(n: number, name: string, port: number, more = "", failure = ""): Promise<ProbedServer> {
  const known = `sentinel monitor ${name} 10.0.0.1 ${port} 1\nsentinel known-replica ${name} 10.0.0.2 ${port}`;
  const settings = await read(`port ${port + 20000}\n${known}\n${more}`);
  return {
    host: `h${n}`,
    found: describeServer("sentinel", `10.0.0.${n}`, { unit: `w${port}`, ports: [port + 20000], settings }),
    probes: { sentinel: failure ? new ProbeError(failure, "login-required") : { monitored: [name] } },
  };
}

test("two clusters on the same hosts stay apart, and a host without Sentinel learns where one is", async () => {
  const { clusters, problems, unsupported } = discoverServers(
    definition,
    await Promise.all([
      ...[7000, 7001].flatMap((port) => [server(1, port), server(2, port)]),
      ...[sentinel(2, "a", 7000), sentinel(3, "b", 7001)],
      ...[server(3, 7002, "requirepass x", "NOAUTH"), server(4, 7003, "cluster-enabled yes", "NOAUTH")],
    ]),
  );
  expect(problems).toEqual([]);
  expect(clusters.map(({ name, nodes }) => [name, ...nodes.map(({ host, roles }) => `${host} ${roles}`)])).toEqual([
    ["a", "h1 server", "h2 server,sentinel"],
    ["b", "h1 server", "h2 server", "h3 sentinel"],
  ]);
  expect(clusters.map(({ nodes }) => nodes[0]?.options)).toEqual([
    { unit: "s7000", masterName: "a", sentinelHosts: "10.0.0.2", sentinelPort: 27000 },
    { unit: "s7001", masterName: "b", sentinelHosts: "10.0.0.3", sentinelPort: 27001 },
  ]);
  expect(unsupported).toEqual([expect.stringMatching(/^h3: .*no Sentinel/), expect.stringMatching(/^h4: .*Cluster/)]);
});

const listSupplies = async (settings: string) =>
  discoverServers(definition, [
    await server(1, 7000, settings, "NOAUTH"),
    await sentinel(2, "a", 7000, settings, "NOAUTH"),
  ]).supplies;

test.each(['"a b#c"', "'a b#c'"])("the printed command copies the password %s", async (written) => {
  const supplies = await listSupplies(`requirepass old\nrequirepass ${written}\r\n`);
  const copy = /-- (sed .*) >\/etc\/muster\/redis.password\)$/.exec(supplies[0]?.command ?? "")?.[1] ?? "";
  expect(execFileSync("sh", ["-c", copy], { encoding: "utf8" })).toBe("a b#c\n");
  expect(supplies.find(({ hosts, agentYaml }) => agentYaml && hosts[0] === "h1")?.agentYaml).toMatch(
    /masterName: a\n.*sentinelPasswordFile: .*sentinelHosts: 10.0.0.2\n.*passwordFile: /s,
  );
});

test("without requirepass a user is added, and a file with an odd name reaches no shell", async () => {
  expect((await listSupplies("user default off"))[0]?.command).toMatch(
    /-h 10.0.0.1 -p 7000 .*ACL SETUSER muster .*REWRITE$/,
  );
  const odd = await listSupplies(`include ${write("requirepass x", "a;id")}`);
  expect(odd[0]?.command).toContain("ACL SETUSER");
  expect(JSON.stringify(odd)).not.toContain("a;id");
});
