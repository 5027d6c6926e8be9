/** A controller that finds events of a newer version in the journal knows that it does not understand them all. */
import { expect, test } from "vitest";
import { EventStore } from "../../../controller/store/event-store.ts";
import { silentLogger } from "../../../shared/log.ts";
import { finishedRuns } from "../../support/finished-runs.ts";
import { journalScene } from "../journal/journal-scene.ts";

const scene = journalScene();

/** The state after a takeover from a newer leader that wrote these events, and some that every version knows. */
async function after(events: readonly [log: string, event: object][], snapshotEvery = Number.POSITIVE_INFINITY) {
  const about = { log: silentLogger(), onLost: () => undefined };
  const journal = await scene.open(scene.nats.bus(), "newer");
  await journal.begin(1);
  const newer = new EventStore({ ...about, journal, snapshotEvery });
  const began = (await finishedRuns())(1).slice(0, 6);
  for (const event of began) await newer.write("bi.1", event);
  for (const [log, event] of events) await newer.write(log, { atMs: 2, ...event });
  await newer.keepSnapshot();
  const mine = await scene.open(scene.nats.bus(), "older");
  await mine.begin(2);
  const store = new EventStore({ ...about, journal: mine });
  await store.replay();
  return { state: store.state, began: began.length };
}

test("without such events nothing is in its way", async () => {
  expect((await after([["bi.facts", { type: "fact-doubted", binding: "b", node: "n" }]])).state.newer).toBeNull();
});

test.each(["bi.1", "bi.facts", "bi.inventory", "order.1"])("one in %s is named", async (log) => {
  const { state } = await after([[log, { type: "frobbed" }]]);
  expect(state.newer).toMatch(new RegExp(`^event \\d of ${log} is "frobbed"$`));
  expect(state.runs.get("bi.1")?.status).toEqual({ is: "running" });
});

test("one in an open run is found behind a snapshot too", async () => {
  expect((await after([["bi.1", { type: "frobbed" }]], 1)).state.newer).toContain('"frobbed"');
});

test("one that says that older versions may ignore it counts, and changes nothing", async () => {
  const { state, began } = await after([["bi.1", { type: "frobbed", ignorable: true }]]);
  expect(state.newer).toBeNull();
  expect(state.runs.get("bi.1")?.events).toBe(began + 1);
});
