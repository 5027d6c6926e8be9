/** People log in at two real providers, in Chromium and on the command line, and a real controller restarts a real agent's node. */
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { barriers, openBrowser, whySkipped } from "../../console/support/browser.ts";
import { operateConsole } from "../../console/support/operate.ts";
import { runMuster, signOn } from "../../security/command-line.ts";
import { PATIENTLY, TestFleet } from "../../security/fleet.ts";
import { hasGlewlwyd, PASSWORD, startGlewlwyd } from "../../support/sign-on/glewlwyd.ts";
import { startNpmProvider } from "../../support/sign-on/npm-provider.ts";

interface LoginProvider {
  readonly config: object;
  setGroups(user: string, groups: string[]): unknown;
  /** Does on the provider's pages what this person would. */
  signIn(page: Page, user: string, isDevice: boolean): Promise<void>;
}

async function openNpmProvider(redirectUris: string[]): Promise<LoginProvider> {
  const accounts: Record<string, object> = {};
  const provider = await startNpmProvider(redirectUris, accounts);
  onTestFinished(() => provider[Symbol.dispose]());
  return {
    config: provider.config,
    setGroups: (user, groups) => Object.assign(accounts, { [user]: { email: `${user}@example.com`, groups } }),
    async signIn(page, user, isDevice) {
      if (isDevice) await page.getByRole("button", { name: "Continue" }).click();
      await page.getByLabel("User").fill(user);
      await page.getByRole("button", { name: "Sign in" }).click();
    },
  };
}

async function openGlewlwyd(redirectUris: string[]): Promise<LoginProvider> {
  return {
    ...(await startGlewlwyd(redirectUris)),
    async signIn(page, user) {
      await page.getByPlaceholder("Your username").fill(user);
      await page.getByPlaceholder("Your password").fill(PASSWORD);
      await page.getByRole("button", { name: "OK" }).click();
      await page.getByRole("button", { name: "Continue" }).click();
    },
  };
}

const PROVIDERS = { "oidc-provider": openNpmProvider, Glewlwyd: openGlewlwyd };
const GROUPS = { dba: { role: "operator", clusters: ["shop"] }, leads: { role: "approver" } };

describe.skipIf(whySkipped !== "")(`single sign-on${whySkipped}`, () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await openBrowser();
  });
  afterAll(() => browser?.close());

  async function openPage(url: string): Promise<Page> {
    const context = await browser.newContext({ ignoreHTTPSErrors: true, locale: "en" });
    // A provider's pages ask for fonts on the web.
    await context.route(
      ({ hostname }) => !["localhost", "127.0.0.1"].includes(hostname),
      (route) => route.abort(),
    );
    const page = await context.newPage();
    page.setDefaultTimeout(PATIENTLY.timeout / 3);
    await page.goto(url);
    return page;
  }

  test.for(Object.entries(PROVIDERS))(
    "%s: a restart that a second person approves, and no access after leaving the group",
    { timeout: 600_000 },
    async ([name, open], { skip }) => {
      if (name === "Glewlwyd" && !hasGlewlwyd) skip("npm run long could not fetch Glewlwyd");
      const fleet = await TestFleet.create(["h1"]);
      onTestFinished(() => fleet.remove());
      const provider = await open([`${fleet.urlOf()}/login`]);
      await provider.setGroups("ann", ["dba"]);
      await provider.setGroups("bob", ["leads", "choir"]);
      await fleet.startNats();
      await Promise.all([
        fleet.startController("c1", { config: { oidc: { ...provider.config, groups: GROUPS } } }),
        fleet.startAgent("h1"),
      ]);
      await fleet.changeCluster({ approval: true });
      await expect
        .poll(
          async () => (await fleet.root().call("MakePlan", { cluster: "shop", verb: "restart" })).refused,
          PATIENTLY,
        )
        .toEqual([]);
      const faults: string[] = [];
      async function logIn(user: string, path: string) {
        const page = await openPage(fleet.urlOf() + path);
        const operated = operateConsole(() => page, faults);
        await operated.see(/^Log in at /);
        faults.push(...(await barriers(page)));
        await operated.press("Log in at");
        await provider.signIn(page, user, false);
        return { page, ...operated };
      }
      const logInAtTerminal = (user: string, exit = 0) =>
        signOn(fleet, user, async (url) => provider.signIn(await openPage(url), user, true), exit);

      const ann = await logIn("ann", "/clusters/shop/plan/restart");
      await ann.start("shop", "Ask for approval");
      await ann.see("somebody else must approve it");
      await ann.inspect();
      const bob = await logIn("bob", "/approvals/shop");
      await bob.confirm(/^Approve/);
      await ann.reach("done");
      await bob.press("Log out");
      await bob.see(/^Log in at /);

      expect(await logInAtTerminal("ann")).toContain("You are ann@example.com");
      await logInAtTerminal("bob");
      await runMuster(fleet, "restart shop --yes --detach", { user: "ann", exit: 130 });
      expect(await runMuster(fleet, "approve shop --yes", { user: "ann", exit: 3 })).toContain(
        "somebody else must approve",
      );
      await runMuster(fleet, "approve shop --yes", { user: "bob" });
      await runMuster(fleet, "watch shop", { user: "ann" });
      for (const run of ["shop.1", "shop.2"])
        expect(await runMuster(fleet, `log ${run}`)).toMatch(/ann@example\.com.*bob@example\.com approved/s);

      await provider.setGroups("ann", ["choir"]);
      await (await logIn("ann", "/")).see("is in none of the groups");
      await ann.page.reload();
      await ann.see(/^Log in at /);
      expect(await runMuster(fleet, "status", { user: "ann", exit: 3 })).toContain("is no longer logged in");
      expect(await logInAtTerminal("ann", 3)).toContain("is in none of the groups");
      expect(faults).toEqual([]);
    },
  );
});
