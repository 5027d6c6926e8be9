/** The port and the socket's folder from PgBouncer's configuration, or its defaults. */
import { resolve } from "node:path";
import type { Inspection } from "../../../inspection/inspection.ts";
import { findEntry, readConfiguration } from "../configuration.ts";

export const inspect: Inspection = async (host, { config }) => {
  // The search for servers finds only an absolute path.
  const main = config ?? host.findCommand(["pgbouncer"]).args.findLast((word) => word.endsWith(".ini"));
  if (main === undefined) throw new Error("PgBouncer's command line names no configuration file");
  const configuration = await readConfiguration(main, async (file) => {
    const text = await host.readFile(file);
    if (text === null) throw new Error(`PgBouncer's configuration file ${file} is missing`);
    return text;
  });
  return {
    config: resolve(host.folder, main),
    port: findEntry(configuration, "pgbouncer", "listen_port")?.value ?? "6432",
    socket: findEntry(configuration, "pgbouncer", "unix_socket_dir")?.value ?? "/tmp",
  };
};
