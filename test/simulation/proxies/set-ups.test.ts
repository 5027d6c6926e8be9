/**
 * Rolls behind proxies that cannot be drained, paused or routed, from the start or from the middle of the run on.
 * @module-tag long
 */

import { expect, test, vi } from "vitest";
import { attentionNow } from "../../../controller/api/messages/status-message.ts";
import type { ProxyObstacle } from "../../../shared/definition/schema/proxy-schema.ts";
import { listReleasedDigests, readReleasedDefinition } from "../../../shared/products/released-definitions.ts";
import { openProxiedSite } from "../../released/proxied-site.ts";
import { judgeAttendance } from "../judge/attendance.ts";
import { dice } from "../kernel/dice.ts";
import { Operator } from "../operator.ts";
import { loadProduct } from "../products/all.ts";
import type { AnyHosts } from "../products/any-product.ts";
import { loadBundled } from "../products/model.ts";
import { PROXY_HOST } from "./proxy-world.ts";

const PRODUCTS = ["haproxy", "pgbouncer"];
const UNWRITABLE: ProxyObstacle = { backend: "shop", step: "route", kind: "impossible", why: "its file is read-only" };

/** The pooler names the leader. */
async function openSite() {
  const { stage, desk, proxies } = openProxiedSite(
    (await loadProduct("patroni")).definition,
    PRODUCTS.map(loadBundled),
  );
  const operator = new Operator(stage, dice(1));
  const findLeader = (): string => ["a", "b", "c"].find((node) => (stage.world as AnyHosts).leads(node)) ?? "";
  const first = findLeader();
  proxies.database.host = first;
  await desk.apply(stage.scene.text);
  const start = async (verb = "roll", overrides: string[] = [], mode?: string) => {
    const answer = await operator.start(verb, null, overrides, mode);
    return answer.is === "done" ? answer.value : expect.unreachable(JSON.stringify(answer));
  };
  const settle = async () => {
    await desk.until(() => operator.run?.status.is !== "running");
    await stage.pass(60_000);
    return operator.run?.status;
  };
  const expectDoneAfterResume = async () => {
    await operator.ask({ do: "resume", who: "ann", accept: [] });
    expect(await settle()).toMatchObject({ how: "done" });
    expect(findLeader()).not.toBe(first);
    expect(proxies.database.host).toBe(findLeader());
  };
  const countCommands = (name: string): number => stage.witness.starts.filter(({ id }) => id.includes(name)).length;
  const host = stage.hosts.get(PROXY_HOST) ?? expect.unreachable();
  return {
    stage,
    desk,
    operator,
    host,
    proxies,
    first,
    findLeader,
    start,
    settle,
    expectDoneAfterResume,
    countCommands,
  };
}

test("a route that cannot be made refuses a roll, and only warns before a restart", async () => {
  const { proxies, start } = await openSite();
  proxies.obstacles = [UNWRITABLE];
  expect((await start()).refused).toMatchObject([
    { override: "proxy-unusable:pool", message: expect.stringMatching(/read-only. Writes through it would fail/) },
  ]);
  const restart = await start("restart");
  expect(restart.refused).toEqual([]);
  expect(restart.warnings.join()).toContain("If another node takes the lead");
});

test.each(["route", "pause"])("a %s that becomes impossible stops the run before the switchover", async (step) => {
  const { proxies, ...site } = await openSite();
  await site.start();
  if (step === "route") proxies.obstacles = [UNWRITABLE];
  else proxies.database.cannotPause = "it pools sessions";
  expect(await site.settle()).toMatchObject({ is: "paused", rule: "proxy-unusable" });
  expect([site.findLeader(), proxies.pauses]).toEqual([site.first, 0]);
  proxies.obstacles = [];
  proxies.database.cannotPause = "";
  await site.expectDoneAfterResume();
});

test("a route that fails after the switchover is made when the run is resumed", async () => {
  const { proxies, ...site } = await openSite();
  const run = vi.spyOn(proxies, "run");
  proxies.database.isWritable = false;
  await site.start();
  expect(await site.settle()).toMatchObject({ is: "paused", reason: expect.stringContaining("pool does not lead to") });
  expect(proxies.delays).not.toContain("only the timer ended a pause");
  proxies.database.isWritable = true;
  await site.expectDoneAfterResume();
  const routes = run.mock.calls.filter(([action, argv]) => action === "route" && argv.includes("pgbouncer"));
  // A route may end only a pause that the run still holds.
  expect(routes.map(([, argv]) => argv.at(-1))).toEqual([...Array(5).fill("shop"), ""]);
});

test("a pooler whose host falls silent during the switchover is not taken for routed", async () => {
  const site = await openSite();
  await site.start();
  await site.desk.until(() => site.countCommands("/hand-over/") > 0);
  site.host.switchOff();
  expect(await site.settle()).toMatchObject({ reason: expect.stringContaining("pool may not lead to the leader") });
  site.host.switchOn(1_000);
  await site.stage.pass(30_000);
  await site.expectDoneAfterResume();
});

