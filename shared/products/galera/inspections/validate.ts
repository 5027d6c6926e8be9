/** Whether MariaDB would accept the configuration of its next start. */

import type { Inspection } from "../../../inspection/inspection.ts";
import { toOutcome } from "../../../parsers/outcome.ts";
import { readConfiguration } from "../configuration.ts";
import type { Results } from "../results.ts";

export const inspect: Inspection<Results["galera/validate"]> = async (host, inputs) =>
  toOutcome((await readConfiguration(host, inputs)).faults);
