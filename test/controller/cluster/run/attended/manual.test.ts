/** Manual and stepwise runs, judged by the simulators' record of harm and by what the agents really started. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { TABLES } from "../../../../simulation/choices/rows.ts";
import { createTemporaryFolder } from "../../../../support/temporary-folder.ts";
import { findShownCommands } from "../../../../support/typed-commands.ts";
import { openDesk } from "./desk.ts";

const long = { tags: ["long"], timeout: 600_000 };

test.for([
  ["atscale", ["stop", "start", "restart"]],
  ["ocient", ["stop", "start", "roll"]],
  ["singlestore", ["stop", "start", "roll"]],
] as const)("%s: typing what the screen shows completes %j", long, async ([product, verbs]) => {
  const desk = await openDesk(product);
  for (const verb of verbs) {
    await desk.begin(`${verb} db --manual`);
    const screen = await desk.typeAll();
    expect(desk.fleet.run.status, screen).toMatchObject({
      how: "done",
      verdict: expect.stringMatching(/^(SAFE|UP:|DONE)/),
    });
  }
  expect(desk.fleet.events().filter(({ type }) => type === "command-withdrawn")).toEqual([]);
  expect(desk.fleet.hosts.harms).toEqual([]);
  expect(desk.fleet.readClusterRecord().debts).toEqual([]);
  expect(desk.commands()).toEqual([]);
});

test("a snapshot waits for the person's word, which counts once and is recorded", async () => {
  const desk = await openDesk("singlestore");
  await desk.begin("stop db --manual");
  const screen = await desk.awaitCommand();
  const word = /resume db.1 --override ran:\S+/.exec(screen)?.[0] ?? "";
  await desk.typeNext();
  await desk.awaitCommand();
  expect((await desk.muster(word)).err).toContain("does not name one command that it waits for");
  await desk.exits(0, "abort db");
  await desk.fleet.settled();
  expect(desk.fleet.sentence).toContain("Confirmed but not seen: snapshot on m1 by ann");
  const { next } = await desk.session.call("GetRun", { run: "db.1" });
  expect(next[0]).toMatchObject({ command: "muster resume db", verb: "stop", options: { manual: true } });
  expect(desk.commands()).toEqual([]);
});

test.each([
  [false, "Once it has succeeded, confirm it"],
  [true, "Once it has ended, even with an error, confirm it"],
])("a command with optional: %s says: %s", async (optional, advice) => {
  const { definition } = TABLES.singlestore;
  const snapshot = { ...(definition.actions.snapshot ?? expect.unreachable()), optional };
  const desk = await openDesk("singlestore", { ...definition, actions: { ...definition.actions, snapshot } });
  await desk.begin("stop db --manual");
  expect((await desk.awaitCommand()).replaceAll(/\s+/g, " ")).toContain(advice);
});

test("a person may take longer than any deadline, and type while the controller is down", long, async () => {
  const { fleet, ...desk } = await openDesk("atscale");
  await desk.begin("stop db --manual");
  const before = findShownCommands(await desk.awaitCommand());
  await fleet.pass(16 * 60_000);
  expect(findShownCommands(await desk.why())).toEqual(before);
  fleet.crash();
  void fleet.hosts.run(before[0]?.host ?? "", "drain");
  await fleet.pass(5_000);
  fleet.takeOver();
  await fleet.journalled("the next command", ({ type }) => type === "command-shown");
  expect(await desk.typeAll()).toContain("SAFE TO POWER OFF");
  expect(fleet.readClusterRecord().bindings.leader).toMatchObject({ node: "e1", standing: "confirmed-at-stop" });
  expect(fleet.readClusterRecord().debts).not.toEqual([]);
  expect(fleet.hosts.harms).toEqual([]);
});

test("after a takeover a command is shown again only when it has been checked again", async () => {
  const { fleet, ...desk } = await openDesk("atscale");
  await desk.begin("stop db --manual");
  const before = findShownCommands(await desk.awaitCommand());
  fleet.crash();
  await fleet.pass(5_000);
  fleet.takeOver();
  await fleet.journalled("the same command", ({ type }) => type === "command-shown");
  expect(findShownCommands(await desk.why())).toEqual(before);
  expect(fleet.run.manual?.shown).toMatchObject(before.map(() => ({ isRepeated: true })));
});

test.for([
  ["atscale", "e1", "stop"],
  ["ocient", "a1", "kill-rolehostd"],
] as const)("%s: a stop of %s out of turn is reported within 5 s", async ([product, node, action]) => {
  const { fleet, ...desk } = await openDesk(product);
  await desk.begin("stop db --manual");
  expect(await desk.awaitCommand()).not.toMatch(/pauses\s+after/);
  void fleet.hosts.run(node, action);
  await fleet.until(fleet.isSettled, "the pause", 5_000);
  const screen = await desk.why();
  expect(screen).toMatch(new RegExp(`${node}.* out of turn: its turn is .* The risk is`));
  expect(screen).toContain(`--override out-of-turn:${node}`);
  expect(findShownCommands(screen)).toEqual([]);
});

test("a master that is stopped before its snapshots is out of turn, and no snapshot counts as taken", async () => {
  const { fleet, ...desk } = await openDesk("singlestore");
  await desk.begin("stop db --manual");
  await desk.awaitCommand();
  void fleet.hosts.call("m1", "/usr/bin/memsqlctl", "stop-node", "--all", "--yes");
  await fleet.until(fleet.isSettled, "the pause", 5_000);
  expect(await desk.why()).toMatch(/m1.* out of turn: its turn is "Master aggregator", after "Snapshots"/);
  await desk.exits(0, "resume db --override out-of-turn:m1");
  await fleet.journalled("the next command", ({ type }) => type === "command-shown");
  expect(fleet.events().filter(({ type }) => type === "command-performed")).toEqual([]);
});

test("a coordinator must start before an engine", long, async () => {
  const { fleet, ...desk } = await openDesk("atscale");
  await fleet.start("stop");
  await fleet.settled();
  await desk.begin("start db --manual");
  await desk.awaitCommand();
  void fleet.hosts.run("e2", "start");
  await fleet.until(fleet.isSettled, "the pause", 5_000);
  expect(await desk.why()).toContain("e2 has started out of turn");
});

test("a command that is no longer safe is withdrawn, and returns with a warning", long, async () => {
  const { fleet, ...desk } = await openDesk("atscale");
  await desk.begin("stop db --manual");
  await desk.awaitCommand();
  fleet.hosts.fault("e2:replica-lag=240");
  await fleet.pass(6_000);
  const screen = await desk.why();
  expect(screen).toMatch(/Do not run drain on q1 now.*e2/);
  expect(findShownCommands(screen)).toEqual([]);
  fleet.hosts.fault("e2:replica-lag=240", false);
  await fleet.journalled("the command", ({ type }) => type === "command-shown");
  expect(await desk.awaitCommand()).toContain("If you have already run it, do not run it again");
});

test("a command is withdrawn as soon as the last observation of its node is too old to act on", async () => {
  const { fleet, ...desk } = await openDesk("atscale");
  await desk.begin("stop db --manual");
  await desk.typeNext();
  const [shown] = findShownCommands(await desk.awaitCommand());
  fleet.delivers = ({ host }) => host !== shown?.host;
  await fleet.pass(35_000);
  expect(findShownCommands(await desk.why())).toEqual([]);
});

test("a person can overrule a gate that cannot read a vendor's output, and the verdict names it", long, async () => {
  const { fleet, ...desk } = await openDesk("singlestore");
  await fleet.start("stop");
  await fleet.settled();
  await desk.begin("start db --manual");
  fleet.hosts.fault("l1:unknown-state");
  for (let screen = await desk.typeAll(); fleet.run.status.is === "paused"; screen = await desk.typeAll()) {
    await desk.exits(0, /resume \S+ --override gate:\S+/.exec(screen)?.[0] ?? screen);
  }
  expect(fleet.sentence).toMatch(/^NOT VERIFIED on l1.*Disagreement in .*ann\S* said that l1/);
  const event = fleet.events().find((one) => one.type === "gate-overruled");
  expect(Object.keys(event?.answers.l1 ?? {})).toContain("databases");

  fleet.hosts.fault("l1:unknown-state", false);
  const file = `${createTemporaryFolder()}/report.yaml`;
  expect(await desk.exits(0, `capture db --anonymize --keep quiescing --to ${file}`)).toContain("Checked: the plans");
  expect((await desk.muster(`plan stop --capture ${file}`)).out).toMatch(
    /Disagreement .*stays shut: \w+_0 is in an unknown state/,
  );
  expect(readFileSync(file, "utf8")).toContain("quiescing");
});

test("a go-ahead shows the command of every node that it covers, also in a staggered phase", async () => {
  const { fleet, ...desk } = await openDesk("ocient");
  await desk.exits(0, "stop db --yes");
  await desk.begin("start db --step");
  await fleet.settled();
  await desk.exits(0, "resume db");
  await fleet.settled();
  const screen = await desk.exits(0, "why db");
  const sentBefore = desk.commands().length;
  await desk.exits(0, "resume db");
  await fleet.settled();
  const sent = desk.commands().slice(sentBefore);
  expect(sent.length).toBeGreaterThan(1);
  expect(screen).toContain(`Muster runs on ${sent.map((one) => one.split(" ")[0]).join(", ")}:`);
});

test("with --step each phase waits for a go-ahead, and is checked again after it", async () => {
  const { fleet, ...desk } = await openDesk("atscale");
  await desk.begin("stop db --step");
  expect((await fleet.settled()).status).toMatchObject({ rule: "go-ahead" });
  expect(desk.commands()).toEqual([]);
  await desk.exits(0, "resume db");
  expect((await fleet.settled()).status).toMatchObject({ rule: "go-ahead" });
  expect(desk.commands()).toEqual(["q1 drain"]);
  fleet.hosts.fault("e2:paused");
  await desk.exits(0, "resume db");
  expect((await fleet.settled()).status).not.toMatchObject({ rule: "go-ahead" });
  expect(desk.commands()).toEqual(["q1 drain"]);
  await desk.exits(0, "abort db");
  await fleet.settled();
  fleet.hosts.fault("e2:paused", false);
  for (const flags of ["--manual --step", "--step --on-pause abort", "--manual --within 5m"])
    expect((await desk.muster(`stop db --yes ${flags}`)).err).toContain("--manual");
});

test("a cancel that has no effect ends in one pause, which lists the query once", async () => {
  const desk = await openDesk("ocient");
  desk.fleet.hosts.fault("s1:query-unkillable");
  await desk.begin("stop db --graceful --manual --set onHeld=cancel");
  const hasCancelled = () => desk.fleet.sentence.includes("cancel-query");
  for (await desk.awaitCommand(); !hasCancelled(); await desk.awaitCommand()) await desk.typeNext();
  const before = desk.fleet.events().length;
  await desk.fleet.until(() => desk.fleet.isSettled() || desk.fleet.events().length > before + 50, "the run pauses");
  expect(desk.fleet.run.status).toMatchObject({ is: "paused", rule: "held" });
  expect(desk.fleet.events().filter(({ type }) => type === "held-listed")).toHaveLength(1);
});
