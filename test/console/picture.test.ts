/** The picture of a cluster, a failed command and a rehearsal in Chromium. States are read as words and shapes, never as colours. */
import type { Browser, Locator, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { atscale, FIVE_NODES, leader, listing, replica, stoppedNode, upWorld } from "../support/atscale-sight.ts";
import { barriers, openBrowser, overflow, tabTo, whySkipped } from "./support/browser.ts";
import { WITHIN_MS } from "./support/operate.ts";
import { type ServedConsole, serveConsole } from "./support/serve-console.ts";
import { ERROR, RUN, StopSite, UNSEEN } from "./support/stop-site.ts";

const PHONE = { width: 320, height: 640 };
const LONG = { tags: ["long"] };

describe.skipIf(whySkipped !== "")(`a cluster in the console${whySkipped}`, { timeout: WITHIN_MS }, () => {
  let browser: Browser;
  let page: Page;

  beforeAll(async () => {
    browser = await openBrowser();
  }, WITHIN_MS);
  afterAll(() => browser?.close());

  async function open(site: StopSite, path: string, isRehearsal = false): Promise<ServedConsole> {
    const served = await serveConsole(site, isRehearsal);
    const context = await browser.newContext({ viewport: PHONE, forcedColors: "active" });
    const errors: string[] = [];
    onTestFinished(async () => {
      await context.close();
      await served[Symbol.asyncDispose]();
      expect(errors).toEqual([]);
    });
    page = await context.newPage();
    page.setDefaultTimeout(WITHIN_MS / 4);
    page.on("pageerror", (error) => errors.push(error.message));
    await page.goto(served.link(path));
    await page.locator(".page-foot").waitFor();
    return served;
  }

  async function inspect(): Promise<void> {
    expect(await overflow(page)).toBe(0);
    await page.emulateMedia({ forcedColors: "none" });
    expect(await barriers(page)).toEqual([]);
    await page.emulateMedia({ colorScheme: "dark" });
    expect(await barriers(page, ["color-contrast"])).toEqual([]);
  }

  const picture = () => page.getByRole("region", { name: "Picture of bi-prod" });
  const seeNode = (name: RegExp) => picture().getByRole("button", { name }).waitFor();
  const listNodes = (within: Locator = picture()) => within.locator(".card strong").allTextContents();

  test("shows 5 nodes in the order of a stop, follows a run, and opens a node by keyboard", async () => {
    const site = new StopSite();
    await open(site, "/clusters/bi-prod");
    await seeNode(/^bi-02 Leader up/);
    expect(await listNodes()).toEqual(["bi-04", "bi-05", "bi-03", "bi-02", "bi-01"]);
    expect(await picture().textContent()).toContain("Coordinator and enginesCan lose 1 more3 of 3 healthy");
    const header = await page.getByRole("banner").textContent();
    expect(header).toContain("Logged in as ann");
    expect(`${header} ${await page.title()}`).not.toMatch(/rehearsal/i);

    site.observe(upWorld(listing(leader("bi-03"), replica("bi-02"))));
    site.beginStop("bi-04");
    await seeNode(/^bi-04 up .* command running/);
    expect(await listNodes()).toEqual(["bi-04", "bi-05", "bi-02", "bi-03", "bi-01"]);
    await page.keyboard.press("j");
    await page.keyboard.press("Enter");
    site.failStop("bi-04");
    await seeNode(/^bi-04 up .* failed exited 1/);
    expect(await page.locator(".title-line .state").textContent()).toContain("paused");
    await page.keyboard.press("Tab");
    expect(await page.locator(":focus").textContent()).toBe(`Its steps in ${RUN}`);
    expect(await overflow(page)).toBe(0);
  });

  test("folds 300 nodes, keeps those that need attention in sight, and unfolds by keyboard", LONG, async () => {
    const site = new StopSite(300);
    site.beginStop("q-290");
    site.observe({ "q-100": stoppedNode("query-engine"), "q-200": UNSEEN });
    site.failStop("q-290");
    await open(site, "/clusters/bi-prod");
    const tier = picture().getByRole("listitem", { name: "Query engines" });
    // The run arrives after the cluster.
    await expect.poll(() => listNodes(tier)).toEqual(["q-290", "q-200", "q-100"]);
    expect(await tier.locator(".counts").textContent()).toMatch(/stopped 1.*unknown 1.*up 295.*failed 1/);
    expect(await overflow(page)).toBe(0);
    await page.setViewportSize({ width: 1280, height: 800 });
    const shapes = await tier.locator(".node-map i").evaluateAll((cells) =>
      cells.map((cell) => {
        const view = cell.ownerDocument.defaultView;
        return `${view.getComputedStyle(cell).borderTopWidth} ${view.getComputedStyle(cell, "::before").content}`;
      }),
    );
    expect(new Set(shapes).size, "each of the four states has its own shape").toBe(4);
    await inspect();

    await tabTo(page, /^Show all 297 nodes/);
    await page.keyboard.press("Enter");
    await expect.poll(() => listNodes()).toHaveLength(300);
    await page.keyboard.press("Enter");
    site.observe(Object.fromEntries(Array.from({ length: 50 }, (_, i) => [`q-${i + 1}`, UNSEEN])));
    await tier.getByText("Not shown: 45 more nodes").waitFor();
    expect((await listNodes(tier))[0]).toBe("q-290");
  });

  test("has the error and the choices on a phone's first screen, and the failure after an abort", LONG, async () => {
    const site = new StopSite();
    site.beginStop("bi-04");
    await open(site, `/runs/${RUN}`, true);
    await seeNode(/^bi-04 .* command running/);
    site.failStop("bi-04", "This advice is long. ".repeat(40));
    await seeNode(/^bi-04 .* failed/);
    await page.getByText("Paused for").waitFor();
    const covered = await page.locator(".error-quote samp, .choices > li > button").evaluateAll((parts) =>
      parts.map((part) => {
        const { x, y, height } = part.getClientRects()[0];
        return part.contains(part.ownerDocument.elementFromPoint(x + 10, y + height / 2)) ? "" : part.textContent;
      }),
    );
    expect(await page.locator(".step .evidence summary").textContent()).toMatch(/^5 RUNNING/);
    expect(covered.length).toBeGreaterThan(3);
    expect(covered.filter(Boolean)).toEqual([]);
    await page.getByText("Last output of the command").press("Enter");
    expect(
      await page.locator(".paused pre").evaluate((box) => box.scrollHeight - box.scrollTop - box.clientHeight),
    ).toBeLessThan(2);
    await inspect();

    await page.getByRole("link", { name: "Clusters" }).click();
    await page.getByRole("cell", { name: /^(State )?paused$/ }).waitFor();
    expect(await page.getByText(ERROR).count()).toBe(1);
    expect(await page.getByText("exited with 1").count()).toBe(1);

    site.happen(RUN, { type: "run-ended", how: "aborted", verdict: "Aborted by ann." });
    await page.goBack();
    await page.getByText("Aborted by ann.").first().waitFor();
    expect(await page.locator(".error-quote").textContent()).toContain(ERROR);
    const phases = await page.getByRole("region", { name: "Phases" }).textContent();
    expect(phases).toContain("✖ failed");
    expect(phases).not.toContain("▶");
    expect(await picture().count(), "the present is no part of an old run").toBe(0);
  });

  test("shows quorum, proxies and needs, and nothing as well once the controller is silent", LONG, async () => {
    const site = new StopSite();
    const known = site.cluster("bi-prod");
    const floor = {
      of: "all",
      show: "up",
      enough: "majority",
      self: "down",
      says: "",
      passesWhen: "",
      overridable: false,
    } as const;
    const proxy = {
      name: "lb",
      product: "haproxy",
      host: "lb-1",
      backends: [],
      leaderBackends: [],
      servers: {},
      options: {},
    };
    const cluster = { ...known.cluster, needs: ["wh"], proxies: [proxy] };
    site.known = [{ ...known, cluster, definition: { ...atscale, requirements: { floor }, tolerances: {} } }];
    const served = await open(site, "/clusters/bi-prod");
    await page.clock.install();
    await page.reload();
    await picture().getByText("Can lose 2 more").waitFor();
    expect(await picture().getByLabel("Proxies").textContent()).toBe("lb haproxy on lb-1 ? agent not reporting");
    expect(await picture().getByLabel("Needs").textContent()).toContain("wh ? unknown");
    site.observe({ "bi-04": UNSEEN, "bi-05": stoppedNode("query-engine") });
    await picture().getByText("Cannot lose another").waitFor();
    await inspect();

    const lost = page.waitForEvent("requestfailed", (request) => /REFUSED/.test(request.failure()?.errorText ?? ""));
    await served[Symbol.asyncDispose]();
    await lost;
    await page.clock.fastForward(15_000);
    await seeNode(/^bi-02 Leader when last seen unknown/);
    expect(await picture().textContent()).not.toMatch(/may fail|● up/);
    expect(await overflow(page)).toBe(0);
  });

  test("shows the applied file, and marks a rehearsal even before a login", LONG, async () => {
    await open(new StopSite(), "/clusters/bi-prod", true);
    await page.getByRole("link", { name: "Cluster file" }).click();
    expect(await page.locator("pre").textContent()).toBe(FIVE_NODES);
    expect(await page.title()).toMatch(/^REHEARSAL/);
    await page.context().clearCookies();
    await page.reload();
    await page.getByText("Log in from your terminal").waitFor();
    expect(await page.getByRole("banner").textContent()).toContain("REHEARSAL");
  });
});
