/** Has PostgreSQL read the settings that Patroni would write at the next start, and collects the paths that they name. */
import { basename, join, resolve } from "node:path";
import type { InspectedHost, Variables } from "../../inspection/inspection.ts";
import { findSetting } from "../../inspection/settings.ts";
import { requireMatchingKey } from "./certificates.ts";
import { type Configuration, findProgram, resolveLinks, StartFault, SYSTEM_TOOL } from "./configuration.ts";
import { listSettingsFiles } from "./postgres-files.ts";
import { addCreatedFolder, requireFolder, type StartPaths } from "./start-paths.ts";

const LIBRARY_FOLDERS = ["lib/postgresql", "lib64/pgsql", "lib64/postgresql", "lib", "lib64"];
/** Later versions keep their statistics in shared memory. */
const LAST_WITH_STATISTICS_FOLDER = 14;
const MAX_TABLESPACES = 100;

interface Installation {
  readonly host: InspectedHost;
  readonly config: Configuration;
  readonly program: string;
  readonly major: string;
  readonly data: string;
  readonly configFolder: string;
  /** A temporary postgresql.conf. */
  readonly settingsFile: string;
}

interface Server extends Installation {
  /** The settings that name paths, and their switches. */
  readonly settings: Variables;
}

/** Rejects with `StartFault` at the first fault. */
export async function examinePostgres(host: InspectedHost, config: Configuration, paths: StartPaths): Promise<void> {
  const data = config.getPath("postgresql.data_dir");
  const program = await findProgram(host, config, "postgres");
  await findProgram(host, config, "pg_ctl");
  const major = (await host.readFile(join(data, "PG_VERSION")))?.trim();
  // Patroni creates an empty member's folder, and copies the leader.
  if (major === undefined) {
    if (await host.stat(data)) paths.writes.push(data);
    return;
  }
  paths.writes.push(data);
  paths.reads.push(program);
  requireFolder(paths, join(data, "pg_wal"));
  const installed = await host.validate({
    command: config.command,
    question: [program, "--version"],
    run: async () => /\) (\d+)/.exec((await host.run([program, "--version"], config.command)).stdout)?.[1],
    listInputs: async (version) => (version === major ? { programs: [program] } : null),
  });
  if (installed && installed !== major)
    throw new StartFault(`${program} is PostgreSQL ${installed}, but ${data} is of ${major}`);
  const configFolder = config.getPath("postgresql.config_dir") || data;
  const settingsFile = join(await host.makeTemporaryFolder(), "postgresql.conf");
  const installation: Installation = { host, config, program, major, data, configFolder, settingsFile };
  const server: Server = { ...installation, settings: await readSettings(installation) };
  await addFolders(server, paths);
  await requireLibraries(server);
  await addTlsFiles(server, paths);
  await addHbaFile(server, paths);
}

/** One question is always asked: whether the server accepts its settings also depends on locales, time zones and limits. */
async function readSettings(installation: Installation): Promise<Variables> {
  const { host, config, program, major, data } = installation;
  const { base, text } = await writeSettings(installation);
  const sockets = await askSetting(installation, "unix_socket_directories");
  const others = await host.validate({
    command: config.command,
    question: [program, major, data, text],
    run: () => askOtherSettings(installation),
    listInputs: async ({ data_directory }) => {
      if (Object.keys(config.parameters ?? {}).some((name) => /^include/i.test(name))) return null;
      const settings = await listSettingsFiles(host, [base, join(data_directory || data, "postgresql.auto.conf")]);
      return settings && { programs: [program], settings };
    },
  });
  return { ...others, unix_socket_directories: sockets };
}

async function askOtherSettings(installation: Installation): Promise<Variables> {
  const settings: Record<string, string> = {};
  const ask = async (...names: string[]): Promise<void> => {
    for (const name of names) settings[name] = await askSetting(installation, name);
  };
  await ask("data_directory", "logging_collector", "shared_preload_libraries", "ssl");
  if (Number(installation.major) <= LAST_WITH_STATISTICS_FOLDER) await ask("stats_temp_directory");
  if (settings.logging_collector === "on") await ask("log_directory");
  if (settings.shared_preload_libraries) await ask("dynamic_library_path");
  if (settings.ssl === "on") await ask("ssl_cert_file", "ssl_key_file", "ssl_ca_file", "ssl_crl_file");
  return settings;
}

/** Returns the file's text, and the file that it includes. */
async function writeSettings(installation: Installation): Promise<{ base: string; text: string }> {
  const { host, config, configFolder, settingsFile } = installation;
  if (!config.parameters)
    throw new Error(`Patroni did not list its settings for PostgreSQL: ${config.error?.type}: ${config.error?.text}`);
  const stem = join(configFolder, config.get("postgresql.config_base_name") || "postgresql");
  const base =
    config.get("postgresql.custom_conf") || `${stem}${(await host.stat(`${stem}.base.conf`)) ? ".base" : ""}.conf`;
  const input = Object.entries({ include: resolve(configFolder, base), ...config.parameters })
    .map(([name, value]) => `${name} = '${value.replaceAll(/['\\]/g, "$&$&")}'\n`)
    .join("");
  const { exit, stderr } = await host.run(["dd", `of=${settingsFile}`, "status=none"], { ...SYSTEM_TOOL, input });
  if (exit !== 0) throw new Error(stderr.trim());
  return { base: resolve(configFolder, base), text: input };
}

