/** Which mishaps the start after a power cut overcomes without a person. */
import { expect, test } from "vitest";
import { NODES, openSite } from "./site.ts";

async function stopSite() {
  const site = await openSite();
  await site.reach("OB LB", "stopped");
  site.ran.length = 0;
  return site;
}

test.each([
  { hosts: ["d"], cluster: "app", seconds: 20 },
  { hosts: ["d"], cluster: "app", seconds: 200 },
  { hosts: ["b"], cluster: "db", seconds: 20 },
  { hosts: ["b", "c"], cluster: "db", seconds: 100 },
])("a start that $hosts refused for $seconds s is sent again, and runs once", async ({ hosts, cluster, seconds }) => {
  const site = await stopSite();
  const refusing = hosts.map((host) => site.stage.hosts.get(host) ?? expect.unreachable());
  for (const { units: batches } of refusing) batches.away = true;
  await site.reach("OL", "starting");
  await site.until(() => site.office().openRuns(cluster)[0]?.run.status.is === "paused");
  await site.stage.pass(seconds * 1000);
  for (const { units: batches } of refusing) batches.away = false;
  await site.stage.pass(60_000);
  expect(site.running()).toEqual(NODES);
  expect(site.ran.toSorted()).toEqual(NODES.map((node) => `start ${node}`));
});

test("a majority that is up goes on without a node only after its third refusal", async () => {
  const site = await stopSite();
  const { units: batches } = site.stage.hosts.get("b") ?? expect.unreachable();
  batches.away = true;
  const steps: string[] = [];
  site.stage.witness.onEvent.add((log, _n, event) => {
    if (log.startsWith("db.") && event.type === "retry-asked") steps.push(`retry ${event.node}`);
    if (log.startsWith("db.") && event.type === "phase-ended" && event.phase === 1) steps.push("goes on");
  });
  await site.hold("OL", 90);
  expect(steps).toEqual(["retry db-b", "retry db-b", "goes on"]);
});

test("a start that a reboot has undone is planned again, for that node alone", async () => {
  const site = await stopSite();
  const host = site.stage.hosts.get("b") ?? expect.unreachable();
  site.stage.witness.onEvent.add((_log, _n, event) => {
    if (event.type === "command-ended" && event.id.includes("/db-b/") && host.boots === 1) host.losePower(5_000);
  });
  await site.hold("OL", 120);
  expect(site.running()).toEqual(NODES);
  expect(site.ran.toSorted()).toEqual(["app-d", "db-a", "db-b", "db-b", "db-c"].map((node) => `start ${node}`));
});

test("a start that has run and failed is not repeated", async () => {
  const site = await stopSite();
  site.world.setFault("app-d", "command-fails", true);
  await site.hold("OL", 180);
  expect(site.ran.filter((line) => line === "start app-d")).toHaveLength(1);
});

test("a clock that is set while a host boots does not end the wait for it", async () => {
  const site = await openSite({ settings: { powerOff: true } });
  await site.reach("OB LB", "stopped");
  const givenUp: string[] = [];
  site.stage.witness.onJobEvent.add((event) => void (event.type === "order-gave-up" && givenUp.push(event.reason)));
  await site.reach("OL", "starting");
  await site.until(() => [...site.stage.hosts.values()].some(({ isOff, powered }) => !isOff && !powered));
  site.world.setWall(site.world.wallMs + 600_000);
  await site.reach("OL", "idle");
  expect([givenUp, site.running()]).toEqual([[], NODES]);
});
