/** Text helpers without imports, so that the web console can use them too. */

export const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** "1 node", "2 nodes". `many`: a plural that is not the noun with an s. */
export const formatCount = (count: number, one: string, many = `${one}s`): string =>
  `${count} ${count === 1 ? one : many}`;

/** One word of a POSIX shell, in which nothing is expanded. */
export const quoteForShell = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`;

/** The message of whatever was thrown. */
export const describeError = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** Which commands of a paused run are still running. */
export function describeRunningCommands(steps: readonly { readonly node: string; readonly state: string }[]): string {
  const nodes = steps.filter(({ state }) => state === "commanded").map(({ node }) => node);
  if (nodes.length === 0) return "No command is running; Muster starts nothing new.";
  return `Still running: the command on ${nodes.join(", ")}; it finishes and its result is recorded. Muster starts nothing new.`;
}

/** A command line for a screen. A script that begins with a comment is shown as that comment. */
export const formatArgv = (argv: readonly string[]): string =>
  argv.map((word) => word.replace(/^# (.+)\n[\s\S]+/, "[script: $1]")).join(" ");
