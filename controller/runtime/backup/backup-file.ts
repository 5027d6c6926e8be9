/**
 * Writes and reads a backup: gzip of JSON lines. First a header, then state files and journal events, last the SHA-256 of all lines
 * before. Both directions stream.
 */

import { createHash } from "node:crypto";
import { createReadStream, globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { createGunzip, createGzip } from "node:zlib";
import { z } from "zod";
import { InputError, MusterError, tryOr } from "../../../shared/errors.ts";
import { LIMITS } from "../../../shared/limits.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { BUILD } from "../../../shared/version.ts";
import { checkLogName, type StoredEvent } from "../../journal/journal-entry.ts";

const FORMAT = 1;
/** The longest line is the list of members: 10,000 hosts take 3 MB. */
const LINE_BYTES = 32 * 1024 * 1024;

/**
 * Matches the files of the state folder that a backup contains. Tokens and console links are never among them: a restore would make used
 * ones valid again.
 */
const STATE_FILE =
  /^(identity\/(authority\.(key|pem)|certificate\.(key|pem)|(members|logins)\.json|nats-servers)|journal\/(id|format)|definitions\/(index\.json|[\w-]{1,100}\/[0-9a-f]{12}\.yaml))$/;

const versionSchema = z.object({ musterBackup: z.int().min(1), version: z.string().max(100) });
const headerSchema = z.object({
  version: z.string(),
  takenMs: z.number().min(0).max(8e15),
  controller: z.string(),
  journal: z.string().min(1),
  epoch: z.int().min(0).max(LIMITS.epochs),
  clusters: z.array(z.string()),
  /** The runs and jobs that were open. */
  open: z.array(z.string()),
});
const recordSchema = z.union([
  z.object({ log: z.string().transform(checkLogName), n: z.int().min(1), body: z.string() }),
  z.object({ path: z.string().regex(STATE_FILE), text: z.string() }),
  z.object({ sha256: z.string() }),
]);

export type BackupHeader = z.infer<typeof headerSchema>;
type BackupRecord = Exclude<z.infer<typeof recordSchema>, { sha256: string }>;

function encodeBackup(header: BackupHeader, records: AsyncIterable<BackupRecord>): AsyncIterable<Buffer> {
  const hash = createHash("sha256");
  const formatLine = (value: object): string => {
    const line = `${JSON.stringify(value)}\n`;
    hash.update(line);
    return line;
  };
  async function* listLines(): AsyncIterable<string> {
    yield formatLine({ musterBackup: FORMAT, ...header });
    for await (const record of records) yield formatLine(record);
    yield `${JSON.stringify({ sha256: hash.digest("hex") })}\n`;
  }
  // An error reaches whoever reads the result.
  return pipeline(listLines(), createGzip(), () => {});
}

/**
 * Reads a backup and passes each record to `onRecord`. Trust the records only once this has resolved: the checksum comes last. Throws
 * InputError.
 */
export async function readBackup(
  file: string,
  onRecord: (record: BackupRecord) => void = () => {},
): Promise<BackupHeader & { readonly events: number }> {
  const hash = createHash("sha256");
  let header: BackupHeader | null = null;
  let events = 0;
  let isComplete = false;
  for await (const line of readLines(file)) {
    if (isComplete) throw refuseBackup(file, "the backup has data after its end");
    if (header === null) header = parseHeader(file, line);
    else {
      const record = parseLine(recordSchema, line);
      if (!record) throw refuseBackup(file, "the backup is damaged: it has an invalid record");
      if ("sha256" in record) {
        if (record.sha256 !== hash.digest("hex")) throw refuseBackup(file, "the backup is damaged: wrong checksum");
        isComplete = true;
        continue;
      }
      if ("log" in record) events += 1;
      onRecord(record);
    }
    hash.update(line);
  }
  if (!header || !isComplete) throw refuseBackup(file, TRUNCATED);
  return { ...header, events };
}

const TRUNCATED = "the backup is truncated";
const FOREIGN = "this is not a Muster backup";
const AS_WRITTEN = "use a file exactly as `muster backup` wrote it";

export const refuseBackup = (file: string, message: string, fix: string = AS_WRITTEN): InputError =>
  new InputError([{ file, line: 0, message: sanitize(message), fix: sanitize(fix) }]);

function parseHeader(file: string, line: Buffer): BackupHeader {
  const written = parseLine(versionSchema, line);
  if (written && written.musterBackup > FORMAT)
    throw refuseBackup(
      file,
      `the backup has format ${written.musterBackup}, and this Muster reads format ${FORMAT}`,
      `install Muster ${written.version} or newer`,
    );
  const header = written && parseLine(headerSchema, line);
  if (!header) throw refuseBackup(file, FOREIGN);
  return header;
}

function parseLine<T>(schema: z.ZodType<T>, line: Buffer): T | null {
  return tryOr(() => schema.parse(JSON.parse(line.toString())), null);
}

/** Yields the unpacked lines of a file, with their newlines. Unlike readline, it limits their length. */
async function* readLines(file: string): AsyncIterable<Buffer> {
  let parts: Buffer[] = [];
  let size = 0;
  try {
    for await (let chunk of pipeline(createReadStream(file), createGunzip(), () => {}) as AsyncIterable<Buffer>) {
      for (let end = chunk.indexOf("\n"); end >= 0; end = chunk.indexOf("\n")) {
        yield Buffer.concat([...parts, chunk.subarray(0, end + 1)]);
        [parts, size, chunk] = [[], 0, chunk.subarray(end + 1)];
      }
      parts.push(chunk);
      size += chunk.length;
      if (size > LINE_BYTES) throw new RangeError(`a record has more than ${LINE_BYTES} bytes`);
    }
  } catch (error) {
    const { code, syscall, message } = error as NodeJS.ErrnoException;
    if (syscall) throw refuseBackup(file, `cannot be read: ${message}`, "check the path and its permissions");
    if (code === "Z_BUF_ERROR") throw refuseBackup(file, TRUNCATED);
    throw refuseBackup(file, message === "incorrect header check" ? FOREIGN : `the backup is damaged: ${message}`);
  }
  if (size > 0) yield Buffer.concat(parts);
}

export interface BackupSource {
  readonly name: string;
  /** Records who takes a backup. The result's `heads` says for each log how many events the backup must contain at least. */
  beginBackup(who: string): Promise<{
    takenMs: number;
    journal: string;
    epoch: number;
    clusters: string[];
    open: string[];
    heads: ReadonlyMap<string, number>;
  }>;
  /** Every event of a cluster, or of all, exactly as the journal has it. Works on a standby too. */
  stored(cluster: string | null): AsyncIterable<StoredEvent>;
}

/**
 * Streams a backup of the leading controller. Events come from NATS in the order of writing, so they show one instant even during a run.
 * `state`: the controller's state folder.
 */
export async function createBackup(
  orchestrator: BackupSource,
  state: string,
  who: string,
): Promise<AsyncIterable<Buffer>> {
  const { heads, ...about } = await orchestrator.beginBackup(who);
  const files = globSync("{identity/*,journal/id,journal/format,definitions/**}", { cwd: state })
    .filter((path) => STATE_FILE.test(path))
    .map((path) => ({ path, text: readFileSync(join(state, path), "utf8") }));
  async function* listRecords(): AsyncIterable<BackupRecord> {
    yield* files;
    const missing = new Map(heads);
    for await (const event of orchestrator.stored(null)) {
      if (event.n <= (heads.get(event.log) ?? 0)) missing.set(event.log, (missing.get(event.log) ?? 0) - 1);
      yield event;
    }
    for (const [log, count] of missing)
      if (count > 0) throw new MusterError("bus-away", `NATS lost events of ${log} during the backup; try again`);
  }
  return encodeBackup({ version: BUILD, controller: orchestrator.name, ...about }, listRecords());
}
