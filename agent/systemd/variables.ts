/** systemd's rules for variables: how it reads an EnvironmentFile, and how it expands a command line. Pure. */
import type { Variables } from "../../shared/inspection/inspection.ts";

export const VARIABLE_NAME = /^[A-Za-z_]\w*$/;

/** The versions from which a backslash within quotes acts as in a shell, and no longer continues a comment. */
const SINCE = { shellQuotes: 241, oneLineComments: 254 };

/** From entries of the form NAME=VALUE. The last of a name counts. */
export const toVariables = (entries: readonly string[]): Record<string, string> =>
  Object.fromEntries(
    entries.flatMap((entry) => {
      const at = entry.indexOf("=");
      return at > 0 ? [[entry.slice(0, at), entry.slice(at + 1)]] : [];
    }),
  );

/** A line with an invalid name, such as `export A=1`, sets nothing. */
export function parseEnvironmentFile(text: string, version: number): Variables {
  const comment = version >= SINCE.oneLineComments ? /[#;][^\r\n]*/y : /[#;](?:[^\\\r\n]|\\.?)*/sy;
  const singleQuoted = version >= SINCE.shellQuotes ? /'([^']*)'?[ \t]*/y : /'((?:[^\\']|\\.?)*)'?[ \t]*/sy;
  let at = 0;
  const take = (pattern: RegExp): RegExpExecArray | null => {
    pattern.lastIndex = at;
    const match = pattern.exec(text);
    at += match?.[0].length ?? 0;
    return match;
  };
  // Quotes count only until the first unquoted character.
  const takeValue = (): string => {
    let value = "";
    for (;;) {
      const quoted = take(singleQuoted) ?? take(/"((?:[^\\"]|\\.?)*)"?[ \t]*/sy);
      if (!quoted) return value + removeBackslashes(take(/(?:[ \t]*(?:[^\\\r\n \t]|\\.?))*/sy)?.[0] ?? "");
      value += unquote(quoted[0].charAt(0), quoted[1] ?? "", version);
    }
  };
  const variables = new Map<string, string>();
  while (at < text.length) {
    if (take(/[ \t\r\n]+/y) ?? take(comment)) continue;
    const key = take(/.[^=\r\n]*/sy)?.[0] ?? "";
    const value = take(/=[ \t]*/y) && takeValue();
    const name = /^([A-Za-z_]\w*)[ \t]*$/.exec(key)?.[1];
    if (value !== null && name) variables.set(name, value);
  }
  return Object.fromEntries(variables);
}

const removeBackslashes = (text: string): string => text.replaceAll(/\\(?:[\r\n]|(.?))/gs, "$1");

function unquote(quote: string, content: string, version: number): string {
  if (version < SINCE.shellQuotes) return removeBackslashes(content);
  return quote === "'" ? content : content.replaceAll(/\\(?:\n|$|(["\\`$]))/g, "$1");
}

/** A word that is `$NAME` becomes as many words as the value has. `${NAME}` is replaced within its word, and `$$` is a dollar sign. */
export function expandCommandLine(words: readonly string[], variables: Variables): string[] {
  const lookUp = (name: string): string => (Object.hasOwn(variables, name) ? (variables[name] ?? "") : "");
  return words.flatMap((word) => {
    if (/^\$(?![{$])/.test(word)) return splitValue(lookUp(word.slice(1)));
    return word.replaceAll(/\$\$|\$\{([^}:$]*)\}/g, (_, name?: string) => (name === undefined ? "$" : lookUp(name)));
  });
}

/** An escaped character, a quoted text, or plain characters. */
const PART = /\\.?|'((?:[^\\']|\\.?)*)'?|"((?:[^\\"]|\\.?)*)"?|[^\\'" \t\r\n]+/gs;
const WORD = new RegExp(`(?:${PART.source})+`, "gs");

const splitValue = (value: string): string[] =>
  (value.match(WORD) ?? []).map((word) =>
    word.replaceAll(PART, (part, single?: string, double?: string) =>
      (single ?? double ?? part).replaceAll(/\\(.?)/gs, "$1"),
    ),
  );
