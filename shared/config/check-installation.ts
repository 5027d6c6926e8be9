/** What `--check` finds beyond the schema, so that it is known before a daemon is upgraded or restarted. Changes nothing. */
import { existsSync } from "node:fs";
import { readOptionValues, resolveOptions } from "../definition/options.ts";
import type { Definition } from "../definition/schema.ts";
import { oneOf } from "../document/nearest.ts";
import { InputError, type Problem } from "../errors.ts";
import { Certificates } from "../identity/certificates.ts";
import { LIMITS } from "../limits.ts";
import type { Logger } from "../log.ts";
import { loadProducts } from "../products/load-products.ts";
import type { AgentConfig } from "./agent.ts";
import { findMistakes, type Mistake } from "./find-mistakes.ts";
import type { LoadedConfig } from "./load-config.ts";

/** Returns warnings. Throws InputError for a certificate with which the daemon would not start. */
export function checkInstallation(
  config: Pick<AgentConfig, "tls" | "nats" | "products"> & Partial<Pick<AgentConfig, "pinnedOptions">>,
): string[] {
  const { tls, nats, products, pinnedOptions = {} } = config;
  for (const files of [tls, nats.tls]) if (files && Object.values(files).every(existsSync)) new Certificates(files);
  const { definitions } = loadProducts(products);
  return [
    ...warnOfPins(pinnedOptions, definitions),
    ...[...definitions.invalid].flatMap(([product, problems]) =>
      problems.map((p) => `plans for ${product} will be refused: ${p.file}:${p.line}: ${p.message} (${p.fix})`),
    ),
    ...[...definitions.values()].flatMap(({ file, warnings = [] }) => warnings.map((warning) => `${file}: ${warning}`)),
  ];
}

/** For `--check`. `ofHost`: what only the daemon can look up. Returns warnings, and throws InputError for what cannot work. */
export function checkConfig(
  loaded: LoadedConfig<Parameters<typeof checkInstallation>[0]>,
  ofHost: readonly Mistake[] = [],
): string[] {
  const { refused, warnings } = reviewSettings(loaded, ofHost);
  if (refused.length > 0) throw new InputError(refused);
  return [...warnings, ...checkInstallation(loaded.config)];
}

/** For a daemon that starts. */
export function logMistakes(loaded: LoadedConfig<unknown>, log: Logger): void {
  for (const problem of reviewSettings(loaded).refused) log.warn(problem, "a setting cannot work");
}

function reviewSettings(
  { config, written, locate, isInstalled }: LoadedConfig<unknown>,
  ofHost: readonly Mistake[] = [],
): {
  refused: Problem[];
  warnings: string[];
} {
  const mistakes = [...findMistakes(config, written), ...ofHost];
  // Configuration management checks a new file before it has installed the programs that the file names.
  const isRefused = ({ is }: Mistake): boolean => is === "wrong" || (is === "missing" && isInstalled);
  return {
    refused: mistakes
      .filter(isRefused)
      .slice(0, LIMITS.problems)
      .map(({ path, message, fix }) => ({ ...locate(path), message, fix })),
    warnings: mistakes.filter((one) => !isRefused(one)).map(({ message, fix }) => `${message}: ${fix}`),
  };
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
