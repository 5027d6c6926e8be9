/** What the inspections for etcd yield. */

import { z } from "zod";
import { FORMAT_RESULTS } from "../../results/format-results.ts";
import type { ResultsOf } from "../../results/result.ts";
import { texts } from "../../results/result.ts";

export const inspections = {
  "etcd/data": FORMAT_RESULTS.outcome,
  "etcd/founding": z.object({
    isForced: z.boolean(),
    walDir: z.string(),
    hasLog: z.boolean(),
    name: z.string(),
    /** The ids in its log. */
    member: z.string().optional(),
    cluster: z.string().optional(),
  }),
  "etcd/paths": z.object({ user: z.string(), folder: z.string(), reads: texts, certificates: texts, writes: texts }),
  "etcd/peer-address": FORMAT_RESULTS.outcome,
  "etcd/validate": FORMAT_RESULTS.outcome,
};

export type Results = ResultsOf<typeof inspections>;
