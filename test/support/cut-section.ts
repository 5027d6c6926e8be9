/** The section with this anchor, with its subsections; the whole text if there is none. */
export function cutSection(text: string, anchor: string): string {
  // Examples are matched first, so that their comments are not taken for headings.
  const headings = [...text.matchAll(/^```[\s\S]*?^```|^(#+) (.+)/gm)].flatMap(({ 1: marks, 2: title, index }) =>
    marks && title ? [{ level: marks.length, title, index }] : [],
  );
  const first = headings.find(
    ({ title }) =>
      title
        .toLowerCase()
        .replace(/[^\w -]/g, "")
        .replaceAll(" ", "-") === anchor,
  );
  if (!first) return text;
  return text.slice(
    first.index,
    headings.find(({ level, index }) => index > first.index && level <= first.level)?.index,
  );
}
