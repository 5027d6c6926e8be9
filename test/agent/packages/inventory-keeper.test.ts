import { expect, onTestFinished, test } from "vitest";
import type { RecordRead } from "../../../agent/commands/ledger/record.ts";
import { hasOpenRun, openInventory } from "../../../agent/packages/inventory.ts";
import { InventoryKeeper } from "../../../agent/packages/inventory-keeper.ts";
import { agentConfigSchema } from "../../../shared/config/agent.ts";
import { HandClock } from "../report/support.ts";

const [MINUTE, HOUR] = [60_000, 3_600_000];

/** A host whose repositories take half a minute, and answer with what was pending when they were asked. */
function startHost() {
  const clock = new HandClock();
  const host = { pending: 3, stamp: "a", needsReboot: false, isBusy: false, failure: "", asked: 0, announced: 0 };
  const keeper = new InventoryKeeper({
    ...{ clock, everyMs: 6 * HOUR, random: () => 0.5, runningKernel: "6.1" },
    readStamps: () => ({ updates: host.stamp, system: `${host.stamp} ${host.needsReboot}` }),
    readSystem: async () => ({
      needsReboot: host.needsReboot,
      rebootReason: "",
      newestKernel: "6.2",
      lastInstallMs: 1,
    }),
    readUpdates: async (signal) => {
      const updates = host.pending;
      host.asked += 1;
      await clock.sleep(30_000, signal);
      if (host.failure) throw new Error(host.failure);
      return { updates, securityUpdates: null, heldUpdates: 0 };
    },
    isBusy: () => host.isBusy,
    onChange: () => void host.announced++,
  });
  const stop = new AbortController();
  const ended = keeper.run(stop.signal);
  onTestFinished(() => {
    stop.abort();
    return ended;
  });
  return { host, clock, keeper, readPending: () => keeper.describe().updates?.all };
}

test("is unknown until it is read, and is then read every few hours, with its true age", async () => {
  const { host, clock, keeper, readPending } = startHost();
  expect(keeper.describe()).toMatchObject({ updatesReason: expect.stringContaining("not read yet") });
  await clock.advance(MINUTE);
  expect(keeper.describe()).toMatchObject({ reboot: "NOT_NEEDED", newestKernel: "6.2" });
  await clock.advance(4 * HOUR);
  expect(keeper.describe()).toMatchObject({ updates: { all: 3, security: -1 }, ageMs: 4 * HOUR + 50_000 });
  expect(host).toMatchObject({ asked: 1, announced: 2 });
  host.pending = 5;
  await clock.advance(2 * HOUR);
  expect([readPending(), host.asked]).toEqual([5, 2]);
});

test("a change of the packages outdates it at once, even during a reading", async () => {
  const { host, clock, readPending } = startHost();
  await clock.advance(HOUR);
  Object.assign(host, { pending: 2, stamp: "b" });
  await clock.advance(10_000);
  expect(readPending()).toBeUndefined();
  while (host.asked < 2) await clock.advance(10_000);
  Object.assign(host, { pending: 0, stamp: "c" });
  await clock.advance(MINUTE);
  expect(readPending()).toBeUndefined();
  await clock.advance(5 * MINUTE);
  expect(readPending()).toBe(0);
});

test("packages that change every minute cause one download in five minutes", async () => {
  const { host, clock } = startHost();
  for (let minute = 0; minute < 60; minute += 1) {
    host.stamp = `${minute}`;
    await clock.advance(MINUTE);
  }
  expect(host.asked).toBeLessThanOrEqual(12);
});

test("a repository that fails makes the updates unknown, and is asked again within half an hour", async () => {
  const { host, clock, keeper, readPending } = startHost();
  await clock.advance(HOUR);
  host.failure = `no mirror ${"x".repeat(1000)}`;
  await clock.advance(6 * HOUR);
  expect(keeper.describe()).toMatchObject({ updatesReason: expect.stringMatching(/^no mirror x{190}$/) });
  expect(readPending()).toBeUndefined();
  host.failure = "";
  await clock.advance(30 * MINUTE);
  expect(readPending()).toBe(3);
});

test("no repository is asked during a patch, and a reading ends when one begins", async () => {
  const { host, clock, keeper, readPending } = startHost();
  while (host.asked < 1) await clock.advance(10_000);
  host.isBusy = true;
  await clock.advance(MINUTE);
  expect(readPending()).toBeUndefined();
  Object.assign(host, { pending: 0, stamp: "b", needsReboot: true });
  await clock.advance(HOUR);
  expect([host.asked, keeper.describe().reboot]).toEqual([1, "NEEDED"]);
  host.isBusy = false;
  await clock.advance(MINUTE);
  expect(readPending()).toBe(0);
});

test.for([
  ["order.2", "patch", MINUTE, true],
  ["order.1", "patch", MINUTE, false],
  ["order.2", "patch", 3 * HOUR, false],
  ["order.2", "power-off", MINUTE, false],
] as const)("%s with a %s that is %i ms old keeps the host busy: %s", ([run, action, ageMs, isBusy]) => {
  const record = { kind: "intent", intent: { action, atMs: 0 } } as RecordRead;
  const records = new Map([[`${run}/0/host/${action}/1`, record]]);
  expect(hasOpenRun({ records }, { has: (id) => id === "order.1" }, ageMs)).toBe(isBusy);
});

test.for([
  [false, "turns the inventory off"],
  [true, "does not run from an installation"],
] as const)("with enabled: %s an agent in a clone reads nothing", ([enabled, reason]) => {
  const config = agentConfigSchema.parse({ inventory: { enabled } });
  const inventory = openInventory({ config } as Parameters<typeof openInventory>[0]);
  expect(inventory.describe().updatesReason).toContain(reason);
});
