/** What a new leader restores from its files, and what it takes over from the stream. */
import { appendFile, readdir, readFile, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import type { Journal } from "../../../../controller/journal/journal-api.ts";
import { JOURNAL_STREAM } from "../../../../controller/journal/streams.ts";
import { collect } from "../../../support/collect.ts";
import { away, type Faults, MemoryNats } from "../../../support/memory-bus.ts";
import { event, events, journalScene, RUN } from "../journal-scene.ts";

const scene = journalScene();
const { file, loseTail, open } = scene;

test("after the stream lost its tail the next controller with this directory restores it, byte for byte", async () => {
  const journal = await open();
  await journal.begin(1);
  for (const n of [1, 2, 3, 4]) await journal.append(RUN, n, event(n));
  const before = await collect(scene.nats.bus().readAll(JOURNAL_STREAM, "muster.journal.>"));
  loseTail(2);
  const next = await open();
  expect(await next.begin(2)).toEqual({ recreated: 2, overruled: [], missing: [] });
  const after = await collect(scene.nats.bus().readAll(JOURNAL_STREAM, "muster.journal.>"));
  expect(after.map(({ subject, bytes }) => [subject, Buffer.from(bytes).toString()])).toEqual(
    before.map(({ subject, bytes }) => [subject, Buffer.from(bytes).toString()]),
  );
  expect(await next.append(RUN, 5, event(5))).toBe("written");
});

test("if another controller continued after the loss, the stream wins, the file is updated, and the replaced events are reported", async () => {
  const journal = await open();
  await journal.begin(1);
  for (const n of [1, 2, 3]) await journal.append(RUN, n, event(n));
  loseTail(2);
  const other = await open(scene.nats.bus(), "c2");
  await other.begin(2);
  await other.append(RUN, 2, { type: "other" });
  const next = await open();
  expect(await next.begin(3)).toEqual({
    recreated: 0,
    overruled: [
      { log: RUN, n: 2, event: event(2) },
      { log: RUN, n: 3, event: event(3) },
    ],
    missing: [],
  });
  expect(await events(next)).toEqual([event(1), { type: "other" }]);
  expect((await readFile(file("c1"), "utf8")).split("\n")[1]).toContain('"type":"other"');
  expect((await open()).id).toBe(journal.id);
  expect(await (await open()).begin(4)).toEqual({ recreated: 0, overruled: [], missing: [] });
});

test("an event that the previous leader writes during the recovery is kept, and does not prolong the takeover forever", async () => {
  const old = await open(scene.nats.bus(), "c2");
  await old.begin(1);
  const journal = await open();
  await journal.begin(1);
  for (const n of [1, 2, 3]) await journal.append(RUN, n, event(n));
  loseTail(2);
  let late = true;
  const before = async (operation: string, subject: string) => {
    if (!late || operation !== "create" || !subject.endsWith(".3")) return;
    late = false;
    await old.append(RUN, 3, { type: "late" });
  };
  const next = await open(scene.nats.bus({ before }));
  expect(await next.begin(2)).toEqual({ recreated: 1, overruled: [{ log: RUN, n: 3, event: event(3) }], missing: [] });
  expect(await next.append(RUN, 4, event(4))).toBe("written");
  expect(await events(next)).toEqual([event(1), event(2), { type: "late" }, event(4)]);
  expect((await readFile(file(), "utf8")).split("\n")[2]).toContain('"type":"late"');
});

test("a controller without files has the same ones as the previous leader before it leads", async () => {
  const logs = Array.from({ length: 40 }, (_, i) => `bi-prod.${i + 1}`);
  const old = await open(scene.nats.bus(), "c2");
  await old.begin(1);
  for (const log of logs) await old.append(log, 1, event(1), event(2));
  const next = await open();
  expect(await next.begin(2)).toEqual({ recreated: 0, overruled: [], missing: [] });
  const folders = [dirname(file("c2")), dirname(file("c1"))];
  expect((await readdir(folders[1] ?? "")).toSorted()).toEqual([...logs.map((log) => `${log}.jsonl`), "id"].toSorted());
  for (const log of logs) {
    const [theirs, own] = await Promise.all(folders.map((folder) => readFile(join(folder, `${log}.jsonl`), "utf8")));
    expect(own).toBe(theirs);
  }
});

test("if the recovery has to start over, a replaced event of another log is reported once", async () => {
  const journal = await open();
  await journal.begin(1);
  await journal.append("bi-prod.1", 1, event(1));
  await journal.append(RUN, 1, event(1));
  loseTail(2);
  const old = await open(scene.nats.bus(), "c2");
  await old.begin(2);
  await old.append("bi-prod.1", 1, { type: "other" });
  let late = true;
  const before = async (operation: string, subject: string) => {
    if (!late || operation !== "create" || !subject.includes(RUN)) return;
    late = false;
    await old.append(RUN, 1, { type: "late" });
  };
  const next = await open(scene.nats.bus({ before }));
  const { overruled } = await next.begin(3);
  expect(overruled.map(({ log, n }) => [log, n])).toEqual([
    ["bi-prod.1", 1],
    [RUN, 1],
  ]);
});

test("after the recovery all events are those of the stream, also if it changed since", async () => {
  const old = await open(scene.nats.bus(), "c2");
  await old.begin(1);
  for (const n of [1, 2, 3]) await old.append(RUN, n, event(n));
  const all = async (journal: Journal) => (await journal.all()).events.map(({ event }) => event);
  const next = await open();
  await next.begin(2);
  await old.append(RUN, 4, event(4));
  expect(await all(next)).toEqual([event(1), event(2), event(3), event(4)]);
  const third = await open(scene.nats.bus(), "c3");
  await third.begin(3);
  // The stream lost its end, and another event took the number and the place of a lost one.
  const stream = scene.nats.streams.get(JOURNAL_STREAM);
  if (stream) stream.last -= 2;
  loseTail(2);
  await (await open(scene.nats.bus(), "c4")).begin(4);
  const other = await open(scene.nats.bus(), "c5");
  await other.begin(5);
  await other.append(RUN, 3, { type: "other" }, { type: "another" });
  await expect(all(third)).rejects.toMatchObject({ code: "lease-lost" });
  expect(await all(third)).toEqual([event(1), event(2), { type: "other" }, { type: "another" }]);
});

test("a torn last line is cut off, and the event comes back from the stream", async () => {
  const journal = await open();
  await journal.begin(1);
  for (const n of [1, 2]) await journal.append(RUN, n, event(n));
  const whole = await readFile(file(), "utf8");
  await rm(file());
  await appendFile(file(), whole.slice(0, -9));
  const next = await open();
  expect(await next.begin(2)).toEqual({ recreated: 0, overruled: [], missing: [] });
  expect(await readFile(file(), "utf8")).toBe(whole);
});

test("a NATS without any journal takes over the id in the directory and all its events", async () => {
  const journal = await open();
  await journal.begin(1);
  for (const n of [1, 2]) await journal.append(RUN, n, event(n));
  scene.nats = new MemoryNats();
  const next = await open();
  expect(next.id).toBe(journal.id);
  expect(await next.begin(2)).toMatchObject({ recreated: 2 });
  expect(await events(next)).toEqual([event(1), event(2)]);
});

test("a controller whose directory belongs to another journal is rejected", async () => {
  await open();
  scene.nats = new MemoryNats();
  await open(scene.nats.bus(), "c2");
  await expect(open()).rejects.toMatchObject({ code: "foreign-journal" });
});

test("when NATS comes back without the journal while an event waits, append fails and writes into no empty journal", async () => {
  let down = false;
  const faults: Faults = {
    before: () => {
      if (!down) return;
      scene.nats.streams.get(JOURNAL_STREAM)?.messages.splice(0);
      down = false;
      throw away();
    },
  };
  const journal = await open(scene.nats.bus(faults));
  await journal.begin(1);
  await journal.append(RUN, 1, event(1));
  down = true;
  await expect(journal.append(RUN, 2, event(2))).rejects.toMatchObject({ code: "journal-lost" });
  expect(scene.nats.streams.get(JOURNAL_STREAM)?.messages).toEqual([]);
});
