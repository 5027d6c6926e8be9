/** Parses the lines of redis.conf and sentinel.conf, and the flags that stand for such lines. Pure. */

export interface Directive {
  /** In lower case, and under its present name. A Sentinel's has two words, such as `sentinel monitor`. */
  readonly name: string;
  /** These and `text` may hold a password. */
  readonly values: readonly string[];
  readonly text: string;
  readonly file: string;
  readonly line: number;
}

const ALIASES: ReadonlyMap<string, string> = new Map([
  ["slaveof", "replicaof"],
  ["primaryauth", "masterauth"],
  ["slave-announce-ip", "replica-announce-ip"],
  ["slave-read-only", "replica-read-only"],
  ["sentinel known-slave", "sentinel known-replica"],
]);

/** A line with unbalanced quotes, which the server rejects, has the name "". */
export function parseDirectives(file: string, content: string): Directive[] {
  return content.split("\n").flatMap((written, index) => {
    const text = written.trim();
    if (text === "" || text.startsWith("#")) return [];
    const words = splitWords(text) ?? [];
    const count = words[0]?.toLowerCase() === "sentinel" ? 2 : 1;
    const name = words.slice(0, count).join(" ").toLowerCase();
    return [{ name: ALIASES.get(name) ?? name, values: words.slice(count), text, file, line: index + 1 }];
  });
}

const ESCAPES: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", b: "\b", a: "\x07" };

/** A quote may begin within a word, and must end it. Null if the quotes are unbalanced. */
export function splitWords(line: string): string[] | null {
  const word = /([^ \t\r"']*)(?:"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\'|\\(?!'))*)')?(?:[ \t\r]+|$)/sy;
  const words: string[] = [];
  while (word.lastIndex < line.length) {
    const [, plain, double = "", single = ""] = word.exec(line) ?? [];
    if (plain === undefined) return null;
    words.push(plain + resolveEscapes(double) + single.replaceAll("\\'", "'"));
  }
  return words;
}

/** CONFIG REWRITE writes each byte beyond ASCII as \xNN. */
const resolveEscapes = (quoted: string): string =>
  quoted.replaceAll(/(?:\\x[\da-fA-F]{2})+|\\(.)/gs, (bytes, letter?: string) =>
    letter === undefined ? Buffer.from(bytes.replaceAll("\\x", ""), "hex").toString() : (ESCAPES[letter] ?? letter),
  );

/** The lines that the server appends to its file for these flags. */
export function convertFlags(flags: readonly string[]): string {
  const lines: string[] = [];
  for (const word of flags) {
    // The first value of a flag may itself begin with two dashes.
    const lacksValue = /^(?!(save|sentinel)$)\S+$/i.test(lines.at(-1) ?? "");
    lines.push(word.startsWith("--") && !lacksValue ? word.slice(2) : `${lines.pop() ?? ""} ${JSON.stringify(word)}`);
  }
  return lines.map((line) => (line.toLowerCase() === "save" ? 'save ""' : line)).join("\n");
}
