/** Parses the arguments of systemctl and pyocient. */
import { splitOption } from "../../../world/scene.ts";
import type { UnitName, World } from "./state.ts";

const VERBS = [
  "show",
  "is-active",
  "start",
  "stop",
  "kill",
  "reset-failed",
  "enable",
  "disable",
  "daemon-reload",
  "reboot",
] as const;
type Verb = (typeof VERBS)[number];

export interface Order {
  readonly verb: Verb;
  /** As written; empty if the verb takes none. */
  readonly unit: string;
  /** For `show`; null means all. */
  readonly properties: readonly string[] | null;
  readonly noBlock: boolean;
  /** For `kill`. */
  readonly signal: string;
}

const UNITLESS: readonly Verb[] = ["reboot", "daemon-reload"];

/** Null if the arguments are not supported here. */
export function parseSystemctl(argv: readonly string[]): Order | null {
  const words: string[] = [];
  const properties: string[] = [];
  let noBlock = false;
  let signal = "SIGTERM";
  for (let i = 0; i < argv.length; i += 1) {
    const [name = "", inline] = splitOption(argv[i] ?? "");
    const value = () => {
      if (inline === undefined) i += 1;
      return inline ?? argv[i] ?? "";
    };
    if (name === "--no-block") noBlock = true;
    else if (name === "-p" || name === "--property") properties.push(...value().split(","));
    else if (name === "-s" || name === "--signal") signal = value();
    else if (!name.startsWith("-")) words.push(name);
  }
  const verb = VERBS.find((one) => one === words[0]);
  const unit = words[1] ?? "";
  if (!verb || (unit === "" && !UNITLESS.includes(verb))) return null;
  return { verb, unit, properties: properties.length === 0 ? null : properties, noBlock, signal };
}

/** Which of the two units it is, with or without `.service`; null if neither. */
export function unitNamed(world: World, text: string): UnitName | null {
  const plain = (name: string) => name.replace(/\.service$/, "");
  const { rolehostd, lat } = world.setup.units;
  if (plain(text) === plain(rolehostd)) return "rolehostd";
  return plain(text) === plain(lat) ? "lat" : null;
}

/** The logged name of the call; a probe keeps the program's name. */
export function systemctlInWords(world: World, argv: readonly string[]): string {
  const job = parseSystemctl(argv);
  if (!job || job.verb === "show" || job.verb === "is-active") return "systemctl";
  if (UNITLESS.includes(job.verb)) return job.verb;
  const unit = unitNamed(world, job.unit) ?? job.unit;
  return `${job.verb === "stop" && unit === "rolehostd" ? "quiesce" : job.verb} ${unit}`;
}

// Parses a call of pyocient: `pyocient [options] ocient://user:pw@host[:port][,host2]/db[?force=true] "SQL"`.

export interface Target {
  readonly hosts: readonly string[];
  readonly database: string;
  /** Stays on the host that answers, even if that is quiescing. */
  readonly force: boolean;
}

export type Asked =
  | { readonly kind: "usage"; readonly message: string }
  | {
      readonly kind: "sql";
      readonly target: Target;
      readonly statements: readonly string[];
      readonly format: Format;
      readonly flags: ReadonlySet<string>;
    };

export type Format = "json" | "table" | "csv";

/** `-n` no output, `-e` echo, `-u` query UUID, `-t` time. */
const FLAGS: Readonly<Record<string, string>> = {
  "-n": "n",
  "-e": "e",
  "-u": "u",
  "-t": "t",
  "--noconfig": "noconfig",
};

/** The argument after `-i` is the file's text: the shell has inserted it. */
export function parsePyocient(argv: readonly string[]): Asked {
  const words: string[] = [];
  const flags = new Set<string>();
  const values = new Map<string, string>();
  for (let i = 0; i < argv.length; i += 1) {
    const word = argv[i] ?? "";
    const flag = FLAGS[word];
    if (flag !== undefined) flags.add(flag);
    else if (["-f", "-i", "-c", "-r"].includes(word)) {
      i += 1;
      values.set(word, argv[i] ?? "");
    } else if (word.startsWith("-")) return usage(`unrecognized arguments: ${word}`);
    else words.push(word);
  }
  const format = values.get("-f") ?? "json";
  if (format !== "json" && format !== "table" && format !== "csv")
    return usage(`argument -f: invalid choice: '${format}'`);
  const url = words.find((word) => word.startsWith("ocient://"));
  const written = [values.get("-i") ?? "", ...words.filter((word) => word !== url)].flatMap(split);
  const connects = written.map((text) => CONNECT.exec(text)?.[1]);
  const target = readUrl(connects.findLast((one) => one !== undefined) ?? url ?? "");
  const statements = written.filter((_, index) => connects[index] === undefined);
  if (!target) return usage("a DSN is required: ocient://user:password@host:port/database");
  if (statements.length === 0) return usage("no statement");
  return { kind: "sql", target, statements, format, flags };
}

const CONNECT = /^connect\s+to\s+'([^']*)'/i;

function readUrl(text: string): Target | null {
  const match = /^(?:jdbc:)?ocient:\/\/(?:[^@/]*@)?([^/?]+)(?:\/([^?]*))?(?:\?(.*))?$/.exec(text);
  if (!match) return null;
  const [, hosts = "", database = "system", query = ""] = match;
  return { hosts: hosts.split(","), database, force: new URLSearchParams(query).get("force") === "true" };
}

/** Splits at semicolons outside of quotes. */
function split(text: string): string[] {
  return (text.match(/(?:'[^']*'|"[^"]*"|[^;'"])+/g) ?? []).map((one) => one.trim()).filter((one) => one !== "");
}

const usage = (message: string): Asked => ({ kind: "usage", message });
