/** The web console in a real browser, with a real controller and a simulated cluster. Judged by the simulator's own record, and by axe. */
import type { Browser, BrowserContext, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { barriers, openBrowser, overflow, tabTo, whySkipped } from "../../console/support/browser.ts";
import { PAIR } from "../../scenarios/atscale-clusters.ts";
import { type Rehearsed, rehearsed } from "../../support/rehearsed.ts";

/** A busy machine is many times slower than a quiet one. */
const WITHIN_MS = 240_000;
const WIDE = { width: 1920, height: 1080 };
const PHONE = { width: 320, height: 800 };
/** Restarts need a second person, other procedures do not. */
const APPROVED = `${PAIR}approval: [restart]\n`;

describe.skipIf(whySkipped !== "")(`the web console${whySkipped}`, { timeout: 2 * WITHIN_MS }, () => {
  let scene: Rehearsed;
  let browser: Browser;
  let context: BrowserContext;
  let page: Page;
  const faults: string[] = [];

  beforeAll(async () => {
    [scene, browser] = await Promise.all([rehearsed({ text: APPROVED, leader: "e2", speed: 30 }), openBrowser()]);
    context = await browser.newContext({ viewport: WIDE, colorScheme: "light" });
    context.setDefaultTimeout(WITHIN_MS);
    page = await context.newPage();
    page.on("pageerror", (error) => faults.push(error.message));
    // What the content security policy forbids is an error there too.
    page.on("console", (message) => {
      if (/Content Security Policy/.test(message.text())) faults.push(message.text());
    });
  }, WITHIN_MS);
  afterAll(async () => {
    await browser?.close();
    await scene?.[Symbol.asyncDispose]();
  });

  test("restarts a cluster by keyboard alone: approved on a phone, watched, paused, its controller killed and started again, resumed", async () => {
    const { link } = await scene.call<{ link: string }>("openConsole", { who: "ann" });
    await page.goto(link);
    await page.getByRole("link", { name: "bi-pair", exact: true }).waitFor();
    expect(page.url(), "the link works once, and must not stay in the address").not.toContain("link=");
    expect(await page.getByRole("banner").textContent()).toContain("REHEARSAL");
    await page.keyboard.press("j");
    await page.keyboard.press("Enter");
    await page.getByRole("link", { name: /^restart/i }).waitFor();
    await tabTo(page, /^restart/i);
    await page.keyboard.press("Enter");

    await page.getByRole("button", { name: "Ask for approval" }).waitFor();
    expect(await scene.begun()).toEqual([]);
    expect(await page.locator(".options ~ form.start").count(), "the options come before Start").toBe(1);
    await tabTo(page, /^Reason/);
    await page.keyboard.type("kernel update");
    await tabTo(page, /^Type bi-pair/);
    await page.keyboard.type("bi-pair");
    await page.keyboard.press("Enter");

    await page.waitForURL(/\/approvals\/[0-9a-f]+$/);
    await page.getByRole("button", { name: /^Withdraw/ }).waitFor();
    expect(await approveOnPhone()).toEqual([]);

    await page.waitForURL(/\/runs\/bi-pair\.1$/);
    await page.getByRole("button", { name: /^Pause/ }).waitFor();
    await page.keyboard.press("p");
    await page.keyboard.type("a look first");
    await page.keyboard.press("Enter");
    await page.getByText("Paused for").waitFor();

    await scene.stage.controller.kill();
    await page.getByText("no update for").waitFor();
    const resumed = page.waitForRequest((request) => Number(request.headers()["last-event-id"]) > 0);
    await scene.stage.restartController();
    await resumed;
    await page.getByText("no update for").waitFor({ state: "detached" });

    // The new controller answers reads at once, and refuses requests until the old lease has run out.
    const hasEvent = (type: string) => async () => (await scene.events("bi-pair.1")).some((one) => one.type === type);
    await scene.until("the new controller leads", hasEvent("epoch-began"));
    await page.getByRole("button", { name: /^Resume/ }).waitFor();
    await page.keyboard.press("1");
    await page.keyboard.press("Enter");
    await scene.until("the run is resumed", hasEvent("resumed"), () => page.locator("body").ariaSnapshot());
    // On a busy machine it may pause again, at a deadline.
    const { state, sentence } = await scene.settled();
    expect(state, sentence).toBe("done");
    await page
      .getByText(/^UP: every node was seen up/)
      .first()
      .waitFor();
    expect((await scene.stage.judge()).harm).toEqual([]);
    expect((await scene.begun()).length, "each node is stopped once and started once").toBe(6);
    expect(faults).toEqual([]);
  });

  /** As bob, who begins at what needs a person. Returns what hinders him. */
  async function approveOnPhone(): Promise<string[]> {
    const { link } = await scene.call<{ link: string }>("openConsole", { who: "bob" });
    await using phone = await browser.newContext({ viewport: PHONE, colorScheme: "dark" });
    phone.setDefaultTimeout(WITHIN_MS);
    const his = await phone.newPage();
    await his.goto(link);
    await his.getByRole("link", { name: /^Review the request/ }).click();
    await his.getByText("“kernel update”").waitFor();
    await his.getByRole("button", { name: /^Approve/ }).waitFor();
    const found = await barriers(his);
    if ((await overflow(his)) > 0) found.push(`${his.url()} is wider than its window`);
    await his.getByRole("button", { name: /^Approve/ }).click();
    await his.getByRole("dialog").getByRole("button", { name: "Approve", exact: true }).click();
    await his.waitForURL(/\/runs\/bi-pair\.1$/);
    return found;
  }

  test.each([
    ["1920x1080", WIDE, ["/", "/clusters/bi-pair", "/runs/bi-pair.1/1", "/runs/bi-pair.1/1/e1", "/history", "/hosts"]],
    ["320x800", PHONE, ["/", "/clusters/bi-pair/plan/stop", "/runs/bi-pair.1", "/approvals"]],
  ])("has no barrier for axe at %s, in light and dark, and fits", async (_, size, paths) => {
    await page.setViewportSize(size);
    const found: string[] = [];
    for (const path of paths) {
      await page.goto(new URL(path, page.url()).href);
      await page.locator(".page-foot").waitFor();
      if (path.includes("plan")) await page.getByRole("button", { name: /^Stop bi-pair/ }).waitFor();
      await page.emulateMedia({ colorScheme: "light" });
      found.push(...(await barriers(page)));
      await page.emulateMedia({ colorScheme: "dark" });
      found.push(...(await barriers(page, ["color-contrast"])));
      if ((await overflow(page)) > 0) found.push(`${path} is wider than its window`);
    }
    await page.keyboard.press("?");
    await page.getByRole("dialog").waitFor();
    found.push(...(await barriers(page)));
    expect(found).toEqual([]);
  });
});
