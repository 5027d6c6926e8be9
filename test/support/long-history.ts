import { join } from "node:path";
import { chainEntries, hashOf } from "../../controller/journal/chain.ts";
import { openFiles } from "../../controller/journal/journal-files.ts";
import { formatLines } from "../../controller/journal/journal-format.ts";

/** The files of a controller with chained runs of 100 events, each of about 500 bytes. */
export async function writeJournalFiles(state: string, events: number) {
  const folder = join(state, "journal");
  const files = await openFiles(folder);
  let after: string | null = null;
  const texts = Array.from({ length: events / 100 }, (_, run) => {
    const steps = Array.from({ length: 100 }, (_, i) => ({ type: "step", atMs: run * 100 + i, text: "x".repeat(350) }));
    const entries = chainEntries({ instance: "earlier", epoch: 1 }, steps, 1, after);
    after = hashOf(entries.at(-1)?.body ?? "");
    return [`shop.${run + 1}`, formatLines(entries)] as const;
  });
  await files.rewrite(texts);
  return { files, folder };
}
