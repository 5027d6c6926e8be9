/** The settings of a running server from which the options of its node are found. */
import type { Inspection, Variables } from "../../../inspection/inspection.ts";
import { InvalidSettings } from "../../../inspection/settings.ts";
import { isMariaDb, readFoundOptions } from "../ask-server.ts";
import { readPersisted } from "../configuration.ts";
import { toAbsoluteFolder, toLogFile } from "../server-options.ts";

export const inspect: Inspection = async (host, found) => {
  if (await isMariaDb(host, found.program ?? "")) return { unrelated: "true" };
  const { options } = await readFoundOptions(host, found);
  const data = toAbsoluteFolder(options.datadir);
  // The check config-loads reports a damaged file, and for that the server must be found.
  const persisted = await readPersisted(host, data || (found.folder ?? "")).catch((error): Variables => {
    if (error instanceof InvalidSettings) return {};
    throw error;
  });
  const settings = { ...options, ...persisted };
  return {
    data,
    port: settings.port || "3306",
    socket: settings.socket,
    log: toLogFile(settings.log_error),
    group: settings.group_replication_group_name?.toLowerCase() || "none",
    fenced: options.super_read_only?.toLowerCase(),
  };
};
