/** What the inspections for HAProxy yield. */
import { z } from "zod";
import type { ResultsOf } from "../../results/result.ts";

export const inspections = {
  "haproxy/obstacles": z.object({ obstacles: z.array(z.unknown()) }),
  "haproxy/state": z.object({ servers: z.array(z.unknown()) }),
};

export type Results = ResultsOf<typeof inspections>;
