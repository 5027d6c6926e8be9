/**
 * Replaces every word of a text that is not known to be the product's own, and leaves its form as it is. It does not search for
 * names, because the output that a report is about is the one that Muster cannot parse.
 */
import { isIPv6 } from "node:net";
import { tryOr } from "../../../shared/errors.ts";
import { withoutSecrets } from "../../../shared/parsers/without-secrets.ts";
import type { RawOutput } from "../../../shared/state/observation.ts";
import type { Aliases } from "./aliases.ts";

export interface Disguise {
  readonly aliases: Aliases;
  /** Gets a word in lower case. */
  readonly isPublic: (word: string) => boolean;
  /** As `joinWords` returns them. They are replaced even if each of their words is public, as in `main-db-1`. */
  readonly names: ReadonlySet<string>;
}

const WORD = /[\p{L}\p{M}\d]+/gu;
const PHRASE = /[\p{L}\p{M}\d]+(?:[-_.][\p{L}\p{M}\d]+){0,30}/gu;
/** Also as part of a host's name: `ip-10-1-2-3`. */
const IPV4 = /(?<![\d.])(?<!\b\d+-)\d{1,3}([-._])\d{1,3}\1\d{1,3}\1\d{1,3}(?!\d)/g;
const COLONS = /((?<![\w:])[\da-f]{0,4}(?::[\da-f]{0,4}){2,7}(?!\w|\.\d))/i;
/** A number with its unit, a part of a time, or a position in a log. */
const NUMBER = /^(?:\d+(?:[a-z]{1,3}\d*)?|(?:\d+[dhms]){2,4}|(?:0x)?[\da-f]{1,8})$/i;
const JSON_TEXT = /"[^"\\]*(?:\\.[^"\\]*)*"/g;
const QUERY_KEY = /"(?:sql|query|statement)(?:_?text)?"\s*:\s*$/i;
/** Up to the end of the line, or of the cell in a table. */
const QUERY =
  /(?<!grant\s)\b(?:select\s(?!on\b|command\b|priv)|insert\s+into\s|update\s+\S+\s+set\s|delete\s+from\s)(?:(?! \|(?: |$))[^\t\n])*/gim;
const DEEPEST_JSON = 4;

/** Products spell one name with different separators: the slot of `db-1` is `db_1`. */
export const joinWords = (name: string): string => (name.toLowerCase().match(WORD) ?? []).join("-");

export const disguiseOutput = ({ exit, stdout, stderr }: RawOutput, disguise: Disguise): RawOutput => ({
  exit,
  stdout: disguiseText(stdout, disguise),
  stderr: disguiseText(stderr, disguise),
});

export function disguiseText(text: string, disguise: Disguise, depth = 0): string {
  if (depth > DEEPEST_JSON || !isJson(text))
    return text
      .split("\n")
      .map((line) =>
        depth <= DEEPEST_JSON && isJson(line) ? disguiseText(line, disguise, depth) : disguiseLine(line, disguise),
      )
      .join("\n");
  // Only the texts are rewritten: parsing the whole would round long numbers.
  return text.replaceAll(JSON_TEXT, (quoted, at: number) => {
    const before = text.slice(Math.max(0, at - 60), at);
    const key = /"[^"]*"\s*:\s*$/.exec(before)?.[0] ?? "";
    const isHidden = QUERY_KEY.test(key) || withoutSecrets(`${key}"x"`).endsWith('"***"');
    const value: string = JSON.parse(quoted);
    const isPath = /(?:file|path)"/i.test(key);
    return JSON.stringify(isHidden && !isPath && value !== "" ? "***" : disguiseText(value, disguise, depth + 1));
  });
}

const isJson = (text: string): boolean => /^\s*[[{]/.test(text) && tryOr(() => JSON.parse(text) !== null, false);

const disguiseLine = (line: string, disguise: Disguise): string =>
  withoutSecrets(line.replaceAll(QUERY, (query) => "*".repeat(query.length)))
    .replaceAll(IPV4, (address, separator: string) => disguiseIpv4(address, separator, disguise))
    .split(COLONS)
    .map((part) =>
      isHexAddress(part)
        ? disguise.aliases.replaceHex(part)
        : part.replaceAll(PHRASE, (phrase) => disguisePhrase(phrase, disguise)),
    )
    .join("");

const isHexAddress = (text: string): boolean =>
  (isIPv6(text) && !/^[0:]*(?:1|ffff)?$/i.test(text)) || /^[\da-f]{2}(?::[\da-f]{2}){5}$/i.test(text);

function disguiseIpv4(address: string, separator: string, { aliases }: Disguise): string {
  const octets = address.split(separator).map(Number);
  const isKept = octets[0] === 0 || octets[0] === 127 || octets.some((octet) => octet > 255);
  return isKept ? address : aliases.replaceOctets(octets).join(separator);
}

function disguisePhrase(phrase: string, disguise: Disguise): string {
  const words = joinWords(phrase).split("-");
  const isNamed = words.map(() => false);
  for (let from = 0; from < words.length; from++)
    for (let to = from + 1; to <= words.length; to++)
      if (disguise.names.has(words.slice(from, to).join("-"))) isNamed.fill(true, from, to);
  let at = 0;
  return phrase.replaceAll(WORD, (word) => disguiseWord(word, isNamed[at++] === true, disguise));
}

function disguiseWord(word: string, isNamed: boolean, { aliases, isPublic }: Disguise): string {
  if (/^\d+$/.test(word)) return word;
  if (/^[\da-f]{9,}$/i.test(word)) return aliases.replaceHex(word);
  const isKept = !isNamed && (NUMBER.test(word) || isPublic(word.toLowerCase()));
  return isKept ? word : aliases.replaceLetters(word);
}
