/**
 * Finds the files from which MySQL's next start would read its encryption keys. This must not ask the server: even with --help or
 * --validate-config it creates an empty keyring in place of a missing one.
 */
import { basename, join, resolve } from "node:path";
import type { InspectedHost, Variables } from "../../inspection/inspection.ts";
import { parseSettings, readSetting } from "../../inspection/settings.ts";
import { listValues } from "./ask-server.ts";

/** Of the vendor's archive, of Debian's packages and of RPM packages. */
const PLUGIN_FOLDERS = ["lib/plugin", "lib/mysql/plugin", "lib64/mysql/plugin"];

export interface Keyring {
  /** The configuration of a keyring component, and the keyring itself if it is a file. */
  readonly files: readonly string[];
  readonly fault: string | null;
}

/** `options`: those of the option files and the command line, with a `datadir`. */
export async function findKeyring(host: InspectedHost, program: string, options: Variables): Promise<Keyring> {
  const named = options.early_plugin_load?.includes("keyring_file")
    ? listValues(options, "keyring_file_data")
    : await listComponentFiles(host, program, options);
  const files = named.map((file) => resolve(options.datadir ?? "/", file));
  for (const file of files)
    if ((await host.stat(file)) === null) return { files, fault: `a file of its keyring is missing: ${file}` };
  return { files, fault: null };
}

async function listComponentFiles(host: InspectedHost, program: string, options: Variables): Promise<string[]> {
  const { datadir = "/", basedir = join(program, "../.."), plugin_dir } = options;
  const read = async (file: string): Promise<{ file: string; content: unknown }> => ({
    file,
    content: parseSettings(file, (await host.readFile(file)) || "{}", "json"),
  });
  // A file of the installation may refer to one of the same name in the data folder.
  const follow = async (file: string, key: string): ReturnType<typeof read> => {
    const global = await read(file);
    return readSetting(global.content, key) === "true" ? read(join(datadir, basename(file))) : global;
  };
  const manifest = await follow(`${program}.my`, "read_local_manifest");
  const component = /component_keyring_\w+/.exec(readSetting(manifest.content, "components"))?.[0];
  if (component === undefined) return [];
  for (const folder of plugin_dir ? [plugin_dir] : PLUGIN_FOLDERS) {
    const path = resolve(basedir, folder, component);
    if ((await host.stat(`${path}.so`)) === null) continue;
    const { file, content } = await follow(`${path}.cnf`, "read_local_config");
    return component.endsWith("_file") ? [file, readSetting(content, "path")] : [file];
  }
  throw new Error(`${component}.so, which ${manifest.file} names, was not found`);
}
