import { randomBytes } from "node:crypto";
import { readFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { JOURNAL_STREAM } from "../../../controller/journal/streams.ts";
import { away, type Faults } from "../../support/memory-bus.ts";
import { event, events, journalScene, RUN } from "./journal-scene.ts";

const scene = journalScene();
const { file, loseTail, open } = scene;

test("an event is in the stream and in the file once append has resolved, with the mark of its writer", async () => {
  const journal = await open();
  await journal.begin(7);
  expect(await journal.append(RUN, 1, event(1))).toBe("written");
  expect(await readFile(file(), "utf8")).toMatch(
    /^\{"n":1,"by":\{"instance":"[^"]+","epoch":7\},"event":\{"type":"step","n":1\}\}\n$/,
  );
  const [stored] = await journal.read(RUN);
  expect(stored).toMatchObject({ log: RUN, n: 1, event: event(1), by: { epoch: 7 } });
});

test("an event longer than NATS takes is compressed", async () => {
  const journal = await open();
  await journal.begin(1);
  const long = { type: "paused", reason: "é".repeat(1_000_000) };
  expect(await journal.append(RUN, 1, long)).toBe("written");
  expect(await journal.readForDisplay(RUN)).toEqual([long]);
});

test("an event that is too long even then is refused with those around it, and the next one is written", async () => {
  const journal = await open();
  await journal.begin(1);
  const long = { type: "paused", reason: randomBytes(1_000_000).toString("base64") };
  await expect(journal.append(RUN, 1, event(1), long)).rejects.toMatchObject({ code: "bad-input" });
  expect(await journal.append(RUN, 1, event(2))).toBe("written");
  expect(await events(journal)).toEqual([event(2)]);
});

test("all events come in the order in which they were written, whatever their logs", async () => {
  const journal = await open();
  await journal.begin(1);
  await journal.append(RUN, 1, event(1));
  await journal.append("bi-prod.inventory", 1, event(2));
  await journal.append(RUN, 2, event(3));
  expect((await journal.all()).events.map(({ log, n }) => `${log} ${n}`)).toEqual([
    `${RUN} 1`,
    "bi-prod.inventory 1",
    `${RUN} 2`,
  ]);
});

test("a controller whose successor wrote the next event is stale, and the file does not contain its failed event", async () => {
  const old = await open();
  await old.begin(1);
  await old.append(RUN, 1, event(1));
  const successor = await open(scene.nats.bus(), "c2");
  await successor.begin(2);
  await successor.append(RUN, 2, { type: "epoch-began" });
  expect(await old.append(RUN, 2, event(2))).toBe("stale");
  expect(await events(old)).toEqual([event(1), { type: "epoch-began" }]);
  expect(await readFile(file(), "utf8")).not.toContain('"n":2');
});

test("an event that the previous leader wrote after the takeover belongs to the log: the next event follows it, in the file and in the stream", async () => {
  const old = await open();
  await old.begin(1);
  await old.append(RUN, 1, event(1));
  const successor = await open(scene.nats.bus(), "c2");
  await successor.begin(2);
  expect(await old.append(RUN, 2, event(2), event(3))).toBe("written");
  expect(await events(successor)).toHaveLength(3);
  expect(await successor.append(RUN, 4, { type: "epoch-began" })).toBe("written");
  expect(await events(successor)).toEqual([event(1), event(2), event(3), { type: "epoch-began" }]);
  expect((await readFile(file("c2"), "utf8")).split("\n").map((line) => line.slice(0, 6))).toEqual([
    ...['{"n":1', '{"n":2', '{"n":3', '{"n":4'],
    "",
  ]);
  expect(await old.append(RUN, 4, event(4))).toBe("stale");
});

test("after the stream lost its tail and another controller continued, the previous one restores none of its later events", async () => {
  const old = await open();
  await old.begin(1);
  await old.append(RUN, 1, event(1), event(2), event(3));
  loseTail(2);
  const successor = await open(scene.nats.bus(), "c2");
  await successor.begin(2);
  expect(await successor.append(RUN, 2, { type: "epoch-began" })).toBe("written");
  expect(await old.append(RUN, 4, event(4))).toBe("stale");
  expect(await events(successor)).toEqual([event(1), { type: "epoch-began" }]);
});

test.for([
  ["bi-prod.43", "the only one"],
  ["bi-prod.45", "the first"],
])(
  "%s does not begin if the previous leader has restored a skipped run, %s, after the takeover",
  async ([next = ""]) => {
    const old = await open();
    await old.begin(1);
    await old.append("bi-prod.41", 1, event(1));
    await old.append(RUN, 1, event(1));
    loseTail(1);
    const successor = await open(scene.nats.bus(), "c2");
    await successor.begin(2);
    expect(await old.secure()).toBe("whole");
    expect(await successor.append(next, 1, { type: "run-created", follows: 41 })).toBe("stale");
    expect(await successor.read(next)).toEqual([]);
    // Once it has read that run, nothing holds the next one back.
    await successor.begin(3);
    expect(await successor.append(next, 1, { type: "run-created", follows: 42 })).toBe("written");
  },
);

test("if a loss is found in one log, the lost events of other logs are restored too, and first", async () => {
  const journal = await open();
  await journal.begin(1);
  for (const n of [1, 2, 3]) await journal.append("bi-prod.41", n, event(n));
  for (const n of [1, 2]) await journal.append(RUN, n, event(n));
  loseTail(3);
  expect(await journal.append(RUN, 3, event(3))).toBe("written");
  const subjects = (scene.nats.streams.get(JOURNAL_STREAM)?.messages ?? []).map(({ subject }) => subject);
  expect(subjects.slice(-4)).toEqual(
    ["bi-prod.41.3", "bi-prod.42.1", "bi-prod.42.2", "bi-prod.42.3"].map((name) => `muster.journal.${name}`),
  );
});

test("after a loss, if another controller's event replaced this one's last, nothing is written after it", async () => {
  const journal = await open();
  await journal.begin(1);
  for (const n of [1, 2, 3]) await journal.append(RUN, n, event(n));
  loseTail(1);
  const other = await open(scene.nats.bus(), "c2");
  await other.begin(2);
  await other.append(RUN, 3, { type: "another" });
  expect(await journal.append(RUN, 4, event(4))).toBe("stale");
  expect((await events(other)).at(-1)).toEqual({ type: "another" });
});

test("the end of a log is verified: restored if the stream lost it, stale if another controller continued", async () => {
  const journal = await open();
  await journal.begin(1);
  for (const n of [1, 2, 3]) await journal.append(RUN, n, event(n));
  loseTail(2);
  expect(await journal.secure()).toBe("whole");
  expect(await events(journal)).toEqual([event(1), event(2), event(3)]);
  loseTail(2);
  const other = await open(scene.nats.bus(), "c2");
  await other.begin(2);
  await other.append(RUN, 2, { type: "another" });
  expect(await journal.secure()).toBe("stale");
});

test("events appended together are in the stream and in the file in their order, and the next one follows them", async () => {
  const journal = await open();
  await journal.begin(1);
  expect(await journal.append(RUN, 1, event(1), event(2), event(3))).toBe("written");
  expect(await events(journal)).toEqual([event(1), event(2), event(3)]);
  expect((await readFile(file(), "utf8")).split("\n").map((line) => line.slice(0, 6))).toEqual([
    '{"n":1',
    '{"n":2',
    '{"n":3',
    "",
  ]);
  expect(await journal.append(RUN, 4, event(4))).toBe("written");
});

test("of events appended together none is created after one that another controller wrote", async () => {
  const old = await open();
  await old.begin(1);
  const successor = await open(scene.nats.bus(), "c2");
  const faults: Faults = {
    before: async (operation, subject) => {
      if (operation === "create" && subject.endsWith(".2")) await successor.append(RUN, 2, { type: "epoch-began" });
    },
  };
  await old.append(RUN, 1, event(0));
  await successor.begin(2);
  const late = await open(scene.nats.bus(faults), "c4");
  await late.begin(1);
  expect(await late.append(RUN, 2, event(2), event(3))).toBe("stale");
  expect(await events(late)).toEqual([event(0), { type: "epoch-began" }]);
  expect(await readFile(file("c4"), "utf8")).not.toContain('"n":2');
});

test("an identical event of another process does not count as one's own: only the mark distinguishes them", async () => {
  const one = await open(scene.nats.bus(), "c1");
  const two = await open(scene.nats.bus(), "c2");
  await one.begin(1);
  await two.begin(1);
  expect(await one.append(RUN, 1, event(1))).toBe("written");
  expect(await two.append(RUN, 1, event(1))).toBe("stale");
});

test("an event whose acknowledgement was lost is found by reading it back", async () => {
  let lost = 0;
  const faults: Faults = {
    after: (operation, subject) => {
      if (operation === "create" && subject.endsWith(".2") && lost++ === 0) throw away();
    },
  };
  const journal = await open(scene.nats.bus(faults));
  await journal.begin(1);
  await journal.append(RUN, 1, event(1));
  expect(await journal.append(RUN, 2, event(2))).toBe("written");
  expect(lost).toBe(1);
  expect(await events(journal)).toEqual([event(1), event(2)]);
  expect(await readFile(file(), "utf8")).toContain('"n":2');
});

test("a lost acknowledgement for an event that another controller wrote makes this one stale", async () => {
  const other = await open(scene.nats.bus(), "c2");
  await other.begin(2);
  const faults: Faults = {
    before: async (operation, subject) => {
      if (operation !== "create" || !subject.endsWith(".1")) return;
      await other.append(RUN, 1, { type: "other" });
      throw away();
    },
  };
  const journal = await open(scene.nats.bus(faults));
  await journal.begin(1);
  expect(await journal.append(RUN, 1, event(1))).toBe("stale");
});

test("while NATS is unreachable, append waits and reports it, and continues when it is back", async () => {
  let down = false;
  const said: (string | null)[] = [];
  const faults: Faults = {
    before: () => {
      if (down) throw away();
    },
  };
  const journal = await open(scene.nats.bus(faults), "c1", (reason) => {
    said.push(reason);
    down = false;
  });
  await journal.begin(1);
  down = true;
  expect(await journal.append(RUN, 1, event(1))).toBe("written");
  expect(said).toEqual([expect.stringContaining("NATS"), null]);
});

test("waiting for NATS ends with the signal, and the event counts as not written", async () => {
  const losing = new AbortController();
  let down = false;
  const faults: Faults = {
    before: () => {
      if (down) throw away();
    },
  };
  const journal = await open(scene.nats.bus(faults), "c1", () => losing.abort(new Error("lost the lease")));
  await journal.begin(1, losing.signal);
  down = true;
  await expect(journal.append(RUN, 1, event(1))).rejects.toThrow("lost the lease");
  await expect(readFile(file(), "utf8")).rejects.toThrow("ENOENT");
});

test("foreign messages in the journal are skipped, and the rest is read", async () => {
  const bus = scene.nats.bus();
  const journal = await open(bus);
  await journal.begin(1);
  await journal.append(RUN, 1, event(1));
  await bus.create("muster.journal.stranger", Buffer.from("hello"));
  await bus.create("muster.journal.bi-prod.43.1", Buffer.from('{"torn'));
  expect((await journal.all()).events.map(({ log }) => log)).toEqual([RUN]);
});

test("an event that would leave a gap, and a log whose name is not a valid subject, are errors of the caller", async () => {
  const journal = await open();
  await expect(journal.append(RUN, 1, event(1))).rejects.toMatchObject({ code: "internal" });
  await journal.begin(1);
  await expect(journal.append(RUN, 2, event(2))).rejects.toThrow(RangeError);
  await expect(journal.append("../etc", 1, event(1))).rejects.toThrow(RangeError);
  await expect(journal.append("a.*", 1, event(1))).rejects.toThrow(RangeError);
});
