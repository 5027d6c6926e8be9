/** Servers that come back with lower resource limits. test/lab/etcd/limits.test.ts has real ones. */
import { expect, test } from "vitest";
import { readDefinition } from "../../../../../shared/definition/load-definition.ts";
import type { ProcessLimits } from "../../../../../shared/state/process-limits.ts";
import { ScriptedHosts, scriptScene } from "../../../../simulation/cases/scripted.ts";
import { buildProcess } from "../../../../support/process-limits.ts";

const definition = readDefinition(
  "product.yaml",
  `
product: toy
title: Toy
source: made for tests
roles: { main: { title: Main } }
actions:
  start: { run: [/bin/start], goal: up }
  stop: { run: [/bin/stop], goal: stopped }
probes:
  unit: { unit: toy }
  loaded: { replaced: { pids: "100" } }
conditions:
  up: { says: up, all: [{ that: unit.active == "active" }] }
  stopped: { says: stopped, all: [{ that: unit.active == "inactive" }] }
procedures:
  stop: { phases: [&stop { phase: Stop, on: all, do: stop, why: made for tests }] }
  start: { phases: [&start { phase: Start, on: all, do: start, why: made for tests }] }
  restart: { parts: [stop, start] }
  roll: { each: { on: all }, phases: [*stop, *start] }
`,
);

const LOWER = [buildProcess({ nofile: 1024, memlock: 65_536 })];
const CHANGES = "(max open files of db fell from 65536 to 1024; max locked memory of db fell from unlimited to 64 KiB)";
const REPORT = `LOWER LIMITS THAN BEFORE: n1 ${CHANGES}. Unless that is intended, set LimitNOFILE=, LimitMEMLOCK= in`;

/** Only the limits of n1 change. An older agent reports none. */
class Servers extends ScriptedHosts {
  now: ProcessLimits[] | undefined = [buildProcess()];
  next: ProcessLimits[] | undefined = LOWER;
  broken = "";

  async act(action: string, node: string): Promise<number> {
    if (node === this.broken) return 1;
    this.units[node] = action === "start" ? "active" : "inactive";
    if (action === "start" && node === "n1") this.now = this.next;
    return 0;
  }

  protected show(_probe: string, node: string): unknown {
    const limits = node === "n1" ? this.now : [buildProcess()];
    return this.isUp(node) ? { programs: [], settings: [], ...(limits && { limits }) } : undefined;
  }
}

function createScene(changes: Partial<Servers> = {}) {
  const { fleet, hosts } = scriptScene(definition, Servers);
  Object.assign(hosts, changes);
  const run = async (verb: string): Promise<string> => {
    await fleet.start(verb, {}, "abort");
    await fleet.settled();
    return fleet.sentence;
  };
  return { fleet, hosts, run };
}

test.each(["restart", "roll"])("a %s names before, after and the remedy, once", async (verb) => {
  const { run } = createScene();
  expect(await run(verb)).toContain(REPORT);
  expect(await run(verb)).not.toMatch(/limits/i);
});

test("a start compares with what the first stop found, also under a new controller", async () => {
  const { fleet, run } = createScene();
  expect(await run("stop")).not.toMatch(/limits/i);
  await run("stop");
  fleet.crash();
  fleet.takeOver();
  await fleet.pass(10_000);
  expect(await run("start")).toContain(REPORT);
  expect(fleet.readClusterRecord().limits).toEqual({});
});

test("a return compares a node that its host has started at boot", async () => {
  const { fleet, hosts } = createScene();
  await fleet.runOnHost("drain", "n1");
  await hosts.act("start", "n1");
  await fleet.runOnHost("return", "n1");
  expect(fleet.sentence).toContain(REPORT);
});

test("an aborted roll reports the nodes that it has restarted", async () => {
  const verdict = await createScene({ broken: "n2", tookMs: 30_000 }).run("roll");
  expect(verdict).toMatch(/^Aborted/);
  expect(verdict).toContain(REPORT);
});

test("a short-lived helper is not compared", async () => {
  const withHelper = (nofile: number) => [buildProcess(), buildProcess({ nofile }, { name: "check", isRecent: true })];
  expect(await createScene({ now: withHelper(8192), next: withHelper(1024) }).run("roll")).not.toMatch(/limits/i);
});

test.each([
  [{ now: undefined }, "its agent did not report them before the stop"],
  [{ next: undefined }, "its agent does not report them"],
])("with an older agent the verdict says that nothing was compared: %o", async (changes, why) => {
  expect(await createScene(changes).run("restart")).toContain(`Resource limits were not compared: n1 (${why})`);
});
