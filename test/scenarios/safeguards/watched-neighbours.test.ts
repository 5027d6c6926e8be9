/** A job hurts another cluster in a way that no plan can see. Judged by what the simulated hosts ran, and by the nodes that are down there. */
import { expect, test } from "vitest";
import { writeSharedCluster } from "../../simulation/cases/shared-hosts.ts";
import { DB, KEYS, openSharedHosts, REQUIRES } from "./shared-site.ts";

const UNRELATED = [KEYS, { ...DB, needs: [] }];
const FAR = ["x", "y", "z"];

async function open(...given: Parameters<typeof openSharedHosts>) {
  const site = await openSharedHosts(...given);
  const readPause = async (run: string) => (await site.session.call("GetRun", { run })).pause;
  /** Follows the run until it ends or pauses again. */
  const resume = async (code: number, run: string, flags = ""): Promise<void> => {
    await site.exits(0, `resume ${run} ${flags}`.trim());
    await site.exits(code, `watch ${run}`);
  };
  return { ...site, readPause, resume };
}

test("with the check of the units switched off, a roll costs one host, and its verdict says so", async () => {
  const { exits, linkUnits, listDown, listStops, readPause, resume } = await open();
  linkUnits([REQUIRES]);
  await exits(5, "roll keys --override dependent-unit --yes");
  const [lost = ""] = listDown("db");
  expect([listDown("db"), listDown("keys"), listStops("keys").length]).toEqual([[lost], [], 1]);
  const pause = await readPause("keys.1");
  expect(pause).toMatchObject({ rule: "neighbour-down", reason: expect.stringContaining(`${lost} of db has stopped`) });
  expect(pause?.choices[0]?.command).toBe("muster abort keys.1");

  await resume(5, "keys.1");
  expect(listStops("keys")).toHaveLength(1);
  expect(await exits(0, "abort keys.1")).toContain(`UNPLANNED: during this job db lost ${lost}`);
  await exits(0, "start db --yes");
  expect(listDown("db")).toEqual([]);
});

test("an override at the pause accepts only the loss that it names", async () => {
  const { exits, linkUnits, listDown, resume } = await open();
  linkUnits([]);
  await exits(5, "roll keys --yes");
  await resume(5, "keys.1", "--override neighbour-down");
  expect(listDown("db")).toHaveLength(2);
});

test("an override with the request switches the watch off, for the cluster that it names", async () => {
  const { exits, linkUnits, listDown } = await open();
  linkUnits([]);
  await exits(0, "roll keys --override neighbour-down:db --yes");
  expect(listDown("db")).toHaveLength(3);
});

test("after a repair the run goes on, also under another controller", async () => {
  const { exits, onCommand, world, listStops, listDown, stage, pass, resume } = await open();
  onCommand("stop", "keys", (host) => listStops("keys").length === 1 && world.stopByHand(`db-${host}`));
  await exits(5, "roll keys --yes");
  stage.controllers[0]?.kill();
  await pass(60_000);
  await resume(5, "keys.1");
  for (const node of listDown("db")) world.startByHand(node);
  await resume(0, "keys.1");
  expect([listDown("db"), listStops("keys").length]).toEqual([[], 3]);
});

test("a loss at the last step is in the verdict", async () => {
  const { exits, onCommand, world, listStops } = await open();
  onCommand("stop", "keys", () => listStops("keys").length === 3 && world.stopByHand("db-a"));
  expect(await exits(0, "roll keys --yes")).toContain("UNPLANNED: during this job db lost db-a");
});

test("a cluster that stops serving is named, and a run that must not pause is aborted", async () => {
  const { exits, onCommand, world, listStops } = await open(UNRELATED);
  onCommand("stop", "db", () => {
    for (const node of ["keys-a", "keys-b"]) world.stopByHand(node);
  });
  expect(await exits(1, "roll db --on-pause abort --yes")).toContain("keys lost keys-a, keys-b, and stopped serving");
  expect(listStops("db")).toHaveLength(1);
});

test("a stop ends after the first node that has cost another cluster one", async () => {
  const { exits, linkUnits, listDown } = await open(UNRELATED);
  linkUnits([]);
  await exits(5, "stop keys --yes");
  expect(listDown("db")).toHaveLength(1);
});

test("a patch stops when a cluster on other hosts that needs it loses a node", async () => {
  const { exits, onCommand, world, readPause, office } = await open([KEYS, { ...DB, hosts: FAR }]);
  onCommand("patch", "keys", () => world.patched.length === 0 && world.stopByHand("db-x"));
  await exits(5, "patch keys --yes");
  expect(world.patched).toHaveLength(1);
  const paused = office().runs("keys")[0]?.id ?? "";
  expect(await readPause(paused)).toMatchObject({ rule: "neighbour-down" });
  // The later runs of the job do not ask again.
  await exits(0, `resume ${paused} --override neighbour-down`);
  expect(await exits(0, "watch order.1")).toContain("UNPLANNED: during this job db lost db-x");
  expect(world.patched).toHaveLength(3);
});

