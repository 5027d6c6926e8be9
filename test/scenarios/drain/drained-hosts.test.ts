/** What a drained host means for later requests. Judged by the commands that the simulated hosts really ran. */

import { expect, test } from "vitest";
import { statusView } from "../../../controller/api/messages/status-message.ts";
import { metricsText } from "../../../controller/api/metrics/metrics-text.ts";
import { decodeState, encodeState } from "../../../controller/store/event-store.ts";
import { applyEvent, emptyState } from "../../../controller/store/projection.ts";
import { silentLogger } from "../../../shared/log.ts";
import { loadBundled, writeCluster } from "../../simulation/products/model.ts";
import { modelFleet, openCli } from "./virtual-cli.ts";

const etcd = loadBundled("etcd");
const file = (names: string) =>
  writeCluster("db", "etcd", Object.fromEntries([...names].map((name) => [name, ["member"]])));
const open = async (text = file("abc")) => {
  const cli = await openCli(modelFleet(etcd, text));
  return { ...cli, commands: () => cli.commands().filter((command) => / (stop|start)$/.test(command)) };
};

test("a dry run prints the command that runs its plan", async () => {
  const { exits, commands } = await open();
  for (const verb of ["drain", "return"]) {
    const [, line] = /^ {2}run +muster (.+)$/m.exec(await exits(0, `host ${verb} b --job kernel --dry-run`)) ?? [];
    await exits(0, `${line} --yes`);
  }
  expect(commands()).toEqual(["b stop", "b start"]);
});

test("a drain shows its plan first, is shown everywhere, and both commands can be repeated", async () => {
  const { exits, commands, drained, office, session, fleet } = await open();
  const json = async (line: string) => JSON.parse(await exits(0, `${line} -o json`));
  expect(await json("host drain b --dry-run")).toMatchObject({ state: "planned", changed: true });
  expect(await exits(3, "host drain b")).toContain("Nothing was executed");
  expect([commands(), await drained()]).toEqual([[], []]);

  expect(await json("host drain b --yes --reason kernel")).toMatchObject({ order: "order.1", changed: true });
  expect(await json("host drain b --yes")).toMatchObject({ order: null, changed: false });
  for (const line of ["status --check", "hosts"])
    expect(await exits(0, line)).toMatch(/b {2}drained .*kernel\n.*muster host return b/);
  expect(await exits(0, "log db.1")).toContain("asked for muster host drain b");
  expect(await exits(0, "why order.1")).toContain("DRAINED: b");
  expect(await exits(0, "why db")).toContain("muster host return b");
  const { sinceMs = 0 } = (await session.call("GetStatus", {})).drained[0] ?? {};
  const metrics = () => metricsText(office(), new Map(), sinceMs);
  expect(metrics()).toContain('muster_host_drained_since_timestamp_seconds{host="b",state="drained"}');
  expect(statusView(office(), "", sinceMs + 5 * 3_600_000).attention).toMatchObject([
    { reason: "host-drained", command: "muster host return b" },
  ]);

  expect(await json("host return b --yes")).toMatchObject({ order: "order.2", changed: true });
  expect(await json("host return b --yes")).toMatchObject({ order: null, changed: false });
  expect([commands(), await drained(), fleet.hosts.harms]).toEqual([["b stop", "b start"], [], []]);
  expect(metrics()).toContain('muster_runs_total{cluster="db",verb="return",result="done"} 1');
});

test("a drained host counts as down although its node runs again, also for the next controller", async () => {
  const { exits, commands, byHand, pass, fleet } = await open();
  await exits(0, "host drain b --yes");
  await byHand("b", "start");
  fleet.takeOver();
  await pass(60_000);
  expect(await exits(0, "status")).toContain("3/3");
  for (const line of ["host drain c --yes", "roll db --nodes c --yes", "ok-to-stop c"])
    expect(await exits(3, `${line} -o wide`)).toContain("member-floor");
  for (const line of ["roll db --yes", "restart db --yes"]) expect(await exits(3, line)).toContain("host-drained");
  await exits(0, "host return b --yes");
  await exits(0, "host drain c --yes");
  expect(commands()).toEqual(["b stop", "c stop"]);
});

test("a snapshot of the journal keeps it", async () => {
  const { exits, fleet } = await open();
  await exits(0, "host drain b --yes --job kernel");
  const state = emptyState();
  for (const [i, event] of fleet.events().entries()) applyEvent(state, "db.1", i + 1, event, silentLogger());
  const { drained } = decodeState(JSON.parse(JSON.stringify(encodeState(state))), []);
  expect([...drained]).toMatchObject([["b", { job: "kernel", clusters: { db: { down: true } } }]]);
});

test("a run also counts it as down right before each command", { tags: ["long"] }, async () => {
  const { exits, commands, byHand, pass, fleet } = await open(file("abcde"));
  await exits(0, "host drain a --yes");
  await byHand("a", "start");
  await pass(20_000);
  await exits(130, "host drain b --yes --detach");
  await fleet.until(() => fleet.run.id === "db.2", "the second drain is admitted");
  fleet.hosts.killed?.("e");
  await exits(5, "watch order.2");
  expect([fleet.run.status, commands()]).toMatchObject([{ rule: "member-floor" }, ["a stop"]]);
});

