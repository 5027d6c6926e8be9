/** Hosts, windows and orders in Chromium, with a real controller and agents. Judged by the simulator's record, and by axe. */
import { readFileSync } from "node:fs";
import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { openBrowser, whySkipped } from "../../console/support/browser.ts";
import { openConsole, operateConsole, WITHIN_MS } from "../../console/support/operate.ts";
import { PAIR } from "../../scenarios/atscale-clusters.ts";
import { type Rehearsed, rehearsed } from "../../support/rehearsed.ts";

const ETCD = readFileSync(new URL("../../../docs/examples/etcd-lab.yaml", import.meta.url), "utf8");

describe.skipIf(whySkipped !== "")(`a patch night in the console${whySkipped}`, { timeout: 4 * WITHIN_MS }, () => {
  let scene: Rehearsed;
  let browser: Browser;
  let page: Page;
  const faults: string[] = [];

  beforeAll(async () => {
    browser = await openBrowser();
    scene = await rehearsed({ text: ETCD, beside: [PAIR], faults: ["etcd-2:patch-fails"], speed: 10 });
    page = await logIn("ann");
  }, 4 * WITHIN_MS);
  afterEach(async () => expect([...faults.splice(0), ...(await scene.stage.judge()).harm]).toEqual([]));
  afterAll(async () => {
    await browser?.close();
    await scene?.[Symbol.asyncDispose]();
  });

  test("checks hosts, drains one, refuses a second, and returns the first", async () => {
    await visit("/hosts");
    await page.getByRole("checkbox", { name: "etcd-2" }).check();
    await press("OK to stop?");
    await see("Yes: etcd-2 can go down.");
    await page.getByRole("checkbox", { name: "etcd-3" }).check();
    expect(await page.getByText("Yes:").count(), "the answer was about other hosts").toBe(0);
    await press("OK to stop?");
    await see("No: etcd-2, etcd-3 cannot go down together.");
    await inspect();

    await follow("Drain etcd-2");
    await page.getByText("Options", { exact: true }).click();
    await page.getByLabel("Job name").fill("disks");
    await page.getByLabel("to continue").fill("etcd-2");
    expect(await page.getByRole("button", { name: /^Drain etcd-2/ }).isDisabled(), "the job is not planned yet").toBe(
      true,
    );
    await press("Update the plan");
    await see(/--job disks --plan/);
    await start("etcd-2", "Drain etcd-2");
    await reach("done");
    expect(await scene.begun()).toEqual([expect.stringMatching(/^etcd-2 .*stop/)]);

    await visit("/hosts");
    await follow("Drain etcd-3");
    await see("Muster refuses this plan");
    await visit("/");
    await see("Drained hosts");
    await inspect();
    await follow("Return etcd-2");
    await start("etcd-2", "Return etcd-2");
    await reach("done");
    expect((await scene.status()).drained).toEqual([]);
  });

  test("waits for a window, pauses, resumes and aborts there, and overrides it only with a reason", async () => {
    const day = new Date(Date.now() + 3 * 86_400_000).toUTCString().slice(0, 3);
    await apply(`windows: { zone: Europe/Berlin, open: ["${day} 22:00 for 6h"] }`);
    const before = await scene.begun();
    await visit("/clusters/etcd-lab");
    await see(new RegExp(`Next maintenance window: ${day}.* 22:00 CES?T`));
    await follow(/^roll/i);
    await see("Muster refuses this plan");
    await inspect();
    await press("Wait for the window");
    await start("etcd-lab", "Roll etcd-lab");
    await see("waiting for a window or turn");
    await inspect();
    await visit("/");
    await follow(/^roll order/);
    await confirm(/^Pause/);
    await confirm(/^Resume/);
    await reach("running");
    await confirm(/^Abort/);
    await reach("aborted");
    expect(await scene.begun()).toEqual(before);

    await visit("/clusters/etcd-lab/plan/roll?node=etcd-3");
    await press("Override this rule");
    await page
      .getByLabel(/^Reason/)
      .and(page.locator(":invalid"))
      .waitFor();
    await start("etcd-lab", "Roll etcd-lab");
    await reach("done");
    await page.getByText("Log", { exact: true }).click();
    await page.getByLabel("Search the log").fill("overrode window");
    await see("1 matching entry.");
  });

  test("patches once a second person approves, and goes on without a host whose patch fails", async () => {
    await apply("approval: [stop]");
    await visit("/clusters/etcd-lab");
    await follow(/^patch/i);
    await page.getByRole("combobox", { name: "Reboot" }).selectOption("always");
    await press("Update the plan");
    await see(/--reboot always --plan/);
    await inspect();
    await start("etcd-lab", "Ask for approval");
    await see("Withdraw");
    const bob = await logIn("bob");
    await bob.getByRole("link", { name: /^Review the request/ }).click();
    await bob.getByText(/Asked for: .*--reboot always/).waitFor();
    await confirm(/^Approve/, bob);
    await bob.close();

    await reach("paused");
    await inspect();
    await confirm(/without etcd-2/);
    await page.locator(".about", { hasText: "took" }).waitFor();
    await inspect();
    const rebooted = page.locator(".stages tbody", { has: page.locator("[data-heading=Reboot] .stage.good") });
    expect((await rebooted.locator("th").allTextContents()).sort()).toEqual(["etcd-1 ✔ patched", "etcd-3 ✔ patched"]);
    expect((await scene.status()).drained).toEqual([]);
  });

  test("offers an outage for a product that cannot roll", async () => {
    await visit("/clusters/bi-pair/plan/patch");
    await press("Plan with an outage of bi-pair");
    await see("Type bi-pair to continue");
    await see("OUTAGE: this patch will stop bi-pair");
  });

  // Everybody is an admin in a rehearsal, so the session's answer is replaced. test/controller/api tests the refusals.
  test.each([
    { role: "viewer", clusters: [] },
    { role: "approver", clusters: [] },
    { role: "operator", clusters: ["bi-pair"] },
  ])("offers no start to the role $role for $clusters", async (rights) => {
    const json = { name: "ann", controller: "ctl", leads: true, leader: "", ...rights };
    await page.route("**/v1/session", (route) => route.fulfill({ json }), { times: 1 });
    await visit("/plan/drain?host=etcd-3");
    await see("you need the operator role for etcd-lab");
    expect(await page.locator("form.start").count()).toBe(0);
  });

  test("plans by itself once a standby has taken over", async () => {
    const json = { name: "ann", controller: "ctl", leads: false, leader: "", role: "admin", clusters: [] };
    const problem = { status: 421, title: "Another controller leads", detail: "", code: "not-leader", remedy: "" };
    await page.route("**/v1/session", (route) => route.fulfill({ json }), { times: 2 });
    await page.route("**/plans", (route) => route.fulfill({ status: 421, json: problem }), { times: 1 });
    await visit("/clusters/bi-pair/plan/stop");
    await see("Type bi-pair to continue");
  });

  test("stops several clusters, and links the order and its runs to each other", async () => {
    await apply("");
    await visit("/");
    await page.getByText("Several clusters at once").click();
    await page.getByLabel("All clusters").check();
    await follow(/^stop/i);
    await start("stop 2 clusters", "Stop 2 clusters");
    await reach("done");
    await inspect();
    await follow(/^stop bi-pair/);
    await follow(/^order\./);
    await see("2 of 2 steps");
    await visit("/history?show=jobs");
    await see(/^stop order\./);
  });

  const { visit, press, follow, see, reach, start, confirm, inspect } = operateConsole(() => page, faults);
  const logIn = (who: string) => openConsole(browser, scene, who, faults);
  const apply = (keys: string) => scene.call("apply", { file: "etcd.yaml", text: `${ETCD}${keys}\n`, who: "ann" });
});
