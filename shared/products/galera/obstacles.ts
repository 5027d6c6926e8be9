/** What keeps a member from returning to its cluster although MariaDB accepts its configuration. */
import { dirname, join, resolve } from "node:path";
import type { InspectedHost } from "../../inspection/inspection.ts";
import { isOn, parseErrors } from "../mysql/server-options.ts";
import type { Configuration } from "./configuration.ts";

/** From this value of innodb_force_recovery on, InnoDB is read-only and Galera cannot write its own tables. */
const READ_ONLY_RECOVERY = 5;

/** Each is a clause of its own. */
export async function listObstacles(host: InspectedHost, configuration: Configuration): Promise<string[]> {
  const { wsrep_on, wsrep_provider = "", innodb_force_recovery, innodb_read_only } = configuration.settings;
  const alone = "so it would take writes that no other member gets";
  if (!isOn(wsrep_on)) return [`its configuration has wsrep_on = OFF, ${alone}`];
  if (/^(none)?$/i.test(wsrep_provider)) return [`its configuration has no wsrep_provider, ${alone}`];
  if (isOn(innodb_read_only)) return ["Galera does not start with innodb_read_only = ON"];
  if (Number(innodb_force_recovery) >= READ_ONLY_RECOVERY)
    return [`Galera does not start with innodb_force_recovery = ${innodb_force_recovery}`];
  return [...(await findMissingTools(host, configuration)), ...(await tryKeys(host, configuration))];
}

/** By method of state transfer: the programs that its script runs, each with its alternatives. */
const TOOLS: ReadonlyMap<string, readonly string[][]> = new Map([
  ["rsync", [["rsync"]]],
  ["rsync_wan", [["rsync"]]],
  [
    "mariabackup",
    [
      ["mariadb-backup", "mariabackup"],
      ["socat", "nc"],
    ],
  ],
]);
const LIST_INSTALLED = 'for name; do if command -v "$name" >/dev/null; then echo "$name"; fi; done';
const USUAL_FOLDERS = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/** A joiner that has missed any write starts the script, even if it then gets only those writes. */
async function findMissingTools(host: InspectedHost, { command, settings }: Configuration): Promise<string[]> {
  const { wsrep_sst_method: method = "skip", basedir = "/usr" } = settings;
  if (method === "skip" || method === "mysqldump") return [];
  const needed = [[`wsrep_sst_${method}`], ...(TOOLS.get(method) ?? [])];
  const PATH = [command.environment.PATH, dirname(command.program), join(basedir, "bin"), USUAL_FOLDERS].join(":");
  const { stdout } = await host.run(["/bin/sh", "-c", LIST_INSTALLED, "sh", ...needed.flat()], {
    environment: { PATH },
  });
  const installed = stdout.split("\n");
  return needed
    .filter((names) => !names.some((name) => installed.includes(name)))
    .map(([name]) => `wsrep_sst_method = ${method} needs the program ${name}, which is not in the unit's PATH`);
}

/** A server that opens no port, has none of the site's data, and ends at once because it gets no statements. */
const KEY_TRIAL = [
  ...["--bootstrap", "--skip-innodb", "--default-storage-engine=MyISAM", "--aria-pagecache-buffer-size=1M"],
  ...["--key-buffer-size=64K", "--plugin-load-add=file_key_management", "--file-key-management=FORCE"],
];

/** The help initialises no plugin, so only a trial shows that the key file exists, is whole and fits its password. */
async function tryKeys(host: InspectedHost, { command, settings }: Configuration): Promise<string[]> {
  const { datadir = "", file_key_management_filename: keys, file_key_management_filekey: password = "" } = settings;
  if (!keys || settings.file_key_management === "OFF") return [];
  const folder = await host.makeTemporaryFolder();
  const options = {
    ...Object.fromEntries(
      Object.entries(settings).filter(([name]) => /^(file_key_management_|plugin_dir$|basedir$)/.test(name)),
    ),
    file_key_management_filename: resolve(datadir, keys),
    file_key_management_filekey: password.replace(/^FILE:(.*)/, (_, file: string) => `FILE:${resolve(datadir, file)}`),
  };
  // The options are in a file, so that the password appears on no command line.
  const file = join(folder, "keys.cnf");
  const lines = Object.entries(options).map(([name, value]) => `${name}="${value.replaceAll(/["\\]/g, "\\$&")}"\n`);
  await host.run(["tee", file], { input: `[mysqld]\n${lines.join("")}` });
  const { exit, stderr } = await host.run(
    [command.program, `--defaults-file=${file}`, `--datadir=${folder}`, ...KEY_TRIAL],
    command,
  );
  if (exit === 0) return [];
  const [error = `the server exited with ${exit}`] = parseErrors(stderr);
  if (!stderr.includes("Plugin 'file_key_management'"))
    throw new Error(`its encryption keys could not be checked: ${error}`);
  return [`its encryption keys cannot be loaded (${error})`];
}
