/** Finds a page of the manual by its name. Pure. */

/** `pages`: the installed files, relative to the manual's folder. */
export function findPage(asked: string, pages: readonly string[]): string | undefined {
  const name = asked.replace(/^docs\/|#.*/g, "");
  return [name, `products/${name.toLowerCase()}`]
    .flatMap((path) => [path, `${path}.md`, `${path}/README.md`])
    .find((one) => pages.includes(one));
}
