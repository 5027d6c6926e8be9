/** Whole runs of MySQL's definition in virtual time, judged by the commands that the hosts got. */
import { expect, test } from "vitest";
import type { PlanOptions } from "../../../controller/cluster/plan/plan-types.ts";
import type { Fleet } from "../../simulation/cases/fleet.ts";
import { GROUP_WIDE, idOf, openGroup } from "./group.ts";

/** How the run ended, or the rule that paused it. */
async function settle(fleet: Fleet): Promise<string> {
  const { status } = await fleet.settled();
  return status.is === "paused" ? status.rule : status.is === "ended" ? status.how : status.is;
}
const run = (fleet: Fleet, verb: string, options: Partial<PlanOptions> = {}) =>
  fleet.start(verb, options).then(() => settle(fleet));
const resume = (fleet: Fleet, ...accept: string[]) =>
  fleet.ask({ do: "resume", who: "a test", accept }).then(() => settle(fleet));
const listRefusals = async (fleet: Fleet, verb: string, options: Partial<PlanOptions> = {}) =>
  (await fleet.plan(verb, options)).refused.map(({ rule, message }) => `${rule}: ${message}`).join("\n");
const GROUP = /bootstrap|join|flag/;

test("the run bootstraps the superset, and a controller that takes over keeps to that choice", async () => {
  const { fleet, hosts } = openGroup();
  hosts.crash("g:1-9007199254740992:t:1", "g:1-9007199254740993", "g:5-9007199254740993,g:1-7:t:1");
  expect((await fleet.start("start")).bindings.primary).toMatchObject({ node: "n1", standing: "provisional" });
  await fleet.journalled("the choice", (event) => event.type === "phase-began" && event.bound !== null);
  fleet.takeOver();
  expect(await settle(fleet)).toBe("done");
  expect(hosts.listCommands(GROUP)).toEqual(["bootstrap n3", "join n1", "join n2"]);
});

test.each([
  ["primary-diverged", ["g:1-900", "g:1-5:t:1"], null],
  ["primary-unread", ["g:1-9", "g:1-"], null],
  ["primary-behind", ["g:1-4"], "n1"],
])("%s keeps every member from being bootstrapped, whatever is overridden", async (rule, sets, leader) => {
  const { fleet, hosts } = openGroup();
  hosts.crash(...sets);
  expect(await run(fleet, "start", { leader, overrides: [rule] })).toBe(rule);
  expect(hosts.listCommands(GROUP)).toEqual([]);
});

test("the copies are read again right before the bootstrap, which waits for a search at boot to end", async () => {
  const { fleet, hosts } = openGroup();
  hosts.crash();
  hosts.member("n1").own = { joining: 1 };
  await fleet.start("start");
  await fleet.pass(40_000);
  hosts.member("n2").gtids = "g:1-5,own:1";
  await fleet.pass(20_000);
  hosts.member("n1").own = {};
  expect(await settle(fleet)).toBe("roles-changed");
  expect(await resume(fleet, "roles-changed")).toBe("done");
  expect(hosts.listCommands(GROUP)).toEqual(["bootstrap n2", "join n1", "join n3"]);
});

test.each([
  ["primary-empty", ""],
  ["primary-outdated", "g:1-2"],
])("only a person gives up the last writes of a disk that is %s", async (rule, gtids) => {
  const { fleet, hosts } = openGroup();
  hosts.member("n1").gtids = "g:1-6";
  expect(await run(fleet, "stop")).toBe("done");
  expect(hosts.begun.slice(0, 3)).toEqual(["leave n2", "leave n3", "leave n1"]);
  hosts.member("n1").gtids = gtids;
  expect(await run(fleet, "start")).toBe(rule);
  expect(await resume(fleet, `${rule}:n1`)).toBe("done");
  expect(hosts.listCommands(/bootstrap/)).toEqual(["bootstrap n2"]);
});

