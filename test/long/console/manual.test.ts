/** A manual and a stepwise run in Chromium, judged by the simulator's record and by axe. */
import { expect, test } from "vitest";
import { openBrowser, whySkipped } from "../../console/support/browser.ts";
import { openConsole, operateConsole, WITHIN_MS } from "../../console/support/operate.ts";
import { rehearsed } from "../../support/rehearsed.ts";

const text = "cluster: bi\nproduct: atscale\nnodes:\n  c1: { roles: [coordinator] }\n  e1: { roles: [engine] }\n";
const OPTIONS = { timeout: 4 * WITHIN_MS, skip: whySkipped !== "" };

test(`shows each command of a manual stop, and asks before each phase of a start${whySkipped}`, OPTIONS, async () => {
  await using browser = await openBrowser();
  await using scene = await rehearsed({ text });
  const faults: string[] = [];
  const page = await openConsole(browser, scene, "ann", faults);
  const { visit, press, see, reach, start, confirm, inspect } = operateConsole(() => page, faults);
  const begin = async (verb: string, label: RegExp, flag: string) => {
    await visit(`/clusters/bi/plan/${verb}`);
    await page.getByText("Options", { exact: true }).click();
    await page.getByLabel(label).check();
    await press("Update the plan");
    await see(`${flag} --plan`);
    await start("bi", `${verb} bi`);
  };

  await begin("stop", /^\s*Manual/, "--manual");
  const turn = page.getByRole("region", { name: "Your turn" });
  for (const host of ["e1", "c1"]) {
    await turn.getByText(`Run on ${host}`).waitFor();
    await turn.getByRole("button", { name: /^Copy/ }).first().waitFor();
    expect(await turn.textContent()).toContain("atscale_stop");
    await inspect();
    await scene.byHand(host, "atscale_stop");
  }
  await reach("done");
  await see("Nobody had to overrule a check");

  await begin("start", /Step by step/, "--step");
  await reach("paused");
  for (const before of [2, 3]) {
    await scene.settled();
    await page.reload();
    await reach("paused");
    expect(await scene.begun()).toHaveLength(before);
    await confirm(/go.ahead/i);
  }
  await reach("done");
  expect([...faults, ...(await scene.stage.judge()).harm]).toEqual([]);
});
