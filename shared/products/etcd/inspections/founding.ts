/** What decides whether etcd's next start continues as the member that it was, or begins a cluster. */

import type { Inspection } from "../../../inspection/inspection.ts";
import { isOn, listLogFiles, locateData, readConfiguration } from "../configuration.ts";
import type { Results } from "../results.ts";

export const inspect: Inspection<Results["etcd/founding"]> = async (host) => {
  const configuration = await readConfiguration(host);
  const isForced = isOn(configuration.get("force-new-cluster"));
  if (isForced && configuration.file === "" && configuration.command.origin === "process")
    throw new Error(
      "it was started with force-new-cluster, and its start script does not show whether that is repeated",
    );
  const { wal } = locateData(configuration);
  return { isForced, walDir: wal, hasLog: (await listLogFiles(host, wal)).length > 0 };
};
