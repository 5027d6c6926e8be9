/** Makes requests of the console hang, fail, or lose their answers, in a page whose clock the test can move. */
import type { Browser, Locator, Page, Route } from "playwright-core";
import { expect, onTestFinished } from "vitest";
import type { OrchestratorApi } from "../../../controller/api/orchestrator-api.ts";
import { operateConsole, WITHIN_MS } from "./operate.ts";
import { type ServedConsole, serveConsole } from "./serve-console.ts";

export interface Fault {
  readonly play: (route: Route) => unknown;
  /** What the page must say of it. */
  readonly says: string;
  /** Whether the request reaches the controller. */
  readonly arrives: boolean;
}

export const FAULTS = {
  hangs: { play: () => {}, says: "did not answer within 90 s", arrives: false },
  fails: { play: (route) => route.abort(), says: "connection to the controller failed", arrives: false },
  "meets a proxy": {
    play: (route) => route.fulfill({ status: 502, json: { message: "Bad Gateway" } }),
    says: "answered with HTTP 502",
    arrives: false,
  },
  "loses its answer": {
    play: async (route) => {
      const response = await route.fetch({ headers: await route.request().allHeaders() });
      await route.fulfill({ response, body: (await response.text()).slice(0, 1) });
    },
    says: "The answer was cut off",
    arrives: true,
  },
} as const satisfies Record<string, Fault>;
export const EACH_FAULT: [string, Fault][] = Object.entries(FAULTS);

export const SOON = { timeout: WITHIN_MS / 8 };

interface Disturbance {
  /** The method and the path, such as "POST /v1/orders". */
  readonly request: RegExp;
  readonly fault: Fault;
  /** How many requests in a row hang before the page gives up. */
  readonly times?: number;
  /** Where the message must stand. */
  readonly within?: Locator;
}

export interface DisturbedConsole extends ReturnType<typeof operateConsole>, Pick<ServedConsole, "link"> {
  readonly page: Page;
  /** Disturbs the requests during `act`, until the page shows the fault's message. Returns how many were sent. */
  disturb(disturbance: Disturbance, act: () => Promise<unknown>): Promise<number>;
}

export async function openDisturbed(browser: Browser, site: OrchestratorApi): Promise<DisturbedConsole> {
  const served = await serveConsole(site);
  const context = await browser.newContext();
  const page = await context.newPage();
  page.setDefaultTimeout(SOON.timeout);
  await page.clock.install();
  const errors: string[] = [];
  page.on("pageerror", (error) => errors.push(error.message));
  onTestFinished(async () => {
    await context.unrouteAll({ behavior: "ignoreErrors" });
    await page.unrouteAll({ behavior: "ignoreErrors" });
    await context.close();
    await served[Symbol.asyncDispose]();
    expect(errors).toEqual([]);
  });
  const operated = operateConsole(() => page, errors);
  const disturb: DisturbedConsole["disturb"] = async ({ request, fault, times = 1, within }, act) => {
    let count = 0;
    // Removing the route would let a request that is on its way pass the routes of the context.
    let isOver = false;
    const hanging: Route[] = [];
    await page.route("**/v1/**", (route) => {
      if (isOver || !request.test(`${route.request().method()} ${new URL(route.request().url()).pathname}`))
        return route.fallback();
      count += 1;
      if (fault === FAULTS.hangs) hanging.push(route);
      return fault.play(route);
    });
    await act();
    for (let round = 1; fault === FAULTS.hangs && round <= times; round += 1) {
      await expect.poll(() => count, SOON).toBeGreaterThanOrEqual(round);
      await page.clock.fastForward(6_000);
      await operated.see("Still waiting for the controller's answer");
      await page.clock.fastForward(90_000);
    }
    await (within ?? page).getByText(fault.says).first().waitFor();
    isOver = true;
    // The page has given up some of them already.
    await Promise.allSettled(hanging.map((route) => route.fallback()));
    return count;
  };
  return { ...operated, page, link: served.link, disturb };
}

/** Gives every plan these fields. */
export async function amendPlans(page: Page, fields: object): Promise<void> {
  await page.context().route(/\/plans$/, async (route) => {
    const response = await route.fetch({ headers: await route.request().allHeaders() });
    await route.fulfill({ json: { ...(await response.json()), ...fields } });
  });
}
