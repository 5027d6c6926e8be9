/** Checks before a stop, judged by the commands that the hosts began. */
import { expect, test } from "vitest";
import type { PlanOptions } from "../../../../../controller/cluster/plan/plan-types.ts";
import { inspectFleet } from "../../../../../controller/doctor/inspect-fleet.ts";
import type { Orchestrator } from "../../../../../controller/server/orchestrator.ts";
import { readDefinition } from "../../../../../shared/definition/load-definition.ts";
import { readOutcome } from "../../../../../shared/parsers/outcome.ts";
import { readVerb } from "../../../../../shared/verbs.ts";
import type { Fleet } from "../../../../simulation/cases/fleet.ts";
import { ScriptedHosts, scriptScene } from "../../../../simulation/cases/scripted.ts";

const TEXT = `
format: 2
product: toy
title: Toy
source: none
presets: [systemd]
roles: { member: { title: Member } }
options: { unit: { default: toy } }
actions:
  hand-over: { run: [/bin/hand-over], goal: follows }
probes:
  role: { run: [/bin/role], format: json }
  validator: { run: [/bin/validate], format: outcome, beats: false, verbs: [checks] }
  work: { run: [/bin/work], format: json, beats: false, verbs: [checks] }
conditions:
  up: { says: up, all: [unit-active] }
  stopped: { says: down, all: [unit-down] }
  follows: { says: follows, all: [{ that: role.leader != node.name }] }
bindings:
  leader: { title: Leader, among: [member], probe: role, rows: '[{"name": role.leader}]', match: [name], is: "true" }
checks:
  can-start: {}
  config-loads: { passes: validator.ok, says: '"would not start: " + validator.says', passesWhen: it is valid }
  can-follow: { passes: '"leader" in node.startsAs || work.mayFollow', says: '"cannot follow"', passesWhen: it can }
  backup-ends: { interrupts: true, waits: 30m, passes: "!work.backup", says: '"runs a backup"', passesWhen: it has ended }
  long-work: { interrupts: true, passes: "!work.long", says: '"has a long transaction"', passesWhen: it has ended }
procedures:
  stop:
    phases:
      - { phase: Others, on: { isNot: leader }, do: stop, within: 5m, why: none }
      - { phase: Leader, on: { is: leader }, do: stop, within: 5m, why: none }
  start: { phases: [{ phase: Start, do: start, why: none }] }
  restart: { parts: [stop, start] }
  roll:
    each: { on: all, last: leader }
    phases:
      - { phase: Hand over, on: { is: leader }, do: hand-over, why: none }
      - { phase: Stop, do: stop, within: 5m, why: none }
      - { phase: Start, do: start, why: none }
`;
const definition = readDefinition("toy.yaml", TEXT);

type Fault = "typo" | "no-validator" | "backup" | "long" | "no-login" | "no-work";

class Hosts extends ScriptedHosts {
  leader = "n1";
  /** "FAULT NODE" */
  readonly flaws = new Set<`${Fault} ${string}`>();
  checksRun = 0;
  after: (command: string) => void = () => undefined;

  protected async act(action: string, node: string): Promise<number> {
    if (action === "hand-over") this.leader = "n2";
    else this.units[node] = action === "start" ? "active" : "inactive";
    this.after(`${action} ${node}`);
    return 0;
  }

  protected show(probe: string, node: string): unknown {
    const has = (fault: Fault) => this.flaws.has(`${fault} ${node}`);
    if (probe === "role") return { leader: this.leader };
    if (probe === "errors") return undefined;
    this.checksRun += 1;
    if (probe === "needs") return { ok: true };
    if (probe === "work")
      return has("no-work") ? undefined : { backup: has("backup"), long: has("long"), mayFollow: !has("no-login") };
    const stderr = "unknown variable 'prot' near password=hunter2";
    const outcome = readOutcome({ exit: has("no-validator") ? 127 : has("typo") ? 7 : 0, stdout: "", stderr });
    return outcome.ok ? outcome.value : undefined;
  }
}

function stage(...faults: `${Fault} ${string}`[]) {
  const scene = scriptScene(definition, Hosts);
  for (const fault of faults) scene.hosts.flaws.add(fault);
  return scene;
}

