/**
 * Joining the group of nats-servers would be a way past all permissions: a server's messages are not checked. Two real servers with the
 * configuration that Muster installs, and one that an attacker sets up with a host's certificate.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { findNatsServer } from "../../controller/rehearsal/find-nats-server.ts";
import { formatGroupSettings } from "../../controller/runtime/replication/local-nats.ts";
import { freePorts } from "../support/nats.ts";
import { PATIENTLY, TestFleet } from "./fleet.ts";

/** A controller is named after its host, and the routes lead there. */
const HOST = "localhost";
let fleet: TestFleet;
let ports: number[];
const servers: ChildProcess[] = [];

beforeAll(async () => {
  fleet = await TestFleet.create(["h1"]);
  await fleet.enrol("controller", HOST);
  ports = await freePorts(4);
});
afterAll(async () => {
  for (const server of servers) server.kill("SIGKILL");
  await fleet?.remove();
});

const routes = () => ports.slice(0, 3).map((port) => `nats://${HOST}:${port}`);
const logOf = (name: string) => readFileSync(join(fleet.dir, `${name}.log`), "utf8");

async function start(name: string, settings: string): Promise<void> {
  const config = join(fleet.dir, `${name}.conf`);
  writeFileSync(config, settings);
  const log = openSync(join(fleet.dir, `${name}.log`), "w");
  servers.push(spawn(findNatsServer(), ["-c", config, "-D"], { stdio: ["ignore", log, log] }));
  closeSync(log);
  await vi.waitFor(() => expect(logOf(name)).toContain("Listening for route connections"), PATIENTLY);
}

/** The installed file with the settings of a group. */
function installed(name: string, port: number | undefined): string {
  const group = { generation: 1, id: "0", controllers: [HOST, HOST, HOST] };
  return (fleet.natsSettings(HOST) + formatGroupSettings(name, group, fleet.certificateOf(HOST)))
    .replace(`${name}:6222`, `${HOST}:${port}`)
    .replace(/routes: .*/, `routes: ${JSON.stringify(routes())}`)
    .replace("0.0.0.0:6222", `127.0.0.1:${port}`)
    .replace(/^listen: .*/m, "listen: 127.0.0.1:-1")
    .replace(join(fleet.dir, "jetstream"), join(fleet.dir, name))
    .replace(join(fleet.dir, "nats.pid"), join(fleet.dir, `${name}.pid`));
}

test("controllers' servers join each other, and a host's does not", async () => {
  writeFileSync(join(fleet.dir, "users.conf"), "");
  await start("n1", `${installed("n1", ports[0])}\nhttp: "127.0.0.1:${ports[3]}"`);
  await start("n2", installed("n2", ports[1]));
  const { ca, cert, key } = fleet.certificateOf("h1");
  const tls = `tls { cert_file: "${cert}", key_file: "${key}", ca_file: "${ca}" }`;
  const attack = `cluster { name: muster-0, listen: "127.0.0.1:${ports[2]}", routes: ["${routes()[0]}"], ${tls} }`;
  await start("attacker", `server_name: attacker\nlisten: 127.0.0.1:-1\n${attack}`);
  await vi.waitFor(() => expect(logOf("n1")).toContain("authentication error"), PATIENTLY);
  await vi.waitFor(async () => {
    const joined = (await (await fetch(`http://127.0.0.1:${ports[3]}/routez`)).json()) as {
      routes: { remote_id: string }[];
    };
    expect(new Set(joined.routes.map(({ remote_id }) => remote_id))).toEqual(
      new Set([/ID: +(\w+)/.exec(logOf("n2"))?.[1]]),
    );
  }, PATIENTLY);
});
