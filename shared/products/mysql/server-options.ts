/** The options of mysqld and mariadbd, as a command line gives them and as the server prints them. Pure. */
import { extname, normalize } from "node:path";
import type { Variables } from "../../inspection/inspection.ts";
import { parseSettings, readSetting } from "../../inspection/settings.ts";

const toName = (written: string): string => written.toLowerCase().replaceAll("-", "_");

export const isOn = (value = ""): boolean => /^(on|true|1)$/i.test(value);

/** The server takes the flags that select its option files only at the beginning of its command line. */
export function splitSelectors(args: readonly string[]): { selectors: string[]; others: string[] } {
  const first = args.findIndex((word) => !/^--(no-defaults$|defaults-|login-path=|no-login-paths$)/.test(word));
  const end = first < 0 ? args.length : first;
  return { selectors: args.slice(0, end), others: args.slice(end) };
}

/** The words that --print-defaults lists below its heading. It does not quote a value with a blank. */
export const parsePrintedDefaults = (output: string): string[] =>
  output
    .slice(output.indexOf("\n") + 1)
    .trim()
    .split(/ (?=--)/)
    .filter((word) => word.startsWith("--"));

/** By name, with underscores. The last of a name counts. An option without a value is ON, or OFF after `skip` or `disable`. */
export function parseOptions(words: readonly string[]): Variables {
  const entries = words.flatMap((word, i) => {
    const long = word.replace(/^-h(.*)/s, (_, folder: string) => (folder ? `--datadir=${folder}` : "--datadir"));
    const [, prefix, name, value] =
      /^--(?:loose[-_])?(?:(skip|disable|enable)[-_])?([^=]+)(?:=(.*))?$/s.exec(long) ?? [];
    if (name === undefined) return [];
    if (prefix === "skip" || prefix === "disable") return [[toName(name), "OFF"]];
    const next = words[i + 1] ?? "-";
    return [[toName(name), value ?? (next.startsWith("-") ? "ON" : next)]];
  });
  return Object.fromEntries(entries);
}

/** The table at the end of --help --verbose, which has the defaults too. Empty if there is none. */
export function parseHelpTable(output: string): Variables {
  const table = output.split(/^Variables \(--/m)[1]?.split("\n\n")[0] ?? "";
  const rows = table.split("\n").slice(3);
  return Object.fromEntries(
    rows.map((row) => {
      const [name = ""] = row.split(" ", 1);
      return [toName(name), row.slice(name.length).trim().replace("(No default value)", "")];
    }),
  );
}

/** What SET PERSIST has stored in mysqld-auto.cnf. The file's versions group the variables differently, at most two levels deep. */
export function parsePersisted(file: string, text: string): Variables {
  const list = (group: unknown, depth: number): [string, string][] =>
    Object.entries(depth > 0 && typeof group === "object" ? (group ?? {}) : {}).flatMap(([name, entry]) =>
      Object.hasOwn(entry ?? {}, "Value") ? [[name, readSetting(entry, "Value")]] : list(entry, depth - 1),
    );
  return Object.fromEntries(list(parseSettings(file, text, "json"), 3));
}

/** The server's errors, without their time and tags. */
export const parseErrors = (output: string): string[] =>
  output.split("\n").flatMap((line) => {
    const logged = line.split("[ERROR] ")[1]?.replace(/^(\[[\w-]*\] ){1,2}/, "");
    const error = logged ?? (/^(error: |Could not open required)/.test(line) ? line : "");
    return error === "" || error === "Aborting" ? [] : [error];
  });

/** The name in an error about an option that the server does not know; else "". */
export const findUnknownOption = (errors: readonly string[]): string =>
  toName(/unknown (?:variable '|option '--)([^=']*)/.exec(errors.join("\n"))?.[1] ?? "");

/** The file that `log_error` names; else "". */
export function toLogFile(value = ""): string {
  if (["", "ON", "OFF", "stderr"].includes(value)) return "";
  return normalize(value) + (extname(value) === "" ? ".err" : "");
}

/** Without a slash at its end; "" if the path is relative. */
export const toAbsoluteFolder = (path = ""): string => (path.startsWith("/") ? normalize(`${path}/.`) : "");