const DONE = { is: "ended", how: "done" };
const TYPO = "n3 would not start: unknown variable 'prot' near password=***";
const getOffice = (fleet: Fleet<Hosts>) => fleet.controller.office as Orchestrator;

async function complete<T>(fleet: Fleet<Hosts>, work: Promise<T>): Promise<T> {
  let isOver = false;
  void Promise.allSettled([work]).then(() => {
    isOver = true;
  });
  await fleet.until(() => isOver, "the controller answers");
  return await work;
}

function startOrder(fleet: Fleet<Hosts>, verb: string, some: Partial<PlanOptions>) {
  const about = { clusters: ["toy"], pin: "", who: "test", reason: "", ticket: "", onPause: "ask" as const };
  const options = { overrides: [], without: [], leader: null, ...some };
  return complete(fleet, getOffice(fleet).jobs.start({ ...about, verb: readVerb(verb), options }));
}

test("a failed check refuses a restart, roll and drain in the checker's words, and only warns of a stop", async () => {
  const { fleet } = stage("typo n3");
  for (const verb of ["restart", "roll"])
    expect((await fleet.plan(verb)).refused).toMatchObject([{ message: TYPO, override: "config-loads:n3" }]);
  await expect(fleet.runOnHost("drain", "n3")).rejects.toThrow(TYPO);
  expect((await fleet.plan("roll", { nodes: ["n2"] })).refused).toEqual([]);
  expect((await fleet.start("stop")).warnings).toEqual([`${TYPO}.`]);
  expect((await fleet.settled()).status).toMatchObject(DONE);
});

test("an override holds for the whole run", async () => {
  const { fleet } = stage("typo n3", "backup n2");
  const plan = await fleet.start("roll", { overrides: ["config-loads:n3", "backup-ends"] });
  expect(plan.overridden).toEqual([`config-loads:n3: ${TYPO}`, "backup-ends: n2 runs a backup"]);
  expect((await fleet.settled()).status).toMatchObject(DONE);
});

test("a check that cannot run is named as not checked, and refuses nothing", async () => {
  const { fleet } = stage("no-validator n1", "no-validator n2");
  const { warnings } = await fleet.start("restart");
  expect(warnings).toEqual(["Not checked: config-loads on n1, n2: validator gives no answer"]);
  expect((await fleet.settled()).status).toMatchObject(DONE);
});

test("a check whose answer never arrives holds the run only for a while", async () => {
  const { fleet } = stage();
  await fleet.start("restart");
  fleet.delivers = ({ probe }) => probe !== "validator";
  expect((await fleet.settled()).status).toMatchObject(DONE);
});

test("a check knows the role in which the node starts again", async () => {
  const { fleet } = stage("no-login n1");
  expect((await fleet.plan("restart")).refused).toEqual([]);
  expect((await fleet.plan("roll")).refused).toMatchObject([{ message: "n1 cannot follow" }]);
});

test("a restart checks every node again before its first stop", async () => {
  const { fleet, hosts } = stage();
  await fleet.start("restart");
  hosts.flaws.add("typo n3");
  expect((await fleet.settled()).status).toMatchObject({ is: "paused", rule: "config-loads", reason: TYPO });
  expect(hosts.begun).toEqual([]);
  await fleet.ask({ do: "resume", who: "test", accept: ["config-loads:n3"] });
  expect((await fleet.settled()).status).toMatchObject(DONE);
});

test("hundreds of nodes are checked in groups, and from the first again after a wait", { tags: ["long"] }, async () => {
  const { fleet, hosts } = scriptScene(definition, Hosts, 260);
  await fleet.start("restart");
  hosts.flaws.add("backup n260");
  await fleet.until(() => fleet.sentence.includes("n260 runs a backup"), "the last group is checked");
  hosts.flaws.add("typo n3");
  await fleet.pass(60_000);
  expect(fleet.run.status.is).toBe("running");
  hosts.flaws.delete("backup n260");
  await fleet.until(() => fleet.isSettled() || hosts.begun.length > 0, "the checks have ended");
  expect(fleet.run.status).toMatchObject({ is: "paused", reason: TYPO });
  expect(hosts.begun).toEqual([]);
});

