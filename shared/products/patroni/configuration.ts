/** The configuration of Patroni's next start. Only Patroni's own code can merge its files, its variables and the dynamic settings. */
import { readFile } from "node:fs/promises";
import { resolve } from "node:path";
import { parseJson } from "../../document/parse-json.ts";
import { tryOr } from "../../errors.ts";
import type {
  InspectedHost,
  RunOptions,
  ServerCommand,
  ValidatorInputs,
  Variables,
} from "../../inspection/inspection.ts";
import { readSetting } from "../../inspection/settings.ts";

export const PROGRAMS = ["patroni", "patroni.py"];
const REQUIRED_KEYS = ["scope", "restapi.listen", "postgresql.listen", "postgresql.data_dir"];
/** Linux reads no more of a script's first line. */
const FIRST_LINE_BYTES = 256;

/** The next start would fail for this reason. */
export class StartFault extends Error {}

/** What `load_configuration.py` prints. */
interface Loaded {
  readonly settings?: unknown;
  /** The names of the sections that configure a store. */
  readonly stores?: readonly string[];
  /** What Patroni would write into postgresql.conf. */
  readonly parameters?: Variables;
  /** What it read. */
  readonly inputs?: ValidatorInputs;
  readonly error?: { readonly step: "import" | "load" | "parameters"; readonly type: string; readonly text: string };
}

export interface Configuration extends Loaded {
  readonly command: ServerCommand;
  /** A file or a folder; "" if the command names none. */
  readonly file: string;
  /** The first of these keys that is set; else "". */
  get(...keys: string[]): string;
  /** The same as an absolute path. */
  getPath(...keys: string[]): string;
}

/** Rejects with `StartFault` if Patroni could not load it either. */
export async function loadConfiguration(host: InspectedHost, command: ServerCommand): Promise<Configuration> {
  const locate = (path: string): string => path && resolve(command.folder, path);
  const file = locate(command.args.find((word) => !word.startsWith("-")) ?? "");
  const input = await readFile(new URL("load_configuration.py", import.meta.url), "utf8");
  const argv = [...(await findPython(host, command)), "-B", "-", command.program, file];
  let inputs: ValidatorInputs | undefined;
  const loaded = await host.validate({
    command,
    question: [...argv, input],
    run: async () => {
      const { inputs: stated, ...rest } = await runLoader(host, argv, { ...command, input });
      inputs = stated;
      return rest;
    },
    // Another program than Python, such as env, might choose another Python next time.
    listInputs: async (result) =>
      inputs && inputs.programs[0] === argv[0] && findFault(result, file) === null ? inputs : null,
  });
  if (loaded.error?.step === "import") throw new StartFault(`Patroni cannot be loaded: ${loaded.error.text}`);
  const fault = findFault(loaded, file || "the unit's environment");
  if (fault !== null) {
    const isMissing = file !== "" && (await host.stat(file).catch(() => null)) === null;
    throw new StartFault(isMissing ? `missing, or out of reach: ${file}` : fault);
  }
  const get = (...keys: string[]): string => readSetting(loaded.settings, ...keys);
  return { ...loaded, command, file, get, getPath: (...keys) => locate(get(...keys)) };
}

async function runLoader(host: InspectedHost, argv: readonly string[], options: RunOptions): Promise<Loaded> {
  const { exit, stdout } = await host.run(argv, options);
  // Neither output is quoted, because both may hold a password.
  const loaded = tryOr(() => parseJson(stdout.trim().split("\n").at(-1) ?? "") as Loaded | null, null);
  if (exit !== 0 || !loaded) throw new Error(`${argv[0]} exited with ${exit} and printed no configuration of Patroni`);
  return loaded;
}

async function findPython(host: InspectedHost, { interpreter, program }: ServerCommand): Promise<string[]> {
  if (interpreter.length > 0) return interpreter.filter((word) => word !== "-m");
  const start = await host.readBytes(program, 0, FIRST_LINE_BYTES);
  if (start === null) throw new StartFault(`program missing or not executable: ${program}`);
  const line = /^#!(.*)/.exec(start.toString())?.[1] ?? "";
  if (!line.includes("python")) throw new Error(`the first line of ${program} does not name its Python`);
  return line.trim().split(/\s+/);
}

function findFault({ error, settings, stores = [] }: Loaded, source: string): string | null {
  if (error?.step === "load") {
    // An error in a variable quotes its line. A password that begins with * or ! is quoted as an alias or a tag.
    const text = error.text.replaceAll(/^ {4}.*/gm, "").replaceAll(/\s+/g, " ");
    return `${error.type} in ${source}: ${text.replace(/\b(alias|tag|handle) '.*'/, "$1").trim()}`;
  }
  const missing = REQUIRED_KEYS.find((key) => readSetting(settings, key) === "");
  if (missing) return `${source} lacks ${missing}`;
  return stores.length === 0 ? `${source} has no section for Patroni's store` : null;
}

/** The path at which Patroni finds a program of PostgreSQL. Rejects with `StartFault` if there is none. */
export async function findProgram(host: InspectedHost, config: Configuration, program: string): Promise<string> {
  const name = config.get(`postgresql.bin_name.${program}`) || program;
  const own = config.getPath("postgresql.bin_dir");
  for (const folder of own ? [own] : (config.command.environment.PATH ?? "").split(":")) {
    const path = resolve(config.command.folder, folder, name);
    if ((await host.run(["test", "-f", path, "-a", "-x", path], SYSTEM_TOOL)).exit === 0) return path;
  }
  throw new StartFault(`program missing or not executable: ${own ? resolve(own, name) : name}`);
}

/** The unit's own PATH may lack the system's tools. */
export const SYSTEM_TOOL = { environment: { PATH: "/usr/bin:/bin" } };

/** The path need not exist. */
export const resolveLinks = async (host: InspectedHost, path: string): Promise<string> =>
  path && ((await host.run(["realpath", "-m", "--", path], SYSTEM_TOOL)).stdout.trim() || path);
