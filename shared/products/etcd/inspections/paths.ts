/** The files and folders that etcd's next start would use. */

import type { Inspection } from "../../../inspection/inspection.ts";
import { locateData, readConfiguration } from "../configuration.ts";
import type { Results } from "../results.ts";

export const inspect: Inspection<Results["etcd/paths"]> = async (host) => {
  const configuration = await readConfiguration(host);
  const { command, file, get } = configuration;
  const secured = ["", "peer-"].filter((side) => /https:|unixs:/.test(get(`listen-${side || "client-"}urls`)));
  const listFiles = (...names: string[]): string[] => secured.flatMap((side) => names.map((name) => get(side + name)));
  const outputs = get("log-outputs").split(",");
  const writes = outputs.filter((output) => !/^(|default|stderr|stdout|systemd\/journal|\/dev\/.*)$/.test(output));
  // The unit may create a folder that is missing.
  for (const folder of Object.values(locateData(configuration)))
    if ((await host.stat(folder).catch(() => "out of reach")) !== null) writes.push(folder);
  return {
    user: host.user,
    folder: command.folder,
    reads: [file, ...listFiles("key-file", "trusted-ca-file")].filter((path) => path !== ""),
    certificates: listFiles("cert-file"),
    writes,
  };
};