test("of two drains at once only one stops its node; with --wait the other follows the return", async () => {
  const { muster, exits, commands, session } = await open();
  const start = (host: string) => session.call("StartOrder", { verb: "drain", who: "ann", options: { hosts: [host] } });
  expect((await Promise.allSettled([start("a"), start("b")])).map(({ status }) => status)).toEqual([
    "fulfilled",
    "rejected",
  ]);
  await exits(0, "watch order.1");
  expect(await exits(3, "host drain b --yes --wait 8s")).toContain("Waiting to drain b");
  const returns: Promise<unknown>[] = [];
  const onMessage = () => {
    if (returns.length === 0)
      returns.push(session.call("StartOrder", { verb: "return", who: "bob", options: { hosts: ["a"] } }));
  };
  expect(await muster("host drain b --yes --wait 1h", { onMessage })).toMatchObject({ exit: 0 });
  expect(commands()).toEqual(["a stop", "a start", "b stop"]);

  await exits(130, "host return b --yes --detach");
  const { plans } = await session.call("PlanOrder", { verb: "drain", options: { hosts: ["c"] }, waitSeconds: 300 });
  expect([plans[0]?.refused, commands().at(-1)]).toEqual([[], "b start"]);
});

test("a host belongs to the job that drained it", async () => {
  const { exits, commands } = await open();
  await exits(0, "host drain b --yes --job kernel");
  for (const line of ["drain b --job firmware", "return b --job firmware", "return b"])
    expect(await exits(3, `host ${line} --yes`)).toContain("muster host return b --job kernel");
  await exits(0, "host drain b --yes --job firmware --override drained-by-other");
  await exits(3, "host return b --yes --job kernel");
  await exits(0, "host return b --yes --job firmware");
  expect(commands()).toEqual(["b stop", "b start"]);
});

test("a drain or return that is aborted or skips its node leaves the host counted as down", async () => {
  const { exits, drained, fleet } = await open();
  fleet.hosts.setFault?.("b", "commands-fail", true);
  await exits(1, "host drain b --yes --on-pause abort");
  expect(await exits(1, "status --check")).toContain("its drain is incomplete");
  await exits(3, "host drain c --yes");
  fleet.hosts.clearFaults?.();
  await exits(0, "host drain b --yes");
  fleet.hosts.setFault?.("b", "commands-fail", true);
  await exits(5, "host return b --yes");
  await fleet.ask({ do: "skip", who: "ann", node: "b", reason: "broken" });
  await exits(0, "watch order.3");
  expect(await drained()).toEqual(["b incomplete"]);
});

test("the next controller finishes a drain, and the same command follows it", async () => {
  const { exits, commands, fleet } = await open();
  await exits(130, "host drain b --yes --detach");
  await fleet.until(() => commands().length > 0, "the node stops");
  fleet.takeOver();
  expect(await exits(0, "host drain b --yes --wait 5m")).toContain("b is");
  expect(commands()).toEqual(["b stop"]);
});

test("a host that never returns counts until it is taken out of the cluster file", async () => {
  const { exits, drained, apply, fleet, pass } = await open(file("abcd"));
  await exits(0, "host drain d --yes");
  fleet.cutOff("d");
  await pass(120_000);
  await exits(0, "status --check");
  expect(await exits(3, "host return d --yes")).toContain("taken out of the cluster file");
  await apply(file("abc"));
  expect(await drained()).toEqual([]);
  // etcd itself still lists it.
  expect(await exits(3, "host drain c --yes")).toContain("undeclared-node");
});

test("a cluster that is added on a drained host counts it as down", async () => {
  const { exits, drained, apply } = await open();
  await exits(0, "host drain b --yes");
  await apply(file("abc").replace("db", "other"));
  expect(await drained()).toEqual(["b incomplete"]);
  expect(await exits(3, "plan roll other --nodes c")).toContain("b: drained, counted as down");
});

test("a stop passes, a start needs a choice, and a return leaves a stopped cluster stopped", async () => {
  const { exits, commands, drained } = await open();
  await exits(0, "host drain b --yes");
  await exits(0, "stop db --yes");
  expect(await exits(3, "start db --yes")).toContain("--without b");
  expect(await exits(0, "host return b --yes")).toContain("db is stopped and stays so");
  await exits(0, "status --check");
  expect([commands().toSorted(), await drained()]).toEqual([["a stop", "b stop", "c stop"], []]);
});

test("a drain needs the second person that a roll needs", async () => {
  const { exits, muster, commands } = await open(`${file("abc")}approval: [roll]\n`);
  await exits(130, "host drain b --yes --detach --job kernel");
  expect(await exits(0, "approvals")).toContain("drain b");
  expect(commands()).toEqual([]);
  expect(await muster("approve db --yes", { user: "bob" })).toMatchObject({ exit: 0 });
  await exits(0, "watch order.1");
  await exits(0, "host return b --yes --job kernel");
  expect(commands()).toEqual(["b stop", "b start"]);
});

test("bad requests change nothing", async () => {
  const { exits, session, drained } = await open();
  for (const words of ["nowhere --wait 1h", "b --wait soon", "b --job a;b", "b --job patch", "b --without b"])
    await exits(2, `host drain ${words} --yes`);
  await expect(
    session.call("StartRun", { cluster: "db", verb: "drain", who: "ann", options: { nodes: ["b"] } }),
  ).rejects.toThrow("whole host");
  await expect(session.call("PlanOrder", { verb: "drain", waitSeconds: 301 })).rejects.toThrow("at most 300");
  expect(await drained()).toEqual([]);
});
