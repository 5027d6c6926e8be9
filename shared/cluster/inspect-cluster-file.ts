/** Reads a cluster file against its schema. A long one takes a second, so a controller has it parsed ahead, in another thread. */
import { type Inspected, inspectDocument } from "../document/read.ts";
import { LIMITS } from "../limits.ts";
import { type ClusterFile, clusterFileSchema } from "./schema.ts";

export type ParsedClusterFile = Omit<Inspected<ClusterFile>, "lineOf">;

/** A shorter file is parsed sooner than a thread starts. */
const LONG_CHARACTERS = 24 * 1024;

/** By text. Results are the same with and without it. */
const parsedAhead = new Map<string, ParsedClusterFile>();

/** Keeps the results for the long ones of these texts, and forgets all others. */
export async function parseAhead(
  texts: readonly string[],
  parse: (text: string) => Promise<ParsedClusterFile>,
): Promise<void> {
  const long = texts.filter((text) => text.length >= LONG_CHARACTERS);
  for (const text of parsedAhead.keys()) if (!long.includes(text)) parsedAhead.delete(text);
  for (const text of long) if (!parsedAhead.has(text)) parsedAhead.set(text, await parse(text));
}

/** Call `lineOf` only for a problem: it may have to parse the file again. */
export function inspectClusterFile(file: string, text: string): Inspected<ClusterFile> {
  const inspect = (): Inspected<ClusterFile> => inspectDocument(file, text, clusterFileSchema, LIMITS.clusterFile);
  const parsed = parsedAhead.get(text);
  if (!parsed) return inspect();
  let whole: Inspected<ClusterFile> | undefined;
  return {
    ...parsed,
    problems: parsed.problems.map((problem) => ({ ...problem, file })),
    lineOf: (path) => {
      whole ??= inspect();
      return whole.lineOf(path);
    },
  };
}
