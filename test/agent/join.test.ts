/** A host joins a fleet: a real agent's command line, and a controller's API over real TLS. */
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { FleetIdentity } from "../../controller/access/fleet-identity.ts";
import { type Api, openApi } from "../../controller/api/api-server.ts";
import { neededProgram } from "../../controller/rehearsal/programs.ts";
import { channel } from "../../shared/grpc/channel.ts";
import { Certificates } from "../../shared/identity/certificates.ts";
import { joinedFiles } from "../../shared/identity/own-certificates.ts";
import { silentLogger } from "../../shared/log.ts";
import { AgentClient } from "../../shared/wire/agent-client.ts";

const MAIN = neededProgram("agent/main.ts");
const dir = mkdtempSync(join(tmpdir(), "muster-join-"));
/** A limit against hanging. */
const SOON = { timeout: 60_000, interval: 50 };
const stop = new AbortController();
const served: Api[] = [];
let fleet: FleetIdentity;
let controller: string;

/** A controller without NATS: joining needs none. */
async function fleetOf(name: string) {
  const state = join(dir, name);
  const identity = new FleetIdentity(state);
  await identity.create(name, Date.now());
  const certificates = new Certificates(joinedFiles(state));
  const options = { certificates, fleet: identity, natsServers: [], log: silentLogger(), signal: stop.signal };
  const api = await openApi({ listen: "127.0.0.1:0", ...options });
  served.push(api);
  return { identity, address: api.address };
}

beforeAll(async () => {
  const own = await fleetOf("c1");
  fleet = own.identity;
  controller = own.address;
});
afterAll(async () => {
  stop.abort();
  await Promise.all(served.map(({ closed }) => closed));
  rmSync(dir, { recursive: true, force: true });
});

const about = { kind: "agent", role: null, clusters: null, who: "root" } as const;
const invite = (name: string) => fleet.invite({ ...about, name }, Date.now()).token;

function joinAs(host: string, address: string, token: string, ...flags: string[]) {
  const config = join(dir, `${host}.join.yaml`);
  writeFileSync(config, JSON.stringify({ host, state: join(dir, host) }));
  const args = [MAIN, "--config", config, "join", address, ...flags];
  return execa(process.execPath, args, { input: `${token}\n`, reject: false });
}
/** An agent that needs nothing but to join. It is killed after the test. */
function startAgent(host: string) {
  const config = join(dir, `${host}.yaml`);
  writeFileSync(config, JSON.stringify({ host, state: join(dir, host), listen: "127.0.0.1:0", runner: "detached" }));
  const agent = execa(process.execPath, [MAIN, "--config", config], { reject: false });
  onTestFinished(() => void agent.kill("SIGKILL"));
  return agent;
}
/** Calls the agent as the controller of its fleet would. */
async function hostAt(address: string, name: string, controller = "c1"): Promise<string> {
  const certificates = new Certificates(joinedFiles(join(dir, controller)));
  const client = new AgentClient(...channel(address, { certificates, expected: { kind: "agent", name } }));
  const fence = { journal: "journal-1", epoch: 1, controller: "c1" };
  try {
    return await new Promise((resolve, reject) => {
      client.describe({ fence }, (error, answer) => (answer ? resolve(answer.host) : reject(error)));
    });
  } finally {
    client.close();
  }
}
const certificateOf = (host: string) => joinedFiles(join(dir, host));

test("a host joins with a token from stdin, once", async () => {
  const token = invite("h1");
  const { exitCode, stdout, stderr } = await joinAs("h1", controller, token);
  expect(exitCode, stderr).toBe(0);
  expect(stdout).toContain(`h1 has joined the fleet of ${controller}.`);
  expect(new Certificates(certificateOf("h1")).identity).toMatchObject({ kind: "agent", name: "h1" });
  expect((await joinAs("h1", controller, token)).stderr).toContain("belongs to the fleet");
  const again = await joinAs("h1", controller, token, "--new-authority");
  expect(again).toMatchObject({ exitCode: 1 });
  expect(again.stderr).toContain("used already");
});

test("an address without a port is refused in words", async () => {
  const { exitCode, stderr } = await joinAs("h0", "db-admin", invite("h0"));
  expect(exitCode).toBe(2);
  expect(stderr).toContain("write HOST:PORT");
});

test("a token is refused on another host, and nothing is left there", async () => {
  const { exitCode, stderr } = await joinAs("h3", controller, invite("h2"));
  expect(exitCode).toBe(1);
  expect(stderr).toContain("the token is for agent h2, not for agent h3");
  expect(existsSync(certificateOf("h3").cert)).toBe(false);
});

test("a controller of another fleet is never told the secret", async () => {
  const stranger = await fleetOf("stranger");
  const token = invite("h4");
  const { exitCode, stderr } = await joinAs("h4", stranger.address, token);
  expect(exitCode).toBe(1);
  expect(stderr).toContain("not of the fleet that the token is for");
  // It is still unused.
  expect((await joinAs("h4", controller, token)).exitCode).toBe(0);
});

test("all that `muster host add` printed may come through a pipe", async () => {
  const printed = `On h5, as root, within 15 minutes:\n\n    muster-agent join x:1\n\n    ${invite("h5")}`;
  expect((await joinAs("h5", controller, printed)).exitCode).toBe(0);
});

test("an agent that belongs to no fleet says so and waits; it serves the fleet that its host has joined last", {
  tags: ["long"],
}, async () => {
  const agent = startAgent("h6");
  const ready = once(agent.stdout, "data");
  let log = "";
  agent.stderr.on("data", (bytes) => {
    log += bytes;
  });
  await vi.waitFor(() => expect(log).toContain("muster host add h6"), SOON);
  expect((await joinAs("h6", controller, invite("h6"))).exitCode).toBe(0);
  const { address } = JSON.parse(String(await ready)) as { address: string };
  expect(await hostAt(address, "h6")).toBe("h6");

  const readyAgain = once(agent.stdout, "data");
  const other = await fleetOf("successor");
  const token = other.identity.invite({ ...about, name: "h6" }, Date.now()).token;
  expect((await joinAs("h6", other.address, token, "--new-authority")).exitCode).toBe(0);
  const { address: next } = JSON.parse(String(await readyAgain)) as { address: string };
  expect(await hostAt(next, "h6", "successor")).toBe("h6");
});
