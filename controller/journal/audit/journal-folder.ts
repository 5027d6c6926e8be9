/** Reads the journal's files of a controller, or a copy of them, for an audit. Unlike a controller, it reads on after damage. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { MusterError } from "../../../shared/errors.ts";
import type { StoredEvent } from "../journal-entry.ts";
import { JOURNAL_FILE } from "../journal-files.ts";
import { checkJournalFormat } from "../journal-format.ts";
import type { Finding } from "./chained-log.ts";

export interface FiledJournal {
  readonly events: readonly StoredEvent[];
  /** Lines that are not an event, or stand in the wrong place. */
  readonly damage: readonly Finding[];
}

/** `folder`: with the files, or with the folder `journal` that contains them. Throws MusterError("not-found"). */
export function readJournalFolder(folder: string): FiledJournal {
  const inside = join(folder, "journal");
  const place = existsSync(inside) ? inside : folder;
  checkJournalFormat(place);
  const names = existsSync(place) ? readdirSync(place).filter((name) => name.endsWith(JOURNAL_FILE)) : [];
  if (names.length === 0)
    throw new MusterError("not-found", `${folder} contains no files of a journal (*${JOURNAL_FILE})`);
  const read = names.map((name) => parseFile(basename(name, JOURNAL_FILE), readFileSync(join(place, name), "utf8")));
  return { events: read.flatMap(({ events }) => events), damage: read.flatMap(({ damage }) => damage) };
}

function parseFile(log: string, text: string): FiledJournal {
  const events: StoredEvent[] = [];
  const damage: Finding[] = [];
  const lines = text.split("\n");
  const rest = lines.pop() ?? "";
  for (const [i, line] of lines.entries()) {
    const [head = "", digits = ""] = /^\{"n":(\d{1,15}),/.exec(line) ?? [];
    const n = Number(digits);
    if (head === "") damage.push({ log, n: null, says: `line ${i + 1} of its file is no event` });
    else {
      if (n < (events.at(-1)?.n ?? 0)) damage.push({ log, n, says: `stands after event ${events.at(-1)?.n}` });
      events.push({ log, n, body: `{${line.slice(head.length)}` });
    }
  }
  if (rest !== "")
    damage.push({
      log,
      n: null,
      says: "the last line of its file is not whole: copied, or cut off, in the middle of a write",
    });
  return { events, damage };
}
