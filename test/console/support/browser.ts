/** One Chromium for a test file. `npm test` fetches it where it can; without it, the tests say so and are skipped. */
import { AxeBuilder } from "@axe-core/playwright";
import { type Browser, chromium, type Page } from "playwright-core";

const PROGRAM = process.env.MUSTER_BROWSER ?? "";

/** Empty if there is a browser. */
export const whySkipped = PROGRAM === "" ? " (SKIPPED: npm test found no Chromium and could not fetch it)" : "";

export const openBrowser = (): Promise<Browser> => chromium.launch({ executablePath: PROGRAM });

/** What axe finds against a page: rule and element. */
export async function barriers(page: Page, rules: readonly string[] = []): Promise<string[]> {
  // Otherwise it opens a second page for each result, which only pages with frames need.
  const axe = new AxeBuilder({ page }).setLegacyMode();
  const { violations } = await (rules.length > 0 ? axe.withRules([...rules]) : axe).analyze();
  return violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${page.url()} ${id}: ${html}`));
}

/** How many pixels the page is wider than its window. */
export const overflow = (page: Page): Promise<number> =>
  page.locator("html").evaluate((html) => html.scrollWidth - html.clientWidth);

/** Presses Tab until an element with this text has the focus, as somebody without a mouse does. */
export async function tabTo(page: Page, name: RegExp): Promise<void> {
  for (let presses = 0; presses < MAX_TABS; presses += 1) {
    await page.keyboard.press("Tab");
    const text = await page.locator("html").evaluate((html) => {
      const { activeElement } = html.ownerDocument;
      const label = activeElement?.labels?.[0];
      return (label ?? activeElement)?.textContent ?? "";
    });
    if (name.test(text.trim())) return;
  }
  throw new Error(`${MAX_TABS} times Tab on ${page.url()} did not lead to ${name}`);
}

const MAX_TABS = 40;
