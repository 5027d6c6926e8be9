/**
 * The errors probe: what a node's units and log files have said since its last command began. It must never quote an earlier attempt: a
 * file whose length before the command is not known is left out. Some time after the command it also tells what the node's processes do.
 */
import { readdir, stat } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { countErrors, type ErrorsValue, type ErrorTexts, pickErrors } from "../../../shared/parsers/error-lines.ts";
import { type NodeActivity, SAMPLED_AFTER_MS } from "../../../shared/state/process-activity.ts";
import { describeError } from "../../../shared/text.ts";
import { runBounded } from "../../host/bounded-command.ts";
import { blankSecrets } from "../../host/command-secrets.ts";
import type { ProbeProcessGroups } from "../../host/probe-process-groups.ts";
import { type ProbeAnswer, seen, unknown } from "../probe-answer.ts";
import { openLog, withinDeadline } from "./log-search.ts";

export interface ErrorSearch extends ErrorTexts {
  /** CLUSTER/NODE/PROBE. */
  readonly key: string;
  readonly units: readonly string[];
  /** A name may have one `*`, and its folder may be `*`. */
  readonly files: readonly string[];
  /** User id: a file must be this user's, or readable for everybody. */
  readonly owner?: number | undefined;
  readonly secrets: readonly string[];
  readonly withinMs: number;
  readonly sampleActivity?: ((signal: AbortSignal) => Promise<NodeActivity>) | undefined;
}

/** Where the attempts of this host's nodes begin. */
export interface Attempts {
  /** Of CLUSTER/NODE, in a run that is open. */
  findLastCommand(node: string): { readonly id: string; readonly atMs: number } | undefined;
  /** By probe: the length of each file, by `DEVICE:INODE`, right before that command. */
  readonly lengths: Map<
    string,
    { readonly command: string; readonly ofFile: ReadonlyMap<string, number>; readonly atMs?: number }
  >;
  /** Set while this command is about to start: the probe only records the lengths. */
  readonly before?: string;
}

const JOURNALCTL = "/usr/bin/journalctl";
/** A failed start writes far less. */
const JOURNAL_LINES = 1000;
const FILE_BYTES = 256 * 1024;
const MAX_FILES = 64;
/** systemd may show a unit as failed before journald has stored its last lines. */
const JOURNAL_LAG_MS = 250;
/** How far the journal is read for a unit that starts by itself. */
const WITHOUT_COMMAND_MS = 30_000;

export function errorsProbe(
  search: ErrorSearch,
  { attempts, processGroups }: { readonly attempts?: Attempts | undefined; readonly processGroups: ProbeProcessGroups },
  signal: AbortSignal,
): Promise<ProbeAnswer> {
  return withinDeadline(search.withinMs, "the logs", signal, async (deadline) => {
    if (attempts?.before !== undefined) {
      attempts.lengths.set(search.key, { command: attempts.before, ofFile: await readLengths(search.files) });
      return { yields: unknown("a command is about to start") };
    }
    const command = attempts?.findLastCommand(dirname(search.key));
    const sinceMs = command?.atMs ?? Date.now() - WITHOUT_COMMAND_MS;
    // The logs are worth reporting even if the processes cannot be read.
    const sampling =
      Date.now() - sinceMs < SAMPLED_AFTER_MS ? null : search.sampleActivity?.(deadline).catch(() => null);
    const logs: { source: string; text: string }[] = [];
    const unread: string[] = [];
    const add = (source: string, reading: Promise<string>): Promise<unknown> =>
      reading.then(
        (text) => logs.push({ source, text: blankSecrets(text, search.secrets) }),
        (error) => unread.push(`${source} was not read: ${describeError(error)}`),
      );
    if (search.units.length > 0) await sleep(JOURNAL_LAG_MS);
    for (const unit of search.units)
      await add(`journal of ${unit}`, readJournal(unit, sinceMs, search.withinMs, processGroups, deadline));
    const before = attempts?.lengths.get(search.key);
    const files = command ? await listFiles(search.files) : [];
    if (before && before.command === command?.id)
      for (const file of files) await add(file, readNewLines(file, before.ofFile, search.owner));
    else if (files.length > 0) unread.push(`${files[0]} was not read: its length before the command is not known`);
    const errors = pickErrors(logs, search);
    const text = errors.excerpts.flatMap(({ lines }) => lines).join("\n");
    const activity = await sampling;
    const readRecent = () => readRecentLogs(search, attempts, processGroups, deadline);
    const counts = await countLogged(search, logs, command?.atMs, readRecent);
    const value: ErrorsValue = {
      command: command?.id ?? null,
      ...errors,
      ...counts,
      text,
      unread,
      ...(activity && { activity }),
    };
    return { yields: seen(value) };
  });
}

