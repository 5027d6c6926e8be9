/** Orders with a deadline on the real controller, in virtual time. Judged by what the hosts ran. */
import { describe, expect, onTestFinished, test } from "vitest";
import { jobView } from "../../../../controller/api/messages/job-message.ts";
import { recordPulse } from "../../../../controller/cluster/observations/observation-store.ts";
import type { PlanOptions } from "../../../../controller/cluster/plan/plan-types.ts";
import type { Orchestrator } from "../../../../controller/server/orchestrator.ts";
import { readVerb } from "../../../../shared/verbs.ts";
import { stageSharedHosts } from "../../../simulation/cases/patch-desk.ts";
import type { SharedCluster } from "../../../simulation/cases/shared-hosts.ts";

const ALL = ["db", "store", "other"];
const PLAIN = { overrides: [], without: [], leader: null };
const ASKED = { pin: "", who: "bob", reason: "", ticket: "", onPause: "ask" } as const;
const WITHIN = { withinMs: 120_000 };
const UNATTENDED = { ...WITHIN, origin: { is: "unattended" } } as const;
const CLOSED = { windows: { zone: "UTC", open: ["daily 03:00 for 1h"] } };

async function stageSite(db: Partial<SharedCluster> = {}) {
  const { world, desk, ran } = await stageSharedHosts([
    { name: "db", product: "etcd", hosts: ["h1"], needs: ["store"], ...db },
    { name: "store", product: "etcd", hosts: ["h2"] },
    { name: "other", product: "etcd", hosts: ["h3"] },
  ]);
  const { stage } = world;
  onTestFinished(() => expect(stage.witness.faults).toEqual([]));
  const office = () => stage.leader?.office as Orchestrator;
  const view = () =>
    office()
      .jobs.all()
      .map((job) => jobView(office(), job, world.wallMs))[0] ?? {};
  const finish = async () => {
    await desk.until(() => stage.leader?.office?.jobs.all()[0]?.status.is === "ended");
    return `${view().state}: ${view().verdict}`;
  };
  const begin = async (options: Partial<PlanOptions>, verb = "stop") =>
    expect(await desk.start(ALL, options, verb)).toEqual([]);
  return {
    ...{ world, stage, desk, ran, office, view, finish, begin },
    carryOut: (options: Partial<PlanOptions>, verb = "stop") => begin(options, verb).then(finish),
    forecast: async (withinMs: number) =>
      (await desk.call((one) => one.jobs.plan(ALL, "stop", { ...PLAIN, withinMs }))).forecast,
    startRun: (verb: string, some: Partial<PlanOptions> = {}) =>
      desk.call((one) =>
        one.start({ ...ASKED, reason: "a test", cluster: "db", verb: readVerb(verb), options: { ...PLAIN, ...some } }),
      ),
  };
}

