/**
 * A stop of Ocient is aborted in Chromium after its Foundation nodes, and the page's next step brings the cluster back. Judged by the
 * simulator's record. With SCREENSHOTS=FOLDER it keeps a picture of each stage.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import type { WorldSummary } from "../../../controller/rehearsal/simulator/products/ocient/world/summary.ts";
import { openBrowser, whySkipped } from "../../console/support/browser.ts";
import { openConsole, operateConsole, WITHIN_MS } from "../../console/support/operate.ts";
import { type Rehearsed, rehearsed } from "../../support/rehearsed.ts";

const text = readFileSync(new URL("../../../docs/examples/fleet/oc.yaml", import.meta.url), "utf8");
const OPTIONS = { timeout: 4 * WITHIN_MS, skip: whySkipped !== "" };
const SOON = { timeout: WITHIN_MS / 4 };
const ADMINISTRATORS = ["oc-adm-1", "oc-adm-2", "oc-adm-3"];
const OTHERS = ["oc-f1", "oc-f2", "oc-load"];

const readWorld = ({ stage }: Rehearsed): WorldSummary =>
  JSON.parse(readFileSync(join(stage.worldDir, "state.json"), "utf8"));

const listNodes = (scene: Rehearsed, state: "ready" | "stopped"): string[] =>
  Object.entries(readWorld(scene).nodes).flatMap(([node, summary]) => (summary[state] ? node : []));

async function keepPicture(page: Page, name: string): Promise<void> {
  if (process.env.SCREENSHOTS)
    await page.screenshot({ path: `${process.env.SCREENSHOTS}/${name}.png`, fullPage: true });
}

test(`brings Ocient back from a stop that was aborted after its Foundation nodes${whySkipped}`, OPTIONS, async () => {
  await using browser = await openBrowser();
  await using scene = await rehearsed({ text, faults: ["oc-load:pipeline-runs"], speed: 20 });
  const faults: string[] = [];
  const page = await openConsole(browser, scene, "ann", faults);
  const { press, follow, see, reach, start, confirm, inspect } = operateConsole(() => page, faults);
  async function goAheadUntil(command: string): Promise<void> {
    while ((await scene.settled()).state === "paused" && !(await scene.begun()).some((one) => one.endsWith(command))) {
      // The page may still show the previous pause.
      await page.reload();
      await confirm(/go.ahead/i);
    }
  }

  // A simulated stop is over within seconds. Step by step, it waits before the administrators on any machine.
  await follow(/^oc$/);
  await follow(/^stop/i);
  await page.getByText("Options", { exact: true }).click();
  await page.getByLabel(/Step by step/).check();
  await press("Update the plan");
  await see("--step --plan");
  await keepPicture(page, "1-plan-of-stop");
  await start("oc", "Stop oc");
  await page.waitForURL("**/runs/oc.1");
  await goAheadUntil("oc-f1 kill rolehostd");
  await reach("paused");
  await expect.poll(() => listNodes(scene, "stopped"), SOON).toEqual(OTHERS);
  expect(await page.getByText("After your go-ahead").count(), "one command is shown once").toBe(1);
  await keepPicture(page, "2-foundation-stopped");

  const bob = await openConsole(browser, scene, "bob", faults);
  await bob.getByRole("link", { name: /^Choose what to do/ }).click();
  await confirm(/^Abort/, bob);
  await bob.close();
  await reach("aborted");
  expect(await page.locator(".labelled").first().textContent()).toMatch(/^Started by ann.*Aborted by bob$/);
  expect(listNodes(scene, "ready")).toEqual(ADMINISTRATORS);

  // Without Foundation nodes, the probes of the SQL nodes hang. The next step must outlast that.
  await page.getByRole("button", { name: /^oc-adm-1 unknown/ }).waitFor();
  for (let looks = 0; looks < 20; looks += 1) {
    expect((await scene.run()).next[0]).toMatchObject({ verb: "start", needs: "" });
    await scene.pass(10_000);
  }
  await keepPicture(page, "3-aborted");
  await inspect();
  const before = await scene.begun();
  const watcher = await page.context().newPage();
  await watcher.goto(new URL("/clusters/oc", page.url()).href);
  const owed = watcher.locator(".note", { hasText: "reverses these changes" });
  await expect.poll(() => owed.getByRole("link", { name: "oc.1" }).count(), SOON).toBe(2);
  await keepPicture(watcher, "3-cluster");
  await watcher.goto(page.url());
  await watcher.getByRole("link", { name: "Plan the start" }).waitFor();

  await page.bringToFront();
  await page.getByRole("list", { name: "Next steps" }).getByRole("link").first().click();
  await page.locator("form.start").waitFor();
  await keepPicture(page, "4-plan-of-start");
  await start("oc", "Start oc");
  await page.waitForURL("**/runs/oc.2");
  // The next step keeps the stop's option, so the start asks before each phase too.
  await goAheadUntil("start-pipeline orders_oc_load");
  await reach("done");
  await keepPicture(page, "5-back");

  await expect.poll(() => listNodes(scene, "ready"), SOON).toEqual([...ADMINISTRATORS, ...OTHERS]);
  expect(readWorld(scene).nodes["oc-load"]?.lat).toBe("active");
  expect(before).toEqual(expect.arrayContaining(["oc-load stop lat", expect.stringMatching(/stop-pipeline orders/)]));
  const { harm, twice, commands } = await scene.stage.judge();
  expect(commands.at(-1)).toMatchObject({ command: "start-pipeline orders_oc_load", event: "ended", exit: 0 });
  expect((await scene.begun()).filter((command) => /^oc-adm.* rolehostd/.test(command))).toEqual([]);
  expect((await scene.status()).clusters).toMatchObject([{ state: "up", debts: [] }]);
  expect([...faults, ...harm, ...twice]).toEqual([]);

  // A page that still shows the aborted run no longer offers to bring back what is up.
  await watcher.bringToFront();
  await expect.poll(() => watcher.getByRole("link", { name: "Plan the start" }).count(), SOON).toBe(0);
  await keepPicture(watcher, "6-aborted-afterwards");
});
