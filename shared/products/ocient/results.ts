/** What the parsers for Ocient's tools yield. */
import { z } from "zod";
import { rawRows } from "../../results/result.ts";

const processAge = z.object({
  /** Null in captures of earlier releases, which asked only for the age. */
  pid: z.number().nullable(),
  seconds: z.number(),
});

const runningQuery = z.object({
  /** The id for CANCEL and KILL; null if no column has it. */
  id: z.string().nullable(),
  user: z.string().nullable(),
  /** Null if no column has it, or its format is unknown. */
  elapsedSeconds: z.number().nullable(),
  /** As printed; "unknown" if no column has it. */
  status: z.string(),
  sql: z.string().nullable(),
});

export const formats = {
  "ps-ages": z.object({ processes: z.array(processAge) }),
  "pyocient-queries": z.object({ queries: z.array(runningQuery) }),
  /** False means that no grant to the user was seen. The user may still have the right through a role or group. */
  "pyocient-rights": z.object({
    queries: z.boolean(),
    pipelines: z.boolean(),
    /** Why the grants could not be read. Empty if they could. */
    error: z.string(),
  }),
  /** Column names are in lower case. */
  "pyocient-rows": z.object({ rows: rawRows }),
};