describe("a stop with a deadline", () => {
  test("learns its duration from a restart, and keeps the order of needs even when it is late", async () => {
    const { forecast, carryOut, ran } = await stageSite();
    expect(await forecast(120_000)).toMatchObject({ verdict: "unknown", expectedMs: null });
    await carryOut({}, "restart");
    expect((await forecast(120_000))?.verdict).toBe("fits");
    expect((await forecast(1_000))?.verdict).toBe("does-not-fit");
    expect(await carryOut({ withinMs: 1_000 })).toMatch(
      /^done: Stopped: db, other, store. Ended \d+ s AFTER the deadline/,
    );
    expect(ran.at(-1)).toBe("stop store-h2");
  });

  test("a stuck cluster holds up only what it needs", async () => {
    const { world, stage, begin, finish, ran, view } = await stageSite();
    world.setFault("db-h1", "command-fails", true);
    await begin(WITHIN);
    await stage.pass(60_000);
    expect([world.isStopped("other-h3"), view().state]).toEqual([true, "paused"]);
    expect(await finish()).toMatch(
      /^failed: Stopped: other. NOT STOPPED: db \(db.1 is paused.*store \(db is not stopped\)/,
    );
    expect(ran.toSorted()).toEqual(["stop db-h1", "stop other-h3"]);
  });

  test("a refused cluster is named beforehand, and a person may stop it meanwhile", async () => {
    const { desk, stage, begin, finish, ran, forecast, startRun } = await stageSite(CLOSED);
    expect(await desk.start(["db"], WITHIN, "stop")).toEqual([expect.stringMatching(/^window/)]);
    expect((await forecast(120_000))?.held).toEqual([{ cluster: "db", reason: expect.stringMatching(/^window/) }]);
    await begin(WITHIN);
    await stage.pass(20_500);
    expect(ran).toEqual(["stop other-h3"]);
    await startRun("stop", { overrides: ["window"] });
    expect(await finish()).toMatch(/^done/);
    expect(ran).toEqual(["stop other-h3", "stop db-h1", "stop store-h2"]);
  });

  test("stops the other clusters if the definition of one is gone", async () => {
    const { stage, carryOut, ran } = await stageSite({ product: "rabbitmq", needs: [] });
    for (const controller of stage.controllers) {
      Object.assign(controller, { onDisk: controller.onDisk.slice(1) });
      controller.kill();
    }
    expect(await carryOut(WITHIN)).toMatch(/^failed: .*NOT STOPPED: db \(its file or definition cannot be read/);
    expect(ran.toSorted()).toEqual(["stop other-h3", "stop store-h2"]);
  });

  test("waits for an older order, without disturbing it", async () => {
    const { desk, carryOut, ran, office } = await stageSite();
    await desk.start(["db", "store"], {}, "restart");
    expect(await carryOut(WITHIN)).toMatch(/^done/);
    expect(office().jobs.find("order.1")?.status).toMatchObject({ how: "done" });
    expect(ran.slice(-3)).toEqual(["start db-h1", "stop db-h1", "stop store-h2"]);
  });

  test("does not go on after an hour without a controller", async () => {
    const { world, stage, desk, begin, finish, ran } = await stageSite();
    await begin(WITHIN);
    await desk.until(() => ran.length === 2);
    stage.leader?.kill();
    world.setWall(world.wallMs + 3_600_000);
    expect(await finish()).toMatch(
      /^failed: Given up, because no controller was active.*store \(its step has not begun/,
    );
  });
});

describe("an unattended order", () => {
  test("stops a needed cluster in time under a stuck one, whose command it never repeats", async () => {
    const { world, stage, begin, finish, ran } = await stageSite(CLOSED);
    world.setFault("db-h1", "command-fails", true);
    await begin(UNATTENDED);
    await stage.pass(50_000);
    expect(world.isUp("store-h2")).toBe(true);
    await stage.pass(60_000);
    expect(world.isStopped("store-h2")).toBe(true);
    expect(await finish()).toMatch(/^failed: Stopped: other, store. NOT STOPPED: db/);
    expect(ran).toHaveLength(3);
  });

  test("aborts an open run, leaves out a silent host, and does not call its node stopped", async () => {
    const { stage, desk, startRun, carryOut, office, ran } = await stageSite({ hosts: ["h1", "h4", "h5"] });
    await startRun("roll");
    await desk.call((one) => one.request("db", { do: "pause", who: "bob" }));
    stage.hosts.get("h5")?.process.freeze();
    expect(await carryOut({ ...UNATTENDED, withinMs: 480_000 })).toMatch(
      /^failed: Stopped: other, store.*NOT VERIFIED: db \(db-h5\)/,
    );
    expect(office().runs("db").at(-1)?.status).toMatchObject({ how: "aborted" });
    expect(ran.toSorted()).toEqual(["stop db-h1", "stop db-h4", "stop other-h3", "stop store-h2"]);
  });

  test("starts again after a stop that was cancelled half-way", async () => {
    const { desk, begin, carryOut, ran, world } = await stageSite();
    await begin(UNATTENDED);
    await desk.until(() => ran.length === 2);
    await desk.ask("abort");
    expect(await carryOut(UNATTENDED, "start")).toMatch(/^done: Up/);
    expect(["db-h1", "other-h3"].every(world.isUp)).toBe(true);
    expect(ran).toHaveLength(4);
  });

  test("starts a cluster whose stop by a person was interrupted by the loss of power", async () => {
    const { desk, stage, startRun, carryOut, ran, world } = await stageSite();
    await startRun("stop");
    await desk.until(() => ran.length === 1);
    stage.leader?.kill();
    world.setWall(world.wallMs + 3_600_000);
    expect(await carryOut(UNATTENDED, "start")).toMatch(/^done/);
    expect(ran).toEqual(["stop db-h1", "start db-h1"]);
  });

  test("starts unrelated clusters, and none above one that is stuck", async () => {
    const { carryOut, ran, world } = await stageSite();
    await carryOut(UNATTENDED);
    world.setFault("store-h2", "command-fails", true);
    expect(await carryOut(UNATTENDED, "start")).toMatch(/^failed: Up: other. NOT UP: store .*db \(store is not up\)/);
    expect(ran.slice(3).toSorted()).toEqual(["start other-h3", "start store-h2"]);
  });
});

test("a failed stop is not repeated on a host that was silent for a while", async () => {
  const { world, stage, desk, ran, begin, finish } = await stageSite({ hosts: ["h1", "h4", "h5"] });
  // Until every agent has sent a heartbeat.
  await stage.pass(35_000);
  const setLink = (how: "cut" | "join") => {
    for (const other of ["nats", "m1"]) stage.network[how]("h1", other);
  };
  world.setFault("db-h1", "command-fails", true);
  stage.witness.onEvent.add((_log, _n, { type }) => type === "paused" && setLink("cut"));
  stage.witness.onJobEvent.add(({ type }) => {
    if (type !== "order-repeated") return;
    setLink("join");
    // Its pulse arrives before the new plan is made.
    if (stage.leader?.office) recordPulse(stage.leader.office.observations, "h1", Number.MAX_SAFE_INTEGER);
  });
  await begin({ ...UNATTENDED, withinMs: 600_000 });
  await desk.until(() => stage.witness.logs.all().some(({ name }) => name === "db.2"));
  await finish();
  expect(ran.filter((line) => line === "stop db-h1")).toHaveLength(1);
});
