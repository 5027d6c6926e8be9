/** The set and the paths of mongod's next start. A tab separates several paths. */

import { dirname } from "node:path";
import type { Inspection } from "../../../inspection/inspection.ts";
import { spellAsKnown } from "../../../inspection/spell-as-known.ts";
import { readConfiguration } from "../configuration.ts";
import type { Results } from "../results.ts";

export const inspect: Inspection<Results["mongodb/settings"]> = async (host, { known }) => {
  const { get, listPaths, setName, dbPath, port } = await readConfiguration(host);
  const hasTls = get("net.tls.mode", "net.ssl.mode") !== "disabled";
  const listTlsFiles = (...names: string[]): string[] =>
    hasTls ? names.flatMap((name) => listPaths(`net.tls.${name}`, `net.ssl.${name}`)) : [];
  const sockets = get("net.unixDomainSocket.enabled") === "false" ? [] : listPaths("net.unixDomainSocket.pathPrefix");
  // The unit may create a folder under /run at each start, and mongod creates that of its journal, which may be a volume of its own.
  const isThere = async (folder: string) => (await host.stat(folder).catch(() => "out of reach")) !== null;
  const isNeeded = async (folder: string) => !/^(\/var)?\/run\//.test(folder) || (await isThere(folder));
  const runtime: string[] = [];
  for (const folder of sockets) if (await isNeeded(folder)) runtime.push(folder);
  for (const file of listPaths("processManagement.pidFilePath")) if (await isNeeded(dirname(file))) runtime.push(file);
  const journal = (await isThere(`${dbPath}/journal`)) ? [`${dbPath}/journal`] : [];
  return {
    replicaSet: setName,
    dbPath: await spellAsKnown(host, dbPath, known),
    port: String(port),
    data: [dbPath, ...journal].join("\t"),
    logs: listPaths("systemLog.path", "auditLog.path").join("\t"),
    runtime: runtime.join("\t"),
    reads: [
      ...listPaths("config", "security.keyFile", "security.encryptionKeyFile", "processManagement.timeZoneInfo"),
      ...listTlsFiles("CAFile", "clusterCAFile", "CRLFile"),
    ].join("\t"),
    certificates: listTlsFiles("certificateKeyFile", "PEMKeyFile", "clusterFile").join("\t"),
  };
};