/** With -C the server reads its files and exits, before it takes a lock or opens a port. */
async function askSetting({ host, config, program, data, settingsFile }: Installation, name: string): Promise<string> {
  const argv = [program, "-D", data, `--config-file=${settingsFile}`, "-C", name];
  const { exit, stdout, stderr } = await host.run(argv, config.command);
  if (exit === 0) return stdout.trim();
  const lines = stderr.replaceAll(settingsFile, basename(settingsFile)).trim().split("\n", 3);
  throw new StartFault(
    lines.map((line) => line.replace(/^.*?\b(LOG|FATAL): +/, "")).join("; ") || `${program} exited with ${exit}`,
  );
}

const getPath = ({ settings, data }: Server, name: string): string =>
  settings[name] ? resolve(data, settings[name]) : "";

const getList = ({ settings }: Server, name: string): string[] =>
  (settings[name] ?? "").split(",").flatMap((item) => item.trim().replaceAll('"', "") || []);

async function addFolders(server: Server, paths: StartPaths): Promise<void> {
  const { host, config, data } = server;
  for (const setting of ["unix_socket_directories", "stats_temp_directory"]) {
    // Patroni creates these folders only where its own configuration names them.
    const created = config
      .get(`postgresql.parameters.${setting}`)
      .split(",")
      .map((name) => name.trim());
    // A socket whose name begins with @ has no folder.
    for (const name of getList(server, setting).filter((one) => !one.startsWith("@"))) {
      if (created.includes(name)) await addCreatedFolder(host, paths, resolve(data, name));
      else requireFolder(paths, resolve(data, name));
    }
  }
  if (server.settings.logging_collector === "on") paths.writes.push(getPath(server, "log_directory"));
  const tablespaces = (await host.listFolder(join(data, "pg_tblspc"))) ?? [];
  for (const { name } of tablespaces.filter(({ type }) => type === "folder").slice(0, MAX_TABLESPACES))
    requireFolder(paths, await resolveLinks(host, join(data, "pg_tblspc", name)));
}

async function findReadable(host: InspectedHost, files: readonly string[]): Promise<string | null> {
  for (const file of files)
    if ((await host.run(["test", "-f", file, "-a", "-r", file], SYSTEM_TOOL)).exit === 0) return file;
  return null;
}

async function requireLibraries(server: Server): Promise<void> {
  const { host, program, data } = server;
  const names = getList(server, "shared_preload_libraries");
  if (names.length === 0) return;
  const home = resolve(await resolveLinks(host, program), "../..");
  const bundled = await findReadable(
    host,
    LIBRARY_FOLDERS.map((folder) => join(home, folder, "plpgsql.so")),
  );
  if (bundled === null) throw new Error(`PostgreSQL's libraries were not found in ${home}`);
  const searched = (server.settings.dynamic_library_path ?? "").split(":");
  for (const name of names) {
    const files = (name.includes("/") ? [name] : searched.map((folder) => `${folder}/${name}`))
      .map((place) => resolve(data, place.replace("$libdir", resolve(bundled, ".."))))
      .flatMap((file) => [`${file}.so`, file]);
    if ((await findReadable(host, files)) === null)
      throw new StartFault(`shared_preload_libraries names ${name}, but there is no ${files[0]}`);
  }
}

async function addTlsFiles(server: Server, paths: StartPaths): Promise<void> {
  if (server.settings.ssl !== "on") return;
  const [certificate, key] = [getPath(server, "ssl_cert_file"), getPath(server, "ssl_key_file")];
  paths.certificates.push(certificate);
  paths.reads.push(key, getPath(server, "ssl_ca_file"), getPath(server, "ssl_crl_file"));
  await requireMatchingKey(server.host, certificate, key);
  const entry = await server.host.stat(key);
  if (entry && entry.mode & (entry.owner === "root" ? 0o037 : 0o077))
    throw new StartFault(`PostgreSQL refuses a key that others may access: ${key}`);
}

/** Patroni replaces the usual file if it has rules of its own. */
async function addHbaFile({ host, config, data, configFolder }: Server, paths: StartPaths): Promise<void> {
  const usual = join(configFolder, "pg_hba.conf");
  const file = resolve(configFolder, config.get("postgresql.parameters.hba_file") || usual);
  if (file !== usual) paths.reads.push(file);
  const dropComments = (text: string): string => text.match(/^[^#\n].*/gm)?.join("\n") ?? "";
  const rules = dropComments([findSetting(config.settings, "postgresql.pg_hba") ?? []].flat().join("\n"));
  if (file === usual && rules !== "" && rules !== dropComments((await host.readFile(file)) ?? "")) return;
  paths.hba.push(file);
  // PostgreSQL writes postmaster.opts at each start.
  const unchanged = await host.run(["find", "-L", file, "!", "-cnewer", join(data, "postmaster.opts")], SYSTEM_TOOL);
  if (unchanged.stdout !== "") paths.hbaAtStart.push(file);
}
