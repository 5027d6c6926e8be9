/** Parses a probe's output with the parser that an agent would use. */

import { probeCommand } from "../../../shared/definition/probe-kind.ts";
import { InputError, MusterError } from "../../../shared/errors.ts";
import type { Parser } from "../../../shared/parsers/parser.ts";
import { parsers } from "../../../shared/parsers/registry.ts";
import type { LoadedProducts } from "../../../shared/products/load-products.ts";
import { suggestProduct } from "../../../shared/products/suggest-product.ts";
import type { RawOutput } from "../../../shared/state/observation.ts";
import { UsageError } from "../context/exit-codes.ts";
import { installedProducts } from "./known-products.ts";

/** Throws UsageError that lists what is available. */
export function readerOf(product: string, probe: string, installed: LoadedProducts = installedProducts()): Parser {
  const { definitions, problems } = installed;
  const invalid = definitions.invalid?.get(product);
  if (invalid) throw new InputError(invalid);
  const definition = definitions.get(product);
  if (!definition) {
    const broken = problems.length > 0 ? ` (broken: ${[...new Set(problems.map((p) => p.file))].join(", ")})` : "";
    throw new UsageError(
      `there is no product "${product}"`,
      suggestProduct(product, [...definitions.values()]) + broken,
    );
  }
  const readable = Object.entries(definition.probes).flatMap(([name, declared]) =>
    probeCommand(declared) ? [name] : [],
  );
  const declared = Object.hasOwn(definition.probes, probe) ? definition.probes[probe] : undefined;
  if (!declared) throw new UsageError(`${product} has no probe "${probe}"`, `one of: ${readable.join(", ")}`);
  const command = probeCommand(declared);
  const reader = command === null ? undefined : parsers[command.format];
  if (!reader)
    throw new UsageError(
      `${product}'s probe "${probe}" runs no command, so there is no output to read`,
      `one of: ${readable.join(", ")}`,
    );
  return reader;
}

/** Throws InputError if the output cannot be parsed. */
export function readOutput(reader: Parser, raw: RawOutput): unknown {
  const read = reader(raw);
  if (read.ok) return read.shown ?? read.value;
  const { remedy } = new MusterError("no-table", read.reason);
  throw new InputError([{ file: "(stdin)", line: 0, message: read.reason, fix: remedy }]);
}
