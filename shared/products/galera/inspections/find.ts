/** The settings of a running server from which the options of its node are found. */
import type { Inspection, Variables } from "../../../inspection/inspection.ts";
import { formatFlags, isMariaDb, readFoundOptions } from "../../mysql/ask-server.ts";
import { toAbsoluteFolder, toLogFile } from "../../mysql/server-options.ts";
import { parseProviderOptions } from "../provider-options.ts";

export const inspect: Inspection = async (host, found) => {
  if (!(await isMariaDb(host, found.program ?? ""))) return { unrelated: "true" };
  const { selectors, options } = await readFoundOptions(host, found);
  return {
    flags: [...selectors, ...formatFlags({ "loose-datadir": found.givenData })].join(" "),
    data: toAbsoluteFolder(options.datadir),
    stateFolder: toAbsoluteFolder(options.wsrep_data_home_dir),
    port: String(Number(options.port) || 3306),
    log: toLogFile(options.log_error),
    provider: options.wsrep_provider?.replace(/^none$/i, ""),
    galeraPort: findGaleraPort(options),
  };
};

function findGaleraPort({ wsrep_provider_options, wsrep_node_address = "" }: Variables): string {
  const provider = parseProviderOptions(wsrep_provider_options);
  const ofListener = /:(\d+)$/.exec(provider["gmcast.listen_addr"] ?? "")?.[1];
  const ofAddress = /^(?:[^:]*|.*\]):(\d+)$/.exec(wsrep_node_address)?.[1];
  return ofListener ?? provider.base_port ?? ofAddress ?? "4567";
}
