/** The names of the cluster's hosts in atscale.yaml, one on each line. Nothing else is returned: the file may hold passwords. */

import type { Inspection } from "../../../inspection/inspection.ts";
import { findSetting, parseSettings, readSetting } from "../../../inspection/settings.ts";
import type { Results } from "../results.ts";

export const inspect: Inspection<Results["atscale/hosts"]> = async (host, { file = "" }) => {
  const content = await host.readFile(file);
  if (content === null) throw new Error(`${file} does not exist`);
  // A file without this key names no other host.
  const hosts = findSetting(parseSettings(file, content, "yaml"), "hosts") ?? [];
  if (!Array.isArray(hosts)) throw new Error(`the key hosts of ${file} is not a list`);
  const names = hosts.flatMap((entry) => /^[\w.:-]+/.exec(readSetting(entry, "dnsname")) ?? []);
  return { text: names.join("\n") };
};