test.each(["drain", "pause", "resume"])("a %s that is cut off after its first effect is repeated", async (cut) => {
  const { proxies, host, ...site } = await openSite();
  const run = proxies.run.bind(proxies);
  const commands: string[] = [];
  vi.spyOn(proxies, "run").mockImplementation(async (action, argv) => {
    const code = await run(action, argv);
    if (action === cut && commands.push(argv.join(" ")) === 1) {
      host.switchOff();
      host.switchOn(100);
    }
    return code;
  });
  await site.start();
  expect(await site.settle()).toMatchObject({ how: "done" });
  expect(commands.slice(0, 2)).toEqual([expect.stringContaining(cut), commands[0]]);
  expect([proxies.isPaused, proxies.harms, proxies.listDrained()]).toEqual([false, [], []]);
});

test("what a balancer cannot do is named, and neither listed as a step nor tried", async () => {
  const site = await openSite();
  site.proxies.obstacles = [
    { backend: "all", step: "drain", kind: "impossible", why: "nbproc" },
    { backend: "primary", step: "route", kind: "by-itself", why: "nbproc" },
  ];
  const { warnings, phases } = await site.start();
  expect(warnings.join()).toMatch(/lb will not drain all: nbproc.*until its own checks/);
  expect(phases.flatMap(({ proxies }) => proxies?.steps ?? []).join()).not.toContain("lb");
  expect(await site.settle()).toMatchObject({ how: "done" });
  expect(site.countCommands("/lb/")).toBe(0);
});

test("the last server with a weight is not drained", async () => {
  const { proxies, ...site } = await openSite();
  for (const one of proxies.servers) if (one.backend === "all" && one.name !== "b") one.excluded = "its weight is 0";
  expect((await site.start()).warnings.join()).toContain("lb will not drain all/b");
  await site.desk.until(() => site.countCommands("/b/stop/") > 0);
  expect(proxies.listDrained()).not.toContain("all/b");
});

test("a proxy's host with the agent of a release is used with that release's definitions", async () => {
  const { host, proxies, ...site } = await openSite();
  const released = PRODUCTS.flatMap(
    (name) => readReleasedDefinition(name, listReleasedDigests(name).at(-1) ?? "") ?? [],
  );
  host.onDisk = [host.onDisk[0], ...released];
  host.switchOff();
  host.switchOn(1_000);
  await site.stage.pass(30_000);
  const plan = await site.start();
  expect(plan.proxies?.map(({ digest }) => digest)).toEqual(released.map(({ digest }) => digest));
  expect(await site.settle()).toMatchObject({ how: "done" });
  expect([proxies.database.host, proxies.pauses, proxies.harms]).toEqual([site.findLeader(), 1, []]);
});

test.each(["roll", "restart"])("a stepwise %s never waits for a person while it holds clients", async (verb) => {
  const { proxies, operator, desk, start } = await openSite();
  await start(verb, [], "step");
  const held = [];
  for (;;) {
    await desk.until(() => operator.run?.status.is !== "running");
    if (operator.run?.status.is !== "paused") break;
    expect(operator.run.status.rule).toBe("go-ahead");
    held.push(proxies.isPaused);
    await operator.ask({ do: "resume", who: "ann", accept: [] });
  }
  expect(operator.run?.status).toMatchObject({ how: "done" });
  expect(new Set(held)).toEqual(new Set([false]));
  expect(proxies.pauses).toBeGreaterThan(0);
  expect([...proxies.harms, ...proxies.delays]).toEqual([]);
});

test("a stepwise roll puts each node back in the balancer before it asks about the next", async () => {
  const { proxies, operator, desk, start } = await openSite();
  await start("roll", [], "step");
  const drained = [];
  for (;;) {
    await desk.until(() => operator.run?.status.is !== "running");
    if (operator.run?.status.is !== "paused") break;
    drained.push(proxies.servers.filter((server) => server.drained));
    await operator.ask({ do: "resume", who: "ann", accept: [] });
  }
  expect(operator.run?.status).toMatchObject({ how: "done" });
  expect(drained).toEqual([[], [], []]);
});

test("a stepwise restart asks before its replicas start, although the pooler's resume has no answer", async () => {
  const { stage, host, operator, desk, start } = await openSite();
  stage.witness.onEvent.add((_log, _n, event) => {
    if (event.type === "proxy-command-issued" && event.action === "resume") host.switchOff();
  });
  await start("restart", [], "step");
  for (let pauses = 0; pauses < 8; pauses += 1) {
    await desk.until(() => operator.run?.status.is !== "running");
    if (operator.run?.status.is === "paused") await operator.ask({ do: "resume", who: "ann", accept: [] });
  }
  judgeAttendance(stage.witness);
  expect([host.isOff, stage.witness.faults]).toEqual([true, []]);
});

