/** Many finished runs for one journal: the same restart of three nodes again and again, under new names. */

import { encodeEvent } from "../../controller/cluster/codec/stored-events.ts";
import type { RunEvent } from "../../controller/cluster/run/model/run-events.ts";
import { chainEntries, hashOf } from "../../controller/journal/chain.ts";
import type { Journal } from "../../controller/journal/journal-api.ts";
import type { EventStore } from "../../controller/store/event-store.ts";
import type { Bus } from "../../shared/bus/bus.ts";
import { journalSubject } from "../../shared/subjects.ts";
import { atscaleScene } from "../simulation/cases/scenes.ts";
import { THREE } from "../simulation/products/atscale.ts";

/** Events written at the same time while the journal is filled. */
const LANES = 256;

/** Returns the events of run bi.N for each N. */
export async function finishedRuns(): Promise<(run: number) => readonly RunEvent[]> {
  const { fleet } = atscaleScene({ nodes: THREE });
  await fleet.start("restart");
  await fleet.settled();
  const first = JSON.stringify(fleet.events());
  return (run) => JSON.parse(first.replaceAll(/\bbi\.1\b/g, `bi.${run}`)) as RunEvent[];
}

/** Writes runs `first` to `last` into the stream, each chained to the one before. `after`: the hash that the call for those returned. */
export async function fillJournal(bus: Bus, first: number, last: number, after: string | null): Promise<string | null> {
  const eventsOf = await finishedRuns();
  const by = { instance: "earlier", epoch: 1 };
  let before = after;
  const messages = function* () {
    for (let run = first; run <= last; run += 1) {
      for (const { n, body } of chainEntries(by, eventsOf(run).map(encodeEvent), 1, before)) {
        yield { subject: journalSubject(`bi.${run}`, n), body };
        before = hashOf(body);
      }
    }
  };
  const waiting = messages();
  const lane = async () => {
    for (const { subject, body } of waiting) await bus.create(subject, Buffer.from(body));
  };
  await Promise.all(Array.from({ length: LANES }, lane));
  return before;
}

/** Runs `first` to `last` happen on a leading controller, as far as its journal and state are concerned: each begins and ends. */
export async function finishRuns(journal: Journal, store: EventStore, first: number, last: number): Promise<void> {
  const eventsOf = await finishedRuns();
  for (let run = first; run <= last; run += 1) {
    const events = eventsOf(run);
    const [began, ...others] = events;
    if (!began) throw new TypeError("a run without events");
    await store.write(`bi.${run}`, began);
    // As its executor does: written together, then folded one by one.
    if ((await journal.append(`bi.${run}`, 2, ...others.slice(-1))) !== "written") throw new Error("not written");
    for (const event of others.slice(-1)) store.applyWritten(`bi.${run}`, event);
  }
}
