/** Reads from HAProxy's configuration what its socket does not tell. Pure. */
import type { Variables } from "../../inspection/inspection.ts";

interface Backend {
  readonly name: string;
  /** Which nodes pass its check. `unclear`: that depends on the program that answers it. */
  readonly serves: "leader" | "any" | "unclear";
  /** Where clients reach it, or "". */
  readonly port: string;
  /** The kind of rule that sends clients even to a drained server, or "". */
  readonly persistence: string;
}

export interface Configuration {
  /** A Unix socket of level admin; else any other, so that the missing level can be reported; else "". */
  readonly socket: string;
  readonly backends: readonly Backend[];
}

type Words = readonly string[];

interface Section {
  readonly kind: string;
  readonly name: string;
  readonly lines: Words[];
  /** With what it inherits from its `defaults`. */
  readonly settings: Settings;
}

interface Settings {
  check?: string;
  uri?: string;
  checkPort?: string;
  expectsMaster?: boolean;
  defaultBackend?: string;
  hasCookie?: boolean;
}

const SECTIONS =
  /^(global|defaults|listen|frontend|backend|peers|resolvers|userlist|mailers|program|ring|cache|http-errors|log-forward|fcgi-app|crt-store|traces)$/;
const CHECKS = /^(httpchk|(tcp|external|mysql|pgsql|redis)-check)$/;
const LEADER_URI = /^\/(primary|master|leader|read-write|standby.leader)([ ?/]|$)/;
/** Patroni answers `/` with 200 only on the leader. Galera's check scripts do so on every node. */
const PATRONI_PORT = "8008";

/** `text`: all files, in the order in which HAProxy reads them. */
export function parseConfiguration(text: string, environment: Variables): Configuration {
  const sections = parseSections(text, environment);
  const sockets = sections
    .flatMap(({ lines }) => lines.filter(([first, second]) => first === "stats" && second === "socket"))
    .map((words) => ({ path: (words[2] ?? "").replace(/^unix@/, ""), level: findValue(words, "level") }))
    .filter(({ path }) => path.startsWith("/"));
  const backends = sections.filter(({ kind }) => kind === "listen" || kind === "backend");
  const checks = new Map(backends.map(({ name, settings }) => [name, judgeCheck(settings)]));
  const ports = new Map(sections.flatMap(listPorts).toReversed());
  const tracked = new Map(backends.map((section) => [section.name, findTrackedBackend(section)]));
  return {
    socket: (sockets.find(({ level }) => level === "admin") ?? sockets[0])?.path ?? "",
    backends: backends.map((section) => {
      const { name } = section;
      const checked = tracked.get(name) ?? name;
      const serves = tracked.get(checked) === undefined ? checks.get(checked) : undefined;
      return { name, serves: serves ?? "unclear", port: ports.get(name) ?? "", persistence: findPersistence(section) };
    }),
  };
}

function parseSections(text: string, environment: Variables): Section[] {
  const sections: Section[] = [];
  /** The last one is also under "". */
  const defaults = new Map<string, Settings>();
  for (const line of text.split(/[\r\n]/)) {
    const words = splitWords(line, environment);
    const [kind = "", name = ""] = words;
    const current = sections.at(-1);
    if (SECTIONS.test(kind)) {
      const from = findValue(words, "from");
      const settings = kind === "defaults" && from === undefined ? {} : { ...defaults.get(from ?? "") };
      sections.push({ kind, name, lines: [], settings });
      if (kind === "defaults") defaults.set(name, settings).set("", settings);
    } else if (current && words.length > 0) {
      current.lines.push(words);
      Object.assign(current.settings, readSettings(words));
    }
  }
  return sections;
}

