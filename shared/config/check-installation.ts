/** What `--check` finds beyond the configuration file, so that it is known before a daemon is upgraded or restarted. Changes nothing. */
import { accessSync, constants, existsSync, statSync } from "node:fs";
import { readOptionValues, resolveOptions } from "../definition/options.ts";
import type { Definition } from "../definition/schema.ts";
import { normalizeText } from "../document/decode-text.ts";
import { oneOf } from "../document/nearest.ts";
import { Certificates } from "../identity/certificates.ts";
import { loadProducts } from "../products/load-products.ts";
import type { AgentConfig } from "./agent.ts";

/** Returns warnings. Throws InputError for a certificate with which the daemon would not start. */
export function checkInstallation(
  config: Pick<AgentConfig, "tls" | "nats" | "products"> & Partial<Pick<AgentConfig, "pinnedOptions">>,
): string[] {
  const { tls, nats, products, pinnedOptions = {} } = config;
  for (const files of [tls, nats.tls]) if (files && Object.values(files).every(existsSync)) new Certificates(files);
  const { definitions } = loadProducts(products);
  return [
    ...warnOfValues(config),
    ...warnOfPins(pinnedOptions, definitions),
    ...[...definitions.invalid].flatMap(([product, problems]) =>
      problems.map((p) => `plans for ${product} will be refused: ${p.file}:${p.line}: ${p.message} (${p.fix})`),
    ),
    ...[...definitions.values()].flatMap(({ file, warnings = [] }) => warnings.map((warning) => `${file}: ${warning}`)),
  ];
}

const FILE_KEY =
  /^power\.devices\..*\.(?:agent|secretFiles\.[\w-]+)$|(?:^|\.)tls\.(?:ca|cert|key)$|^(?:notifications|alertmanager|ups)\..*File$/;

/** Certificates and secrets that cannot be read, and characters that came with pasting. */
function warnOfValues(value: unknown, path = ""): string[] {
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

function warnOfPins(pins: AgentConfig["pinnedOptions"], definitions: ReadonlyMap<string, Definition>): string[] {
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
