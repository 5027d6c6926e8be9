import { expect, test } from "vitest";
import { ControllerStatus } from "../../../controller/server/open-controller.ts";

function statusOf(bus: { connected: boolean; unavailableSince: number | null }) {
  const told: string[] = [];
  const notifier = {
    ready: async () => void told.push("ready"),
    status: async (text: string) => void told.push(text),
  };
  return { status: new ControllerStatus(bus, notifier), told };
}

test("a controller that waits counts as started for systemd, so that other units do not wait for NATS too", () => {
  const { status, told } = statusOf({ connected: false, unavailableSince: 0 });
  status.onWait("NATS is away (nats://db-01:4222)");
  expect(told).toEqual(["Waiting: NATS is away (nats://db-01:4222)", "ready"]);
});

test("says what it waits for, else whether NATS is away, else nothing", () => {
  const bus = { connected: false, unavailableSince: null };
  const { status } = statusOf(bus);
  expect(status.degraded()).toBe("NATS is away");
  status.onWait("the stream has no leader");
  expect(status.degraded()).toBe("the stream has no leader");
  status.onWait(null);
  bus.connected = true;
  expect(status.degraded()).toBe("");
});

test("says when NATS went away in time of day, although the connection counts from the start of the process", () => {
  const connectedOnce = statusOf({ connected: false, unavailableSince: performance.now() - 3_600_000 });
  const anHourAgo = Date.now() - 3_600_000;
  expect(Math.abs((connectedOnce.status.natsUnavailableSince() ?? 0) - anHourAgo)).toBeLessThan(60_000);
  expect(statusOf({ connected: true, unavailableSince: null }).status.natsUnavailableSince()).toBeNull();
});