test("checks run every five minutes at rest, and not for a start or once a restart has stopped a node, even after a takeover", async () => {
  const { fleet, hosts } = stage();
  await fleet.plan("start");
  expect(hosts.checksRun).toBe(0);
  await fleet.pass(600_000);
  expect(hosts.checksRun).toBe(18);
  await fleet.start("restart");
  await fleet.until(() => hosts.begun.length > 0, "the first stop");
  hosts.flaws.add("typo n3").add("backup n3");
  hosts.checksRun = 0;
  fleet.takeOver();
  expect((await fleet.settled()).status).toMatchObject(DONE);
  expect(hosts.checksRun).toBe(0);
});

test.for([
  ["start n3", "typo n1", "start n3"],
  ["hand-over n1", "typo n1", "hand-over n1"],
  ["stop n1", "typo n1", "start n1"],
] as const)("in a roll, after %s and %s the last command is %s", async ([command, fault, last]) => {
  const { fleet, hosts } = stage();
  hosts.after = (ended) => ended === command && hosts.flaws.add(fault);
  await fleet.start("roll");
  expect((await fleet.settled()).status.is).toBe(last === "start n1" ? "ended" : "paused");
  expect(hosts.begun.at(-1)).toBe(last);
});

test("a backup holds up its node until it is seen to have ended, and a long transaction only warns", {
  tags: ["long"],
}, async () => {
  const { fleet, hosts } = stage("backup n3", "long n2");
  expect((await fleet.start("roll")).warnings).toEqual([
    "n3 runs a backup. The stop waits for that for up to 30m, unless you give --override backup-ends:n3.",
    "n2 has a long transaction.",
  ]);
  await fleet.pass(600_000);
  expect(fleet.sentence).toContain("n3 runs a backup");
  hosts.flaws.add("no-work n3");
  await fleet.pass(300_000);
  expect(hosts.begun).toEqual(["stop n2", "start n2"]);
  hosts.flaws.clear();
  expect((await fleet.settled()).status).toMatchObject(DONE);
});

test("a backup that outlasts its limit pauses a stop before anything is down", { tags: ["long"] }, async () => {
  const { fleet, hosts } = stage("backup n3");
  await fleet.start("stop");
  expect((await fleet.settled()).status).toMatchObject({ is: "paused", rule: "backup-ends" });
  expect(fleet.clock.nowMs).toBeGreaterThan(30 * 60_000);
  expect(hosts.begun).toEqual([]);
});

test("a stop with a deadline runs no check", async () => {
  const { fleet, hosts } = stage("backup n1", "typo n2");
  await fleet.plan("start");
  await startOrder(fleet, "stop", { withinMs: 600_000 });
  await fleet.until(() => hosts.up().length === 0, "all are down", 60_000);
  expect(hosts.checksRun).toBe(0);
});

test("the stop of an order that starts again is checked like a restart", async () => {
  const { fleet, hosts } = stage();
  await fleet.plan("start");
  await startOrder(fleet, "restart", {});
  await fleet.journalled("its run", ({ type }) => type === "run-created");
  hosts.flaws.add("typo n3");
  expect((await fleet.settled()).status).toMatchObject({ is: "paused", rule: "config-loads" });
  expect(hosts.begun).toEqual([]);
});

test("doctor runs the checks of the next start", async () => {
  const { fleet } = stage("typo n3", "no-validator n2", "backup n1");
  await fleet.plan("start");
  const orchestrator = getOffice(fleet);
  const answer = async () => ({ version: "1", bootUnits: [] }) as never;
  const presence = { collect: () => fleet.controller.process.clock.sleep(31_000) };
  const access = { orchestrator, agents: { describe: answer, hostFacts: answer }, presence, certificates: undefined };
  const { clusters } = await complete(fleet, inspectFleet(access, "toy"));
  expect(clusters[0]?.nodes.map(({ checks = [] }) => checks.filter(({ holds }) => holds !== "yes"))).toEqual([
    [],
    [{ name: "config-loads", holds: "unknown", says: "validator gives no answer" }],
    [{ name: "config-loads", holds: "no", says: TYPO }],
  ]);
});

test.for([
  ["interrupts: true, waits", "waits", /without `interrupts`/],
  ["format: outcome, beats: false,", "format: outcome,", /only for checks/],
  ["passes: validator.ok", "passes: nothing.ok", /not a probe/],
] as const)("a definition that replaces %s by %s is refused", ([from, to, message]) => {
  expect(() => readDefinition("toy.yaml", TEXT.replace(from, to))).toThrow(message);
});