test("a member that is left out is given up by name, and does not rejoin on its old copy", async () => {
  const { fleet, hosts } = openGroup();
  const without = ["n1"];
  expect(await listRefusals(fleet, "restart", { without })).toMatch(/primary-uncompared.*left-out-runs/s);
  hosts.crash();
  await fleet.pass(60_000);
  expect(await listRefusals(fleet, "start", { without })).toContain("primary-uncompared");
  expect(await run(fleet, "start", { without, overrides: ["primary-uncompared:n1"] })).toBe("done");
  expect(await listRefusals(fleet, "start")).toContain("missed-bootstrap: n1");
  expect(await listRefusals(fleet, "restart")).toContain("missed-bootstrap: n1");
  expect(await run(fleet, "start", { overrides: ["missed-bootstrap:n1"] })).toBe("done");
  hosts.crash();
  expect(await listRefusals(fleet, "start")).toBe("");
});

test("servers that start writable are made read-only before the bootstrap, and the start finishes", async () => {
  const { fleet, hosts } = openGroup();
  hosts.startsReadOnly = false;
  expect(await run(fleet, "stop")).toBe("done");
  expect(await run(fleet, "start")).toBe("done");
  const commands = hosts.listCommands(/fence|bootstrap|join/);
  expect(commands.slice(0, 3).toSorted()).toEqual(["fence n1", "fence n2", "fence n3"]);
  expect(commands.slice(3)).toEqual(["bootstrap n1", "join n2", "join n3"]);
});

test.each([
  ["start", {}],
  ["roll", { overrides: ["writable-at-boot"], nodes: ["n2"] }],
])("a member that starts writable beside a running group is no second leader in a %s", async (verb, options) => {
  const { fleet, hosts } = openGroup();
  hosts.startsReadOnly = false;
  hosts.writable.add("n1");
  if (verb === "start") [hosts.units.n2, hosts.member("n2").state] = ["inactive", "OFFLINE"];
  expect(await run(fleet, verb, options)).toBe("done");
  expect(hosts.begun.at(-1)).toBe("join n2");
});

test("a writable member outside the group is a second leader once it has a write of its own", async () => {
  const { fleet, hosts } = openGroup();
  hosts.writable.add("n1").add("n2");
  hosts.member("n2").state = "OFFLINE";
  expect(await listRefusals(fleet, "start")).toBe("");
  hosts.member("n2").gtids = "g:1-5,own:1";
  expect(await listRefusals(fleet, "start")).toContain("TWO LEADERS");
});

test("in a running group ERROR joins, RECOVERING is waited for, and a forgotten flag is cleared", async () => {
  const { fleet, hosts } = openGroup();
  hosts.member("n1").own = { bootstrap: 1 };
  hosts.member("n2").state = "ERROR";
  hosts.member("n3").state = "RECOVERING";
  await fleet.start("start");
  await fleet.pass(20_000);
  expect(fleet.sentence).toContain("RECOVERING");
  hosts.member("n3").state = "ONLINE";
  expect(await settle(fleet)).toBe("done");
  expect(hosts.begun).toEqual(["join n2", "clear-flag n1"]);
});

test("nobody is bootstrapped while the seeds name a member that is not declared", async () => {
  const { fleet, hosts } = openGroup();
  hosts.crash();
  hosts.member("n2").own = { seeds: "n1,n2,n3,n4" };
  expect(await run(fleet, "start")).toBe("undeclared-seeds");
  expect(hosts.listCommands(GROUP)).toEqual([]);
});

test("a group that has lost its majority gets no second bootstrap", async () => {
  const { fleet, hosts } = openGroup();
  for (const node of ["n2", "n3"]) [hosts.units[node], hosts.member(node).state] = ["failed", "UNREACHABLE"];
  expect(await listRefusals(fleet, "start")).toMatch(/^no-group: .*without a majority$/);
  expect(await listRefusals(fleet, "restart")).toBe("");
});

test.each([
  ["hands over to the member with the shortest queue", {}, true],
  ["needs no hand-over in a multi-primary group", { own: { single: 0 } }, false],
  ["cannot hand over to a higher version", { version: 8 }, false],
])("a roll %s", async (_, change, handsOver) => {
  const { fleet, hosts } = openGroup();
  Object.assign(hosts.member("n1"), change);
  hosts.member("n2").backlog = 7;
  expect(await run(fleet, "roll", { nodes: ["n1"] })).toBe("done");
  expect(hosts.begun).toEqual([...(handsOver ? ["hand-over n1"] : []), "leave n1", "stop n1", "start n1", "join n1"]);
  expect(JSON.stringify(fleet.events()).includes(`"successor":"${idOf("n3")}"`)).toBe(handsOver);
});