/** Variables are expanded only between double quotes. */
function splitWords(line: string, environment: Variables): string[] {
  const expand = (_: string, braced = "", fallback = "", bare = ""): string => environment[braced || bare] ?? fallback;
  const words = [""];
  for (const [part, escaped, single, double] of line.matchAll(/\\(.)|'([^']*)'?|"([^"]*)"?|#|\s+|[^\s\\'"#]+/g)) {
    if (part === "#") break;
    const expanded = double?.replaceAll(/\$\{(\w+)(?:-([^}$]*))?\}|\$(\w+)/g, expand);
    words.push(/^\s/.test(part) ? "" : `${words.pop()}${escaped ?? single ?? expanded ?? part}`);
  }
  return words.filter((word) => word !== "");
}

function findValue(words: Words, key: string): string | undefined {
  const at = words.indexOf(key);
  return at < 0 ? undefined : words[at + 1];
}

function readSettings(words: Words): Settings {
  const [first = "", second = ""] = words;
  if (first === "option" && CHECKS.test(second)) return { check: second, uri: words[3] ?? words[2] ?? "/" };
  if (first === "default_backend") return { defaultBackend: second };
  if (first === "cookie") return { hasCookie: true };
  if (first === "tcp-check" && second === "expect" && words.some((word) => word.includes("role:")))
    return { expectsMaster: words.some((word) => word.includes("role:master")) && !words.includes("!") };
  if (!["http-check", "server", "default-server", "server-template"].includes(first)) return {};
  const [uri, checkPort] = [findValue(words, "uri"), findValue(words, "port")];
  return { ...(uri && { uri }), ...(checkPort && { checkPort }) };
}

function judgeCheck({ check, uri = "/", checkPort, expectsMaster }: Settings): Backend["serves"] {
  if (check === "external-check") return "unclear";
  if (check !== "httpchk") return expectsMaster ? "leader" : "any";
  if (/^(\/([ ?]|$)|[A-Z]+$)/.test(uri)) return checkPort === PATRONI_PORT ? "leader" : "unclear";
  return LEADER_URI.test(uri) ? "leader" : "any";
}

function findTrackedBackend({ lines }: Section): string | undefined {
  const tracked = lines.flatMap((words) => (words[0] === "server" ? (findValue(words, "track") ?? []) : []));
  return tracked.find((id) => id.includes("/"))?.split("/")[0];
}

function listPorts({ kind, name, lines, settings }: Section): [backend: string, port: string][] {
  const [port] = lines.flatMap(([first, address = ""]) =>
    first === "bind" ? (/:(\d+)(?:[,-]|$)/.exec(address)?.[1] ?? []) : [],
  );
  if (port === undefined) return [];
  const acls = new Map(
    lines.flatMap((words) => (words[0] === "acl" ? [[words[1], findValue(words, "dst_port")]] : [])),
  );
  const chosen = lines
    .filter(([first]) => first === "use_backend")
    .map((words): [string, string] => {
      const own = findValue(words, "dst_port") ?? acls.get(findValue(words, "if")) ?? "";
      return [words[1] ?? "", /^\d+$/.test(own) ? own : port];
    });
  return [[kind === "listen" ? name : (settings.defaultBackend ?? ""), port], ...chosen];
}

/** A drain clears a server's entries in the backend's own stick table, but HAProxy keeps an entry while a connection tracks it. */
function findPersistence({ name, lines, settings }: Section): string {
  const usesOwnTable = (words: Words): boolean => (findValue(words, "table") ?? name) === name;
  const sticks = lines.filter(([first, second]) => first === "stick" && (second === "on" || second === "match"));
  if (!sticks.every(usesOwnTable)) return "a stick table of another section";
  const isTracked = lines.some((words) => words.some((word) => word.startsWith("track-sc")) && usesOwnTable(words));
  if (sticks.length > 0 && isTracked) return "a stick table that is also used by track-sc";
  if (lines.some(([first]) => first === "use-server")) return "a use-server rule";
  return settings.hasCookie ? "a persistence cookie" : "";
}

/** The files and folders of a command line: each after `-f`, and all after `--`. */
export function listConfigurationPaths(args: readonly string[]): string[] {
  const rest = args.indexOf("--");
  return args.filter((word, i) => word !== "" && (args[i - 1] === "-f" || (rest >= 0 && i > rest)));
}
