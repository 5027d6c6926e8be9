/** CEL that searches a probe's answer for a typed text, which may contain placeholders. Pure. */

/** The CEL for each placeholder. Any other text in braces is literal: answers are often JSON. */
export const NODE_VALUES: ReadonlyMap<string, string> = new Map([
  ["{node}", "node.name"],
  ["{member}", "node.member"],
  ["{id}", "node.id"],
  ["{port}", "(node.port != null ? string(int(node.port)) : unknown('the cluster file gives it no port'))"],
]);

/** `@` is escaped, because `@open` would be replaced by the definition's value of that name. */
const quote = (text: string): string => JSON.stringify(text).replaceAll("@", "\\u0040");

/** A placeholder matches only a whole name: es-1 is not found in es-10. */
export function writeSearch(answer: string, text: string): string {
  const parts = text.split(/(\{\w+\})/).filter((part) => part !== "");
  if (!parts.some((part) => NODE_VALUES.has(part))) return `${answer}.contains(${quote(text)})`;
  const wanted = parts.map((part) => NODE_VALUES.get(part) ?? quote(part)).join(" + ");
  const before = NODE_VALUES.has(parts[0] ?? "") ? "(^|[^A-Za-z0-9_.-])" : "";
  const after = NODE_VALUES.has(parts.at(-1) ?? "") ? "($|[^A-Za-z0-9_-])" : "";
  return `${answer}.split(${wanted}).join("FOUND_HERE").matches("${before}FOUND_HERE${after}")`;
}
