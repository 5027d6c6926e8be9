/**
 * Finds and reads a daemon's configuration: an explicit file must exist, the default one may be missing.
 */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { z } from "zod";
import { allowSpellings, inspectDocument, readDocument } from "../document/read.ts";
import { readText } from "../document/read-text.ts";
import type { Problem } from "../errors.ts";

export interface LoadedConfig<T> {
  readonly config: T;
  readonly file: string;
  /** It is the file that the service reads, and not one that may replace it. */
  readonly isInstalled: boolean;
  /** The settings as plain data, without defaults. */
  readonly written: unknown;
  locate(path: readonly string[]): Pick<Problem, "file" | "line">;
}

export function loadConfig<T>(schema: z.ZodType<T>, explicit: string | undefined, fallback: string): LoadedConfig<T> {
  const path = explicit ?? (existsSync(fallback) ? fallback : null);
  const { value, file, text, lineOf } =
    path === null
      ? readDocument("(defaults)", "{}", schema)
      : readDocument(path, readText(path), allowSpellings(schema));
  return {
    config: value,
    file,
    isInstalled: resolve(path ?? fallback) === fallback,
    get written() {
      return inspectDocument(file, text, z.unknown()).raw;
    },
    locate: (key) => ({ file, line: lineOf(key) }),
  };
}
