/** A canary whose task fails, its undo, and a roll by group, in Chromium. With SCREENSHOTS=FOLDER it keeps a picture of each page. */
import { expect, onTestFinished, test } from "vitest";
import { openBrowser, whySkipped } from "../../console/support/browser.ts";
import { openConsole, operateConsole, WITHIN_MS } from "../../console/support/operate.ts";
import { WH_PROD } from "../../scenarios/singlestore-clusters.ts";
import { rehearsed } from "../../support/rehearsed.ts";

test.skipIf(whySkipped !== "")(
  "a task is planned, fails and is undone, and all choices fit the first screen",
  { timeout: 6 * WITHIN_MS },
  async () => {
    const browser = await openBrowser();
    onTestFinished(() => browser.close());
    await using scene = await rehearsed({ text: WH_PROD, faults: ["*:task-fails"], tasks: ["move-data"], speed: 40 });
    const faults: string[] = [];
    const page = await openConsole(browser, scene, "ann", faults);
    const { visit, see, reach, inspect, start } = operateConsole(() => page, faults);
    const review = async (name: string, last?: string) => {
      await page.setViewportSize({ width: 1366, height: 768 });
      if (process.env.SCREENSHOTS)
        await page.screenshot({ path: `${process.env.SCREENSHOTS}/${name}.png`, fullPage: true });
      const box = last ? await page.locator(last).last().boundingBox() : { y: 0, height: 0 };
      expect.soft(Number(box?.y) + Number(box?.height), name).toBeLessThanOrEqual(768);
      await inspect();
    };

    await visit("/clusters/wh-prod/plan/restart?canary=true");
    await page.getByLabel("Task while a node is down").fill("move-data");
    await page.getByRole("button", { name: "Update the plan" }).click();
    await see("The task move-data runs");
    expect(await page.locator("h2 .verb").allTextContents()).toEqual(["canary", "stop", "start"]);
    await start("wh-prod", "");
    await reach("paused");
    await review("canary-pause", ".choices > li");
    expect(await page.locator("h3 .verb").allTextContents()).toEqual(["canary", "stop", "start"]);
    expect(await page.locator(".risk").allTextContents()).toEqual(
      expect.arrayContaining(["repeats a command", "▲ a downgrade can lose data"]),
    );

    await page.getByRole("button", { name: /undo move-data/ }).click();
    await page.getByRole("button", { name: "Show the plan of the undo" }).click();
    await see("The undo of move-data runs");
    await start("wh-prod", "");
    await reach("done");
    await see("undone on leaf-1");
    await page.getByText("Timeline", { exact: true }).click();
    await see("Whole run");
    await review("undone");

    await visit("/clusters/wh-prod/plan/roll?by-group=true&soak=2h");
    await start("wh-prod", "");
    await page.getByRole("button", { name: "End the soak now" }).waitFor();
    await see("risks an outage");
    await review("by-group", "table.turns tbody:nth-of-type(2)");
    expect(faults).toEqual([]);
  },
);
