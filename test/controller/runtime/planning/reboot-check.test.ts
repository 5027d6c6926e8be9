/** A roll that reboots hosts by its definition's own action, in virtual time. Judged by what the simulated hosts ran. */
import { expect, test } from "vitest";
import { fleetAdmission } from "../../../../controller/api/access.ts";
import { encodePlanOptions } from "../../../../controller/api/messages/plan-options.ts";
import type { PlanOptions } from "../../../../controller/cluster/plan/plan-types.ts";
import type { Orchestrator } from "../../../../controller/server/orchestrator.ts";
import { stageSharedHosts } from "../../../simulation/cases/patch-desk.ts";
import { type SharedCluster, writeSharedCluster } from "../../../simulation/cases/shared-hosts.ts";
import { ocient } from "../../../simulation/products/ocient.ts";
import type { Stage } from "../../../simulation/stage.ts";

const SHOP = { name: "shop", product: "galera", hosts: ["h1", "h2", "h3"] };
const PAY = { name: "pay", product: "etcd", hosts: ["h2", "h4", "h5"] };
const NIGHTS = { zone: "UTC", open: ["daily 22:00 for 4h"], closed: [] };
const NONE = { overrides: [], without: [], leader: null };
const WHO = { pin: "", who: "ann", reason: "", ticket: "", onPause: "ask" } as const;
const STOPPED = { overrides: ["cluster-stopped:pay"] };
const rebooting = (host: string, more: Partial<PlanOptions> = {}): PlanOptions => ({
  ...{ ...NONE, nodes: [`shop-${host}`], set: { withReboot: true } },
  ...more,
});

/** Gives the first cluster's product the reboot of Ocient. */
function addReboot({ model: { definition } }: Stage): void {
  const [{ roll }, { roll: source }] = [definition.procedures, ocient.procedures];
  if (definition.actions.reboot || !roll || !("phases" in roll) || !source || !("phases" in source)) return;
  const start = roll.phases.findIndex((phase) => phase.do === "start");
  roll.phases.splice(start, 0, ...source.phases.filter((phase) => phase.do === "reboot"));
  Object.assign(definition.options, { withReboot: ocient.options.withReboot });
  Object.assign(definition.actions, { reboot: { ...ocient.actions.reboot, run: ["/simulated/reboot"], marks: {} } });
}

async function openFleet(pay: SharedCluster = PAY) {
  const { world, desk, ran } = await stageSharedHosts([SHOP, pay], 1, addReboot);
  const runOnNode = world.run.bind(world);
  world.run = async (node, action) => (action === "reboot" ? ran.push(`reboot ${node}`) && 0 : runOnNode(node, action));
  const office = () => world.stage.leader?.office as Orchestrator;
  const setTime = (time: string) => world.setWall(Date.parse(`2027-05-01T${time}Z`));
  const life = () => world.stage.leader?.office?.runs("shop")[0]?.status;
  setTime("22:00");
  return {
    ...{ world, desk, ran, office, setTime },
    /** Returns the rules that refuse it. */
    roll: async (options: PlanOptions) => {
      const { plan } = await desk.call((one) => one.start({ ...WHO, cluster: "shop", verb: "roll", options }));
      return plan.refused.map(({ rule }) => rule);
    },
    stopPay: async () => {
      await desk.call((one) => one.start({ ...WHO, cluster: "pay", verb: "stop", options: NONE }));
      await desk.until(() => office().openRuns("pay").length === 0);
      ran.length = 0;
    },
    settle: async () => {
      await desk.until(() => ["paused", "ended"].includes(life()?.is ?? ""));
      return life();
    },
  };
}

const cycle = (host: string) => ["stop", "reboot", "start"].map((action) => `${action} shop-${host}`);

test("a host with another cluster's node is refused, and one without is rebooted", async () => {
  const { roll, settle, ran, stopPay } = await openFleet();
  expect(await roll(rebooting("h2"))).toEqual(["host-shared"]);
  expect(await roll(rebooting("h1"))).toEqual([]);
  expect([await settle(), ran]).toMatchObject([{ how: "done" }, cycle("h1")]);
  await stopPay();
  expect(await roll(rebooting("h2"))).toEqual(["cluster-stopped"]);
  expect(await roll(rebooting("h2", STOPPED))).toEqual([]);
  expect([await settle(), ran]).toMatchObject([{ how: "done" }, cycle("h2")]);
});

