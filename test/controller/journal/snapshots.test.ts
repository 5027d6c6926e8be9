/** A takeover from a snapshot knows and does the same as one that reads all events. The simulation compares both after each of its storms. */
import { readdir, readFile } from "node:fs/promises";
import { dirname } from "node:path";
import { expect, test } from "vitest";
import type { Journal } from "../../../controller/journal/journal-api.ts";
import { JOURNAL_STREAM, SNAPSHOT_STREAM } from "../../../controller/journal/streams.ts";
import { EventStore } from "../../../controller/store/event-store.ts";
import type { StoredState } from "../../../controller/store/projection.ts";
import { silentLogger } from "../../../shared/log.ts";
import { finishedRuns, finishRuns } from "../../support/finished-runs.ts";
import { event, journalScene } from "./journal-scene.ts";

const scene = journalScene();
const log = silentLogger();
const signal = new AbortController().signal;
const storeOf = (journal: Journal, snapshotEvery: number) =>
  new EventStore({ journal, log, onLost: () => undefined, snapshotEvery });
const snapshots = () => scene.nats.streams.get(SNAPSHOT_STREAM)?.messages ?? [];

/** A leader has finished runs and left one open. Its newest snapshot does not cover the last events. */
async function earlierLeader(): Promise<StoredState> {
  const journal = await scene.open(scene.nats.bus(), "earlier");
  await journal.begin(1);
  const store = storeOf(journal, 1);
  await store.write("bi.inventory", { type: "applied", atMs: 1, who: "ann", file: "bi.yaml", text: "cluster: bi" });
  await finishRuns(journal, store, 1, 3);
  const [began, ...others] = (await finishedRuns())(4);
  await store.write("bi.4", { ...began, parentJob: { id: "order.1", step: 0 } });
  for (const one of others.slice(0, 12)) await store.write("bi.4", one);
  await store.keepSnapshot();
  for (const one of others.slice(12, 16)) await store.write("bi.4", one);
  return store.state;
}

async function takenOver(home: string, epoch: number): Promise<{ state: StoredState; journal: Journal; read: number }> {
  const journal = await scene.open(scene.nats.bus(), home);
  await journal.begin(epoch);
  const store = storeOf(journal, Number.POSITIVE_INFINITY);
  const read = (await journal.all()).events.length;
  await store.replay();
  return { state: store.state, journal, read };
}

test("a takeover reads only the events after the newest snapshot, and knows what all events lead to", async () => {
  const before = await earlierLeader();
  const { state, read } = await takenOver("next", 2);
  expect(read).toBe(4);
  expect(state).toEqual(before);
  expect(state.jobs.earlyRuns.get("order.1")).toMatchObject([{ id: "bi.4" }]);
  scene.nats.streams.delete(SNAPSHOT_STREAM);
  const whole = await takenOver("another", 3);
  expect(whole.read).toBeGreaterThan(20);
  expect(whole.state).toEqual(before);
});

test.each<[string, () => void]>([
  ["is damaged", () => replaceLast("part", (bytes) => bytes.with(40, (bytes[40] ?? 0) ^ 1))],
  ["lacks a part", () => void snapshots().splice(-2, 1)],
  ["is nothing that Muster writes", () => replaceLast("whole", () => Buffer.from("{}"))],
])("a snapshot that %s is ignored", async (_, harm) => {
  const before = await earlierLeader();
  harm();
  const { state, read } = await takenOver("next", 2);
  expect(read).toBeGreaterThan(20);
  expect(state).toEqual(before);
});

test("a snapshot of events that the stream has lost since is ignored, and what this disk has is created again", async () => {
  const before = await earlierLeader();
  const stream = scene.nats.streams.get(JOURNAL_STREAM);
  const all = stream?.messages.length ?? 0;
  scene.loseTail(8);
  if (stream) stream.last = stream.messages.at(-1)?.sequence ?? 0;
  const { state } = await takenOver("earlier", 2);
  expect(stream?.messages.length).toBe(all);
  expect(state).toEqual(before);
  const other = await takenOver("next", 3);
  expect(other.state).toEqual(before);
});

test("events that only this disk has are created again after a takeover from a snapshot too", async () => {
  const before = await earlierLeader();
  const all = scene.nats.streams.get(JOURNAL_STREAM)?.messages.length;
  scene.loseTail(3);
  const { state, read } = await takenOver("earlier", 2);
  expect(read).toBe(4);
  expect(scene.nats.streams.get(JOURNAL_STREAM)?.messages.length).toBe(all);
  expect(state).toEqual(before);
});

test("a controller without files has those of the open run before it leads, and those of earlier runs soon after", async () => {
  await earlierLeader();
  const { journal } = await takenOver("next", 2);
  const [next, earlier] = ["next", "earlier"].map((home) => dirname(scene.file(home))) as [string, string];
  expect((await readdir(next)).toSorted()).toEqual(["bi.4.jsonl", "bi.inventory.jsonl", "id"]);
  expect(await journal.append("bi.4", 18, event(18))).toBe("written");
  expect(await journal.fileEndedRuns(signal)).toBe(3);
  const files = (await readdir(earlier)).filter((name) => name !== "bi.4.jsonl");
  for (const name of files)
    expect(await readFile(`${next}/${name}`, "utf8")).toBe(await readFile(`${earlier}/${name}`, "utf8"));
  expect(await journal.fileEndedRuns(signal)).toBe(0);
});

function replaceLast(kind: string, change: (bytes: Uint8Array) => Uint8Array): void {
  const at = snapshots().findLastIndex(({ subject }) => subject.includes(`.${kind}.`));
  const message = snapshots()[at];
  if (message) snapshots()[at] = { ...message, bytes: change(new Uint8Array(message.bytes)) };
}

test("the end of a cluster's last run is in the stream before the next run begins, though a snapshot covers it", async () => {
  const journal = await scene.open(scene.nats.bus(), "earlier");
  await journal.begin(1);
  const store = storeOf(journal, 1);
  await finishRuns(journal, store, 1, 2);
  await store.keepSnapshot();
  const next = await takenOver("next", 2);
  const stream = scene.nats.streams.get(JOURNAL_STREAM);
  const all = stream?.messages.length ?? 0;
  scene.loseTail(1);
  expect(await next.journal.secure()).toBe("whole");
  expect(stream?.messages.length).toBe(all);
});
