/** Expands a pattern of file names with the rights of the server's user. */
import { LIMITS } from "../limits.ts";
import type { InspectedHost } from "./inspection.ts";

const PRINT_MATCHES = String.raw`IFS=; for file in $1; do [ ! -e "$file" ] || printf '%s\0' "$file"; done`;

/** Sorted. A path without a wildcard is returned even if it does not exist. */
export async function listMatches(host: InspectedHost, pattern: string): Promise<string[]> {
  if (!/[*?[]/.test(pattern)) return [pattern];
  const files = (await host.run(["/bin/sh", "-c", PRINT_MATCHES, "sh", pattern])).stdout.split("\0").slice(0, -1);
  if (files.length > LIMITS.settingsFiles) throw new Error(`too many files match ${pattern}`);
  return files;
}
