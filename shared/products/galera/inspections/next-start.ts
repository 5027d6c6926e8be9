/** The files that MariaDB's next start would use, and the settings that decide whether it joins its cluster again. */

import { dirname } from "node:path";
import type { InspectedHost, Inspection } from "../../../inspection/inspection.ts";
import { spellAsKnown } from "../../../inspection/spell-as-known.ts";
import { listValues, listWrittenPaths } from "../../mysql/ask-server.ts";
import { isOn, parseOptions } from "../../mysql/server-options.ts";
import { type Configuration, readConfiguration } from "../configuration.ts";
import { listObstacles } from "../obstacles.ts";
import { parseProviderOptions } from "../provider-options.ts";
import type { Results } from "../results.ts";

export const inspect: Inspection<Results["galera/next-start"]> = async (host, inputs) => {
  const configuration = await readConfiguration(host, inputs);
  const { settings, faults } = configuration;
  if (!settings.datadir)
    throw new Error(["mariadbd --help --verbose lists no settings", ...faults.slice(0, 1)].join(": "));
  const provider = parseProviderOptions(settings.wsrep_provider_options);
  const listTlsFiles = (kind: string): string[] => [
    ...(isOn(settings.ssl) ? listValues(settings, `ssl_${kind}`) : []),
    ...(/^(no|false|off|0)$/i.test(provider["socket.ssl"] ?? "") ? [] : listValues(provider, `socket.ssl_${kind}`)),
  ];
  const library = listValues(settings, "wsrep_provider").filter((file) => file.startsWith("/"));
  const folders = [
    ...listValues(settings, "aria_log_dir_path", "wsrep_data_home_dir"),
    ...listValues(provider, "gcache.dir"),
  ];
  return {
    datadir: settings.datadir,
    writes: await listWrittenPaths(host, settings, folders),
    reads: [
      ...library,
      ...listValues(settings, "init_file"),
      ...listTlsFiles("ca"),
      ...listTlsFiles("key"),
      ...listKeyFiles(configuration),
    ],
    certificates: listTlsFiles("cert"),
    clusterName: settings.wsrep_cluster_name,
    nodeName: settings.wsrep_node_name,
    data: await spellAsKnown(host, settings.datadir, dirname(inputs.state ?? "")),
    replicates: isOn(settings.wsrep_on) && !/^(none)?$/i.test(settings.wsrep_provider ?? ""),
    founds: findBootstrapCause(host, configuration),
    obstacles: await listObstacles(host, configuration),
  };
};

function listKeyFiles({ settings }: Configuration): string[] {
  const { file_key_management_filename: keys, file_key_management_filekey: password = "" } = settings;
  if (!keys || settings.file_key_management === "OFF") return [];
  return password.startsWith("FILE:") ? [keys, password.slice("FILE:".length)] : [keys];
}

/** Why the next start would found a cluster; "" if it would not, and null if a start script hides it. */
function findBootstrapCause(host: InspectedHost, { command, settings }: Configuration): string | null {
  if (/^gcomm:\/\/ *(\?|$)/.test(settings.wsrep_cluster_address ?? ""))
    return "its wsrep_cluster_address is an empty gcomm://";
  const [variable] =
    Object.entries(host.environment).find(([, value]) => /--wsrep[-_]new[-_]cluster/.test(value)) ?? [];
  const isFlag = isOn(parseOptions(command.args).wsrep_new_cluster);
  // The running server may have got the flag for one start, and its script may or may not pass the variable on.
  if (command.origin === "process" && (isFlag || variable)) return null;
  if (!isOn(settings.wsrep_new_cluster)) return "";
  if (!isFlag) return "an option file sets wsrep_new_cluster";
  if (!variable) return "the command of its unit has --wsrep-new-cluster";
  return `the variable ${variable} has --wsrep-new-cluster, from its unit, an EnvironmentFile or systemctl set-environment`;
}
