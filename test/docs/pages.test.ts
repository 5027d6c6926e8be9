/** The manual's pages stay short, and their links work. */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { findPage } from "../../controller/cli/commands/find-page.ts";
import { files, ROOT, read } from "../architecture/source-files.ts";

const pages = files.filter((file) => file.endsWith(".md"));

test("no page under docs/ exceeds 25,000 bytes", () => {
  expect(pages.filter((page) => page.startsWith("docs/") && Buffer.byteLength(read(page)) > 25_000)).toEqual([]);
});

test("the README has at most 7 KB", () => {
  expect(Buffer.byteLength(read("README.md"))).toBeLessThanOrEqual(7_000);
});

test("every relative link leads to a file, and to a heading if it names one", () => {
  const links = pages.flatMap((page) =>
    [...readProse(page).matchAll(/(?:\]\(|(?:src|href)=")([^\s:)"]+)[)" ]/g)].map(([, link = ""]) => ({ page, link })),
  );
  expect(links.length).toBeGreaterThan(50);
  const broken = links.filter(({ page, link }) => {
    const [path, anchor] = link.split("#");
    const target = path ? join(dirname(page), path) : page;
    return !existsSync(join(ROOT, target)) || (anchor && !listAnchors(target).includes(anchor));
  });
  expect(broken).toEqual([]);
});

test("no table is padded", () => {
  expect(pages.filter((page) => page.startsWith("docs/") && /^\|.*( {3}\||-{5})/m.test(readProse(page)))).toEqual([]);
});

test("muster docs finds every page, with or without its folder and suffix", () => {
  const names = pages.filter((page) => page.startsWith("docs/"));
  const installed = names.map((page) => page.slice("docs/".length));
  const lost = names
    .flatMap((name) => [name, name.slice("docs/".length, -".md".length)])
    .filter((name) => !findPage(name, installed));
  expect(lost).toEqual([]);
});

function readProse(page: string): string {
  return read(page).replace(/^```.*?^```/gms, "");
}

/** As GitHub derives them from headings. */
function listAnchors(page: string): string[] {
  const headings =
    readProse(page)
      .toLowerCase()
      .match(/(?<=^#+ ).+/gm) ?? [];
  return headings.map((heading) => heading.replace(/[^\w -]/g, "").replaceAll(" ", "-"));
}
