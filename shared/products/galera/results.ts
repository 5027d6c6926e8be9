/** What the parsers and inspections for Galera yield. */

import { z } from "zod";
import { FORMAT_RESULTS } from "../../results/format-results.ts";
import type { ResultsOf } from "../../results/result.ts";
import { texts } from "../../results/result.ts";

export const formats = {
  "galera-recovery": z.object({ "--wsrep_start_position": z.string(), uuid: z.string(), seqno: z.number() }),
  grastate: z.record(z.string(), z.string()),
};

export const inspections = {
  "galera/next-start": z.object({
    datadir: z.string(),
    writes: texts,
    reads: texts,
    certificates: texts,
    clusterName: z.string().optional(),
    nodeName: z.string().optional(),
    /** `datadir`, spelled as the folder of the option `state` if it is that. */
    data: z.string(),
    replicates: z.boolean(),
    /** Why the next start would found a cluster; "" if it would not, and null if a start script hides it. */
    founds: z.string().nullable(),
    obstacles: texts,
  }),
  "galera/validate": FORMAT_RESULTS.outcome,
};

export type Results = ResultsOf<typeof inspections>;
