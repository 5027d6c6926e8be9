/** Reads all configuration files of one HAProxy. */
import { join } from "node:path";
import type { InspectedHost } from "../../inspection/inspection.ts";
import { LIMITS } from "../../limits.ts";
import { type Configuration, listConfigurationPaths, parseConfiguration } from "./configuration.ts";

/** `pid`: 0 for one that is stopped. */
export async function readConfiguration(host: InspectedHost, pid: number): Promise<Configuration> {
  const running = pid > 0 ? await host.readFile(`/proc/${pid}/cmdline`) : null;
  const paths = listConfigurationPaths(running?.split("\0") ?? host.findCommand(["haproxy"]).args);
  if (paths.length === 0) throw new Error("HAProxy's command line names no configuration file");
  let text = "";
  for (const path of paths)
    for (const file of await listFiles(host, path)) {
      const content = await host.readFile(file);
      if (content === null) throw new Error(`HAProxy's configuration file ${file} is missing`);
      text += `${content}\n`;
      if (text.length > LIMITS.outputBytes)
        throw new Error(`HAProxy's configuration is larger than ${LIMITS.outputBytes / 1024 / 1024} MiB`);
    }
  return parseConfiguration(text, host.environment);
}

async function listFiles(host: InspectedHost, path: string): Promise<string[]> {
  const entries = await host.listFolder(path);
  if (entries === null) return [path];
  return entries.flatMap(({ name, type }) => (type === "file" && /^[^.].*\.cfg$/.test(name) ? join(path, name) : []));
}
