/** Patches of hosts that download ahead, judged by what the simulated hosts fetched, ran and installed. */
import { expect, test } from "vitest";
import { findPendingWork } from "../../../../controller/store/jobs/pending-work.ts";
import { openSharedHosts } from "../../../scenarios/safeguards/shared-site.ts";
import { SERVER_PACKAGE } from "../../../simulation/hosts/packages.ts";

const HOSTS = ["a", "b", "c"];
const CURL = { name: "curl", from: "8.1-1", to: "8.1-2" };
const NEW_SERIES = { name: SERVER_PACKAGE, from: "3.5.16-4", to: "3.6.0-1" };

async function open(hosts = HOSTS, extra = {}) {
  const site = await openSharedHosts([{ name: "keys", product: "etcd", hosts, ...extra }]);
  const { packages } = site.world;
  for (const host of hosts) packages.hosts.add(host);
  const listInstalled = () => hosts.map((host) => packages.installed.get(host)?.map(({ name }) => name));
  const awaitDownloads = () => site.stage.clock.until(() => packages.downloading.size > 0, 60_000);
  return { ...site, packages, listInstalled, awaitDownloads };
}

test("every host downloads before the first node stops, and the log has the versions", async () => {
  const { exits, packages, onCommand, listInstalled } = await open();
  const fetchedAtStop: number[] = [];
  onCommand("stop", "keys", () => fetchedAtStop.push(packages.completed.size));
  expect(await exits(0, "plan patch keys")).toMatch(/1 +.*at once +download the updates; no node stops\n2 .* after 1 /);
  await exits(0, "patch keys --yes");
  expect([fetchedAtStop, packages.downloads.length]).toEqual([[3, 3, 3], 3]);
  expect(listInstalled()).toEqual([["curl"], ["curl"], ["curl"]]);
  const log = await exits(0, "log order.1");
  expect(log).toMatch(/download b: downloaded 1 package: curl\n +curl 8.1-1 -> 8.1-2/);
  expect(log).toMatch(/patch b: patched 1 package: curl\n +curl 8.1-1 -> 8.1-2/);
  expect(await exits(0, "log order.1 -o markdown")).toContain("| curl | 8.1-1 | 8.1-2 |");
});

test("at most ten hosts download at once", async () => {
  const { exits, packages } = await open(Array.from({ length: 13 }, (_, i) => `h${i}`));
  let most = 0;
  packages.onDownload = () => {
    most = Math.max(most, packages.downloading.size);
  };
  packages.failsOnce.add("h0").add("h12");
  await exits(1, "patch keys --yes");
  expect(most).toBe(10);
});

test("a failed download ends the job with every node up, and a resume patches", async () => {
  const { exits, packages, listStops, listInstalled } = await open();
  packages.failsOnce.add("c");
  expect(await exits(1, "patch keys --yes")).toMatch(/download on c failed: exited 100: E: Failed\s+to\s+fetch/);
  expect(listStops("keys")).toEqual([]);
  await exits(0, "resume order.1 --yes");
  expect(listInstalled()).toEqual([["curl"], ["curl"], ["curl"]]);
});

test.each([
  ["", ["curl"]],
  [" --override version-changed", ["curl", SERVER_PACKAGE]],
])("a new series pauses before any stop; resume%s", async (flags, installed) => {
  const { exits, office, packages, listStops, listInstalled } = await open();
  packages.updates = [CURL, NEW_SERIES];
  const pause = (await exits(5, "patch keys --yes")).replaceAll(/\s+/g, " ");
  expect(pause).toContain("db-server, the server of keys, would go from 3.5.16-4 to 3.6.0-1");
  expect(pause).toContain("1 continue without db-server");
  expect(listStops("keys")).toEqual([]);
  await exits(3, "resume order.1 --override window");
  await exits(0, `resume order.1${flags}`);
  await exits(0, "watch order.1");
  expect(listInstalled()).toEqual([installed, installed, installed]);
  expect(findPendingWork(office().jobs.all()).get("a")?.updates?.answer).toBe(flags ? "no" : "unknown");
});

test.each([
  ["a fix within the series", { ...NEW_SERIES, to: "3.5.17-1" }, ""],
  ["an accepted series", NEW_SERIES, " --override version-changed"],
])("%s is installed without a pause", async (_, update, flags) => {
  const { exits, packages, listInstalled } = await open();
  packages.updates = [update];
  await exits(0, `patch keys --yes${flags}`);
  expect(listInstalled()[0]).toEqual([SERVER_PACKAGE]);
});

