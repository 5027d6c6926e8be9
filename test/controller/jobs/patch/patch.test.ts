/** Whole patches in virtual time, judged by what the simulated hosts ran. */
import { expect, test } from "vitest";
import { stageSharedHosts } from "../../../simulation/cases/patch-desk.ts";
import { writeSharedCluster } from "../../../simulation/cases/shared-hosts.ts";

const hosts = ["h1", "h2", "h3"];
const DB = { name: "db", product: "galera", hosts };
const ONE_HOST = ["stop db-h1", "patch h1", "reboot h1", "start db-h1"];
const ONE_DONE = "1 of 1 hosts patched, 1 rebooted";

async function patchFirstHost(only = ["h1"]) {
  const staged = await stageSharedHosts([DB]);
  expect(await staged.desk.start(["db"], { hosts: only })).toEqual([]);
  return { ...staged, host: staged.world.stage.hosts.get("h1") };
}

test("Patroni and the etcd under it go in dependency order, with one switchover", async () => {
  const { desk, ran } = await stageSharedHosts([
    { name: "pg", product: "patroni", hosts, needs: ["dcs"] },
    { name: "dcs", product: "etcd", hosts },
  ]);
  expect(await desk.start(["pg"])).toEqual([]);
  expect(await desk.settle()).toBe("3 of 3 hosts patched, 3 rebooted");
  const order = ran.flatMap((line) => /^patch (.*)/.exec(line)?.[1] ?? []);
  expect(ran.filter((line) => line.startsWith("hand-over"))).toEqual([`hand-over pg-${order[2]}`]);
  expect(ran.filter((line) => /^(stop|patch|reboot|start)/.test(line))).toEqual(
    order.flatMap((h) => [
      `stop pg-${h}`,
      `stop dcs-${h}`,
      `patch ${h}`,
      `reboot ${h}`,
      `start dcs-${h}`,
      `start pg-${h}`,
    ]),
  );
});

test("a node that a package starts is stopped again, and one that starts at boot is accepted", async () => {
  const { world, desk, ran } = await patchFirstHost();
  world.startsAtPatch.add("h1");
  world.startsAtBoot.add("h1");
  expect(await desk.settle()).toBe(ONE_DONE);
  expect(ran.slice(0, 4)).toEqual(["stop db-h1", "patch h1", "stop db-h1", "reboot h1"]);
  expect(world.isUp("db-h1")).toBe(true);
});

test("a failed patch pauses, and runs again only after a resume", async () => {
  const { world, desk, ran } = await patchFirstHost();
  world.failsOnce.add("h1");
  expect(await desk.settle()).toBe("patch h1 failed: exited 100");
  expect(ran).toEqual(["stop db-h1", "patch h1"]);
  await expect(desk.call((office) => office.request("db", { do: "abort", who: "ann", reason: "" }))).rejects.toThrow(
    "order.1",
  );
  await desk.ask("resume");
  expect(await desk.settle()).toBe(ONE_DONE);
  expect(ran.slice(2)).toEqual(ONE_HOST.slice(1));
});

test("a skipped host is returned or left alone, and lets no later host overtake", async () => {
  const { world, desk, ran } = await patchFirstHost(hosts);
  world.failsOnce.add("h1");
  await desk.ask("skip", "h2");
  await desk.settle();
  await desk.ask("skip", "h1");
  expect(await desk.settle()).toBe("1 of 3 hosts patched, 1 rebooted; skipped: h1 and h2");
  expect(ran).toEqual(["stop db-h1", "patch h1", "start db-h1", "stop db-h3", "patch h3", "reboot h3", "start db-h3"]);
});

test("a host that needs no reboot gets none", async () => {
  const { world, desk, ran } = await patchFirstHost();
  world.needsReboot.has = () => false;
  expect(await desk.settle()).toBe("1 of 1 hosts patched, 0 rebooted");
  expect(ran).toEqual(["stop db-h1", "patch h1", "start db-h1"]);
});

test("a host that stays down pauses the order, and is not rebooted again when it is back", async () => {
  const { world, desk, ran, host } = await patchFirstHost();
  await desk.until(() => ran.includes("reboot h1"));
  host?.losePower(60_000);
  world.setWall(world.wallMs + 16 * 60_000);
  expect(await desk.settle()).toMatch(/^reboot h1: .*new boot id/);
  await desk.ask("resume");
  expect(await desk.settle()).toBe(ONE_DONE);
  expect(ran).toEqual(ONE_HOST);
});

