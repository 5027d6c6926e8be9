/** The other ways in which people write a value. Each function returns its input unless that has exactly one meaning. Pure. */

export function readFlag(value: unknown): unknown {
  if (typeof value !== "string") return value;
  return /^(?:true|yes|on)$/i.test(value) || (/^(?:false|no|off)$/i.test(value) ? false : value);
}

/** What YAML takes for a number without quotes. */
const NUMBER = /^(?:[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][-+]?\d+)?|0x[\da-fA-F]+|0o[0-7]+)$/;

export const readNumeric = (value: unknown): unknown =>
  typeof value === "string" && NUMBER.test(value) ? Number(value) : value;

/** Whether it can stand for a list of one. `a, b` and `a b` could be one item or two. */
export const isSingleWord = (text: string): boolean => /^[^\s,;]+$/.test(text);

/** The only name that differs in nothing but case, or in a space or `_` for `-`. */
export function readName(typed: string, names: readonly string[]): string {
  if (names.includes(typed)) return typed;
  const fold = (name: string): string => name.toLowerCase().replaceAll(/[ _]/g, "-");
  const [only = typed, other] = names.filter((name) => name.length === typed.length && fold(name) === fold(typed));
  return other === undefined ? only : typed;
}

/** "80%" -> 80. */
export const readPercent = (value: unknown): unknown =>
  typeof value === "string"
    ? readNumeric(/^(\d{1,3}(?:\.\d\d?)?)\s?(?:%|per ?cent)$/i.exec(value)?.[1] ?? value)
    : value;
