/** Reads from a screen what a manual run asks a person to type. */

export const findShownCommands = (screen: string): { host: string; line: string }[] =>
  [...screen.matchAll(/Run on (\S+) \(it runs as \S+\):\n {2}(.*)/g)].map(([, host = "", line = ""]) => ({
    host,
    line,
  }));

/** Without the word `muster`. */
export const findConfirmations = (screen: string): string[] =>
  [...screen.matchAll(/confirm it:\n {2}muster (.*)/g)].map(([, line = ""]) => line);

/** The program and its arguments, without what changes the user and sets variables. */
export function splitTypedLine(line: string): string[] {
  const words = (line.match(/(?:'[^']*'|"[^"]*"|\\.|[^\s'"\\])+/g) ?? []).map((word) =>
    word.replaceAll(/'([^']*)'|"([^"]*)"|\\(.)/g, "$1$2$3"),
  );
  return words.slice(words.findIndex((word) => word.startsWith("/") && word !== "/usr/bin/env"));
}
