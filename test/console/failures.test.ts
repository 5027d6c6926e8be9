/** Each kind of request hangs, fails, or loses its answer, in Chromium. The page must say what is true of what the controller was asked. */
import type { Browser, Page, Route } from "playwright-core";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { MusterError } from "../../shared/errors.ts";
import { openBrowser, whySkipped } from "./support/browser.ts";
import { operateConsole, WITHIN_MS } from "./support/operate.ts";
import { serveConsole } from "./support/serve-console.ts";
import { RUN, StopSite } from "./support/stop-site.ts";

const PLAN = "/clusters/bi-prod/plan/stop";
const FAULTS = {
  hangs: { play: () => {}, says: "did not answer within 90 s", arrives: false },
  fails: { play: (route: Route) => route.abort(), says: "connection to the controller failed", arrives: false },
  "meets a proxy": {
    play: (route: Route) => route.fulfill({ status: 502, json: { message: "Bad Gateway" } }),
    says: "answered with HTTP 502",
    arrives: false,
  },
  "loses its answer": {
    play: async (route: Route) => {
      const response = await route.fetch({ headers: await route.request().allHeaders() });
      await route.fulfill({ response, body: (await response.text()).slice(0, 9) });
    },
    says: "The answer was cut off",
    arrives: true,
  },
};
type Fault = (typeof FAULTS)[keyof typeof FAULTS];
const EACH = Object.entries(FAULTS);

