/** Which of autostart's tries count against a node. */
import { expect, test } from "vitest";
import { openSite } from "../ups/site.ts";

const MINUTE_MS = 60_000;

async function open() {
  const site = await openSite({ armed: false, more: "autostart: true\n" });
  const { stage, office } = site;
  await stage.pass(35_000);
  const reboot = (host: string) => stage.hosts.get(host)?.losePower(5_000);
  /** Disturbs each of the next orders before its first command. */
  const interrupt = async (times: number, disturb: () => void) => {
    for (let count = 1; count <= times; count += 1) {
      await stage.clock.until(() => office()?.jobs.all().length === count, 2 * MINUTE_MS);
      disturb();
    }
  };
  const restartInThePast = () => {
    stage.leader?.kill();
    for (const one of stage.controllers) one.wallOffsetMs -= 10 * MINUTE_MS;
  };
  return { ...site, reboot, interrupt, restartInThePast };
}

test.each([
  [4, ["start db-b"], "After a reboot Muster starts every node"],
  [10, [], "10 tries ended before db-b got a command"],
])("after %i tries that ended before any command, the hosts have run %j", async (times, ran, sentence) => {
  const site = await open();
  site.reboot("b");
  await site.interrupt(times, site.restartInThePast);
  expect(site.ran).toEqual([]);
  await site.stage.pass(2 * MINUTE_MS);
  expect(site.ran).toEqual(ran);
  expect(site.office().autostart.describe("db")?.sentence).toContain(sentence);
});

test("a boot in which a node got no command is not one of its five", async () => {
  const site = await open();
  site.reboot("b");
  await site.interrupt(5, () => {
    site.restartInThePast();
    site.reboot("b");
  });
  expect(site.ran).toEqual([]);
  await site.stage.pass(2 * MINUTE_MS);
  expect(site.ran).toEqual(["start db-b"]);
});

test("a refused start names the nodes that it leaves out for lack of a record", async () => {
  const site = await open();
  for (const node of ["db-b", "db-c"]) void site.world.run(node, "stop");
  await site.stage.pass(MINUTE_MS);
  site.reboot("a");
  await site.stage.pass(MINUTE_MS);
  expect(site.office().autostart.describe("db")?.sentence).toContain("no record that db-b and db-c should run");
});