test("a patch goes on after the abort of such a run and a resume", async () => {
  const { exits, onCommand, world, office, pass, readPause } = await open([KEYS, { ...DB, hosts: FAR }]);
  onCommand("patch", "keys", () => world.patched.length === 0 && world.stopByHand("db-x"));
  await exits(5, "patch keys --yes");
  const paused = office().runs("keys")[0]?.id ?? "";
  expect((await readPause(paused))?.choices[0]?.command).toBe(`muster abort ${paused}`);
  await exits(0, `abort ${paused}`);
  await pass(5_000);
  await exits(0, "resume order.1");
  await exits(0, "watch order.1");
  expect(world.patched).toHaveLength(3);
});

test("a node that is renamed during the job is still watched", async () => {
  const { exits, muster, world, apply, listStops, stage, wait, readPause } = await open();
  await exits(130, "roll keys --yes --detach");
  await wait(stage.clock.until(() => listStops("keys").length === 1, 60_000));
  const { probe } = world;
  world.probe = (node, name) => probe(node === "db-new" ? "db-b" : node, name);
  await apply(writeSharedCluster(DB).replace("db-b", "db-new"));
  world.stopByHand("db-b");
  await muster("watch keys.1");
  expect((await readPause("keys.1"))?.reason).toContain("db-new of db");
  expect(listStops("keys")).toHaveLength(1);
});

test("a host that falls silent holds the job for a minute, and then pauses it", async () => {
  const { exits, onCommand, stage, listStops, readPause } = await open([KEYS, { ...DB, hosts: FAR }]);
  onCommand("stop", "keys", () => stage.hosts.get("x")?.switchOff());
  await exits(5, "roll keys --yes");
  expect(listStops("keys")).toHaveLength(1);
  expect((await readPause("keys.1"))?.reason).toContain("db-x of db is no longer seen up");
});

test.each<[string, (site: Awaited<ReturnType<typeof open>>) => Promise<unknown>]>([
  [
    "a node that stopped a moment before",
    ({ world, pass }) => {
      world.stopByHand("db-x");
      return pass(4_000);
    },
  ],
  [
    "a host that has been dead for long",
    ({ stage, pass }) => {
      stage.hosts.get("x")?.switchOff();
      return pass(600_000);
    },
  ],
  [
    "an agent that restarts",
    async ({ onCommand, stage }) => onCommand("stop", "keys", () => stage.hosts.get("x")?.killAgent()),
  ],
  ["the roll of the other cluster", ({ exits }) => exits(130, "roll db --yes --detach")],
  ["its restart", ({ exits }) => exits(130, "restart db --yes --detach")],
  ["its stop", ({ exits }) => exits(130, "stop db --yes --detach")],
  ["the drain of its host", ({ exits }) => exits(130, "host drain x --yes --detach")],
])("%s does not pause a roll", async (_, prepare) => {
  const site = await open([KEYS, { ...DB, hosts: FAR }]);
  await prepare(site);
  expect(await site.exits(0, "roll keys --yes")).not.toContain("UNPLANNED");
});

test.each(["roll keys db", "patch keys --reboot always", "restart keys db", "stop keys --override needed-by"])(
  "what %s does itself is no loss",
  async (line) => {
    const { exits } = await open();
    expect(await exits(0, `${line} --yes`)).not.toContain("UNPLANNED");
  },
);

test("a stop with a deadline and a start go on", async () => {
  const { exits, linkUnits, onCommand, world, listDown } = await open(UNRELATED);
  await exits(0, "stop keys --yes");
  onCommand("start", "keys", () => world.stopByHand("db-a"));
  await exits(0, "start keys --yes");
  linkUnits([]);
  await exits(0, "stop keys --within 10m --yes");
  expect(listDown("keys")).toHaveLength(3);
});

test("a job goes on after such an abort also if the neighbour is wholly down", async () => {
  const { exits, onCommand, world, office, pass } = await open([KEYS, { ...DB, hosts: FAR }]);
  onCommand("patch", "keys", () => {
    if (world.patched.length === 0) for (const host of FAR) world.stopByHand(`db-${host}`);
  });
  await exits(5, "patch keys --yes");
  await exits(0, `abort ${office().runs("keys")[0]?.id}`);
  await pass(5_000);
  await exits(0, "resume order.1");
  await exits(0, "watch order.1");
  expect(world.patched).toHaveLength(3);
});
