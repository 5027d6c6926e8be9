/** What a roll takes and achieves, on members that load limits as PostgreSQL does. test/lab/patroni/restarts.test.ts has real ones. */
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import type { PlanOptions } from "../../../controller/cluster/plan/plan-types.ts";
import { BUNDLED_PRODUCTS } from "../../../shared/config/parts.ts";
import { loadDefinition } from "../../../shared/definition/load-definition.ts";
import type { ProcessActivity } from "../../../shared/state/process-activity.ts";
import { Fleet } from "../../simulation/cases/fleet.ts";
import { ScriptedHosts } from "../../simulation/cases/scripted.ts";
import { describeErrors } from "../../simulation/products/model.ts";
import { countStepCost } from "../../simulation/step-cost.ts";

const definition = loadDefinition(join(BUNDLED_PRODUCTS, "patroni/product.yaml"));

const NAMES = ["max_connections", "max_worker_processes"] as const;
type Limits = Record<(typeof NAMES)[number], number>;
const USUAL: Limits = { max_connections: 100, max_worker_processes: 8 };
const REPLAY_MS = 8_000;

class Members extends ScriptedHosts {
  leader = "n1";
  configured = USUAL;
  installed = 150_017;
  sinceCheckpoint = 0;
  /** The processes that outlive the leader's unit. */
  left: readonly Partial<ProcessActivity>[] = [];
  samples = 0;
  /** Members on which a library was replaced; and those whose agent cannot tell. */
  readonly replaced = new Set<string>();
  readonly hidden = new Set<string>();
  /** Replicas that met a higher limit in the WAL than their own. */
  readonly stuck: string[] = [];
  readonly running = new Map(this.names.map((name) => [name, { ...USUAL, version: this.installed }]));
  readonly #control = new Map(this.names.map((name) => [name, USUAL]));

  protected async act(action: string, node: string): Promise<number> {
    if (action === "take-checkpoint") this.sinceCheckpoint = 0;
    else if (action === "hand-over") this.leader = this.names.find((name) => name !== node) ?? "";
    else if (action === "stop") this.units[node] = "inactive";
    else this.#startPostgres(node);
    if (action === "start") this.replaced.delete(node);
    return 0;
  }

