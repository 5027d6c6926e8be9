/** Finds a page of the manual by its present or an earlier name. Pure. */
import { MOVED_PAGES } from "./moved-pages.ts";

export interface FoundPage {
  readonly page: string;
  /** The anchor of the section that replaces an earlier page. */
  readonly section: string | undefined;
}

/** `pages`: the installed files, relative to the manual's folder. */
export function findPage(asked: string, pages: readonly string[]): FoundPage | null {
  const name = asked.replace(/^docs\/|#.*/g, "");
  const page = [name, `products/${name.toLowerCase()}`]
    .flatMap((path) => [path, `${path}.md`, `${path}/README.md`])
    .find((one) => pages.includes(one));
  if (page) return { page, section: undefined };
  const [moved, section] = MOVED_PAGES[name.endsWith(".md") ? name : `${name}.md`]?.split("#") ?? [];
  return moved ? { page: moved, section } : null;
}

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
