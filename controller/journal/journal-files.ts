/** The copy of the journal on this controller's disk: one file per log. Each event is fsynced before its effect. */
import { constants, existsSync, readFileSync, writeFileSync } from "node:fs";
import { type FileHandle, mkdir, open, readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { groupReadableFiles, replaceFiles } from "../../shared/replace-file.ts";
import { checkLogName, type Entry, encodeLine } from "./journal-entry.ts";

/** How the name of a log's file ends. */
export const JOURNAL_FILE = ".jsonl";

/** Each write returns when it is on disk: a call less than with an fsync of its own, while a run waits. */
const APPEND_THROUGH = constants.O_APPEND | constants.O_CREAT | constants.O_WRONLY | constants.O_DSYNC;

export interface JournalFiles {
  /** The text of every file, by log. `wanted`: only of these. */
  readAll(wanted?: (log: string) => boolean): Promise<Map<string, string>>;
  /** Appends events. Resolves when they are on disk, after a single fsync. */
  append(log: string, entries: readonly Entry[]): Promise<void>;
  /** Replaces the files of these logs, each atomically. Resolves when all are on disk. */
  rewrite(texts: Iterable<readonly [log: string, text: string]>): Promise<void>;
  /** Closes the file of one log, which the next append would open again. */
  release(log: string): Promise<void>;
  close(): Promise<void>;
}

/** Creates `directory` if it is missing. The file of a log stays open after its first append. */
export async function openFiles(directory: string): Promise<JournalFiles> {
  await mkdir(directory, { recursive: true });
  const handles = new Map<string, FileHandle>();
  const nameOf = (log: string) => `${checkLogName(log)}${JOURNAL_FILE}`;
  const release = async (log: string) => {
    const handle = handles.get(log);
    handles.delete(log);
    await handle?.close();
  };
  return {
    readAll: async (wanted = () => true) => {
      const logs = (await listLogs(directory)).filter(wanted);
      const texts = new Map<string, string>();
      for (let i = 0; i < logs.length; i += OPEN_FILES) {
        const some = logs.slice(i, i + OPEN_FILES);
        const read = await Promise.all(some.map((log) => readLogFile(directory, log)));
        for (const [at, log] of some.entries()) texts.set(log, read[at] ?? "");
      }
      return texts;
    },
    append: async (log, entries) => {
      const known = handles.get(log);
      const handle = known ?? (await open(join(directory, nameOf(log)), APPEND_THROUGH, 0o640));
      handles.set(log, handle);
      await handle.appendFile(entries.map(encodeLine).join(""));
      if (!known) await groupReadableFiles.syncFolder(directory);
    },
    rewrite: async (texts) => {
      const closing: Promise<void>[] = [];
      const named = Iterator.from(texts).map(([log, text]) => {
        // It would append to the replaced file.
        closing.push(release(log));
        keepIfDropped(join(directory, nameOf(log)), text);
        return [nameOf(log), text] as const;
      });
      await replaceFiles(directory, named, groupReadableFiles);
      await Promise.all(closing);
    },
    release,
    close: async () => {
      await Promise.all([...handles.keys()].map(release));
    },
  };
}

const OPEN_FILES = 256;

export async function listLogs(directory: string): Promise<string[]> {
  const names = (await readdir(directory)).filter((name) => name.endsWith(JOURNAL_FILE)).sort();
  return names.map((name) => name.slice(0, -JOURNAL_FILE.length));
}

/** Empty if there is none. */
export const readLogFile = (directory: string, log: string): Promise<string> =>
  readFile(join(directory, checkLogName(log) + JOURNAL_FILE), "utf8").catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT") return "";
    throw error;
  });

/** Events that give way to those of the stream may exist nowhere else. */
function keepIfDropped(path: string, next: string): void {
  const text = existsSync(path) ? readFileSync(path, "utf8") : "";
  if (next.startsWith(text.slice(0, text.lastIndexOf("\n") + 1))) return;
  writeFileSync(`${path}.replaced-${Date.now()}`, text, { mode: 0o640, flush: true });
}
