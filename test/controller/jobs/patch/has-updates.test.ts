/** Patches of hosts that can say whether they have updates, judged by what the simulated hosts ran. */
import { expect, test } from "vitest";
import { learnFromJob } from "../../../../controller/store/jobs/past-jobs.ts";
import { stageSharedHosts } from "../../../simulation/cases/patch-desk.ts";

const hosts = ["h1", "h2", "h3"];

async function stageHosts(current: string[], product = "galera") {
  const staged = await stageSharedHosts([{ name: "db", product, hosts }]);
  for (const host of hosts) staged.world.tellsOfUpdates.add(host);
  for (const host of current) staged.world.current.add(host);
  return staged;
}

const patchSteps = (host: string) => [`stop db-${host}`, `patch ${host}`, `reboot ${host}`, `start db-${host}`];

test("hosts without updates get no command, and their leader no switchover", async () => {
  const { desk, ran } = await stageHosts(hosts, "patroni");
  expect(await desk.start(["db"])).toEqual([]);
  expect(await desk.settle()).toMatch(/^0 of 3 hosts patched, 0 rebooted; left alone, no updates: h., h. and h.$/);
  expect(ran).toEqual([]);
});

test("a host without updates has its turn if the others need its stopped node back", async () => {
  const { world, desk } = await stageHosts(["h1"]);
  void world.run("db-h1", "stop");
  await world.stage.pass(30_000);
  await desk.start(["db"]);
  expect(await desk.settle()).toMatch(/^3 of 3 hosts patched/);
  expect(world.isUp("db-h1")).toBe(true);
});

test("only the host with updates is drained", async () => {
  const { desk, ran } = await stageHosts(["h1", "h3"]);
  await desk.start(["db"]);
  expect(await desk.settle()).toBe("1 of 3 hosts patched, 1 rebooted; left alone, no updates: h1 and h3");
  expect(ran).toEqual(patchSteps("h2"));
});

test.each([
  ["if-needed", patchSteps("h1")],
  ["never", []],
] as const)("a host that only needs a reboot, with --reboot %s", async (reboot, commands) => {
  const { world, desk, ran } = await stageHosts(hosts);
  world.needsReboot.add("h1");
  await desk.start(["db"], { reboot });
  await desk.settle();
  expect(ran).toEqual(commands);
});

test("a host without the command is patched, and so is every host with --reboot always", async () => {
  const { world, desk, ran } = await stageHosts(hosts);
  world.tellsOfUpdates.delete("h3");
  await desk.start(["db"]);
  await desk.settle();
  expect(ran.splice(0)).toEqual(patchSteps("h3"));
  await desk.start(["db"], { hosts: ["h1"], reboot: "always" });
  await desk.settle();
  expect(ran).toEqual(patchSteps("h1"));
});

test.each(["resume", "skip"] as const)(
  "a host that cannot tell pauses the order before its drain: %s",
  async (answer) => {
    const { world, desk, ran } = await stageHosts(["h2", "h3"]);
    world.lacksMirrorOnce.add("h1");
    await desk.start(["db"]);
    expect(await desk.settle()).toBe("has-updates h1 failed: exited 2");
    expect(ran).toEqual([]);
    await desk.ask(answer, answer === "skip" ? "h1" : "");
    expect(await desk.settle()).toMatch(answer === "skip" ? /^0 of 3 .*; skipped: h1$/ : /^1 of 3 /);
    expect(ran).toEqual(answer === "skip" ? [] : patchSteps("h1"));
  },
);

test("an outage begins only if one of its hosts has updates", async () => {
  const { world, desk, ran } = await stageHosts(hosts);
  await desk.start(["db"], { outage: ["db"] });
  expect(await desk.settle()).toMatch(/^0 of 3 /);
  expect(ran).toEqual([]);
  world.current.delete("h2");
  await desk.start(["db"], { outage: ["db"] });
  expect(await desk.settle()).toMatch(/^1 of 3 hosts patched, 1 rebooted; left alone, no updates: h. and h.$/);
  expect(ran.filter((line) => /^(patch|reboot)/.test(line))).toEqual(["patch h2", "reboot h2"]);
  expect(hosts.filter((host) => world.isUp(`db-${host}`))).toEqual(hosts);
});

test("a host that was left alone does not shorten the time that the next patch expects", async () => {
  const { desk } = await stageHosts(hosts);
  await desk.start(["db"]);
  await desk.settle();
  const past = { samples: new Map(), hosts: new Map(), switches: new Map() };
  learnFromJob(past, await desk.call((office) => office.jobs.read("order.1")));
  const { samples } = past;
  expect(samples.get("patch db") ?? []).toEqual([]);
});
