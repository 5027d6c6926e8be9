/** Patches the example clusters on their products' own models in virtual time, with and without services that start at boot. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { PatchDesk } from "../simulation/cases/patch-desk.ts";
import { atscaleScene, type Case, ocientScene, singlestoreScene } from "../simulation/cases/scenes.ts";

const read = (name: string) => readFileSync(new URL(`../../docs/examples/${name}.yaml`, import.meta.url), "utf8");

async function prepare({ fleet }: Case, atBoot: (host: string) => unknown = () => undefined): Promise<PatchDesk> {
  fleet.hosts.runOnHost = async (host, action) => {
    if (action !== "reboot") return 0;
    fleet.clock.after(500, () => fleet.host(host).losePower(20_000));
    fleet.clock.after(20_501, () => atBoot(host));
    return 0;
  };
  const desk = new PatchDesk(fleet.stage);
  await desk.apply(fleet.stage.scene.text);
  return desk;
}

const ALL_PATCHED = /^(\d+) of \1 hosts patched, \1 rebooted$/;

test.each([false, true])("AtScale keeps its leader through an outage; starts at boot: %s", async (startsAtBoot) => {
  const scene = atscaleScene({ text: read("bi-prod"), leader: "bi-03" });
  const desk = await prepare(scene, (host) => startsAtBoot && scene.hosts.run(host, "start"));
  expect(await desk.start(["bi-prod"])).toEqual([expect.stringMatching(/^cannot-roll/)]);
  expect(await desk.start(["bi-prod"], { outage: ["bi-prod"] })).toEqual([]);
  expect(await desk.settle(), scene.begun().join()).toMatch(ALL_PATCHED);
  expect(scene.harms(), scene.begun().join()).toEqual([]);
  expect(scene.hosts.world.store.leader).toBe("bi-03");
});

test.each([[["bi-01", "bi-02"]], [["bi-03"]]])("AtScale keeps its leader if only %s start at boot", async (some) => {
  const scene = atscaleScene({ text: read("bi-prod"), leader: "bi-03" });
  const desk = await prepare(scene, (host) => some.includes(host) && scene.hosts.run(host, "start"));
  await desk.start(["bi-prod"], { outage: ["bi-prod"] });
  expect(await desk.settle()).toContain("stopped by hand");
  await desk.call(() => scene.hosts.run(some.at(-1) ?? "", "stop"));
  await desk.ask("resume");
  expect(await desk.settle(), scene.begun().join()).toMatch(ALL_PATCHED);
  // The boot's own doing. With a coordinator, the replica bi-02 would have taken the lead.
  expect(scene.harms()).toEqual([expect.stringMatching(/^engine-without-coordinator/)]);
  expect(scene.hosts.world.store.leader).toBe("bi-03");
});

test.each([
  ["oc-prod", false, ocientScene],
  ["fleet/oc", true, ocientScene],
  ["wh-prod", false, singlestoreScene],
  ["fleet/wh", true, singlestoreScene],
])("%s is patched without harm; outage: %s", async (file, isOutage, build) => {
  const scene = build({ text: read(file) });
  const desk = await prepare(scene);
  const { name } = scene.fleet.cluster;
  expect(await desk.start([name], { outage: isOutage ? [name] : [] })).toEqual([]);
  expect(await desk.settle(), scene.begun().join()).toMatch(ALL_PATCHED);
  expect(scene.harms()).toEqual([]);
});
