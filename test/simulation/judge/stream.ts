/** Compares a controller's files with the stream. */
import { JOURNAL_STREAM } from "../../../controller/journal/streams.ts";
import type { SimNats } from "../kernel/nats.ts";

/** The first event that the files have and the stream lacks, or null. */
export function findUnrestored(files: ReadonlyMap<string, string>, nats: SimNats): string | null {
  for (const [log, text] of files) {
    const count = text.split("\n").length - 1;
    for (let n = 1; n <= count; n += 1)
      if (!nats.last(JOURNAL_STREAM, `muster.journal.${log}.${n}`)) return `event ${n} of ${log}`;
  }
  return null;
}
