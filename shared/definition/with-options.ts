/**
 * Replaces `{option}` in a sentence for people by the option's value. `{literal_word}` is `{word}`; unknown names stay as they are.
 */
export function withOptions(text: string, options: unknown): string {
  if (typeof options !== "object" || options === null) return text;
  const values = options as Readonly<Record<string, unknown>>;
  return text.replaceAll(/\{(literal_)?([\w-]+)\}/g, (whole, literal: string | undefined, name: string) => {
    if (literal) return `{${name}}`;
    const value = Object.hasOwn(values, name) ? values[name] : undefined;
    return value === undefined || typeof value === "object" ? whole : String(value);
  });
}
