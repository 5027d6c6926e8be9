/**
 * Settings that fit the schema and cannot work. `--check` refuses them. A daemon starts all the same and reports them, because one
 * wrong setting must not take a host out of the fleet at its next restart.
 */
import { accessSync, constants, type Stats, statSync } from "node:fs";
import { basename } from "node:path";
import { clusterName } from "../cluster/schema.ts";
import { normalizeText } from "../document/decode-text.ts";
import { shorten } from "../document/nearest.ts";
import { FLEET, type Login } from "./notifications.ts";

type Path = readonly string[];

interface Verdict {
  readonly message: string;
  readonly fix: string;
  /** `missing`: a program that may still be installed. `doubtful`: it may work, or a file may still be provided. */
  readonly is: "wrong" | "missing" | "doubtful";
}

export interface Mistake extends Verdict {
  readonly path: Path;
}

const COMMAND = /^(?:patching\.(?:download|hasUpdates|patch|rebootNeeded|reboot)|power\.powerOff)$/;
const PROGRAM = /^power\.devices\..*(?<!\.options|\.secretFiles)\.agent$/;
const FILE =
  /^power\.devices\..*\.secretFiles\.[\w-]+$|^(?:nats\.|http\.|ups\.)?tls\.(?:ca|cert|key)$|^(?:notifications|alertmanager|ups|oidc)\..*File$|^oidc\.ca$/;
const OWN_FILE = /^(?:socket|natsUsers\.(?:file|pidFile))$/;
const FOLDER = /^(?:state|clusters|products\.\d+)$/;
const ENDPOINT = /^(?:listen|http\.listen|agents\.addresses\..*|nats\.servers\.\d+)$/;
const CLUSTERS = /^(?:ups|notifications\.receivers\.[\w-]+)\.clusters$/;
const SERVICE = /^(?:alertmanager|notifications\.receivers\.[\w-]+)$/;

/** `written`: the document as plain data, where `all` and `[all]` still differ. */
export function findMistakes(value: unknown, written: unknown = value, path: Path = []): Mistake[] {
  const key = path.join(".");
  const own = evaluateSetting(key, value, written).map(
    (verdict): Mistake => ({ ...verdict, message: `${key} ${verdict.message}`, path }),
  );
  if (typeof value !== "object" || value === null) return own;
  const inner = Object.entries(value).flatMap(([name, one]) =>
    findMistakes(one, Object(written)[name], [...path, name]),
  );
  return [...own, ...inner];
}

/** What a running daemon reports. It is read once, so it leaves out what installing a file would repair. */
export const listWrongSettings = (config: unknown): string[] =>
  findMistakes(config).flatMap(({ is, message, fix }) => (is === "wrong" ? `${message} (${fix})` : []));

function evaluateSetting(key: string, value: unknown, written: unknown): Verdict[] {
  if (Array.isArray(value) && COMMAND.test(key))
    return [...evaluateProgram(value[0], true), ...evaluateArguments(value)];
  if (Array.isArray(value) && CLUSTERS.test(key))
    return evaluateClusters(key.startsWith("ups.") ? value : value.filter((name) => name !== FLEET), written);
  if (key === "ups.startAtCharge" && typeof value === "number" && value > 0 && value < 1)
    return [wrong(`is ${value}, which counts as ${value}%`, `write ${Math.round(value * 100)}%, or 0% for any charge`)];
  if (SERVICE.test(key)) return evaluateLogin(Object(value));
  if (typeof value !== "string") return [];
  if (normalizeText(key + value) !== key + value || /^[‘“„]/.test(value))
    return [doubtful("contains a no-break space, an invisible character or typographic quotes", "type it again")];
  if (ENDPOINT.test(key) && !value.startsWith("unix:") && Number(/:(\d+)$/.exec(value)?.[1]) > 65_535)
    return [wrong(`is ${shorten(value)}`, "write a port up to 65535")];
  if (PROGRAM.test(key)) return evaluateProgram(value, false);
  return FILE.test(key) || OWN_FILE.test(key) || FOLDER.test(key) ? evaluatePath(key, value) : [];
}

function evaluateLogin({ url = "", user, tokenFile }: Login & { readonly url?: string }): Verdict[] {
  if (user && tokenFile) return [wrong("has two logins, and only the token is sent", "keep `user` or `tokenFile`")];
  const { username, password } = URL.parse(url) ?? {};
  const fix = "take it out; for Alertmanager or a receiver of the type json, write `user` and `passwordFile`";
  return username || password ? [wrong("has a login in its URL, which is never sent", fix)] : [];
}

