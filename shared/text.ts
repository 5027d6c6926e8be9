/** Text helpers without imports, so that the web console can use them too. */

export const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** The words with which Muster's messages begin. Any other first word may be the name of a cluster, unit or program. */
const OPENERS: ReadonlySet<string> = new Set(
  `a after all an another any at before both each every everything for if in it its no nobody none not nothing on one only
  running some that the their there these this unless until what when whether while with without you`.split(/\s+/),
);

/** Turns a message into a sentence. The first word keeps its spelling if it may be a name, or is one of `names`. */
export function toSentence(text: string, names: readonly string[]): string {
  const [word = ""] = text.split(" ", 1);
  const begun = OPENERS.has(word) && !names.includes(word) ? capitalize(text) : text;
  return /[.!?]$|^$/.test(begun) ? begun : `${begun}.`;
}

/** Replaces a name where it is a whole word, so that texts about different nodes or hosts can be compared. */
export const maskName = (text: string, name: string, mask: string): string =>
  text.replaceAll(/[\w.-]*\w/g, (word) => (word === name ? mask : word));

/** "1 node", "2 nodes". `many`: a plural that is not the noun with an s. */
export const formatCount = (count: number, one: string, many = `${one}s`): string =>
  `${count} ${count === 1 ? one : many}`;

/** One word of a POSIX shell, in which nothing is expanded. */
export const quoteForShell = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`;

/** Control characters other than newline and tab, line separators, and the characters that reorder the text around them. */
const CONTROLS = /[^\P{Cc}\n\t]|[\u2028-\u202e\u2066-\u2069]/gu;

/** Writes them as `\u009b`. JSON keeps its meaning, and other text shows what was there. Every outlet passes its text through this. */
export const escapeControls = (text: string): string =>
  text.replace(CONTROLS, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`);

/** A reviver or replacer of JSON, for values that are shown once they are parsed. */
export const escapeValue = (_key: string, value: unknown): unknown =>
  typeof value === "string" ? escapeControls(value) : value;

/** The message of whatever was thrown. */
export function describeError(error: unknown): string {
  // Node's error for a name with several addresses has no message.
  if (error instanceof AggregateError && !error.message) return error.errors.map(describeError).join("; ");
  return error instanceof Error ? error.message : String(error ?? "no reason was given");
}

/** "106.3 MB". A kB has 1024 bytes, as in the tools of the databases. */
export function formatBytes(bytes: number): string {
  const units = ["kB", "MB", "GB", "TB"];
  const power = units.findLastIndex((_, i) => bytes >= 1024 ** (i + 1)) + 1;
  if (power === 0) return formatCount(bytes, "byte");
  return `${Number((bytes / 1024 ** power).toFixed(1))} ${units[power - 1]}`;
}

interface CommandOfNode {
  readonly node: string;
  /** Its id, `RUN/phase/node/action/attempt`, which names the node that runs it. */
  readonly command: string;
}

/** Where a command runs: "leaf-1", or "master for leaf-1" if another node runs it. */
export function nameCommandPlace({ node, command }: CommandOfNode): string {
  const acting = command.split("/")[2] ?? node;
  return acting === node ? node : `${acting} for ${node}`;
}

/** For a place that names the state of a run already: "Paused: no answer." becomes "no answer." */
export const omitState = (state: string, sentence: string): string =>
  sentence.startsWith(`${capitalize(state)}: `) ? sentence.slice(state.length + 2) : sentence;

/** Which commands of a paused run are still running. */
export function describeRunningCommands(
  steps: readonly (CommandOfNode & { readonly state: string })[],
  mode = "",
): string {
  if (mode === "manual") return "Run no command of this run until Muster shows it again.";
  const nodes = steps.filter(({ state }) => state === "commanded").map(nameCommandPlace);
  if (nodes.length === 0) return "The run has no command running, and starts none while it is paused.";
  return `The command on ${nodes.join(", ")} is still running, and Muster will record its result. The run starts no other while it is paused.`;
}

/** A command line for a screen. A script that begins with a comment is shown as that comment. */
export const formatArgv = (argv: readonly string[]): string =>
  argv.map((word) => word.replace(/^# (.+)\n[\s\S]+/, "[script: $1]")).join(" ");

/** Splits a list wherever the key changes. */
export function groupNeighbours<T>(all: readonly T[], key: (one: T) => unknown): [T, ...T[]][] {
  const groups: [T, ...T[]][] = [];
  for (const one of all) {
    const last = groups.at(-1);
    if (last && key(last[0]) === key(one)) last.push(one);
    else groups.push([one]);
  }
  return groups;
}
