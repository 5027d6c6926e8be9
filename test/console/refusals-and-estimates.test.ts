/** What the console says of a refusal, an estimate and a patch that is nearly done, in Chromium. */
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { openBrowser, whySkipped } from "./support/browser.ts";
import { amendPlans, openDisturbed, SOON } from "./support/disturb.ts";
import { WITHIN_MS } from "./support/operate.ts";
import { PATCHED, PatchSite, REBOOTING } from "./support/patch-site.ts";
import { StopSite } from "./support/stop-site.ts";

const PLAN = "/clusters/bi-prod/plan/stop";
const REFUSAL = {
  ...{ rule: "copy-behind", message: "the replica is 5 MB behind", passesWhen: "it has caught up" },
  ...{ override: "--override copy-behind", accepts: "copy-behind", risk: "" },
};

describe.skipIf(whySkipped !== "")(`the console's own words${whySkipped}`, { timeout: WITHIN_MS }, () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await openBrowser();
  }, WITHIN_MS);
  afterAll(() => browser?.close());

  test.for([
    ["still refuses", [REFUSAL]],
    ["passes again", []],
  ] as const)("a refusal at the last check is said once, if the new plan %s", async ([, refused]) => {
    const site = new StopSite();
    const { page, link, see, start } = await openDisturbed(browser, site);
    await page.goto(link(PLAN));
    await page.locator("form.start").waitFor();
    await amendPlans(page, { refused });
    site.start = async ({ cluster, verb, options }) => ({
      run: null,
      plan: { ...(await site.plan(cluster, verb, options)), refused: [{ ...REFUSAL, override: REFUSAL.rule }] },
    });
    await start("bi-prod", "Stop");
    await see("Nothing was started");
    await see("What happens, in this order");
    const text = (await page.getByRole("main").textContent()) ?? "";
    expect(text.match(/replica is 5 MB behind/g)).toHaveLength(1);
    expect(text).not.toContain("options.overrides");
    expect(text.replace(REFUSAL.override, ""), "a rule is named only where it is typed").not.toContain(REFUSAL.rule);
    expect(await page.getByRole("button", { name: "Override this rule" }).count()).toBe(refused.length);
  });

  test.for([
    [{ totalMs: 720_000, outages: [], unmeasured: [], excludesWindows: false }, "12 min"],
    [null, "Earlier runs took"],
  ] as const)("a plan has one estimate (%#)", async ([estimate, says]) => {
    const { page, link, see } = await openDisturbed(browser, new StopSite());
    await amendPlans(page, { estimate, usual: { lowMs: 60_000, highMs: 120_000, lastMs: 90_000 } });
    await page.goto(link(PLAN));
    await see(says);
    const text = (await page.getByRole("main").textContent()) ?? "";
    expect(text.match(/12 min|earlier runs|no time estimate/gi)).toHaveLength(1);
  });

  test("each note of a plan has the width of the page", async () => {
    const { page, link } = await openDisturbed(browser, new StopSite());
    const note = "The loads stop, and continue from their offsets at the next start";
    await amendPlans(page, { notes: [note] });
    await page.goto(link(PLAN));
    expect((await page.getByText(note).boundingBox())?.height).toBeLessThan(40);
  });

  test("a patch counts its last host only once that has returned", async () => {
    const site = new PatchSite(3).beginPatch();
    site
      .advance("db-1", ...PATCHED)
      .advance("db-2", ...PATCHED)
      .advance("db-3", ...REBOOTING);
    const { page, link } = await openDisturbed(browser, site);
    await page.goto(link("/runs/order.1"));
    expect(await page.getByLabel("Hosts by state").textContent()).toMatch(/in progress: 1\D+patched: 2$/);
    expect(await page.getByRole("main").textContent()).not.toMatch(/3 of 3 hosts|not returned|left drained/);
    if (process.env.SCREENSHOTS)
      await page.screenshot({ path: `${process.env.SCREENSHOTS}/patch.png`, fullPage: true });
  });

  test("an aborted job's page drops a next step that is no longer needed", async () => {
    const site = new PatchSite(3).beginPatch();
    site.record({ type: "order-ended", how: "aborted", verdict: "Aborted by ann" });
    const { page, link, see } = await openDisturbed(browser, site);
    const next = [{ command: "muster start bi-1", says: "This starts db-1", risk: "", verb: "" }];
    await page.route("**/v1/orders/order.1", async (route) => {
      const response = await route.fetch({ headers: await route.request().allHeaders() });
      await route.fulfill({ json: { ...(await response.json()), next } });
    });
    await page.goto(link("/runs/order.1"));
    await see("This starts db-1");
    await page.waitForTimeout(1_000);
    next.pop();
    await expect.poll(() => page.getByText("This starts db-1").count(), SOON).toBe(0);
  });
});
