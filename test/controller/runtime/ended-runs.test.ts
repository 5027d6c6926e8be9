/** Runs that have ended leave the controller's memory, and are read from the journal when somebody asks. */
import { readdir, readlink } from "node:fs/promises";
import { expect, test, vi } from "vitest";
import type { ListEntry } from "../../../controller/cluster/run/earlier/summarize-run.ts";
import { RunRegistry } from "../../../controller/runtime/run-registry.ts";
import { ClusterRegistry } from "../../../controller/store/cluster-registry.ts";
import { EventStore } from "../../../controller/store/event-store.ts";
import { RUNS_REMEMBERED } from "../../../controller/store/projection.ts";
import { silentLogger } from "../../../shared/log.ts";
import { onlyInstalled } from "../../../shared/products/available-definitions.ts";
import { atscale } from "../../support/atscale-sight.ts";
import { finishRuns } from "../../support/finished-runs.ts";
import { away } from "../../support/memory-bus.ts";
import { journalScene } from "../journal/journal-scene.ts";

const scene = journalScene();
const log = silentLogger();
const RUNS = RUNS_REMEMBERED + 10;

async function afterManyRuns(before: () => void = () => undefined) {
  const journal = await scene.open(scene.nats.bus({ before }));
  await journal.begin(1);
  const store = new EventStore({ journal, log, onLost: () => undefined });
  await finishRuns(journal, store, 1, RUNS);
  const definitions = new Map([["atscale", atscale]]);
  const idle = { executors: { of: () => undefined } as never, speed: 1, leader: () => null };
  const held = onlyInstalled(definitions);
  const clusters = new ClusterRegistry({ definitions, held, log, inUse: () => null, without: () => [] });
  return { store, journal, runs: new RunRegistry({ ...idle, store, journal, clusters, definitions, held }) };
}

async function listOpenLogs() {
  const open = (await readdir("/proc/self/fd")).map((fd) => readlink(`/proc/self/fd/${fd}`).catch(() => "closed"));
  return (await Promise.all(open)).filter((file) => file.endsWith(".jsonl"));
}

test("only the list entries of the newest runs stay, and a list of all reads the others from the journal", async () => {
  const { store, runs } = await afterManyRuns();
  expect(store.state.runs.size).toBe(0);
  expect(store.state.ended.size).toBe(RUNS_REMEMBERED);
  expect(store.state.heads.size).toBe(RUNS_REMEMBERED);
  const all = await runs.list(null, 1_000);
  expect(all.map(({ id }) => id)).toEqual(Array.from({ length: RUNS }, (_, i) => `bi.${RUNS - i}`));
  expect(await runs.list("bi", 3)).toEqual(runs.all("bi").slice(0, 3));
  expect(all.at(-1)).toEqual({ ...all[0], id: "bi.1" });
});

test("a search reads two events of each old run, and none again, and finds the same while NATS is away", async () => {
  let [requests, isAway] = [0, false];
  const countRequest = (): void => {
    requests += 1;
    if (isAway) throw away();
  };
  const { runs, journal } = await afterManyRuns(countRequest);
  const read = vi.spyOn(journal, "readForDisplay");
  const seen: ListEntry[] = [];
  const search = {
    hasCluster: () => true,
    sinceMs: 0,
    matches: (run: ListEntry) => seen.push(run) > 0 && run.id === "bi.2",
  };
  isAway = true;
  const found = await runs.list(null, 5, search);
  const ofWholeLogs = seen.splice(0);
  expect(found.map(({ id }) => id)).toEqual(["bi.2"]);
  isAway = false;
  read.mockClear();
  expect(await runs.list(null, 5, search)).toEqual(found);
  expect(seen).toEqual(ofWholeLogs);
  expect(read.mock.calls).toEqual([["bi.2"]]);
  requests = 0;
  expect(await runs.list(null, 5, { ...search, matches: () => false })).toEqual([]);
  expect(requests).toBe(0);
});

test("a run that has ended is shown whole, also from this controller's disk while NATS is away", async () => {
  let isAway = false;
  const { runs } = await afterManyRuns(() => {
    if (isAway) throw away();
  });
  const { run, sentence } = await runs.get("bi.1");
  expect(run.phases.length).toBeGreaterThan(1);
  expect(sentence).toMatch(/^UP/);
  expect((await runs.get("bi")).run.id).toBe(`bi.${RUNS}`);
  isAway = true;
  expect((await runs.get("bi.1")).run).toEqual(run);
  await expect(runs.get(`bi.${RUNS + 1}`)).rejects.toMatchObject({ code: "not-found" });
});

test("the file of a run is closed when the run has ended", async () => {
  await afterManyRuns();
  // The end of a run does not wait for the close.
  await expect.poll(listOpenLogs, { timeout: 10_000 }).toEqual([]);
});
