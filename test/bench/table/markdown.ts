/** Tables in documents (pure). */

export function markdownTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) => `| ${cells.join(" | ")} |`;
  return [line(head), `|${"---|".repeat(head.length)}`, ...rows.map(line)].join("\n");
}

/** Replaces what stands between the lines `<!-- NAME -->` and `<!-- end of NAME -->`. */
export function replaceBetween(text: string, name: string, content: string): string {
  const [begin, end] = [`<!-- ${name} -->\n`, `<!-- end of ${name} -->`];
  const [from, to] = [text.indexOf(begin), text.indexOf(end)];
  if (from < 0 || to < from) throw new Error(`no place for the table: ${begin.trim()} ... ${end}`);
  return `${text.slice(0, from)}${begin}\n${content}\n\n${text.slice(to)}`;
}
