/** A request that finds the lease expired waits for the next heartbeat, but not for one that cannot come. */
import { expect, test } from "vitest";
import type { Lease } from "../../../controller/journal/leadership/lease.ts";
import { Leadership } from "../../../controller/runtime/leadership.ts";

async function awaitRenewal({ renewedAtMs = Number.POSITIVE_INFINITY, degraded = "", lost = false }) {
  let nowMs = 0;
  const sleep = async (ms: number) => {
    nowMs += ms;
  };
  const leadership = new Leadership({
    name: "c1",
    realTime: { now: () => nowMs, wall: () => nowMs, sleep },
    degraded: () => degraded,
  });
  leadership.begin({
    held: (now: number) => now >= renewedAtMs,
    lost: lost ? AbortSignal.abort() : new AbortController().signal,
  } as Lease);
  await leadership.awaitRenewal();
  return { waitedMs: nowMs, leads: leadership.mayIssue() };
}

test.each([
  ["a held lease needs no wait", { renewedAtMs: 0 }, { waitedMs: 0, leads: true }],
  ["an expired lease is waited for", { renewedAtMs: 300 }, { waitedMs: 300, leads: true }],
  ["the wait ends after the lease's own time", {}, { waitedMs: 2_000, leads: false }],
  ["without NATS no heartbeat can come", { degraded: "NATS is away" }, { waitedMs: 0, leads: false }],
  ["a lost lease is not renewed", { renewedAtMs: 300, lost: true }, { waitedMs: 0, leads: false }],
])("%s", async (_, lease, expected) => {
  expect(await awaitRenewal(lease)).toEqual(expected);
});
