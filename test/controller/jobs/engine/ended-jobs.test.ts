/** Orders that have ended leave the controller's memory, and are read from the journal when somebody asks. */
import { expect, test } from "vitest";
import { JobRegistry } from "../../../../controller/jobs/engine/job-registry.ts";
import { JOB_KINDS } from "../../../../controller/jobs/kinds.ts";
import { RunRegistry } from "../../../../controller/runtime/run-registry.ts";
import { EventStore, encodeState } from "../../../../controller/store/event-store.ts";
import { JOBS_REMEMBERED, KEYS_REMEMBERED } from "../../../../controller/store/jobs/job-projection.ts";
import { estimateBatch } from "../../../../controller/store/jobs/past-jobs.ts";
import { applyEvent, emptyState } from "../../../../controller/store/projection.ts";
import { silentLogger } from "../../../../shared/log.ts";
import { endedJobs } from "../../../support/ended-jobs.ts";
import { journalScene } from "../../journal/journal-scene.ts";

const scene = journalScene();
const log = silentLogger();
const eventsOf = await endedJobs();

async function lead(home: string, epoch: number) {
  const journal = await scene.open(scene.nats.bus(), home);
  await journal.begin(epoch);
  const store = new EventStore({ journal, log, onLost: () => undefined, snapshotEvery: 1 });
  await store.replay();
  const parts = { journal, store };
  const runs = new RunRegistry(parts as never);
  return { store, runs, jobs: new JobRegistry({ kinds: JOB_KINDS, ...parts, runs } as never) };
}

test("a forgotten order is read whole, and what followed from it is still known, also from a snapshot", async () => {
  const { store, jobs: before } = await lead("first", 1);
  const write = async (events: ReturnType<typeof eventsOf>) => {
    for (const [name, event] of events) await store.write(name, event);
  };
  await write(eventsOf(1, "old", 1));
  // Its patch command never gets a result.
  await write(eventsOf(2, "old", 2).filter(([, { type }]) => type !== "host-command-ended"));
  await write(eventsOf(3, "old", 3));
  const second = before.find("order.2");
  const last = JOBS_REMEMBERED + 5;
  for (let n = 4; n <= last; n += 1) await write(eventsOf(n, "bi", n - 3));
  await store.keepSnapshot();

  const next = await lead("next", 2);
  expect(next.store.state).toEqual(store.state);
  const { jobs } = next;
  expect(jobs.all()).toHaveLength(JOBS_REMEMBERED);
  expect(jobs.find("order.2")).toBeUndefined();
  expect(await jobs.read("order.2")).toEqual(second);
  const { startedAtMs, who, ticket, clusters } = await jobs.read("order.2");
  const entry = { id: "order.2", state: "done", startedAtMs, who, ticket, clusters };
  expect(await next.runs.listEntries.read("order", 2)).toEqual(entry);
  expect((await jobs.list("old")).map(({ id }) => id)).toEqual(["order.3", "order.2", "order.1"]);
  expect(jobs.findIdByKey("key-1")).toBe("order.1");
  expect(jobs.nextId()).toEqual({ id: `order.${last + 1}` });
  expect([...next.store.state.commands.keys()]).toEqual(["order.2/2/host/patch/1"]);
  const batch = { name: "old-1", steps: [], clusters: ["old"], hosts: [] };
  expect(estimateBatch({ id: "", verb: "patch" }, batch, next.store.state.jobs, [])).toBe(1_000);
  await expect(jobs.read(`order.${last + 1}`)).rejects.toMatchObject({ code: "not-found" });
});

test("the state does not grow with the number of orders that have ended", () => {
  const state = emptyState();
  const measureAfter = (first: number, last: number) => {
    for (let n = first; n <= last; n += 1)
      for (const [name, event] of eventsOf(n, "bi", n)) applyEvent(state, name, 1, event, log);
    return JSON.stringify(encodeState(state)).replaceAll(/\d+/g, "0").length;
  };
  const size = measureAfter(1, KEYS_REMEMBERED);
  expect(measureAfter(KEYS_REMEMBERED + 1, KEYS_REMEMBERED + 500)).toBe(size);
});
