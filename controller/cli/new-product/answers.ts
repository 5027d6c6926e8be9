/** What the definition is made of, from what was typed. */

import { accessSync, constants } from "node:fs";
import { join } from "node:path";
import { placeholders } from "../../../shared/definition/template.ts";
import type { Problem } from "../../../shared/errors.ts";
import { type ClusterType, hasNoUnit, isAddress, QUESTIONS, TYPES, type Typed } from "./questions.ts";
import { NODE_VALUES } from "./search-text.ts";

/** A question to a node, and the text that a good answer contains; empty: any will do. */
export interface Sign {
  readonly ask: { readonly run: Argv } | { readonly http: string };
  readonly shows: string;
}

/** Null where the cluster file need not say it. */
export interface NodeAnswer {
  readonly name: string;
  readonly host: string | null;
  readonly id: string | null;
  readonly port: number | null;
}

export interface Answers {
  readonly product: string;
  readonly type: ClusterType;
  readonly nodes: readonly NodeAnswer[];
  readonly service:
    | { readonly unit: string; readonly program: string }
    | {
        readonly start: Argv;
        readonly stop: Argv;
        /** A folder with programs, or a pattern of command lines. */
        readonly processes: string;
        /** Names of programs that are not the server. */
        readonly clients: readonly string[];
        readonly user: string;
      };
  readonly port: number;
  readonly well: Sign | null;
  /** Null if nobody leads. */
  readonly leads: Sign | null;
  /** Text on a copy that is in step; empty if nothing tells. */
  readonly copyShows: string;
  /** Prints who leads, also while all nodes are stopped. Null if nothing does. */
  readonly keeper: Argv | null;
  /** Null: the agent itself. */
  readonly user: string | null;
}

interface Wrong {
  readonly message: string;
  readonly fix: string;
}

/** `typed`: with an answer to each question that applies. */
export function answersOf(product: string, typed: Typed): Answers | readonly Problem[] {
  const problems = QUESTIONS.flatMap(({ key, flag, applies }): Problem[] => {
    const wrong = (applies?.(typed) ?? true) ? whatIsWrong(key, typed[key] ?? "") : null;
    if (!wrong) return [];
    return [{ file: "(command line)", line: 0, message: `${flag.split(" ")[0]}: ${wrong.message}`, fix: wrong.fix }];
  });
  if (problems.length > 0) return problems;
  const text = (key: string) => typed[key] ?? "";
  const argv = (key: string): Argv => {
    const [program = "", ...rest] = wordsOf(text(key));
    return [pathOf(program) ?? program, ...rest];
  };
  const sign = (key: string, shows: string): Sign | null =>
    text(key) === ""
      ? null
      : { ask: isAddress(text(key)) ? { http: text(key) } : { run: argv(key) }, shows: text(shows) };
  const type = TYPES.find((one) => one === typed.type) ?? "peers";
  const user = ["", "root"].includes(text("user")) ? null : text("user");
  return {
    product,
    type,
    nodes: nodesOf(text("nodes")),
    service: hasNoUnit(typed)
      ? {
          start: argv("start"),
          stop: argv("stop"),
          processes: text("processes"),
          clients: splitNames(text("clients")),
          user: user ?? "root",
        }
      : { unit: text("unit"), program: text("program") || product },
    port: Number(text("port")),
    well: sign("well", "wellSays"),
    leads: type === "peers" ? null : sign("role", "leaderSays"),
    copyShows: text("copySays"),
    keeper: text("keeper") === "" ? null : argv("keeper"),
    user,
  };
}

const splitNames = (text: string): string[] => text.split(/[\s,]+/).filter((name) => name !== "");

/** Null if the answer can be used. */
export function whatIsWrong(key: string, text: string): Wrong | null {
  switch (key) {
    case "type":
      return TYPES.some((type) => type === text)
        ? null
        : { message: `there is no "${text}"`, fix: `one of: ${TYPES.join(", ")}` };
    case "nodes":
      return splitNames(text).length > 0 && splitNames(text).every((host) => HOST.test(host))
        ? null
        : {
            message: `"${text}" does not name hosts`,
            fix: "write a-1,a-2,a-3; of several nodes on one host: a:7001,a:7002",
          };
    case "unit":
      return /^[A-Za-z0-9@._{}-]+$/.test(text)
        ? unfilled(text)
        : { message: `"${text}" is no unit`, fix: "write its name, or none" };
    case "port":
      return /^[1-9]\d{0,4}$/.test(text) && Number(text) < 65_536
        ? null
        : { message: `"${text}" is not a port`, fix: "write a number" };
    case "processes":
      if (SHARED_PROGRAM.test(text))
        return {
          message: `"${text}" also matches other programs, and any of them would keep the node from counting as stopped`,
          fix: "write the product's own folder, such as /opt/db, or a part of its command line, such as its main class",
        };
      return text === "" ? { message: "it is empty", fix: "write /opt/db, or db-server.*:{port}" } : unfilled(text);
    case "clients":
      return splitNames(text).every((name) => /^[\w.+-]+$/.test(name))
        ? null
        : { message: `"${text}" does not name programs`, fix: "write db-cli,db-dump, without folders" };
    case "user":
      return /^[a-z_][a-z0-9_-]*$/.test(text) ? null : { message: `"${text}" is no user`, fix: "write a user's name" };
    case "leaderSays":
      // Any answer would do, and every node would lead.
      return text === "" ? { message: "it is empty", fix: "write what only the leader answers" } : checkSearch(text);
    case "wellSays":
    case "copySays":
      return checkSearch(text);
    case "program":
      return /^[\w.{}-]+$/.test(text)
        ? unfilled(text)
        : { message: `"${text}" is not a program's name`, fix: "write it as ps shows it, without a folder" };
    case "keeper":
    case "start":
    case "stop":
      if (isAddress(text))
        return { message: "it is an address", fix: "write a command, such as curl with that address" };
      return wrongCommand(text, key === "keeper");
    case "well":
    case "role":
      return wrongCommand(text, key === "well");
    default:
      return null;
  }
}

