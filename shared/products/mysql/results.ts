/** What the inspections for MySQL yield. */

import { z } from "zod";
import { FORMAT_RESULTS } from "../../results/format-results.ts";
import type { ResultsOf } from "../../results/result.ts";
import { texts } from "../../results/result.ts";

export const inspections = {
  "mysql/next-start": z.object({
    datadir: z.string().optional(),
    writes: texts,
    reads: texts,
    certificates: texts,
    group_replication_bootstrap_group: z.string(),
    groupWide: z.record(z.string(), z.string()),
    /** What the group and the binary log call it. */
    member: z.string(),
    /** `datadir`, spelled as the option `data` if it is that folder. */
    data: z.string(),
    hasSeeds: z.boolean(),
    obstacles: texts,
  }),
  "mysql/validate": FORMAT_RESULTS.outcome.extend({ lacksKeys: z.boolean() }),
};

export type Results = ResultsOf<typeof inspections>;