/** `logs`: what was written since the command that began at `commandMs`. */
async function countLogged(
  search: ErrorSearch,
  logs: readonly { readonly text: string }[],
  commandMs: number | undefined,
  readRecent: () => Promise<{ text: string }[]>,
): Promise<Pick<ErrorsValue, "counted" | "recent">> {
  const recent = countErrors(Date.now() - (commandMs ?? 0) <= WITHOUT_COMMAND_MS ? logs : await readRecent(), search);
  return { counted: commandMs === undefined ? recent : countErrors(logs, search), recent };
}

/** Lines of files have no common form of time, so they count from an earlier probe of the same wait. */
async function readRecentLogs(
  search: ErrorSearch,
  attempts: Attempts | undefined,
  groups: ProbeProcessGroups,
  signal: AbortSignal,
): Promise<{ text: string }[]> {
  const [key, now] = [`${search.key}/recent`, Date.now()];
  const mark = attempts?.lengths.get(key);
  const ageMs = now - (mark?.atMs ?? 0);
  if (ageMs > WITHOUT_COMMAND_MS)
    attempts?.lengths.set(key, { command: "", atMs: now, ofFile: await readLengths(search.files) });
  const files = mark && ageMs < 2 * WITHOUT_COMMAND_MS ? await listFiles(search.files) : [];
  const results = await Promise.allSettled([
    ...search.units.map((unit) => readJournal(unit, now - WITHOUT_COMMAND_MS, search.withinMs, groups, signal)),
    ...files.map((file) => readNewLines(file, mark?.ofFile ?? new Map(), search.owner)),
  ]);
  return results.flatMap((result) =>
    result.status === "fulfilled" ? { text: blankSecrets(result.value, search.secrets) } : [],
  );
}

async function readJournal(
  unit: string,
  sinceMs: number,
  withinMs: number,
  groups: ProbeProcessGroups,
  signal: AbortSignal,
): Promise<string> {
  // Without --reverse, some versions print the first lines since that time.
  const range = [`--since=@${(sinceMs / 1000).toFixed(3)}`, "--reverse", `--lines=${JOURNAL_LINES}`];
  const argv = [JOURNALCTL, `--unit=${unit}`, ...range, "--output=cat", "--all", "--quiet", "--no-pager"] as const;
  const ending = await runBounded({ argv, withinMs }, groups, signal);
  if (ending.kind !== "exited") throw new Error(`${JOURNALCTL}: ${"code" in ending ? ending.code : ending.kind}`);
  if (ending.raw.exit !== 0) throw new Error(`${JOURNALCTL} exited with ${ending.raw.exit}`);
  return ending.raw.stdout.split("\n").slice(0, -1).toReversed().join("\n");
}

/** One for each service of a product. */
const MAX_FOLDERS = 32;

async function listFiles(patterns: readonly string[]): Promise<string[]> {
  const lists = patterns.map(async (pattern) => {
    const [folder, [begin = "", end]] = [dirname(pattern), basename(pattern).split("*")];
    if (basename(folder) === "*") {
      const entries = await readdir(dirname(folder), { withFileTypes: true }).catch(ifMissing([]));
      const folders = entries.filter((entry) => entry.isDirectory() && entry.name !== "*").slice(0, MAX_FOLDERS);
      return await listFiles(folders.map(({ name }) => join(dirname(folder), name, basename(pattern))));
    }
    const names = await readdir(folder).catch(ifMissing<string[]>([]));
    const fits = (name: string) => (end === undefined ? name === begin : name.startsWith(begin) && name.endsWith(end));
    // Names with a date sort by age.
    return names
      .filter(fits)
      .sort()
      .slice(-MAX_FILES)
      .map((name) => join(folder, name));
  });
  return [...new Set((await Promise.all(lists)).flat())];
}

async function readLengths(patterns: readonly string[]): Promise<Map<string, number>> {
  const lengths = new Map<string, number>();
  for (const file of await listFiles(patterns)) {
    const found = await stat(file, { bigint: true }).catch(ifMissing(null));
    if (found) lengths.set(`${found.dev}:${found.ino}`, Number(found.size));
  }
  return lengths;
}

async function readNewLines(file: string, before: ReadonlyMap<string, number>, owner?: number): Promise<string> {
  const { handle, id, size } = await openLog(file, owner);
  try {
    // All of a file is new that was created or truncated since.
    const length = before.get(id) ?? 0;
    const begin = length > size ? 0 : length;
    const from = Math.max(begin, size - FILE_BYTES);
    const { buffer, bytesRead } = await handle.read(Buffer.alloc(size - from), 0, size - from, from);
    const text = buffer.toString("utf8", 0, bytesRead);
    // The name of a secret may stand in the lost part of a line.
    return from === begin ? text : text.replace(/^[^\n]*/, "");
  } finally {
    await handle.close();
  }
}

const ifMissing =
  <T>(value: T) =>
  (error: NodeJS.ErrnoException): T => {
    if (error.code === "ENOENT" || error.code === "ENOTDIR") return value;
    throw error;
  };
