/** What the inspections for Patroni yield. */

import { z } from "zod";
import type { ResultsOf } from "../../results/result.ts";

export const inspections = {
  "patroni/archiver": z.object({
    /** `behind`: it archives, but files are overdue. `failing`: it archives nothing, and no attempt hangs. */
    state: z.enum(["off", "current", "behind", "failing", "stuck"]),
    says: z.string(),
  }),
  /** The paths are one on each line. */
  "patroni/paths": z.object({
    fault: z.string(),
    reads: z.string(),
    writes: z.string(),
    creates: z.string(),
    certificates: z.string(),
    hba: z.string(),
    hbaAtStart: z.string(),
    /** Missing if the configuration does not load. `store`: its kind, its addresses, and the prefix of the keys in it. */
    identity: z.object({ name: z.string(), scope: z.string(), data: z.string(), store: z.string() }).optional(),
  }),
};

export type Results = ResultsOf<typeof inspections>;
