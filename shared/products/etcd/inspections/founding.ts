/** What decides whether etcd's next start continues as the member that it was, or begins a cluster. */

import type { Inspection } from "../../../inspection/inspection.ts";
import { isOn, listLogFiles, locateData, readConfiguration } from "../configuration.ts";
import { LOG_METADATA_BYTES, readLogMetadata } from "../parse-files.ts";
import type { Results } from "../results.ts";

export const inspect: Inspection<Results["etcd/founding"]> = async (host) => {
  const configuration = await readConfiguration(host);
  const isForced = isOn(configuration.get("force-new-cluster"));
  if (isForced && configuration.file === "" && configuration.command.origin === "process")
    throw new Error(
      "it was started with force-new-cluster, and its start script does not show whether the next start would use it too",
    );
  const { wal } = locateData(configuration);
  const newest = (await listLogFiles(host, wal)).at(-1);
  // The check keeps-data reports a log that cannot be read.
  const head = newest && (await host.readBytes(newest, 0, LOG_METADATA_BYTES).catch(() => null));
  return {
    isForced,
    walDir: wal,
    hasLog: newest !== undefined,
    name: configuration.get("name") || "default",
    ...(head && readLogMetadata(head)),
  };
};
