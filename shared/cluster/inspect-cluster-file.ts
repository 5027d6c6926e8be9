/** Reads a cluster file against its schema. A long one takes a second, so a controller has it parsed ahead, in another thread. */
import { isNormalText, normalizeText } from "../document/decode-text.ts";
import { findLine, type LineIndex } from "../document/line-index.ts";
import { type Inspected, inspectDocument } from "../document/read.ts";
import { LIMITS } from "../limits.ts";
import { type ClusterFile, clusterFileSchema } from "./schema.ts";

export type ParsedClusterFile = Omit<Inspected<ClusterFile>, "lineOf"> & { readonly lines: LineIndex };

/** A shorter file without aliases is parsed sooner than a thread starts. */
const LONG_CHARACTERS = 24 * 1024;
const ALIAS = /(?:^|[\s[{,:])\*[^\s,]/;

/** By text. Results are the same with and without it, unless a new file is beyond its limits. */
const parsedAhead = new Map<string, ParsedClusterFile>();

/** Keeps the results for the costly ones of these texts, and forgets all others. */
export async function parseAhead(
  stored: readonly string[],
  added: readonly string[],
  parse: (text: string, isNew: boolean) => Promise<ParsedClusterFile>,
): Promise<void> {
  const isLong = (text: string): boolean => text.length >= LONG_CHARACTERS;
  // An invalid file is read a second time, as it looks.
  const listReadings = (text: string): string[] => (isNormalText(text) ? [text] : [text, normalizeText(text)]);
  const known = new Set(stored.filter(isLong));
  const fresh = added.filter((text) => !stored.includes(text) && (isLong(text) || ALIAS.test(text)));
  const wanted = new Set([...known, ...fresh.flatMap(listReadings)]);
  for (const text of parsedAhead.keys()) if (!wanted.has(text)) parsedAhead.delete(text);
  for (const text of wanted) if (!parsedAhead.has(text)) parsedAhead.set(text, await parse(text, !known.has(text)));
}

/** The limits of a new file are tighter, because what follows the parsing runs on the event loop. A stored file must still open. */
export function parseClusterFile(text: string, isNew: boolean): ParsedClusterFile {
  const max = isNew ? LIMITS.appliedFile : LIMITS.clusterFile;
  const { problems, value, raw, indexLines } = inspectDocument("", text, clusterFileSchema, max);
  return { problems, value, raw, lines: indexLines() };
}

export function inspectClusterFile(file: string, text: string): Inspected<ClusterFile> {
  const parsed = parsedAhead.get(text);
  if (!parsed) return inspectDocument(file, text, clusterFileSchema, LIMITS.clusterFile);
  const { problems, value, raw, lines } = parsed;
  const lineOf = (path: readonly PropertyKey[]): number => findLine(lines, path);
  return { value, raw, lineOf, problems: problems.map((problem) => ({ ...problem, file })) };
}
