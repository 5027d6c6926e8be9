/** The files and folders that etcd's next start would use. */
import type { Inspection } from "../../../inspection/inspection.ts";
import { readConfiguration } from "../configuration.ts";

export const inspect: Inspection = async (host) => {
  const { command, get } = await readConfiguration(host);
  const secured = ["", "peer-"].filter((side) => /https:|unixs:/.test(get(`listen-${side || "client-"}urls`)));
  const listFiles = (...names: string[]): string[] => secured.flatMap((side) => names.map((name) => get(side + name)));
  const writes: string[] = [];
  // The unit may create a folder that is missing.
  for (const folder of [get("data-dir"), get("wal-dir")])
    if (folder !== "" && (await host.stat(folder).catch(() => "out of reach")) !== null) writes.push(folder);
  return {
    user: host.user,
    folder: command.folder,
    reads: listFiles("key-file", "trusted-ca-file"),
    certificates: listFiles("cert-file"),
    writes,
  };
};
