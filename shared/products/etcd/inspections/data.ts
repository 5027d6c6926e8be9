/** Whether etcd's next start would find the member's data. Only headers are read. `pids`: of the running server, if any. */

import { join } from "node:path";
import { type InspectedHost, type Inspection, Unreadable } from "../../../inspection/inspection.ts";
import { isOpenIn } from "../../../inspection/is-open-in.ts";
import { toOutcome } from "../../../parsers/outcome.ts";
import { listLogFiles, locateData, readConfiguration } from "../configuration.ts";
import { DATABASE_HEAD_BYTES, hasLogHeader, LOG_HEAD_BYTES, readDatabaseSize } from "../parse-files.ts";
import type { Results } from "../results.ts";

export const inspect: Inspection<Results["etcd/data"]> = async (host, { pids = "" }) => {
  const { data, wal } = locateData(await readConfiguration(host));
  try {
    const fault =
      (await findLogFault(host, wal, pids)) ?? (await findDatabaseFault(host, join(data, "member/snap"), pids));
    return toOutcome(fault === null ? [] : [fault]);
  } catch (error) {
    if (error instanceof Unreadable) return toOutcome([error.message]);
    throw error;
  }
};

async function findLogFault(host: InspectedHost, folder: string, pids: string): Promise<string | null> {
  const newest = (await listLogFiles(host, folder)).at(-1);
  // The rules data-missing and own-cluster judge a stopped member.
  if (newest === undefined && pids === "") throw new Error(`it is stopped, and has no write-ahead log in ${folder}`);
  if (newest === undefined)
    return `its configuration points to ${folder}, which has no write-ahead log, so it would start as a new member`;
  if (pids !== "" && !(await isOpenIn(host, pids, newest)))
    return `the log in ${folder} is not the one that the running server writes`;
  const head = await host.readBytes(newest, 0, LOG_HEAD_BYTES);
  return head && hasLogHeader(head) ? null : `the beginning of ${newest} is damaged`;
}

async function findDatabaseFault(host: InspectedHost, folder: string, pids: string): Promise<string | null> {
  const file = join(folder, "db");
  // The header comes first, since a running server extends the file before it changes the header.
  const head = await host.readBytes(file, 0, DATABASE_HEAD_BYTES);
  const entries = (await host.listFolder(folder)) ?? [];
  if (head === null || head.length === 0) {
    // Before its first snapshot etcd rebuilds the database from the log.
    const isNeeded = pids !== "" || entries.some(({ name }) => name.endsWith(".snap"));
    return isNeeded ? `${file} is missing or empty` : null;
  }
  if (pids !== "" && !(await isOpenIn(host, pids, file)))
    return `${file} is not the database that the running server uses`;
  const needed = readDatabaseSize(head);
  if (needed === null) return `the beginning of ${file} is damaged`;
  const size = entries.find(({ name }) => name === "db")?.size ?? 0;
  return size < needed ? `${file} is cut off: it has ${size} of at least ${needed} bytes` : null;
}
