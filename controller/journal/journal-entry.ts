/**
 * Encodes and decodes one event: as the body of a stream message, and as a line of the log's file. Pure. Keeps the
 * body's text, so that an event that the stream lost is created again byte for byte.
 */
import { brotliCompressSync, brotliDecompressSync, constants } from "node:zlib";
import { z } from "zod";
import { LIMITS } from "../../shared/limits.ts";
import { journalSubject } from "../../shared/subjects.ts";

/**
 * Who wrote an event: the controller instance and its epoch. Tells own events from others after a lost acknowledgement.
 */
export interface EventWriter {
  readonly instance: string;
  readonly epoch: number;
}

/** An event of a log. `n` counts from 1 within its log. */
export interface Entry {
  readonly n: number;
  /** JSON: {"by": EventWriter, "after": hash of the event before, "event": …}. Events of earlier versions have no `after`. */
  readonly body: string;
}

/** An event exactly as it is stored. */
export interface StoredEvent extends Entry {
  readonly log: string;
}

export type DecodedEvent = StoredEvent & ReturnType<typeof decodeBody>;

export interface JournalEvent {
  readonly log: string;
  readonly n: number;
  readonly event: unknown;
  readonly by: EventWriter;
  /** Sequence number in the stream. */
  readonly sequence: number;
}

const bodySchema = z.object({
  by: z.object({ instance: z.string(), epoch: z.int() }),
  after: z.string().optional(),
  event: z.unknown(),
});

/** Stands for an event that is too long for one message. To an earlier version it is an event of an unknown type, not a damaged one. */
interface PackedEvent {
  readonly type: "packed";
  /** The event's JSON, compressed, as Base64. */
  readonly brotli: string;
}

/** The first is several times as fast. The second is for an event that would not fit otherwise. */
const QUALITIES = [2, 5] as const;
/** It spans all the lists of nodes in a plan. */
const WINDOW_BITS = 24;

/** `after`: the hash of the event before, see chain.ts; null if there is none. */
export function encodeBody(by: EventWriter, event: object, after: string | null = null): string {
  const head = { by: { instance: by.instance, epoch: by.epoch }, ...(after === null ? {} : { after }) };
  const wrap = (json: string): string => `${JSON.stringify(head).slice(0, -1)},"event":${json}}`;
  const json = JSON.stringify(event);
  let body = wrap(json);
  for (const quality of QUALITIES) {
    const bytes = Buffer.byteLength(body);
    // What could not be unpacked stays too long, and is refused.
    if (bytes <= LIMITS.messageBytes || bytes > LIMITS.eventBytes) break;
    const params = { [constants.BROTLI_PARAM_QUALITY]: quality, [constants.BROTLI_PARAM_LGWIN]: WINDOW_BITS };
    const brotli = brotliCompressSync(json, { params }).toString("base64");
    body = wrap(JSON.stringify({ type: "packed", brotli } satisfies PackedEvent));
  }
  return body;
}

/** Throws if Muster did not write this body. */
export function decodeBody(body: string): { by: EventWriter; after?: string | undefined; event: unknown } {
  const decoded = bodySchema.parse(JSON.parse(body));
  const packed = decoded.event as PackedEvent | null;
  if (packed?.type !== "packed") return decoded;
  const json = brotliDecompressSync(Buffer.from(packed.brotli, "base64"), { maxOutputLength: LIMITS.eventBytes });
  return { ...decoded, event: JSON.parse(json.toString()) };
}

/** The line of a log's file: {"n":7,"by":…,"event":…} and a newline. */
export const encodeLine = ({ n, body }: Entry): string => `${lineHead(n)}${body.slice(1)}\n`;

/** Null if the line is not event `n`: truncated, damaged or out of order. */
export function decodeLine(line: string, n: number): Entry | null {
  const head = lineHead(n);
  if (!line.startsWith(head)) return null;
  const body = `{${line.slice(head.length)}`;
  try {
    decodeBody(body);
    return { n, body };
  } catch {
    return null;
  }
}

const lineHead = (n: number): string => `{"n":${n},`;

/** Valid as tokens of a NATS subject and as a file name. */
const LOG_NAME = /^[A-Za-z0-9_%-]+(\.[A-Za-z0-9_%-]+)*$/;

/** Throws RangeError if the name is not valid as a subject and a file name. */
export function checkLogName(log: string): string {
  if (!LOG_NAME.test(log) || log.length > 200) throw new RangeError(`invalid log name "${log}"`);
  return log;
}

const JOURNAL_PREFIX = journalSubject("", 0).slice(0, -2);

/** `muster.journal.bi-prod.42.7` -> log bi-prod.42, n 7. Null for any other subject. */
export function parseSubject(subject: string): { log: string; n: number } | null {
  const rest = subject.startsWith(JOURNAL_PREFIX) ? subject.slice(JOURNAL_PREFIX.length) : "";
  const dot = rest.lastIndexOf(".");
  const n = Number(rest.slice(dot + 1));
  return dot > 0 && Number.isSafeInteger(n) && n > 0 ? { log: rest.slice(0, dot), n } : null;
}
