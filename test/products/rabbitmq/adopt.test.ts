/** What agents find of RabbitMQ, and what a discovery makes of it. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { findOptions } from "../../../agent/servers/found-options.ts";
import type { FoundServer } from "../../../shared/state/found-server.ts";
import { loadBundled } from "../../simulation/products/model.ts";
import { describeServer, discoverServers, type ProbedServer } from "../../support/found-servers.ts";
import { describeUnit, inspect } from "../../support/inspected-host.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";

const definition = loadBundled("rabbitmq");

async function read(files: Record<string, string>, given = {}) {
  const prefix = createTemporaryFolder();
  mkdirSync(join(prefix, "etc/rabbitmq/conf.d"), { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(prefix, "etc/rabbitmq", name), text);
  return inspect("rabbitmq/find", describeUnit(["/bin/true"]), { prefix, ...given });
}

test.each([
  [{}, "5672", "25672"],
  [{ "advanced.config": "[{rabbit, []}, {rabbitmq_mqtt, [{tcp_listeners, [1883]}]}]." }, "5672", "25672"],
  [{ "rabbitmq.conf": "listeners.tcp.a = 1", "conf.d/9.conf": "listeners.tcp.a = 2" }, "2", "25672"],
  [{ "rabbitmq-env.conf": "NODE_PORT=5673" }, "5673", "25673"],
  [{ "rabbitmq-env.conf": "echo x\nRABBITMQ_DIST_PORT=7" }, "5672", "7"],
  [{ "rabbitmq.conf": "listeners.tcp = none\r\nlisteners.ssl.default = 5671 # TLS\r\n" }, "5671", "25672"],
  [
    { "rabbitmq.conf": "listeners.tcp.a = fd00::1:5000", "conf.d/9.conf": "listeners.tcp.b=10.0.0.1:5001" },
    "5000 5001",
    "25672",
  ],
  [
    { "rabbitmq.conf": "# listeners.tcp.a = 1\nmqtt.listeners.tcp.1 = 2\ndistribution.listener.port_range.min = 3" },
    "5672",
    "3",
  ],
  [
    {
      "advanced.config":
        '[{rabbit, [{tcp_listeners,\n [{"10.0.0.1", 5000}, {{10,0,0,2}, 5001}]} % {ssl_listeners, [1]}\n]}].',
    },
    "5000 5001",
    "25672",
  ],
])("the ports are read from %j", async (files, ports, distribution) => {
  expect(await read(files)).toMatchObject({ ports, distribution });
});

test("a variable of the process wins over rabbitmq-env.conf, and neither a cookie nor a password is printed", async () => {
  const files = {
    "rabbitmq-env.conf": "NODENAME=a@h\nMNESIA_BASE=/srv/a\nRABBITMQ_ERLANG_COOKIE=private",
    "rabbitmq.conf": "default_pass = private\nlog.dir = /srv/log",
  };
  expect(await read(files)).toMatchObject({ name: "a@h", data: "/srv/a", logs: "/srv/log" });
  expect(await read(files, { givenName: "b@h", givenData: "/srv/b" })).toMatchObject({ name: "b@h", data: "/srv/b" });
  expect(JSON.stringify(await read(files))).not.toContain("private");
});

const find = (more: Partial<FoundServer>) =>
  findOptions(definition, { node: describeServer("node", "10.0.0.1", more) }, {}, {}, () => true);

test("a node that is starting gets no other port for AMQP, and the default stays where it is one of several", () => {
  const settings = { ports: "5000 5671", distribution: "25672" };
  expect(find({ settings, ports: [5671, 15672, 25672] })).not.toHaveProperty("port");
  expect(find({ settings, ports: [5000, 25672] })).toMatchObject({ port: 5000, clusterAddress: "10.0.0.1" });
  expect(find({ settings: { ports: "5000 5672" }, ports: [5000, 5672] }).port).toBe(5672);
});

test("the package's wrapper is used only for the package's user and home", () => {
  const findCtl = (user: string, cookieHome: string) => find({ user, settings: { cookieHome } }).ctl;
  expect(findCtl("rabbitmq", "/var/lib/rabbitmq")).toBe("/usr/sbin/rabbitmqctl");
  expect(findCtl("rabbitmq", "/srv/bus")).toBe("/opt/own/bin/rabbitmqctl");
  expect(findCtl("bus", "/var/lib/rabbitmq")).toBe("/opt/own/bin/rabbitmqctl");
});

const node = (host: string, name: string, members: string[]): ProbedServer => ({
  host,
  found: describeServer("node", "::1", { unit: name.replace(/@.*/, ""), settings: { name } }),
  probes: { unit: { loaded: "loaded" }, cluster: { appRunning: true, members, running_nodes: members } },
});

test("clusters are told apart by their members, and a member without an agent is named", () => {
  const { clusters, problems } = discoverServers(definition, [
    ...["a", "b"].flatMap((prefix) =>
      ["h1", "h2"].map((host) => node(host, `${prefix}@${host}`, [`${prefix}@h1`, `${prefix}@h2`])),
    ),
    ...["h3", "h4"].map((host) => node(host, "rabbit@localhost", ["rabbit@localhost"])),
    node("h5", "c@10.0.0.5", ["c@10.0.0.5", "c@10.0.0.6"]),
  ]);
  expect(clusters.map(({ nodes }) => nodes.map(({ member }) => member).join())).toEqual([
    "a@h1,a@h2",
    "b@h1,b@h2",
    "rabbit@localhost",
    "rabbit@localhost",
    "c@10.0.0.5",
  ]);
  expect(problems).toEqual([expect.stringContaining("c@10.0.0.6 is a member")]);
});
