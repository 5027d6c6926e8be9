/** Runs that have ended leave the controller's memory, and are read from the journal when somebody asks. */
import { readdir, readlink } from "node:fs/promises";
import { expect, test } from "vitest";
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
  return { store, runs: new RunRegistry({ ...idle, store, journal, clusters, definitions, held }) };
}

async function listOpenLogs() {
  const open = (await readdir("/proc/self/fd")).map((fd) => readlink(`/proc/self/fd/${fd}`).catch(() => "closed"));
  return (await Promise.all(open)).filter((file) => file.endsWith(".jsonl"));
}

test("only the outlines of the newest runs stay, and a list of all reads the others from the journal", async () => {
  const { store, runs } = await afterManyRuns();
  expect(store.state.runs.size).toBe(0);
  expect(store.state.ended.size).toBe(RUNS_REMEMBERED);
  expect(store.state.heads.size).toBe(RUNS_REMEMBERED);
  const all = await runs.list(null, 1_000);
  expect(all.map(({ id }) => id)).toEqual(Array.from({ length: RUNS }, (_, i) => `bi.${RUNS - i}`));
  expect(await runs.list("bi", 3)).toEqual(runs.all("bi").slice(0, 3));
  expect(all.at(-1)).toEqual({ ...all[0], id: "bi.1" });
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
