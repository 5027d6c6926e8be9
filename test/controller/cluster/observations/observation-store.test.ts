/** An observation on its way from the agent to a decision. */
import { expect, test } from "vitest";
import type { ReceivedHeartbeat } from "../../../../controller/cluster/observations/observation-store.ts";
import {
  emptyObservations,
  freshObservations,
  recordHeartbeat,
  recordObservation,
} from "../../../../controller/cluster/observations/observation-store.ts";
import { decodeObservation, encodeObservation, type Yield } from "../../../../shared/state/observation.ts";

function readingOf(yields: Yield) {
  const names = { cluster: "bi", node: "e1", host: "e1", probe: "receiver", asker: "", boot: "b", start: "s" };
  const bytes = encodeObservation({ ...names, token: 1, sequence: 1, atMs: 0, tookMs: 1, digest: "d", yields });
  const store = emptyObservations();
  recordObservation(store, { observation: decodeObservation(bytes), receivedAt: 0, retained: false });
  return freshObservations(store, "bi", { watermark: 1, maxAgeMs: 1_000, now: 0 })("e1", "receiver");
}

test("a host that cannot be asked is told from one that may answer later; an older agent's silence counts as the latter", () => {
  const reason = "no login";
  expect(readingOf({ result: "unknown", reason, cannotAsk: true })).toMatchObject({ why: "cannot-ask", reason });
  expect(readingOf({ result: "unknown", reason })).toMatchObject({ why: "unknown", reason });
  expect(readingOf({ result: "unknown", reason, notAsked: true })).toMatchObject({ why: "not-asked", reason });
});

test("a late message from before a reboot is dropped, and a clock that a boot has set back loses nothing", () => {
  const store = emptyObservations();
  const hear = (boot: string) =>
    recordHeartbeat(store, {
      heartbeat: { host: "e1", boot, start: boot },
      receivedAt: 0,
      retained: false,
    } as ReceivedHeartbeat);
  const receive = (boot: string, atMs: number) => {
    const names = { cluster: "bi", node: "e1", host: "e1", probe: "log", asker: "", boot, start: boot, digest: "d" };
    const observation = {
      ...names,
      token: 1,
      sequence: 1,
      atMs,
      tookMs: 1,
      yields: { result: "seen", value: {} },
    } as const;
    return recordObservation(store, { observation, receivedAt: 0, retained: false });
  };
  hear("second");
  expect([receive("second", 900), receive("first", 100)]).toEqual([true, false]);
  hear("third");
  expect(receive("third", 50)).toBe(true);
});