function wrongCommand(text: string, mayBeEmpty: boolean): Wrong | null {
  if (isAddress(text) || (mayBeEmpty && text === "")) return unfilled(text);
  const fix = "write a program and its arguments. Muster starts no shell: what needs one goes into a script";
  try {
    const [program = ""] = wordsOf(text);
    if (pathOf(program) !== null) return unfilled(text);
    return { message: `there is no program "${program}" on this machine`, fix: "write its whole path on the hosts" };
  } catch (error) {
    return { message: (error as Error).message, fix };
  }
}

const FILLED = ["node", "member", "id", "port", "address"];

function unfilled(text: string): Wrong | null {
  const unknown = placeholders(text).find((name) => !FILLED.includes(name));
  return unknown === undefined
    ? null
    : {
        message: `nothing fills {${unknown}}`,
        fix: `one of: ${FILLED.map((name) => `{${name}}`).join(", ")}; for the text itself, write {literal_${unknown}}`,
      };
}

/** Refuses what is evidently meant as a placeholder and would be searched for literally. */
function checkSearch(text: string): Wrong | null {
  const meant =
    text.match(/\{ *(node\b[\w.]*|member|id|port|address|ip|(host|node)?_?name|host|unit|user) *\}/gi) ?? [];
  const unknown = meant.find((placeholder) => !NODE_VALUES.has(placeholder));
  if (unknown === undefined) return null;
  return { message: `nothing fills ${unknown} in an answer`, fix: `one of: ${[...NODE_VALUES.keys()].join(", ")}` };
}

const HOST = /^[A-Za-z0-9]([A-Za-z0-9._-]{0,98}[A-Za-z0-9])?(:\d{1,5})?$/;

/** Of several nodes on one host, each gets a name and an id. */
function nodesOf(text: string): NodeAnswer[] {
  const places = splitNames(text).map((place) => {
    const [host = "", port] = place.split(":");
    return { host, port: port === undefined ? null : Number(port) };
  });
  return places.map(({ host, port }, i) => {
    if (places.filter((other) => other.host === host).length === 1) return { name: host, host: null, id: null, port };
    const n = places.slice(0, i + 1).filter((other) => other.host === host).length;
    return { name: `${host}-${n}`, host, id: String(n), port };
  });
}

// A command as somebody types it, as the words that a definition runs.

/** A program and its arguments. */
type Argv = readonly string[];

const QUOTED = /"[^"]*"|'[^']*'/g;

/** Throws RangeError if the line is empty or needs a shell, which Muster never starts. */
export function wordsOf(line: string): string[] {
  const words = [...line.matchAll(/(?:"[^"]*"|'[^']*'|[^\s"'])+/g)].map(([word]) => word);
  const special = words.find((word) => /[|&;<>`$\\]/.test(word.replaceAll(QUOTED, "")));
  if (special !== undefined) throw new RangeError(`"${special}" needs a shell`);
  if (/["']/.test(line.replaceAll(QUOTED, ""))) throw new RangeError("a quote is not closed");
  if (words.length === 0) throw new RangeError("there is no command");
  return words.map((word) => word.replaceAll(QUOTED, (quoted) => quoted.slice(1, -1)));
}

const FOLDERS = ["/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"];

/** The whole path of a program, since an agent looks in no PATH. Null if it is not on this machine, which need not be a host of the database. */
function pathOf(program: string): string | null {
  if (program.startsWith("/")) return program;
  const found = FOLDERS.map((folder) => join(folder, program)).find((path) => {
    try {
      accessSync(path, constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
  return found ?? null;
}

/** Interpreters and the system's own folders, which many products share. */
const SHARED_PROGRAM =
  /^(?:(?:\/usr)?(?:\/local)?\/s?bin\/)?(?:java|python[\d.]*|node|ruby|perl|dotnet|beam(?:\.smp)?|(?:ba)?sh)$|^(?:\/opt|(?:\/usr)?(?:\/local)?(?:\/s?bin|\/lib)?)\/?(?<=.)$/;
