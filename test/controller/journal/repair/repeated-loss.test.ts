/** NATS loses its tail again while the first loss is repaired. Judged by the stream's own messages. */
import { expect, test } from "vitest";
import { JOURNAL_STREAM } from "../../../../controller/journal/streams.ts";
import type { Faults } from "../../../support/memory-bus.ts";
import { event, journalScene, RUN } from "../journal-scene.ts";

const scene = journalScene();
const { loseTail, open } = scene;
const INVENTORY = "bi-prod.inventory";

const listStored = (): string[] =>
  (scene.nats.streams.get(JOURNAL_STREAM)?.messages ?? []).flatMap(
    ({ subject }) => /^muster\.journal\.(.*)/.exec(subject)?.[1] ?? [],
  );
const listRun = (last: number): string[] => Array.from({ length: last }, (_, i) => `${RUN}.${i + 1}`);

test("a delayed copy of the last event, stored after a second loss, does not hide the hole before it", async () => {
  const first = await open();
  await first.begin(1);
  await first.append(RUN, 1, ...[1, 2, 3, 4].map(event));
  loseTail(4);
  const bus = scene.nats.bus();
  const restarted = await open();
  await restarted.begin(2);
  await restarted.append(RUN, 5, event(5));
  const delayed = await bus.last(JOURNAL_STREAM, `muster.journal.${RUN}.5`);
  const stream = scene.nats.streams.get(JOURNAL_STREAM);
  if (!delayed || !stream) throw new TypeError("not stored");
  loseTail(2);
  // It even gets its old sequence number, as if a claim of the lease had come first.
  stream.last = delayed.sequence - 1;
  await bus.create(delayed.subject, delayed.bytes);
  expect(await restarted.append(RUN, 6, event(6))).toBe("written");
  expect(listStored().toSorted()).toEqual(listRun(6));
});

test("a deeper loss in the middle of a repair is repaired too, in every log", async () => {
  const faults: Faults = {};
  const journal = await open(scene.nats.bus(faults));
  await journal.begin(1);
  await journal.append(INVENTORY, 1, event(0));
  await journal.append(RUN, 1, ...[1, 2, 3, 4, 5, 6].map(event));
  loseTail(3);
  let losses = 0;
  faults.before = (operation, subject) => {
    if (operation === "create" && subject.endsWith(".5") && losses++ === 0) loseTail(5);
  };
  expect(await journal.append(RUN, 7, event(7))).toBe("written");
  expect(listStored().toSorted()).toEqual([...listRun(7), `${INVENTORY}.1`]);
});

test.each(["the leader", "a restarted controller"])("%s repairs a second loss at any call", async (who) => {
  for (let at = 0, hasStruck = true; hasStruck; at += 1) {
    scene.nats.streams.clear();
    const faults: Faults = {};
    let journal = await open(scene.nats.bus(faults), `c${at}`);
    await journal.begin(1);
    await journal.append(INVENTORY, 1, event(0));
    await journal.append(RUN, 1, ...[1, 2, 3].map(event));
    loseTail(2);
    let calls = 0;
    faults.before = () => {
      if (calls++ === at) loseTail(2);
    };
    if (who !== "the leader") {
      journal = await open(scene.nats.bus(faults), `c${at}`);
      await journal.begin(2);
      expect((await journal.all()).events, `call ${at}`).toHaveLength(4);
    }
    expect(await journal.append(RUN, 4, event(4), event(5))).toBe("written");
    hasStruck = calls > at;
    delete faults.before;
    expect(await journal.append(RUN, 6, event(6))).toBe("written");
    expect(listStored().toSorted(), `call ${at}`).toEqual([...listRun(6), `${INVENTORY}.1`]);
  }
});

test("lost events of several logs are restored in the order in which they were written", async () => {
  const journal = await open();
  await journal.begin(1);
  await journal.append("bi.facts", 1, { type: "step", atMs: 10 });
  await journal.append("bi.9", 1, { type: "step", atMs: 20 });
  // The clock was set back.
  await journal.append("bi.10", 1, { type: "step", atMs: 5 });
  await journal.append("bi.facts", 2, { type: "step", atMs: 30 });
  const written = listStored();
  loseTail(4);
  expect(await journal.secure()).toBe("whole");
  expect(listStored()).toEqual(written);
});

test("a lost run is not restored once another controller has continued the run before it", async () => {
  const journal = await open();
  await journal.begin(1);
  await journal.append(RUN, 1, event(1), { type: "run-ended" });
  await journal.append("bi-prod.43", 1, event(1));
  loseTail(2);
  const other = await open(scene.nats.bus(), "c2");
  await other.begin(2);
  await other.append(RUN, 2, event(2));
  await (await open()).begin(3);
  expect(listStored()).toEqual(listRun(2));
});

test("events behind a hole that another controller filled do not become part of its run", async () => {
  const old = await open();
  await old.begin(1);
  await old.append(RUN, 1, event(1), event(2), { type: "phase-ended" }, { type: "run-ended" });
  scene.nats.streams.get(JOURNAL_STREAM)?.messages.splice(-3, 1);
  const other = await open(scene.nats.bus(), "c2");
  await other.begin(2);
  expect(await other.append(RUN, 2, { type: "epoch-began" }, event(3))).toBe("stale");
  const restarted = await open(scene.nats.bus(), "c2");
  await restarted.begin(3);
  expect(await restarted.append(RUN, 5, event(5))).toBe("written");
  const expected = ["step", "epoch-began", "orphan", "orphan", "step"].map((type) => ({ type }));
  expect((await restarted.all()).events.map((one) => one.event)).toMatchObject(expected);
  expect(await restarted.readForDisplay(RUN)).toMatchObject(expected);
  expect(await restarted.readAfter(RUN, 2)).toMatchObject(expected.slice(2));
});

test("a snapshot whose last event came back at its old place does not hide a delayed event before it", async () => {
  const bus = scene.nats.bus();
  const journal = await open();
  await journal.begin(1);
  await journal.append(RUN, 1, event(1));
  await bus.create("muster.lease.1", Buffer.from("{}"));
  await journal.append(RUN, 2, event(2));
  await journal.keep(await journal.all(), {
    heads: { [RUN]: 2 },
    newest: { "bi-prod": 42 },
    forgottenJobs: 0,
    open: [RUN],
    state: {},
  });
  await journal.append(RUN, 3, event(3));
  const stream = scene.nats.streams.get(JOURNAL_STREAM);
  if (!stream) throw new TypeError("no stream");
  const [, ...lost] = stream.messages.splice(-3);
  stream.last -= 3;
  for (const { subject, bytes } of lost.toReversed()) await bus.create(subject, bytes);
  const read = await (await open(bus, "c2")).all();
  expect([...read.open.flat(), ...read.events.map((one) => one.event)]).toEqual([1, 2, 3].map(event));
});