test("a node that starts on the host after the plan prevents the reboot", async () => {
  const { world, roll, settle, ran, stopPay } = await openFleet();
  await stopPay();
  await roll(rebooting("h2", STOPPED));
  world.startByHand("pay-h2");
  expect(await settle()).toMatchObject({ is: "paused", reason: expect.stringContaining("pay-h2 of pay is") });
  expect(ran).toEqual(["stop shop-h2"]);
});

test("the other cluster's window refuses the roll, or makes it wait", async () => {
  const { world, desk, roll, settle, ran, stopPay, setTime } = await openFleet({ ...PAY, windows: NIGHTS });
  await stopPay();
  setTime("12:00");
  expect(await roll(rebooting("h2", STOPPED))).toEqual(["window"]);
  expect(await desk.start(["shop"], rebooting("h2", { ...STOPPED, inWindow: true }), "roll")).toEqual([]);
  await world.stage.pass(60_000);
  expect(ran).toEqual([]);
  setTime("22:00");
  expect([await settle(), ran]).toMatchObject([{ how: "done" }, cycle("h2")]);
});

test("the other cluster's approval and role are needed, for its host alone", async () => {
  const { desk, roll, office } = await openFleet();
  await desk.apply(`${writeSharedCluster(PAY)}approval: [stop]\n`);
  await expect(roll(rebooting("h2"))).rejects.toMatchObject({ code: "approval-needed" });
  await expect(desk.start(["shop"], rebooting("h2", { inWindow: true }), "roll")).rejects.toThrow("approve: roll pay");
  const admit = fleetAdmission(office(), {
    rightsOf: () => ({ role: "operator", clusters: ["shop"] }),
    rightsNow: () => null,
  });
  const ann = { is: "certified", identity: { fleet: "f", kind: "user", name: "ann" }, key: "" } as const;
  for (const [method, scope] of [
    ["StartRun", { cluster: "shop" }],
    ["StartOrder", { clusters: ["shop"] }],
    ["AskApproval", { cluster: "shop", clusters: [] }],
  ] as const) {
    const ask = (options: PlanOptions) => () =>
      admit(method, ann, { ...scope, verb: "roll", options: encodePlanOptions(options) }, "Fleet");
    for (const options of [rebooting("h2"), rebooting("h2", { nodes: [] })]) expect(ask(options)).toThrow("for pay");
    for (const options of [rebooting("h1"), rebooting("h2", { set: {} })]) expect(ask(options)).not.toThrow();
  }
  expect(await roll(rebooting("h1"))).toEqual([]);
});

test("exit code 0 proves no reboot, also to the next leader, and the command is not repeated", async () => {
  const { world, desk, roll, settle, ran } = await openFleet();
  const host = world.stage.hosts.get("h1");
  const followReboot = host?.followReboot.bind(host);
  Object.assign(host ?? {}, { followReboot: () => undefined });
  await roll(rebooting("h1"));
  await desk.until(() => ran.includes("reboot shop-h1"));
  await world.stage.pass(5_000);
  world.stage.controllers[0]?.kill();
  expect(await settle()).toMatchObject({ is: "paused", reason: expect.stringContaining("new boot id") });
  expect(ran).toEqual(cycle("h1").slice(0, 2));
  followReboot?.();
  await world.stage.pass(5_000);
  await desk.call((office) => office.request("shop", { do: "resume", who: "ann", accept: [] }));
  expect([await settle(), ran]).toMatchObject([{ how: "done" }, cycle("h1")]);
});

test("an abort ends a run whose host never reboots", async () => {
  const { world, desk, roll, settle, ran } = await openFleet();
  Object.assign(world.stage.hosts.get("h1") ?? {}, { followReboot: () => undefined });
  await roll(rebooting("h1"));
  await desk.until(() => ran.includes("reboot shop-h1"));
  await desk.call((office) => office.request("shop", { do: "abort", who: "ann", reason: "" }));
  world.setWall(world.wallMs + 16 * 60_000);
  expect([await settle(), ran]).toMatchObject([{ how: "aborted" }, cycle("h1").slice(0, 2)]);
});
