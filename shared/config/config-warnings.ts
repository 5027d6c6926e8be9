/**
 * Finds what a valid configuration probably does not mean. Only warnings: a file may be checked before its certificates and definitions
 * are installed.
 */
import { accessSync, constants, statSync } from "node:fs";
import { readOptionValues, resolveOptions } from "../definition/options.ts";
import type { Definition } from "../definition/schema.ts";
import { normalizeText } from "../document/decode-text.ts";
import { oneOf } from "../document/nearest.ts";
import type { AgentConfig } from "./agent.ts";

const FILE_KEY = /(?:^|\.)tls\.(?:ca|cert|key)$|^(?:notifications|alertmanager)\..*File$/;

/** Certificates and secrets that cannot be read, and characters that came with pasting. */
export function warnOfValues(value: unknown, path = ""): string[] {
  if (typeof value === "object" && value !== null)
    return Object.entries(value).flatMap(([key, inner]) => warnOfValues(inner, path === "" ? key : `${path}.${key}`));
  if (typeof value !== "string") return [];
  if (normalizeText(path + value) !== path + value || /^[‘“„]/.test(value))
    return [`${path} contains a no-break space, an invisible character or typographic quotes: type it again`];
  if (!FILE_KEY.test(path)) return [];
  try {
    accessSync(value, constants.R_OK);
    return statSync(value).isDirectory() ? [`${path}: ${value} is a folder: name the file`] : [];
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return [
      `${path}: ${value} ${code === "ENOENT" ? "does not exist" : `cannot be read (${code})`}: provide it, or correct the path`,
    ];
  }
}

export function warnOfPins(pins: AgentConfig["pinnedOptions"], definitions: ReadonlyMap<string, Definition>): string[] {
  return Object.entries(pins).flatMap(([product, pinned]) => {
    const definition = definitions.get(product);
    if (!definition)
      return [
        `pinnedOptions.${product} has no effect: there is no such product (${oneOf(product, [...definitions.keys()])})`,
      ];
    const resolved = resolveOptions(definition, readOptionValues(definition, pinned));
    return resolved.ok
      ? []
      : resolved.problems.map(({ message, fix }) => `pinnedOptions.${product}: ${message} (${fix})`);
  });
}
