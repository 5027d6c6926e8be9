/** A restore ends what was open. Such a run may have sent commands that the journal lacks, unlike one that a person aborted. */
import { expect, test } from "vitest";
import { finishRestore } from "../../../controller/server/orchestrator.ts";
import { EventStore } from "../../../controller/store/event-store.ts";
import { silentLogger } from "../../../shared/log.ts";
import { endedJobs } from "../../support/ended-jobs.ts";
import { journalScene } from "../journal/journal-scene.ts";

const scene = journalScene();

test("only a run that the restore has ended counts as cut off", async () => {
  const journal = await scene.open(scene.nats.bus());
  await journal.begin(1);
  const store = new EventStore({ journal, log: silentLogger(), onLost: () => undefined });
  const eventsOf = await endedJobs();
  for (const [log, event] of [...eventsOf(1, "aborted", 1).slice(0, 2), ...eventsOf(2, "open", 1).slice(0, 2)])
    await store.write(log, event);
  await store.write("aborted.1", { type: "run-ended", atMs: 200_000, how: "aborted", verdict: "by ann" });

  await finishRestore(store, { id: "r", who: "ann", takenMs: 300_000, epoch: 1 }, 101, 400_000);
  expect([...store.state.ended.values()].flatMap(({ id, isCutOff }) => (isCutOff ? id : []))).toEqual(["open.1"]);
  expect(store.state.jobs.open.size).toBe(0);
});
