/** Each button that changes something meets each fault, in Chromium. The page must say what is true of what the controller was asked. */
import type { Browser, Page, Route } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { FakeOffice } from "../controller/api/fake-orchestrator.ts";
import { openBrowser, whySkipped } from "./support/browser.ts";
import { EACH_FAULT, FAULTS, openDisturbed, SOON } from "./support/disturb.ts";
import { WITHIN_MS } from "./support/operate.ts";
import { PATCH_FAILS, PatchSite } from "./support/patch-site.ts";
import { APPROVAL, recordRequests } from "./support/steered-site.ts";
import { RUN, StopSite } from "./support/stop-site.ts";

const UNKNOWN = "It is not known whether the controller carried out the request";

function buildRun(isPaused: boolean): StopSite {
  const site = new StopSite();
  site.beginStop("bi-04");
  if (isPaused) site.failStop("bi-04");
  return site;
}

const buildPausedJob = (): PatchSite =>
  new PatchSite(3)
    .beginPatch()
    .advance("db-1", ...PATCH_FAILS)
    .pause();

const PLACES = {
  run: [`/runs/${RUN}`, () => buildRun(false)],
  "paused run": [`/runs/${RUN}`, () => buildRun(true)],
  job: ["/runs/order.1", () => new PatchSite(3).beginPatch()],
  "paused job": ["/runs/order.1", buildPausedJob],
  approval: [`/approvals/${APPROVAL}`, () => new PatchSite(3)],
  UPS: ["/power", () => new PatchSite(3)],
} as const satisfies Record<string, readonly [string, () => FakeOffice]>;

/** What the controller is asked, where, and the command on the button. */
const CHANGES: readonly (readonly [asks: string, place: keyof typeof PLACES, command: string])[] = [
  ["pause", "run", "muster pause"],
  ["abort", "run", "muster abort"],
  ["resume", "paused run", "muster resume"],
  ["retry", "paused run", "muster retry"],
  ["skip", "paused run", "muster skip"],
  ["pause", "job", "muster pause"],
  ["abort", "job", "muster abort"],
  ["resume", "paused job", "offered resume"],
  ["retry", "paused job", "offered retry"],
  ["skip", "paused job", "muster skip"],
  ["hard-off", "paused job", "offered hard-off"],
  ["host-dead", "paused job", "offered host-dead"],
  ["approve", "approval", "muster approve"],
  ["decline", "approval", "muster decline"],
  ["arm", "UPS", "muster ups arm"],
  ["disarm", "UPS", "muster ups disarm"],
];

/** Adds a choice to the job's pause, for those that only a whole system brings about. */
async function offerChoice(page: Page, asks: string): Promise<void> {
  await page.context().route("**/v1/orders/order.1", async (route) => {
    const json = await (await route.fetch({ headers: await route.request().allHeaders() })).json();
    json.pause.choices.push({ ...json.pause.choices[0], asks, command: `offered ${asks}`, node: "db-1", host: "db-1" });
    await route.fulfill({ json });
  });
}

describe.skipIf(whySkipped !== "")(`the console's buttons without answers${whySkipped}`, { timeout: WITHIN_MS }, () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await openBrowser();
  }, WITHIN_MS);
  afterAll(() => browser?.close());

  test.for(CHANGES)("%s (%s) says that its outcome is unknown, and is sent once", async ([asks, place, command]) => {
    const [path, build] = PLACES[place];
    const site = build();
    const asked = recordRequests(site, asks === "disarm");
    const { page, link, press, disturb } = await openDisturbed(browser, site);
    if (command.startsWith("offered")) await offerChoice(page, asks);
    await page.goto(link(path));
    const dialog = page.getByRole("dialog");
    const submit = dialog.locator("[type=submit]");
    for (const [name, fault] of EACH_FAULT) {
      await press(command);
      const fields = await dialog.getByRole("textbox").all();
      for (const field of fields) await field.fill("as agreed");
      expect(await disturb({ request: /^POST /, fault, within: dialog }, () => submit.click()), name).toBe(1);
      expect(await dialog.getByRole("alert").textContent(), name).toContain(UNKNOWN);
      expect(await submit.isDisabled(), name).toBe(true);
      for (const field of fields) expect(await field.inputValue(), name).toBe("as agreed");
      expect(asked.splice(0), name).toEqual(fault.arrives ? [asks] : []);
      await press("Back");
    }
  });

  test("the question for an undo's plan says that nothing was changed, and can be repeated", async () => {
    const { page, link, press, disturb } = await openDisturbed(browser, buildPausedJob());
    await offerChoice(page, "undo");
    await page.goto(link("/runs/order.1"));
    await press("offered undo");
    const dialog = page.getByRole("dialog");
    for (const [name, fault] of EACH_FAULT) {
      await disturb({ request: /\/undo$/, fault, within: dialog }, () => press("Show the plan of the undo"));
      expect(await dialog.getByRole("alert").textContent(), name).toContain("Nothing was changed. Try again.");
    }
  });

  test("a pause that loses its answer shows on the page", async () => {
    const site = buildRun(false);
    const { page, link, press, disturb } = await openDisturbed(browser, site);
    await page.goto(link(`/runs/${RUN}`));
    await press("Pause");
    const fault = { ...FAULTS["loses its answer"], says: "Paused for" };
    await disturb({ request: /\/pause$/, fault }, () => page.getByRole("dialog").locator("[type=submit]").click());
    expect(site.records[0]?.run.status.is).toBe("paused");
  });

  test.for(["the person closes it", "the run pauses"])(
    "an abort that fails after its dialog is gone, because %s, is reported and keeps its reason",
    async (why) => {
      const site = buildRun(false);
      const { page, link, press } = await openDisturbed(browser, site);
      const held: Route[] = [];
      await page.route("**/abort", (route) => void held.push(route));
      await page.goto(link(`/runs/${RUN}`));
      await press("muster abort");
      const dialog = page.getByRole("dialog");
      await dialog.getByRole("textbox").fill("wrong night");
      await page.keyboard.press("Enter");
      await expect.poll(() => held.length, SOON).toBe(1);
      if (why === "the run pauses") site.failStop("bi-04");
      else await press("Back");
      await dialog.waitFor({ state: "hidden" });
      await held[0]?.abort();
      const note = page.getByRole("alert").filter({ hasText: `muster abort ${RUN}` });
      expect(await note.textContent()).toContain(UNKNOWN);
      await press("Dismiss");
      await note.waitFor({ state: "hidden" });
      await press("muster abort");
      expect(await dialog.getByRole("textbox").inputValue()).toBe("wrong night");
    },
  );

  test("a dialog says what to do once the session has ended, and the page says it only once", async () => {
    const site = new PatchSite(3).beginPatch();
    const asked = recordRequests(site);
    const { page, link, press, see } = await openDisturbed(browser, site);
    await page.goto(link("/runs/order.1"));
    await press("muster pause");
    await page.context().clearCookies();
    await see("Your session has ended");
    expect(await page.getByRole("alert").count()).toBe(1);
    await page.getByRole("dialog").locator("[type=submit]").click();
    expect(await page.getByRole("dialog").getByRole("alert").textContent()).toContain("Log in again in a new tab");
    expect(asked).toEqual([]);
  });
});