function evaluateClusters(names: readonly string[], written: unknown): Verdict[] {
  if (typeof written === "string" && /^(?:all|none)$/.test(written))
    return [
      wrong(
        `is "${written}", which counts as the name of a cluster`,
        `leave the key out for all clusters, or write [${written}] for the cluster of that name`,
      ),
    ];
  return names
    .filter((name) => !clusterName.safeParse(name).success)
    .slice(0, 1)
    .map((name) =>
      wrong(
        `has "${shorten(name)}", which no cluster can be called`,
        "write each name as in its cluster file, or leave the key out for all clusters",
      ),
    );
}

/** What only a shell replaces: ~/x, $HOME, $(date), `date`. */
const EXPANSION = /^~\w*\/|\$[{(A-Za-z_]|`/;

function evaluatePath(key: string, path: string): Verdict[] {
  const found = inspectPath(path);
  if (found === "ENOENT" && EXPANSION.test(path))
    return [wrong(`is ${path}, and no shell expands that`, "write the whole path")];
  if (found === "ENOTDIR") return [wrong(`is ${path}, and part of that path is a file`, "correct the path")];
  if (typeof found !== "string" && found.isDirectory() !== FOLDER.test(key))
    return [
      found.isDirectory()
        ? wrong(`is the folder ${path}`, "name the file")
        : wrong(`is the file ${path}`, "name a folder"),
    ];
  if (!FILE.test(key)) return [];
  try {
    accessSync(path, constants.R_OK);
    return [];
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    const why = code === "ENOENT" ? "does not exist" : `cannot be read (${code})`;
    return [doubtful(`is ${path}, which ${why}`, "provide it, or correct the path")];
  }
}

function evaluateProgram(path: string, takesArguments: boolean): Verdict[] {
  const found = inspectPath(path);
  const message = `names the program "${path}", which`;
  if (typeof found !== "string") {
    if (!found.isFile()) return [wrong(`${message} is not a file`, "name the program")];
    return (found.mode & 0o111) === 0 ? [wrong(`${message} is not executable`, "chmod +x it")] : [];
  }
  if (found !== "ENOENT" && found !== "ENOTDIR")
    return [doubtful(`${message} cannot be checked (${found})`, "check as the daemon's user")];
  const words = path.split(/\s+/);
  const first = inspectPath(words[0] ?? "");
  // A folder may have a space in its name.
  if (/\s/.test(basename(path)) || (typeof first !== "string" && first.isFile())) {
    const fix = takesArguments
      ? `put commas between the words: [${words.join(", ")}]`
      : "put its arguments under options";
    return [wrong(`${message} does not exist`, fix)];
  }
  if (EXPANSION.test(path) || /[*;&|<>]/.test(path))
    return [wrong(`${message} does not exist`, "write its whole path: no shell reads it")];
  return [{ is: "missing", message: `${message} does not exist`, fix: "install it, or correct the path" }];
}

/** A whole word: &&, |, ;, >, 2>&1, >/dev/null, `update;`. */
const OPERATOR = /^(?:&&?|\|[|&]?|[^\s;]*;|[\d&]?(?:>>?|<)(?:&[\d-]|\s?\/\S*)?)$/;
/** They give operators a meaning of their own, or hand them to a shell. */
const TAKES_OPERATORS = new Set(["ssh", "find", "test", "[", "expr"]);
/** The words after it may be a script: sh -c, bash -lc, perl -e, su --command. */
const SCRIPT_FLAG = /^(?:-[a-zA-Z]{0,8}[ce]|--command)$/;

function evaluateArguments(argv: readonly string[]): Verdict[] {
  const verdicts = argv.flatMap((word, i) => {
    const before = argv.slice(0, i);
    if (i === 0 || before.some((one) => TAKES_OPERATORS.has(basename(one)))) return [];
    const message = `has the argument "${shorten(word)}", and no shell reads it`;
    const fix = 'name a script, or write [/bin/sh, -c, "COMMAND && COMMAND"]';
    if (SCRIPT_FLAG.test(before.at(-1) ?? "") && /\w/.test(word)) return [];
    if (OPERATOR.test(word) || /^(?:~\/|\$[{(A-Za-z_]|`)/.test(word)) return [wrong(message, fix)];
    return EXPANSION.test(word) || /&&|\|\||\s[|>]\s|;\s/.test(word) ? [doubtful(message, fix)] : [];
  });
  return [verdicts.find(({ is }) => is === "wrong") ?? verdicts[0] ?? []].flat();
}

/** Or the code of the error. */
function inspectPath(path: string): Stats | string {
  try {
    return statSync(path);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code ?? "unknown";
  }
}

const wrong = (message: string, fix: string): Verdict => ({ is: "wrong", message, fix });
const doubtful = (message: string, fix: string): Verdict => ({ is: "doubtful", message, fix });
