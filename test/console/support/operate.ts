/** What a person does in the console. Script errors, barriers and pages that are too wide are collected in `faults`. */
import type { Browser, Page } from "playwright-core";
import type { Scene } from "../../support/rehearsed.ts";
import { barriers, overflow } from "./browser.ts";

export const WITHIN_MS = 240_000;
const WIDE = { width: 1200, height: 800 };
const PHONE = { width: 320, height: 800 };

export async function openConsole(browser: Browser, scene: Scene, who: string, faults: string[]): Promise<Page> {
  const opened = await (await browser.newContext({ viewport: WIDE })).newPage();
  opened.setDefaultTimeout(WITHIN_MS);
  opened.on("pageerror", (error) => faults.push(error.message));
  await opened.goto((await scene.call<{ link: string }>("openConsole", { who })).link);
  await opened.locator(".page-foot").waitFor();
  return opened;
}

export function operateConsole(page: () => Page, faults: string[]) {
  const visit = (path: string) => page().goto(new URL(path, page().url()).href);
  const press = (name: string) => page().getByRole("button", { name }).click();
  const follow = (name: string | RegExp) => page().getByRole("link", { name }).first().click();
  const see = (text: string | RegExp) => page().getByText(text).first().waitFor();
  const reach = (state: string) => page().locator(".title-line .state", { hasText: state }).waitFor();

  async function start(typed: string, button: string): Promise<void> {
    await page()
      .getByLabel(/^Reason/)
      .fill("kernel update");
    await page().getByLabel("to continue").fill(typed);
    await page().locator("form.start [type=submit]", { hasText: button }).click();
  }

  async function confirm(name: RegExp, on = page()): Promise<void> {
    await on.getByRole("button", { name }).click();
    const dialog = on.getByRole("dialog");
    for (const reason of await dialog.getByRole("textbox").all()) await reason.fill("as agreed");
    await dialog.locator("[type=submit]").click();
    await dialog.waitFor({ state: "hidden" });
  }

  async function inspect(): Promise<void> {
    await page().setViewportSize(PHONE);
    faults.push(...(await barriers(page())));
    if ((await overflow(page())) > 0) faults.push(`${page().url()} is wider than a phone`);
    await page().setViewportSize(WIDE);
  }

  return { visit, press, follow, see, reach, start, confirm, inspect };
}
