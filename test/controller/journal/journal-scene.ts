/** Journals of several controllers on one NATS in memory, new for each test. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach } from "vitest";
import { openJournal } from "../../../controller/journal/journal.ts";
import type { Journal } from "../../../controller/journal/journal-api.ts";
import { JOURNAL_STREAM } from "../../../controller/journal/streams.ts";
import type { Bus } from "../../../shared/bus/bus.ts";
import { silentLogger } from "../../../shared/log.ts";
import { MemoryNats } from "../../support/memory-bus.ts";

export const RUN = "bi-prod.42";
export const event = (n: number) => ({ type: "step", n });
export const events = async (journal: Journal) => (await journal.read(RUN)).map(({ event }) => event);

/** `nats` may be replaced by a test. */
export function journalScene() {
  let directory = "";
  const opened: Journal[] = [];
  const scene = {
    nats: new MemoryNats(),
    ending: new AbortController(),
    async open(bus: Bus = scene.nats.bus(), home = "c1", onWait = (_: string | null) => {}): Promise<Journal> {
      const place = join(directory, home);
      const { signal } = scene.ending;
      const journal = await openJournal({ bus, directory: place, replicas: 1, log: silentLogger(), signal, onWait });
      opened.push(journal);
      return journal;
    },
    file: (home = "c1") => join(directory, home, "journal", `${RUN}.jsonl`),
    /** Removes what a server loses when its machine fails before the data is on disk. */
    loseTail(count: number): void {
      scene.nats.streams.get(JOURNAL_STREAM)?.messages.splice(-count);
    },
  };
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), "muster-journal-"));
    scene.nats = new MemoryNats();
    scene.ending = new AbortController();
  });
  afterEach(async () => {
    scene.ending.abort();
    await Promise.all(opened.splice(0).map((journal) => journal.close()));
    await rm(directory, { recursive: true, force: true });
  });
  return scene;
}