test("clients stay held while a hand-over that has succeeded takes a few seconds to show", async () => {
  const { stage, proxies, start, settle } = await openSite();
  const run = stage.world.run.bind(stage.world);
  let wasHeld = false;
  stage.world.run = async (node, action, argv) => {
    if (action !== "hand-over") return await run(node, action, argv);
    stage.clock.after(5_000, () => {
      wasHeld = proxies.isPaused;
      void run(node, action, argv);
    });
    return 0;
  };
  await start();
  expect([await settle(), wasHeld]).toMatchObject([{ how: "done" }, true]);
});

test("a node is put back although the balancer refuses that for the last 12 s of a roll", async () => {
  const { proxies, stage, operator, ...site } = await openSite();
  const run = proxies.run.bind(proxies);
  let refusesUntilMs: number | undefined;
  vi.spyOn(proxies, "run").mockImplementation(async (action, argv) => {
    const isLast = site.countCommands("/start/") === 3 && operator.open?.run.phases.at(-1)?.state !== "ahead";
    if (action === "undrain" && isLast) refusesUntilMs ??= stage.clock.nowMs + 12_000;
    const isRefused = action === "undrain" && site.countCommands("/start/") === 3;
    return isRefused && stage.clock.nowMs < (refusesUntilMs ?? Number.POSITIVE_INFINITY) ? 1 : await run(action, argv);
  });
  await site.start();
  expect(await site.settle()).toMatchObject({ how: "done" });
  expect(refusesUntilMs).toBeDefined();
  expect(proxies.listDrained()).toEqual([]);
});

/** A blackout in the middle of a roll. The proxies' host stays off until autostart has finished. */
async function startBeforeProxies() {
  const site = await openSite();
  const { stage, desk, proxies } = site;
  await stage.pass(40_000);
  await site.start();
  await desk.until(() => site.countCommands("/stop/") === 1);
  for (const [name, host] of stage.hosts) host.losePower(name === PROXY_HOST ? 400_000 : 5_000);
  await stage.pass(390_000);
  expect([site.countCommands("/start/"), proxies.listDrained().length]).toEqual([3, 1]);
  const passWithHeartbeats = async (count: number) => {
    for (let beat = 0; beat < count; beat += 1) {
      for (const host of stage.hosts.values()) host.beat();
      await stage.pass(30_000);
    }
  };
  return { ...site, passWithHeartbeats };
}

test("autostart puts a server back into a balancer that boots after the cluster", async () => {
  const { proxies, passWithHeartbeats } = await startBeforeProxies();
  await passWithHeartbeats(4);
  expect(proxies.listDrained()).toEqual([]);
});

test("autostart puts back the servers that a person's start had to leave drained, each time", async () => {
  const { stage, desk, proxies, start, settle } = await openSite();
  for (let round = 0; round < 4; round += 1) {
    await start("stop").then(settle);
    const refusing = vi.spyOn(proxies, "run").mockResolvedValue(1);
    await start("start");
    await desk.until(() => stage.leader?.office?.openRuns(null).length === 0);
    expect(proxies.listDrained()).not.toEqual([]);
    const alarms = stage.leader?.office ? attentionNow(stage.leader.office, 0) : [];
    expect(alarms.find(({ reason }) => reason === "debt")?.message).toMatch(/ was left drained in lb \(\S+\) by /);
    refusing.mockRestore();
    for (let beat = 0; beat < 3; beat += 1) {
      for (const host of stage.hosts.values()) host.beat();
      await stage.pass(20_000);
    }
    expect(proxies.listDrained(), `round ${round}`).toEqual([]);
  }
});

test("autostart gives up on a balancer that keeps refusing", async () => {
  const { stage, proxies, passWithHeartbeats } = await startBeforeProxies();
  vi.spyOn(proxies, "run").mockResolvedValue(1);
  await passWithHeartbeats(30);
  // The roll, the start, and three more tries.
  expect(stage.witness.logs.all()).toHaveLength(5);
});

test("an abort while the pooler is being paused lets its clients through again", async () => {
  const { stage, operator, proxies, ...site } = await openSite();
  // The pause waits for a transaction, so the abort arrives before its result.
  proxies.onPause = () => {
    proxies.transactionUntilMs = stage.clock.nowMs + 1_500;
    void operator.ask({ do: "abort", who: "ann", reason: "" });
  };
  await site.start();
  await site.desk.until(() => proxies.isPaused);
  await stage.pass(60_000);
  expect(operator.run?.status).toMatchObject({ how: "aborted" });
  expect(proxies.delays).not.toContain("only the timer ended a pause");
  expect(site.countCommands("/resume/")).toBe(1);
});