test("the resume of an ended patch leaves a new series out, and says so", async () => {
  const { exits, packages, listInstalled } = await open();
  packages.failsOnce.add("c");
  await exits(1, "patch keys --yes");
  packages.updates = [CURL, NEW_SERIES];
  expect(await exits(0, "resume order.1 --yes")).toMatch(/not\s+installed:\s+db-server/);
  expect(listInstalled()).toEqual([["curl"], ["curl"], ["curl"]]);
});

test("an outage stops nothing for a host that another job has drained while it waited for its window", async () => {
  const windows = { zone: "UTC", open: ["Sat 20:30 for 4h"] };
  const { exits, packages, pass, listStops, listInstalled } = await open(HOSTS, { windows });
  await exits(130, "patch keys --outage keys --in-window --yes --detach");
  await pass(60_000);
  await exits(0, "host drain b --job kernel --override window --reason test --yes");
  await pass(30 * 60_000);
  expect(await exits(5, "watch order.1")).toMatch(/b\s+was\s+drained\s+by/);
  expect([listStops("keys").length, packages.installed.size]).toEqual([1, 0]);
  await exits(0, "host return b --job kernel --yes");
  await exits(0, "resume order.1");
  await exits(0, "watch order.1");
  expect(listInstalled()).toEqual([["curl"], ["curl"], ["curl"]]);
});

test("a download that leaves nothing out pauses again, and the abort comes first", async () => {
  const { exits, packages, listStops } = await open();
  Object.assign(packages, { updates: [NEW_SERIES], obeysExclusions: false });
  await exits(5, "patch keys --yes");
  await exits(0, "resume order.1");
  const pause = await exits(5, "watch order.1");
  expect([pause.includes("1 end the job"), pause.includes("continue without")]).toEqual([true, false]);
  expect(listStops("keys")).toEqual([]);
});

test("packages that are gone are fetched again before their host is drained, and are checked again", async () => {
  const { exits, world, packages, listDown } = await open();
  for (const host of HOSTS) world.tellsOfUpdates.add(host);
  const downAtDownload: string[] = [];
  packages.onDownload = () => downAtDownload.push(...listDown("keys"));
  packages.onInstall = () => {
    packages.fetched.clear();
    packages.updates = [CURL, NEW_SERIES];
  };

  await exits(5, "patch keys --yes");
  expect([packages.installed.size, packages.downloads.length, downAtDownload, listDown("keys")]).toEqual([
    1,
    4,
    [],
    [],
  ]);
});

test("a job that waits for its window downloads ahead of it", async () => {
  const { exits, packages, pass, listStops } = await open(HOSTS, {
    windows: { zone: "UTC", open: ["Tue 22:00 for 4h"] },
  });
  await exits(130, "patch keys --in-window --yes --detach");
  await pass(120_000);
  expect([packages.completed.size, listStops("keys")]).toEqual([3, []]);
});

test("a new series pauses a job ahead of its window, and the job can go on without it", async () => {
  const { exits, packages } = await open(HOSTS, { windows: { zone: "UTC", open: ["Tue 22:00 for 4h"] } });
  packages.updates = [CURL, NEW_SERIES];
  await exits(130, "patch keys --in-window --yes --detach");
  expect(await exits(5, "watch order.1")).toContain("1 continue without db-server");
});

test("a download keeps no node from starting or stopping, also after an abort", async () => {
  const { exits, packages, awaitDownloads, listDown } = await open();
  packages.downloadMs = 1_800_000;
  await exits(130, "patch keys --yes --detach");
  await awaitDownloads();
  await exits(0, "abort order.1");
  await exits(0, "restart keys --yes");
  expect([packages.downloading.size, listDown("keys")]).toEqual([3, []]);
});

test("another controller takes over the downloads without repeating them", async () => {
  const { exits, packages, awaitDownloads, stage, pass, listStops } = await open();
  packages.updates = [NEW_SERIES];
  await exits(130, "patch keys --yes --detach");
  await awaitDownloads();
  await pass(1_000);
  stage.controllers[0]?.kill();
  await pass(60_000);
  await exits(5, "watch order.1");
  expect([packages.downloads.length, listStops("keys")]).toEqual([3, []]);
});

test("a download that a reboot has interrupted begins again", async () => {
  const { exits, world, packages, awaitDownloads, stage, pass, listInstalled } = await open();
  world.startsAtBoot.add("b");
  await exits(130, "patch keys --yes --detach");
  await awaitDownloads();
  await pass(1_000);
  stage.hosts.get("b")?.losePower();
  await exits(0, "watch order.1");
  expect([packages.downloads.filter((host) => host === "b").length, listInstalled()[1]]).toEqual([2, ["curl"]]);
});
