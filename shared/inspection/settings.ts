/** Reads a server's settings by key from YAML, INI or JSON. Pure. An error never quotes the file, which may contain secrets. */
import { parse as parseIni } from "ini";
import { parseJson } from "../document/parse-json.ts";
import { parseYaml, toData } from "../document/parse-yaml.ts";
import { LIMITS } from "../limits.ts";

export type SettingsSyntax = "yaml" | "ini" | "json";

/** The file breaks the rules of its syntax. */
export class InvalidSettings extends Error {}

/** Of a key that stands twice, the last counts. `file` is only for errors. */
export function parseSettings(file: string, content: string, syntax: SettingsSyntax): unknown {
  const text = content.replace(/^\uFEFF/, "");
  if (text.length > LIMITS.serverSettings.bytes)
    throw new Error(`${file} is larger than ${LIMITS.serverSettings.bytes / 1024} KiB`);
  // The library takes a section's header only at the beginning of a line, and without a comment.
  if (syntax === "ini") return parseIni(text.replaceAll(/^[ \t]*(\[[^\]\r\n]*\]).*/gm, "$1"));
  if (syntax === "yaml") {
    const { root, errors } = parseYaml(text, LIMITS.serverSettings);
    const error = errors.find(({ code }) => code !== "DUPLICATE_KEY" && code !== "MULTIPLE_DOCS");
    if (!error) return toData(root, true);
    throw new InvalidSettings(`${file} cannot be read as YAML at line ${text.slice(0, error.at).split("\n").length}`);
  }
  try {
    return parseJson(text);
  } catch {
    throw new InvalidSettings(`${file} cannot be read as JSON`);
  }
}

/** The value at a path such as `net.tls.mode`, however the file divides it into nested and dotted keys. Undefined if it is not set. */
export function findSetting(settings: unknown, path: string): unknown {
  if (typeof settings !== "object" || settings === null) return undefined;
  const values = Object.entries(settings).map(([key, value]: [string, unknown]) => {
    if (key === path) return value ?? undefined;
    return path.startsWith(`${key}.`) ? findSetting(value, path.slice(key.length + 1)) : undefined;
  });
  return values.findLast((value) => value !== undefined);
}

/** The first of these paths that is set, as text; else "". A list is joined with commas. A map is never returned: its keys were not named. */
export function readSetting(settings: unknown, ...paths: readonly string[]): string {
  const values = paths.map((path) => [findSetting(settings, path) ?? []].flat());
  return values.find((items) => items.length > 0 && items.every((item) => typeof item !== "object"))?.join(",") ?? "";
}
