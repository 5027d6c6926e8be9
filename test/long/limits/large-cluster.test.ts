/** Clusters of 5,000 nodes with the real command line, controller, agents and NATS, each within a heap of 512 MB. */
import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { execa } from "execa";
import { expect, onTestFinished, test, vi } from "vitest";
import { stringify } from "yaml";
import { startDaemon } from "../../../controller/rehearsal/daemon.ts";
import { startNatsServer } from "../../../controller/rehearsal/nats-server.ts";
import { BUNDLED_PRODUCTS } from "../../../shared/config/parts.ts";
import { createLogger } from "../../../shared/log.ts";

const NODES = 5000;
const SLOW = { timeout: 600_000 };
const withHeap = (main: string): string[] => [
  "--max-old-space-size=512",
  fileURLToPath(new URL(`../../../${main}`, import.meta.url)),
];
const nameNode = (i: number): string => `node-${i}.rack-${i % 97}.example.com`;
const listNodes = (write: (i: number) => object): object =>
  Object.fromEntries(Array.from({ length: NODES }, (_, i) => [nameNode(i), write(i)]));

/** Only the hub has an agent and is stopped. Its command fails, so that the run is open when its controller is killed. */
const LAMPS = `
product: lamps
title: Lamps
source: made up
roles: { hub: { title: Hub, min: 1 }, lamp: { title: Lamp } }
actions:
  on: { run: [/usr/bin/false], goal: lit }
  off: { run: [/usr/bin/false], goal: dark }
probes:
  light: { file: /dev/null, within: 40s }
conditions:
  lit: { says: it shines, all: [{ that: light.exists, says: '"shines"', else: '"is dark"' }] }
  dark: { says: it is dark, all: [{ that: "!light.exists", says: '"is dark"', else: '"shines"' }] }
procedures:
  stop:
    phases:
      - { phase: Hub, on: { roles: [hub] }, do: off, within: 5s, why: first }
  start:
    phases: [{ phase: All, on: all, do: on, within: 5m, why: any order }]
`;

/** Only `running` have an agent. Every address is a socket in the test's folder. */
async function startFleet(declared: readonly string[], running: readonly string[], signal: AbortSignal) {
  const dir = mkdtempSync(join(tmpdir(), "mu"));
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }), SLOW.timeout);
  const save = (name: string, content: string | object): string => {
    mkdirSync(dirname(join(dir, name)), { recursive: true });
    writeFileSync(join(dir, name), typeof content === "string" ? content : stringify(content));
    return join(dir, name);
  };
  const start = async (name: string, argv: string[]) => {
    const daemon = await startDaemon({ name, argv, dir, logName: name, signal });
    onTestFinished(() => daemon.kill());
    return daemon;
  };
  const nats = await startNatsServer({ dir: join(dir, "nats"), log: createLogger("silent", {}), signal });
  onTestFinished(() => nats.stop());
  save("products/lamps/product.yaml", LAMPS);
  const common = (name: string) => ({
    state: join(dir, name),
    listen: `unix:${dir}/${name}.s`,
    nats: { servers: [nats.url], tls: false },
    products: [BUNDLED_PRODUCTS, join(dir, "products")],
    rehearsal: {},
  });
  const addresses = Object.fromEntries(declared.map((host) => [host, common(host).listen]));
  const config = save("c.yaml", {
    ...common("c"),
    socket: join(dir, "c.s"),
    http: false,
    clusters: join(dir, "none"),
    agents: { addresses },
  });
  const muster = async (exit: number, ...args: string[]): Promise<string> => {
    const argv = [...withHeap("controller/cli/main.ts"), ...args, "--controller", common("c").listen];
    const ran = await execa(process.execPath, argv, { reject: false, all: true, stdin: "ignore" });
    expect(ran.exitCode, ran.all.slice(-2000) + readFileSync(join(dir, "c.log"), "utf8").slice(-2000)).toBe(exit);
    return ran.all;
  };
  const startController = () => start("c", [...withHeap("controller/main.ts"), "--config", config]);
  const controller = await startController();
  const configs = running.map((host) => save(`${host}.yaml`, { ...common(host), host, runner: "detached" }));
  await start("agents", [...withHeap("test/bench/agents.ts"), join(dir, "addresses"), ...configs]);
  await vi.waitFor(async () => expect(await muster(0, "hosts")).toContain(running.at(-1)), {
    timeout: 60_000,
    interval: 1000,
  });
  const restart = async (): Promise<void> => {
    await controller.kill();
    await startController();
  };
  return { dir, save, muster, restart };
}

test(
  "5,000 hosts are planned, applied and known after a restart, and an agent of another spelling is named",
  SLOW,
  async ({ signal }) => {
    const hosts = Array.from({ length: NODES }, (_, i) => `h${i}`);
    const { save, muster, restart } = await startFleet(hosts, ["H7"], signal);
    const nodes = listNodes((i) => ({
      roles: [["coordinator", "engine", "engine"][i] ?? "query-engine"],
      host: hosts[i],
      id: createHash("sha256").update(String(i)).digest("hex"),
      port: 3306,
      member: nameNode(i),
    }));
    const file = save("bi.yaml", { cluster: "bi", product: "atscale", nodes });
    expect(await muster(0, "plan", "restart", "-f", file, "--leader", "node-1", "-o", "json")).toContain(
      nameNode(NODES - 1),
    );
    const near = /no agent reports as h7, but as \\?"H7/;
    expect(await muster(0, "apply", "-f", file)).toMatch(near);
    expect(await muster(3, "plan", "stop", "bi", "-o", "json")).toMatch(near);
    await restart();
    expect(await muster(0, "status", "bi", "-o", "json")).toContain(nameNode(NODES - 1));
  },
);

test("a run of 5,000 nodes is journalled, and the next controller takes it over", SLOW, async ({ signal }) => {
  const hosts = Array.from({ length: 20 }, (_, i) => `h${i}`);
  const { dir, save, muster, restart } = await startFleet(["hub", ...hosts], ["hub"], signal);
  const nodes = listNodes((i) => ({
    roles: [i === 0 ? "hub" : "lamp"],
    host: i === 0 ? "hub" : hosts[i % hosts.length],
    id: `N${i}`,
  }));
  await muster(0, "apply", "-f", save("hall.yaml", { cluster: "hall", product: "lamps", nodes }));
  await muster(5, "stop", "hall", "--yes");
  expect(readFileSync(join(dir, "c/journal/hall.1.jsonl"), "utf8").slice(0, 300)).toContain('"packed"');
  await restart();
  expect(await muster(0, "runs", "hall")).toMatch(/hall\.1.*paused/i);
  await muster(0, "audit", "verify");
});
