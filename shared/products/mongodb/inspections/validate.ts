/** Whether mongod would start with its configuration: what --outputConfig rejects, and faults that mongod notices only later. */

import { join } from "node:path";
import { canBind } from "../../../inspection/addresses.ts";
import { type InspectedHost, type Inspection, Unreadable } from "../../../inspection/inspection.ts";
import { toOutcome } from "../../../parsers/outcome.ts";
import { type Configuration, listListeners, Rejected, readConfiguration } from "../configuration.ts";
import { findKeyFault } from "../key-file.ts";
import type { Results } from "../results.ts";

const METADATA_BYTES = 4096;
/** By their names in storage.bson: the options that cannot change once a folder has data. */
const FIXED_OPTIONS = {
  directoryPerDB: "storage.directoryPerDB",
  directoryForIndexes: "storage.wiredTiger.engineConfig.directoryForIndexes",
};

export const inspect: Inspection<Results["mongodb/validate"]> = async (host) => {
  try {
    const configuration = await readConfiguration(host);
    const fault =
      findConflict(configuration) ??
      (await findKeyFault(host, configuration)) ??
      (await findChangedLayout(host, configuration)) ??
      (await findForeignAddress(host, configuration));
    return toOutcome(fault === null ? [] : [fault]);
  } catch (error) {
    if (error instanceof Rejected || error instanceof Unreadable) return toOutcome([error.message]);
    throw error;
  }
};

function findConflict({ get, setName }: Configuration): string | null {
  if (get("systemLog.destination") === "file" && get("systemLog.path") === "")
    return "systemLog.destination is file, and systemLog.path is missing";
  const needsKey = setName !== "" && get("security.authorization") === "enabled";
  return needsKey && get("security.keyFile", "security.clusterAuthMode") === ""
    ? "a member with security.authorization needs security.keyFile"
    : null;
}

async function findChangedLayout(host: InspectedHost, { get, dbPath }: Configuration): Promise<string | null> {
  const metadata = await host.readBytes(join(dbPath, "storage.bson"), 0, METADATA_BYTES);
  for (const [name, key] of Object.entries(FIXED_OPTIONS)) {
    const isOn = get(key) === "true";
    // A boolean in BSON is the type 8, its name, a zero and its value.
    if (metadata?.includes(`\x08${name}\x00${isOn ? "\x00" : "\x01"}`))
      return `${key} is ${isOn}, but the data in ${dbPath} was written with ${!isOn}`;
  }
  return null;
}

async function findForeignAddress(host: InspectedHost, configuration: Configuration): Promise<string | null> {
  for (const { address } of await listListeners(host, configuration))
    if (!(await canBind(address))) return `net.bindIp resolves to ${address}, which this host does not have`;
  return null;
}
