/**
 * Finds and reads a daemon's configuration: an explicit file must exist, the default one may be missing.
 */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import type { z } from "zod";
import { allowSpellings, type ReadDocument, readDocument } from "../document/read.ts";
import { readText } from "../document/read-text.ts";

export interface LoadedConfig<T> extends Omit<ReadDocument<T>, "value"> {
  readonly config: T;
  /** It is the file that the service reads, and not one that may replace it. */
  readonly isInstalled: boolean;
}

export function loadConfig<T>(schema: z.ZodType<T>, explicit: string | undefined, fallback: string): LoadedConfig<T> {
  const file = explicit ?? (existsSync(fallback) ? fallback : null);
  const { value, ...document } =
    file === null
      ? readDocument("(defaults)", "{}", schema)
      : readDocument(file, readText(file), allowSpellings(schema));
  return { ...document, config: value, isInstalled: resolve(file ?? fallback) === fallback };
}
