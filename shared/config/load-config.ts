/**
 * Finds and reads a daemon's configuration: an explicit file must exist, the default one may be missing.
 */
import { existsSync } from "node:fs";
import type { z } from "zod";
import { allowSpellings, readDocument } from "../document/read.ts";
import { readText } from "../document/read-text.ts";

export function loadConfig<T>(
  schema: z.ZodType<T>,
  explicit: string | undefined,
  fallback: string,
): { config: T; file: string } {
  const file = explicit ?? (existsSync(fallback) ? fallback : null);
  if (file !== null) return { config: readDocument(file, readText(file), allowSpellings(schema)).value, file };
  return { config: readDocument("(defaults)", "{}", schema).value, file: "(defaults)" };
}
