/** The history in NATS: a bounded stream of batches, each gzipped JSON with new versions of rows and marks. */
import { gunzipSync, gzipSync } from "node:zlib";
import { z } from "zod";
import type { StreamShape } from "../../../shared/bus/bus.ts";
import { tryOr } from "../../../shared/errors.ts";
import { HISTORY_SUBJECT } from "../../../shared/subjects.ts";
import { eventSchema } from "../../health/history/event.ts";

export const HISTORY_STREAM = "MUSTER_HISTORY";
export const MAX_AGE_MS = 90 * 86_400_000;
/** A 64th of the store that NATS has by default. */
const STREAM_BYTES = 32 * 2 ** 20;
/** The size limit of the stream while the store of NATS is nearly full. */
const TIGHT_STREAM_BYTES = 2 ** 20;
/** A batch is closed at this length of its JSON: about 250 rows, which the index takes in a few milliseconds. */
export const BATCH_CHARACTERS = 128 * 1024;
const MAX_UNPACKED_BYTES = 8 * 2 ** 20;

export const historyStream = (replicas: 1 | 3, isStoreFilling: boolean): StreamShape => ({
  name: HISTORY_STREAM,
  subjects: [HISTORY_SUBJECT],
  replicas,
  maxAgeMs: MAX_AGE_MS,
  maxBytes: isStoreFilling ? TIGHT_STREAM_BYTES : STREAM_BYTES,
  needsLimit: true,
  storage: "file",
  denyDelete: false,
  denyPurge: false,
});

/** Says which leader wrote a batch, and in which position: `number` counts the batches of one epoch. */
export const stampSchema = z.object({ journal: z.string(), epoch: z.number(), number: z.number() });
export type Stamp = z.infer<typeof stampSchema>;

const batchSchema = stampSchema.extend({
  version: z.literal(1),
  events: z.array(eventSchema).readonly(),
  marks: z.array(z.tuple([z.string(), z.string().nullable()]).readonly()).readonly(),
});
export type HistoryBatch = z.infer<typeof batchSchema>;

export const encodeBatch = (batch: HistoryBatch): Buffer => gzipSync(JSON.stringify(batch));

/** Unpacks a batch. Null if it is damaged, or of a later format. */
export const decodeBatch = (bytes: Uint8Array): HistoryBatch | null =>
  tryOr(
    () => batchSchema.parse(JSON.parse(gunzipSync(bytes, { maxOutputLength: MAX_UNPACKED_BYTES }).toString())),
    null,
  );

/**
 * Whether a batch follows the last one applied. False for a batch that was read before, and for a late one of a deposed leader. Epochs of
 * different journals cannot be compared, so a batch of another journal counts as newer.
 */
export const isNewer = (batch: Stamp, last: Stamp | null): boolean =>
  batch.journal !== last?.journal || (batch.epoch - last.epoch || batch.number - last.number) > 0;
