/** What the inspections for AtScale yield. */

import { FORMAT_RESULTS } from "../../results/format-results.ts";
import type { ResultsOf } from "../../results/result.ts";

export const inspections = { "atscale/hosts": FORMAT_RESULTS.text };

export type Results = ResultsOf<typeof inspections>;
