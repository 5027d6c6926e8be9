/** What the agent's own code runs. The list is generated from the source, and a test fails if the two differ. */
import { readFileSync } from "node:fs";
import { parse } from "yaml";

/** By `inspect NAME`, `call PRODUCT VERB`, `confirmedBy FORMAT`, `needs` and `errors`. `tools` has what inspections share. */
export type TracedCommands = Readonly<Record<string, readonly string[]>>;

export const readTracedCommands = (): TracedCommands =>
  parse(readFileSync(new URL("../../../docs/internals/commands.yaml", import.meta.url), "utf8"));