describe.skipIf(whySkipped !== "")(`the console without answers${whySkipped}`, { timeout: WITHIN_MS }, () => {
  let browser: Browser;
  let page: Page;
  const { press, see, start, visit } = operateConsole(() => page, []);
  beforeAll(async () => {
    browser = await openBrowser();
  }, WITHIN_MS);
  afterAll(() => browser?.close());

  async function serve(site = new StopSite()) {
    const served = await serveConsole(site);
    const context = await browser.newContext();
    page = await context.newPage();
    page.setDefaultTimeout(WITHIN_MS / 8);
    await page.clock.install();
    const errors: string[] = [];
    page.on("pageerror", (error) => errors.push(error.message));
    onTestFinished(async () => {
      await context.close();
      await served[Symbol.asyncDispose]();
      expect(errors).toEqual([]);
    });
    return { site, link: served.link };
  }

  /** Disturbs the requests to this path during `act`, until the page shows the fault's message. */
  async function disturb(path: RegExp, fault: Fault, act: () => Promise<unknown>, times = 1): Promise<void> {
    let count = 0;
    await page.route(
      ({ pathname }) => path.test(pathname),
      (route) => {
        count += 1;
        return fault.play(route);
      },
    );
    await act();
    for (let round = 1; fault === FAULTS.hangs && round <= times; round += 1) {
      await expect.poll(() => count, { timeout: WITHIN_MS / 8 }).toBeGreaterThanOrEqual(round);
      await page.clock.fastForward(6_000);
      await see("Still waiting for the controller's answer");
      await page.clock.fastForward(90_000);
    }
    await see(fault.says);
    await page.unrouteAll({ behavior: "ignoreErrors" });
  }

  test.for(EACH)("a login that %s is repeated, and leaves no secret in the address", async ([, fault]) => {
    const { link } = await serve();
    await disturb(/^\/v1\/session$/, fault, () => page.goto(link("/")), 2);
    expect(page.url()).not.toContain("link=");
    await page.clock.fastForward(100_000);
    await page.locator(".page-foot").waitFor();
  });

  test.for(EACH)("a read that %s is named, and repeated", async ([, fault]) => {
    const { link } = await serve();
    await disturb(/^\/v1\/products$/, fault, () => page.goto(link("/clusters/bi-prod")));
    await page.clock.fastForward(100_000);
    await page.getByRole("link", { name: /muster stop bi-prod/ }).waitFor();
    expect(await page.getByText("Missing or out of date").count()).toBe(0);
  });

  test.for(EACH)("a plan that %s says that nothing was changed", async ([, fault]) => {
    const { site, link } = await serve();
    await disturb(/\/plans$/, fault, () => page.goto(link(PLAN)));
    await see("Nothing was changed");
    await press("Plan again");
    await page.locator("form.start").waitFor();
    expect(site.started).toEqual([]);
  });

  test.for(EACH)("a start that %s keeps its form, and is only ever sent with one key", async ([, fault]) => {
    const { site, link } = await serve();
    await page.goto(link(PLAN));
    await disturb(/^\/v1\/clusters\/bi-prod\/runs$/, fault, () => start("bi-prod", "Stop"), 2);
    await see("It is not known whether it has begun");
    expect(site.started.length > 0).toBe(fault.arrives);
    await page.locator("form.start [type=submit]").click();
    await page.waitForURL(`**/runs/${RUN}`);
    expect(site.started.at(-1)?.reason).toBe("kernel update");
    expect([...new Set(site.started.map(({ key }) => key))]).toEqual([expect.stringMatching(/^\w{32}-/)]);
  });

  test("a start whose answer is lost once opens its run", async () => {
    const { site, link } = await serve();
    await page.goto(link(PLAN));
    await page.route("**/bi-prod/runs", FAULTS["loses its answer"].play, { times: 1 });
    await start("bi-prod", "Stop");
    await page.waitForURL(`**/runs/${RUN}`);
    expect(site.started.map(({ key }) => key)).toEqual([site.started[0]?.key, site.started[0]?.key]);
  });

  test.for(EACH.filter(([, { arrives }]) => !arrives))(
    "a pause that %s is not sent again by a second click",
    async ([, fault]) => {
      const { site, link } = await serve();
      site.beginStop("bi-04");
      await page.goto(link(`/runs/${RUN}`));
      await press("Pause");
      const submit = page.getByRole("dialog").locator("[type=submit]");
      await disturb(/\/pause$/, fault, () => submit.click());
      await see("It is not known whether the controller carried out the request");
      expect(await submit.isDisabled()).toBe(true);
    },
  );

  test("a pause that loses its answer shows on the page", async () => {
    const { site, link } = await serve();
    site.beginStop("bi-04");
    await page.goto(link(`/runs/${RUN}`));
    await press("Pause");
    const fault = { ...FAULTS["loses its answer"], says: "Paused for" };
    await disturb(/\/pause$/, fault, () => page.getByRole("dialog").locator("[type=submit]").click());
    expect(site.records[0]?.run.status.is).toBe("paused");
  });

  test("a stream that hangs or fails is named, and comes back", async () => {
    const { link } = await serve();
    await disturb(/^\/v1\/events$/, FAULTS.fails, () => page.goto(link("/")));
    await page.locator(".page-foot").waitFor();
    await page.route("**/v1/events*", () => {});
    await visit("/");
    await see("connecting");
    await page.clock.fastForward(12_000);
    await see("The controller has sent nothing for 10 s");
  });

  test("a changed plan says so, keeps the reason, and must be confirmed again", async () => {
    const { site, link } = await serve();
    await page.goto(link(PLAN));
    site.start = () => Promise.reject(new MusterError("plan-changed", "the plan is 2b now, not 1a"));
    await start("bi-prod", "Stop");
    await see("Nothing was started. Read the new plan");
    await expect.poll(() => page.getByLabel("to continue").inputValue()).toBe("");
    expect(await page.getByLabel(/^Reason/).inputValue()).toBe("kernel update");
  });

  test("after its session has ended, a page takes a new link and keeps what was typed", async () => {
    const { site, link } = await serve();
    await page.goto(link(PLAN));
    await page.locator("form.start").waitFor();
    await page.context().clearCookies();
    await start("bi-prod", "Stop");
    await see("Your session has ended");
    expect(site.started).toEqual([]);
    await page.goto(link(PLAN));
    await page.getByText("Your session has ended").waitFor({ state: "hidden" });
    expect(page.url()).not.toContain("link=");
    await page.locator("form.start [type=submit]").click();
    await page.waitForURL(`**/runs/${RUN}`);
    expect(site.started.map(({ reason }) => reason)).toEqual(["kernel update"]);
  });

  test("a filter keeps the focus, AtScale is offered no drain, and a broken address has a page", async () => {
    const { link } = await serve();
    await page.goto(link("/hosts"));
    await page.getByRole("link", { name: "Patch bi-01" }).waitFor();
    await expect.poll(() => page.getByRole("link", { name: /^Drain/ }).count()).toBe(0);
    await page.getByLabel("Product").fill("atscale");
    await page.keyboard.press("Enter");
    await page.waitForURL("**/hosts?product=atscale");
    expect(await page.locator(":focus").getAttribute("id")).toBe("filter-product");
    await visit("/runs/%E0");
    await page.getByRole("alert").waitFor();
  });
});
