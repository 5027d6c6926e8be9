/** What the inspections for MongoDB yield. */

import { z } from "zod";
import { FORMAT_RESULTS } from "../../results/format-results.ts";
import type { ResultsOf } from "../../results/result.ts";
import { texts } from "../../results/result.ts";

/** A part that could not be read has only this. */
const unread = z.object({ unread: z.string() });

export const logins = z.object({
  /** The fingerprint of each key, "x509" and "none". Two members must have one in common. */
  accepted: texts,
  /** Whether the key file was written after the server started. */
  isNewer: z.boolean(),
});

export const program = z.object({ series: z.string(), oldest: z.string(), accepted: texts });

export const inspections = {
  "mongodb/rejoin": z.object({
    address: FORMAT_RESULTS.outcome.or(unread),
    data: FORMAT_RESULTS.outcome.or(unread),
    logins: logins.or(unread),
    program: program.or(unread),
  }),
  /** A tab separates several paths. */
  "mongodb/settings": z.object({
    replicaSet: z.string(),
    /** Spelled as the option `dbPath` if it is that folder. */
    dbPath: z.string(),
    port: z.string(),
    data: z.string(),
    logs: z.string(),
    runtime: z.string(),
    reads: z.string(),
    certificates: z.string(),
  }),
  "mongodb/sharding": FORMAT_RESULTS.number,
  "mongodb/validate": FORMAT_RESULTS.outcome,
};

export type Results = ResultsOf<typeof inspections>;
