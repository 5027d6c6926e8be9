/** The pieces of Markdown that generated pages are made of. Pure. */

export const formatCode = (text: string): string => `\`${text}\``;

export const listCode = (names: readonly string[]): string => names.map(formatCode).join(", ");

export const formatBlock = (lines: readonly string[]): string => ["```text", ...lines, "```"].join("\n");

/** Leaves out the parts that do not apply. */
export const joinSentences = (...parts: readonly (string | false | undefined)[]): string =>
  parts.filter(Boolean).join(" ");

export const joinParagraphs = (...parts: readonly (string | false | undefined)[]): string =>
  parts.filter(Boolean).join("\n\n");

/** A section without entries is left out. */
export const formatSection = (title: string, introduction: string, entries: string): string =>
  entries && joinParagraphs(`## ${title}`, introduction, entries);

export function formatTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  if (rows.length === 0) return "";
  const formatRow = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.trim().replaceAll("|", "\\|").replaceAll("\n", " ")).join(" | ")} |`;
  return [formatRow(head), `|${"---|".repeat(head.length)}`, ...rows.map(formatRow)].join("\n");
}
