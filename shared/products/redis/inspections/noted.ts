/** The master that a Sentinel's configuration gives for a name, and the epoch of its election. */

import type { Inspection } from "../../../inspection/inspection.ts";
import { readConfiguration } from "../configuration.ts";
import type { Results } from "../results.ts";

export const inspect: Inspection<Results["redis/noted"]> = async (host, { config = "", masterName }) => {
  const { file, list } = await readConfiguration(host, config, { skipsLostIncludes: true });
  const find = (name: string): string => {
    const lines = list(name).filter(({ values }) => values[0] === masterName);
    // Sentinel records a failover only in its main file.
    return (lines.findLast((line) => line.file === file) ?? lines.at(-1))?.values[1] ?? "";
  };
  return { master: find("sentinel monitor"), epoch: String(Number(find("sentinel config-epoch")) || 0) };
};