test("a roll does not hand over to a member of a lower weight, although its queue is shorter", async () => {
  const { fleet, hosts } = openGroup();
  hosts.member("n2").own = { weight: 0 };
  hosts.member("n3").backlog = 7;
  expect(await run(fleet, "roll", { nodes: ["n1"] })).toBe("done");
  expect(JSON.stringify(fleet.events()).match(/"successor":"\d+"/g)).toSatisfy((all: string[]) =>
    all.every((one) => one.includes(idOf("n3"))),
  );
});

test("a channel into the primary refuses a roll; a restart names it, and a slow shutdown", async () => {
  const { fleet, hosts } = openGroup();
  hosts.member("n1").work = { channels: [{ name: "feed" }], shutdown: [{ fast: 0 }] };
  expect(await listRefusals(fleet, "roll")).toContain("can-hand-over: n1 runs the replication channel 'feed'");
  const { refused, warnings } = await fleet.plan("restart");
  expect(refused).toEqual([]);
  expect(warnings.join()).toMatch(/'feed', which stops.*n1 has innodb_fast_shutdown = 0/);
});

test("a restart changes a setting of the group only on all members together, and never its name", async () => {
  const { fleet, hosts } = openGroup();
  const loads = { groupWide: { ...GROUP_WIDE, group_replication_communication_stack: "mysql" } };
  hosts.member("n2").loads = loads;
  expect((await fleet.plan("restart")).refused).toMatchObject([{ override: "members-agree:n2" }]);
  for (const node of ["n1", "n3"]) hosts.member(node).loads = loads;
  expect((await fleet.plan("restart")).refused).toEqual([]);
  loads.groupWide.group_replication_group_name = "h";
  expect(await listRefusals(fleet, "restart")).toContain("keeps-identity: n1");
});

const answerAs = (version: string, plugin: number) => ({ answers: { server: [{ version, plugin }] } });
test.each([
  ["unsupported: n2 runs MariaDB", answerAs("10.11.19-MariaDB", 0)],
  ["plain source-replica replication", answerAs("8.4.2", 0)],
  ["older than 8.0.17", answerAs("5.7.44-log", 1)],
  ["writable-at-boot", { answers: { persisted: [] } }],
  ["bootstrap-flag", { own: { bootstrap: 1 } }],
  ["its next start has gtid_mode = OFF", { loads: { obstacles: ["gtid_mode = OFF"] } }],
  ["no group_replication_group_seeds", { loads: { hasSeeds: false } }],
  [
    "group_replication_group_name = h instead of g",
    { loads: { groupWide: { ...GROUP_WIDE, group_replication_group_name: "h" } } },
  ],
  ["unreadable", { answers: { failed: { copy: "SELECT command denied" } } }],
  ["it is leaving its group", { own: { leaving: 1 } }],
  ["5000 transactions queued", { backlog: 5000 }],
  ["the running group lacks: g:6", { state: "OFFLINE", gtids: "g:1-6" }],
  [
    "two-groups",
    { state: "OFFLINE", answers: { members: [{ id: idOf("n2"), host: "n2", state: "ONLINE", role: "PRIMARY" }] } },
  ],
])("a roll is refused: %s", async (says, change) => {
  const { fleet, hosts } = openGroup();
  Object.assign(hosts.member("n2"), change);
  const options = says.includes("leaving") ? { nodes: ["n3"] } : {};
  expect(await listRefusals(fleet, "roll", options)).toContain(says);
});

test("the plan names a clone, a schema change and a long transaction", async () => {
  const { fleet, hosts } = openGroup();
  const running = [
    { id: 8, seconds: 5, changes: 1 },
    { id: 9, seconds: 120, changes: 0 },
  ];
  hosts.member("n2").work = { backups: [{ id: 7, what: "a clone" }], running };
  const { refused, warnings } = await fleet.plan("roll");
  expect(refused).toEqual([]);
  expect(warnings.join("\n")).toContain("n2 runs a clone (connection 7). The stop waits for that for up to 30m");
  expect(warnings.join("\n")).toMatch(/a schema change of .+ \(connection 8\), a transaction of .+ \(connection 9\)/);
});
