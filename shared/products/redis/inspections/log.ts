/** The last writes of a stopped server, as marks by which its log is compared with the others'. */

import { uptime } from "node:os";
import { setImmediate } from "node:timers/promises";
import type { Inspection } from "../../../inspection/inspection.ts";
import { readConfiguration } from "../configuration.ts";
import { listLogs, readLastWrites } from "../data-files.ts";
import { chooseMarks } from "../parsers/log-tail.ts";
import type { Results } from "../results.ts";

/** Some 20,000 small writes. */
const TAIL_BYTES = 1024 * 1024;

export const inspect: Inspection<Results["redis/log"]> = async (host, { config = "" }) => {
  const configuration = await readConfiguration(host, config);
  const isOff = (name: string): boolean => configuration.get(name).toLowerCase() === "no";
  const logs = configuration.isOn("appendonly") ? await listLogs(host, configuration) : [];
  const { writes, damage } = await readLastWrites(host, logs, TAIL_BYTES, !isOff("aof-load-truncated"));
  const hasOwnWrites = isOff("replica-read-only") && configuration.get("replicaof") !== "" && !isOff("replicaof");
  // The agent's other work gets a turn between the two long computations.
  await setImmediate();
  return {
    damage,
    marks: hasOwnWrites ? {} : chooseMarks(writes),
    writtenSinceBoot: logs.some(({ modifiedMs }) => modifiedMs > Date.now() - uptime() * 1000),
  };
};