test("exit code 0 proves no reboot, and the host is not returned while one may come", async () => {
  const { world, desk, ran, host } = await patchFirstHost();
  Object.assign(host ?? {}, { losePower: () => undefined });
  await desk.until(() => ran.includes("reboot h1"));
  await world.stage.pass(10_000);
  await desk.ask("abort");
  expect(await desk.start([], { hosts: ["h1"] }, "return")).toEqual([expect.stringMatching(/^host-busy: the reboot/)]);
  expect(ran).toEqual(ONE_HOST.slice(0, 3));
});

test("after an abort, a host is returned only when its patch has ended", async () => {
  const { world, desk, ran } = await patchFirstHost();
  await desk.until(() => ran.includes("patch h1"));
  await desk.ask("abort");
  expect(await desk.start([], { hosts: ["h1"] }, "return")).toEqual([expect.stringMatching(/^host-busy: the patch/)]);
  await world.stage.pass(2 * world.patchMs);
  expect(await desk.start([], { hosts: ["h1"] }, "return")).toEqual([]);
});

test("nothing runs twice if the patch restarts agent and controller, and the reboot takes the controller", async () => {
  const { world, desk, ran, host } = await patchFirstHost();
  const [controller] = world.stage.controllers;
  for (const command of ["patch h1", "reboot h1"]) {
    await desk.until(() => ran.includes(command));
    if (command === "patch h1") host?.killAgent();
    controller?.stop();
    await world.stage.pass(10_000);
    controller?.start();
  }
  expect(await desk.settle()).toBe(ONE_DONE);
  expect(ran).toEqual(ONE_HOST);
});

test.each([
  { other: "k1", options: {}, together: true },
  { other: "k1", options: { parallel: 1 }, together: false },
  // The simulated controller is called m1.
  { other: "m1", options: {}, together: false },
])("h1 and the unrelated $other with $options go together: $together", async ({ other, options, together }) => {
  const { desk, ran } = await stageSharedHosts([DB, { ...DB, name: "kv", hosts: [other, "k2", "k3"] }]);
  await desk.start([], { hosts: ["h1", other], ...options });
  await desk.until(() => ran.includes("reboot h1"));
  expect(ran.includes(`stop kv-${other}`)).toBe(together);
});

test("a cluster that only shares a host still needs its second person", async () => {
  const guarded = { ...DB, name: "kv" };
  const { desk } = await stageSharedHosts([DB, guarded]);
  await desk.apply(`${writeSharedCluster(guarded)}approval: [roll]\n`);
  await expect(desk.start(["db"])).rejects.toThrow("must approve: patch kv");
  await expect(desk.start(["db"], { hosts: ["h1"] }, "stop")).rejects.toThrow("not for stop");
});

test("a repeated stop does not pass a dependent node whose state is unknown", async () => {
  const { world, desk, ran } = await stageSharedHosts([
    { name: "pg", product: "patroni", hosts, needs: ["dcs"] },
    { name: "dcs", product: "etcd", hosts },
  ]);
  world.startsAtPatch.add("h1");
  expect(await desk.start(["pg"], { hosts: ["h1"] })).toEqual([]);
  await desk.until(() => ran.includes("patch h1"));
  world.setFault("pg-h1", "probes-denied", true);
  expect(await desk.settle()).toContain("pg-h1");
  expect(ran.slice(ran.indexOf("patch h1"))).toEqual(["patch h1"]);
});

test("a host whose agent falls silent after its node's stop is patched only once it answers again", async () => {
  const { world, desk, ran } = await patchFirstHost();
  const { network, witness, controllers } = world.stage;
  const controller = controllers[0]?.name ?? "";
  witness.onEvent.add(function once(_log, _n, event) {
    if (event.type === "run-ended" && witness.onEvent.delete(once)) network.cut("h1", controller);
  });
  expect(await desk.settle()).toContain("patch h1: agent-silent");
  expect(ran).toEqual(["stop db-h1"]);
  network.join("h1", controller);
  await desk.ask("resume");
  expect(await desk.settle()).toBe(ONE_DONE);
  expect(ran).toEqual(ONE_HOST);
});