  #startPostgres(node: string): void {
    this.units[node] = "active";
    const floor = node === this.leader ? undefined : this.#control.get(node);
    const entries = NAMES.map((name) => [name, Math.max(this.configured[name], floor?.[name] ?? 0)]);
    const limits = Object.fromEntries(entries) as Limits;
    this.running.set(node, { ...limits, version: this.installed });
    if (node !== this.leader) return;
    this.stuck.push(...this.up().filter((one) => NAMES.some((name) => this.#read(one)[name] < limits[name])));
    void this.clock.sleep(REPLAY_MS).then(() => this.names.map((name) => this.#control.set(name, limits)));
  }

  #read = (node: string) => this.running.get(node) ?? { ...USUAL, version: 0 };

  #showLeft(probe: string): unknown {
    const usual = {
      name: "postgres",
      parent: 1,
      unit: "patroni.service",
      titles: [],
      state: "sleeping",
      ageSeconds: 40,
    };
    const processes = this.left.map((one) => ({ ...usual, contains: { backgroundWriter: false }, ...one }));
    if (probe === "processes") return { processes };
    this.samples += 1;
    return { ...describeErrors([]), activity: { processes, count: processes.length } };
  }

  protected show(probe: string, node: string): unknown {
    const isUp = this.isUp(node);
    if (probe === "ports") return this.ports(node, 8008, 5432);
    if (!isUp && node === this.leader && ["processes", "errors"].includes(probe)) return this.#showLeft(probe);
    if (probe === "servers" || probe === "processes") return { processes: [] };
    if (!isUp) return undefined;
    const now = this.#read(node);
    const pending_restart = NAMES.some((name) => now[name] !== this.configured[name]);
    const describe = (name: string) => ({
      ...{ name, host: name, state: "running", timeline: 1, lag: 0 },
      role: name === this.leader ? "leader" : "replica",
    });
    const patroni = { version: "4.0.7", scope: "main" };
    const answers: Record<string, unknown> = {
      patroni: {
        json: { state: "running", role: describe(node).role, server_version: now.version, pending_restart, patroni },
      },
      cluster: { json: { members: this.up().map(describe) } },
      settings: { json: { postgresql: { parameters: this.configured } } },
      control: Object.fromEntries(NAMES.map((name) => [`${name} setting`, String(this.#control.get(node)?.[name])])),
      replaced: this.hidden.has(node)
        ? undefined
        : { programs: this.replaced.has(node) ? ["/usr/lib/libssl.so.3"] : [], settings: [] },
      postgres: {
        sinceCheckpoint: node === this.leader ? this.sinceCheckpoint : null,
        ...{ recovery: node !== this.leader, receiving: node !== this.leader, pending: [], delayed: false },
        copies: this.up().flatMap((name) => (node === this.leader && name !== node ? [{ name, behind: 0 }] : [])),
        limits: NAMES.map((name) => ({ name, control: name, now: now[name], minimum: 2, fallback: USUAL[name] })),
      },
    };
    return answers[probe];
  }
}

function createFleet(looksOnBeat = false) {
  const nodes = Object.fromEntries(["n1", "n2", "n3"].map((member) => [member, { roles: ["member"], member }]));
  const text = JSON.stringify({ cluster: "pg", product: "patroni", nodes });
  return new Fleet(definition, text, (site) => new Members(site), looksOnBeat);
}

async function roll(prepare: (hosts: Members) => unknown, options: Partial<PlanOptions> = {}, verb = "roll") {
  const fleet = createFleet(true);
  const { hosts } = fleet;
  prepare(hosts);
  const plan = await fleet.start(verb, options);
  await fleet.settled();
  const connections = [...hosts.running.values()].map(({ max_connections }) => max_connections);
  return { fleet, hosts, plan, connections, did: hosts.begun.join(", "), verdict: fleet.sentence };
}

const lower = (hosts: Members) => Object.assign(hosts, { configured: { ...USUAL, max_connections: 60 } });
const IF_NEEDED = { ifNeeded: true };

test.each([
  ["restart", 41, 14],
  ["roll", 45, 17],
])("a step of a %s takes at most %i probes, of which %i may start a process", async (verb, probes, programs) => {
  const fleet = createFleet();
  fleet.hosts.tookMs = 500;
  await fleet.start(verb);
  expect((await fleet.settled()).status).toMatchObject({ how: "done" });
  const observations = fleet.delivered.map(({ observation }) => observation);
  const cost = countStepCost(definition, observations, fleet.hosts.begun.length);
  expect.soft(cost.probes).toBeLessThanOrEqual(probes);
  expect.soft(cost.programs).toBeLessThanOrEqual(programs);
});

test("between the leader's stop and its start, each host is asked once", async () => {
  const fleet = createFleet();
  const calls: string[] = [];
  fleet.onWritten = (_log, _n, { type }) => {
    if (type === "phase-ended") calls.length = 0;
  };
  fleet.fate = (host, kind) => {
    if (kind === "look") calls.push(host);
    return "through";
  };
  await fleet.start("restart");
  await fleet.until(() => fleet.hosts.begun.includes("start n1"), "the leader starts");
  expect(calls.toSorted()).toEqual(["n1", "n2", "n3"]);
});

test("while only a process is waited for, the probes that already show a stop run about once a second", async () => {
  const fleet = createFleet();
  const { hosts } = fleet;
  hosts.left = [{ pid: 31 }];
  fleet.host("n1").watchFloorMs = 0;
  await fleet.start("stop");
  await fleet.until(() => hosts.up().length === 0, "the leader's unit is down");
  const probe = vi.spyOn(hosts, "probe");
  await fleet.pass(10_000);
  const count = (name: string) => probe.mock.calls.filter(([node, one]) => node === "n1" && one === name).length;
  expect(count("ports")).toBeGreaterThan(8);
  expect(count("ports")).toBeLessThan(12);
  expect(count("processes")).toBeGreaterThan(15);
});

test("no node is started before its processes are seen, since they may show a server outside its unit", async () => {
  const fleet = createFleet();
  await fleet.start("roll");
  await fleet.until(() => fleet.run.achieved.has("n2"), "the first node is stopped");
  fleet.delivers = ({ probe }) => probe !== "servers";
  await fleet.pass(10_000);
  expect(fleet.hosts.begun).toEqual(["stop n2"]);
  fleet.delivers = () => true;
  expect((await fleet.settled()).status).toMatchObject({ how: "done" });
});

test("a stop begins with a checkpoint on the leader, only if it has written much", async () => {
  const stop = (sinceCheckpoint: number) => roll((hosts) => Object.assign(hosts, { sinceCheckpoint }), {}, "stop");
  expect((await stop(2e9)).did).toBe("take-checkpoint n1, stop n2, stop n3, stop n1");
  expect((await stop(1e6)).did).toBe("stop n2, stop n3, stop n1");
});

test.each([
  [
    "kill -TERM -31 ",
    [
      { pid: 31, titles: ["archiver"] },
      { pid: 32, parent: 31, name: "sh" },
    ],
  ],
  [
    "confirmed all WAL: ps -fp 31 ",
    [
      { pid: 31, titles: ["walsender"] },
      { pid: 32, titles: ["archiver"] },
    ],
  ],
  ["kill -CONT 31", [{ pid: 31, state: "stopped" }]],
])("a shutdown that hangs names its processes, and the way on: %s", async (advice, left) => {
  const { fleet, hosts } = await roll((members) => Object.assign(members, { left }), {}, "stop");
  expect(fleet.sentences).toContainEqual(expect.stringMatching(/^Waiting for n1 .* Processes of n1: pid 31 postgres/));
  expect(fleet.run.status).toMatchObject({ rule: "deadline", reason: expect.stringContaining(advice) });
  // The wait lasts five minutes.
  expect(hosts.samples).toBeLessThan(70);
});

test("a lowered limit takes effect in one roll, with one switchover", async () => {
  const { connections, did, verdict, plan } = await roll(lower);
  expect(connections).toEqual([60, 60, 60]);
  expect(did).toBe("restart-postgres n1, stop n2, start n2, stop n3, start n3, hand-over n1, stop n1, start n1");
  expect(plan.warnings.join()).toContain("restarted in place");
  expect(verdict).toMatch(/^DONE.*No restart is pending$/);
});

test("with --if-needed a lowered limit needs no switchover, unless the leader has a replaced library too", async () => {
  const { connections, did } = await roll(lower, IF_NEEDED);
  expect(connections).toEqual([60, 60, 60]);
  expect(did).toBe("restart-postgres n1, stop n2, start n2, stop n3, start n3");
  expect((await roll((hosts) => lower(hosts).replaced.add("n1"), IF_NEEDED)).did).toMatch(/stop n1, start n1$/);
});

test("if another limit rises at the same time, no replica ever has less than its primary", async () => {
  const configured = { max_connections: 60, max_worker_processes: 16 };
  const { hosts } = await roll((members) => Object.assign(members, { configured }), IF_NEEDED);
  expect(hosts.stuck).toEqual([]);
  for (const limits of hosts.running.values()) expect(limits).toMatchObject(configured);
});

test("a raised limit needs no restart in place", async () => {
  const configured = { ...USUAL, max_connections: 200 };
  const { did, connections } = await roll((hosts) => Object.assign(hosts, { configured }), IF_NEEDED);
  expect(did).not.toContain("restart-postgres");
  expect(connections).toEqual([200, 200, 200]);
});

test("a roll of some nodes cannot lower a limit, and says so before and after", async () => {
  const { plan, did, verdict } = await roll(lower, { nodes: ["n2"] });
  expect(did).toBe("stop n2, start n2");
  expect(plan.warnings.join()).toContain('Left out: "Lower limits"');
  expect(verdict).toContain("STILL NEEDS A RESTART: n1, n2, n3 (changed: max_connections)");
});

test("--if-needed takes only the replica with a replaced library, and names the version that changed", async () => {
  const upgrade = (hosts: Members) => Object.assign(hosts, { installed: 150_018 }).replaced.add("n3");
  const { did, plan, verdict } = await roll(upgrade, IF_NEEDED);
  expect(did).toBe("stop n3, start n3");
  expect(plan.notes).toContain("Restart needed on n3 (replaced: libssl.so.3).");
  expect(verdict).toContain("Version changed: n3 (15.17, Patroni 4.0.7 to 15.18, Patroni 4.0.7).");
});

test("--if-needed gives no command if no node needs one", async () => {
  const { did, verdict } = await roll(() => undefined, { ...IF_NEEDED, nodes: ["n1", "n2"] });
  expect(did).toBe("");
  expect(verdict).toMatch(/^DONE: no command needed/);
});

test("a node whose need is unknown is taken with a warning, and never called current", async () => {
  const { did, plan, verdict } = await roll((hosts) => hosts.hidden.add("n2"), IF_NEEDED);
  expect(did).toBe("stop n2, start n2");
  expect(plan.warnings.join()).toMatch(/need for a restart is unknown: n2 \(.*gives no answer/);
  expect(verdict).toMatch(/Unknown whether a restart is pending: n2 \([^)]*\)$/);
});

test("--if-needed is refused while a node that it leaves alone is down", async () => {
  const prepare = (hosts: Members) => {
    hosts.replaced.add("n2");
    hosts.units.n3 = "inactive";
  };
  await expect(roll(prepare, IF_NEEDED)).rejects.toThrow(/others-follow: n2 needs/);
});

test("--if-needed never takes a whole cluster down", async () => {
  await expect(roll(() => undefined, IF_NEEDED, "restart")).rejects.toThrow(/no-selection: --if-needed/);
});

test("a restart names what it has changed too", async () => {
  const { verdict } = await roll((hosts) => Object.assign(hosts, { installed: 150_018 }), {}, "restart");
  expect(verdict).toMatch(/^UP: .*Version changed: n1, n2, n3 \(15\.17.* to 15\.18.*No restart is pending$/);
});
