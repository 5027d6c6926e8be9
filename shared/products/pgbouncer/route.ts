/** Points databases at another host: in PgBouncer's files, so that a restart keeps it, and then by a reload. */
import { type Row, toSettings } from "./answers.ts";
import { type Configuration, changeHosts, readConfiguration } from "./configuration.ts";
import { ignoreRefusal, listDatabases, quoteName, withConsole } from "./console.ts";
import { changeSettingsFile, locateFile, readSettingsFile } from "./files.ts";
import { NOT_PAUSED, type Pooler } from "./pause.ts";

export interface Files {
  readonly config: string;
  /** PgBouncer's working directory, where a relative include begins. */
  readonly folder: string;
}

/** With time for a slow disk. */
const ROUTE_WITHIN_MS = 20_000;

/** The console names the file that a reload reads. */
export const findMainFile = ({ conffile }: Row, { config }: Files): string =>
  conffile?.startsWith("/") ? conffile : config;

export const readFiles = (settings: Row, files: Files): Promise<Configuration> =>
  readConfiguration(findMainFile(settings, files), async (name) => readSettingsFile(locateFile(files.folder, name)));

/** `paused`: the databases that the run has paused. Those that move are resumed. */
export function route(
  { open, databases, id }: Pooler,
  address: string,
  files: Files,
  paused: readonly string[],
): Promise<void> {
  return withConsole(
    open,
    async (query) => {
      const configuration = await readFiles(toSettings(await query("SHOW CONFIG")), files);
      for (const [name, text] of changeHosts(configuration, databases, address))
        changeSettingsFile(locateFile(files.folder, name), configuration.texts.get(name) ?? "", text, id);
      // After the reload a client's login opens a server connection. A pause would close it, which counts as a failed login and blocks the
      // pool for server_login_retry. PgBouncer serves no client between commands that arrive together.
      const resumes = databases.filter((name) => paused.includes(name)).map((name) => `RESUME ${quoteName(name)}`);
      await query(["RELOAD", ...resumes], "RELOAD").catch(ignoreRefusal(NOT_PAUSED));
      // Before version 1.25 a reload that fails is answered like any other.
      const listed = await listDatabases(query, databases);
      const left = databases.filter((name) => !listed.some((row) => row.name === name && row.host === address));
      if (left.length > 0)
        throw new Error(`after its reload PgBouncer does not send ${left.join(", ")} to ${address}: see its log`);
    },
    ROUTE_WITHIN_MS,
  );
}
