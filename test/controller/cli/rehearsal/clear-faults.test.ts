import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { expect, onTestFinished, test } from "vitest";
import type { Terminal } from "../../../../controller/cli/context/terminal.ts";
import { clearFaults, listRepairs } from "../../../../controller/cli/rehearsal/clear-faults.ts";
import { giveFaults } from "../../../../controller/cli/rehearsal/give-faults.ts";
import {
  definitionFile,
  writeRehearsedDefinition,
} from "../../../../controller/rehearsal/simulator/any-product/rehearsed-definition.ts";
import { simulator } from "../../../../controller/rehearsal/simulator/any-product/start.ts";
import { FENCE_AGENT, installHostCommands } from "../../../../controller/rehearsal/simulator/calls/host-commands.ts";
import { createStarter } from "../../../../controller/rehearsal/simulator/shell.ts";
import { faultText } from "../../../../controller/rehearsal/simulator/world/faults.ts";
import { listHostFaults, readFaults, recordFaults } from "../../../../controller/rehearsal/staged-faults.ts";
import { readCluster } from "../../../../shared/cluster/load-cluster.ts";
import { BUNDLED_PRODUCTS } from "../../../../shared/config/parts.ts";
import { SIMULATED_COMMANDS } from "../../../../shared/config/patching.ts";
import { loadDefinition } from "../../../../shared/definition/load-definition.ts";
import { BOOT_ID_FILE } from "../../../../shared/proc-stat.ts";

const definition = loadDefinition(join(BUNDLED_PRODUCTS, "etcd/product.yaml"));
const nodes = Object.fromEntries(["a", "b", "c"].map((name) => [name, { roles: ["member"], member: name }]));
const text = JSON.stringify({ cluster: "lab", product: "etcd", nodes });
const { cluster } = readCluster("lab.json", text, new Map([["etcd", definition]]));

/** The generic simulator with its scripts, and without daemons. */
async function simulate(faults: readonly string[], ofHosts: readonly string[] = []) {
  const dir = mkdtempSync(join(tmpdir(), "muster-test-"));
  const worldDir = join(dir, "world");
  await writeRehearsedDefinition(definition, dir);
  const located = Object.entries(nodes).map(([name, node]) => [name, { ...node, address: "127.0.0.1" }]);
  const config = {
    cluster: "lab",
    dir: worldDir,
    nodes: Object.fromEntries(located),
    faults,
    definition: definitionFile(dir, "etcd"),
  };
  const running = await createStarter(simulator)({ ...config, speed: 1, seed: 1, start: "up", boundNodes: {} });
  onTestFinished(async () => {
    await running.stop();
    rmSync(dir, { recursive: true });
  });
  for (const node of Object.keys(nodes)) installHostCommands(worldDir, node, listHostFaults(ofHosts, [node]));
  recordFaults({ dir, worldDir }, cluster, [...faults, ...ofHosts]);
  const pathOn = (node: string, path: string) => join(worldDir, "hosts", node, path);
  return {
    dir,
    pathOn,
    listSet: () => running.world().faults.map(faultText),
    readBoot: (node: string) => readFileSync(pathOn(node, BOOT_ID_FILE), "utf8"),
  };
}

const clear = (dir: string, ...named: string[]) => change(clearFaults, dir, named);
const give = (dir: string, ...named: string[]) => change(giveFaults, dir, named);

async function change(command: typeof clearFaults, dir: string, named: string[]): Promise<unknown> {
  const printed: string[] = [];
  const terminal = { out: (line: string): void => void printed.push(line) } as Terminal;
  const settings = { controller: `unix:${dir}/controller.sock`, output: "json", tls: undefined } as const;
  await command({ terminal, settings }, named);
  return JSON.parse(printed.join(""));
}

test("clears only the named fault, and the others keep their keys", async () => {
  const { dir, listSet } = await simulate(["a:silent", "*:command-fails"]);
  await expect(clear(dir, "a:silent", "b:silent")).rejects.toThrow('"b:silent" is not a fault of this rehearsal');
  await expect(clear(join(dir, "world"), "all")).rejects.toThrow("no rehearsal of yours runs at");
  expect(await clear(dir, "a:silent")).toEqual({ cleared: ["a:silent"], active: ["*:command-fails"] });
  expect(listSet()).toEqual(["*:command-fails"]);
  expect(listRepairs(readFaults(dir))).toMatchObject([
    { key: "c2", command: "muster rehearse --clear '*:command-fails'" },
  ]);
  expect(await clear(dir, "all")).toEqual({ cleared: ["*:command-fails"], active: [] });
  expect(listSet()).toEqual([]);
});

test("a fault is given, cleared and given again; a wrong one gives none", async () => {
  const { dir, listSet, pathOn } = await simulate([]);
  const runTask = () => execa(pathOn("b", join(SIMULATED_COMMANDS, "task")), ["task.note"]);
  await expect(give(dir, "a:silent", "z:silent")).rejects.toThrow('"z:silent" is not a fault');
  await expect(give(dir, "a:site-check-fails")).rejects.toThrow("has no site check");
  expect(listSet()).toEqual([]);
  const active = ["a:silent", "b:task-fails"];
  for (const _ of [1, 2]) {
    expect(await give(dir, ...active)).toMatchObject({ active });
    expect(listSet()).toEqual(["a:silent"]);
    await expect(runTask()).rejects.toThrow("fails");
    expect(await clear(dir, "all")).toEqual({ cleared: active, active: [] });
    await runTask();
  }
});

test("a dead host boots, a held reboot happens, and no other host reboots", async () => {
  const { dir, pathOn, readBoot, listSet } = await simulate(["a:dead-host"], ["*:never-reboots", "c:bmc-refuses"]);
  const before = new Map(Object.keys(nodes).map((node) => [node, readBoot(node)]));
  const listBooted = () => Object.keys(nodes).filter((node) => readBoot(node) !== before.get(node));
  const askPower = () => execa(pathOn("c", FENCE_AGENT), { input: "action=status\n" });
  await execa(pathOn("b", join(SIMULATED_COMMANDS, "reboot")));
  expect(listBooted()).toEqual([]);
  await clear(dir, "*:never-reboots");
  expect(listBooted()).toEqual(["b"]);
  await expect(askPower()).rejects.toThrow("the login is refused");
  await clear(dir, "all");
  expect(listBooted()).toEqual(["a", "b"]);
  expect(listSet()).toEqual([]);
  expect((await askPower()).stdout).toBe("Status: ON");
});
