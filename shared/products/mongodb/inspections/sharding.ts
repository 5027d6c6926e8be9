/** `number` is 1 if the configuration file makes the server a part of a sharded cluster. A server may run without a file. */

import type { Inspection } from "../../../inspection/inspection.ts";
import { parseConfigFile } from "../parse-texts.ts";
import type { Results } from "../results.ts";

export const inspect: Inspection<Results["mongodb/sharding"]> = async (host, { config = "" }) => ({
  number: parseConfigFile(config, (await host.readFile(config)) ?? "").sharded ? 1 : 0,
});
