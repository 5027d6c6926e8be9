/** Power and the UPS in Chromium, with a real controller, agents and upsd. Judged by the simulator's record, and by axe. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { openBrowser, whySkipped } from "../../console/support/browser.ts";
import { openConsole, operateConsole, WITHIN_MS } from "../../console/support/operate.ts";
import { prepareNut } from "../../support/nut.ts";
import { rehearsed } from "../../support/rehearsed.ts";

const ETCD = readFileSync(new URL("../../../docs/examples/etcd-lab.yaml", import.meta.url), "utf8");
const OPTIONS = { timeout: 4 * WITHIN_MS, skip: whySkipped !== "" };

test(`powers the site off with an approval, cuts a hanging host, and powers it on${whySkipped}`, OPTIONS, async () => {
  await using browser = await openBrowser();
  await using scene = await rehearsed({
    text: `${ETCD}approval: [stop]\n`,
    faults: ["etcd-2:shutdown-hangs"],
    speed: 10,
  });
  const faults: string[] = [];
  const page = await openConsole(browser, scene, "ann", faults);
  const { visit, press, follow, see, reach, start, confirm, inspect } = operateConsole(() => page, faults);

  await follow("Power");
  await see("No UPS is configured");
  await follow(/^Power off/);
  await page.getByRole("group", { name: "Keep these hosts on" }).getByLabel("etcd-3").check();
  await press("Update the plan");
  await see("muster stop --all --keep-on etcd-3 --power-off --plan");
  await inspect();
  await start("power off etcd-lab", "Ask for approval");
  await see("Withdraw");
  const bob = await openConsole(browser, scene, "bob", faults);
  await bob.getByRole("link", { name: /^Review the request/ }).click();
  await bob.getByText(/Asked for: .*--power-off/).waitFor();
  await confirm(/^Approve/, bob);
  await bob.close();

  await reach("paused");
  await inspect();
  await confirm(/^Retry the power-off of etcd-2/);
  await reach("done");
  await see("2 off, 1 on");
  await see("off by force");

  await visit("/clusters/etcd-lab/plan/start");
  await page.getByText("Options", { exact: true }).click();
  await page.getByLabel("First power the hosts on").check();
  await press("Update the plan");
  await see("--power-on --plan");
  await start("etcd-lab", "Power on and start");
  await reach("done");
  await see("them: 3 on");
  expect((await scene.status()).clusters).toMatchObject([{ state: "up" }]);
  expect([...faults, ...(await scene.stage.judge()).harm]).toEqual([]);
});

test(
  `stops by a deadline, shows whether the battery covers the stop, arms and disarms${whySkipped}`,
  OPTIONS,
  async () => {
    const nut = await prepareNut();
    nut.startDriver();
    nut.startUpsd();
    await using browser = await openBrowser();
    await using scene = await rehearsed({ text: ETCD, speed: 10, settings: { ups: nut.settings } });
    const faults: string[] = [];
    const page = await openConsole(browser, scene, "ann", faults);
    const { visit, press, follow, see, reach, start, confirm, inspect } = operateConsole(() => page, faults);

    await see("Unknown whether the battery covers the stop");
    await visit("/clusters/etcd-lab/plan/stop?minutes=soon");
    await see("withinSeconds");
    expect(await page.locator("form.start").count(), "a mistyped deadline is not dropped").toBe(0);
    await page.getByText("Options", { exact: true }).click();
    await page.getByLabel("Deadline").fill("30 min");
    await press("Update the plan");
    await see("UNKNOWN whether it fits in 30 min");
    await see("--within 30m --plan");
    await inspect();
    await start("etcd-lab", "Stop etcd-lab");
    await reach("done");
    await see(/deadline \d\d:\d\d/);
    await scene.begin("start");
    await scene.settled();

    await visit("/");
    await see("The battery covers the stop");
    await follow("UPS");
    await confirm(/^Arm/);
    await see("Armed by");
    await inspect();
    nut.setUps("OB", 100, 30);
    await visit("/");
    await see(/Stopped: etcd-lab/);
    await inspect();
    await follow("See the UPS");
    await see("To start again");
    await inspect();
    await confirm(/^Disarm/);
    await see("left for a person to start: etcd-lab");
    expect(await scene.status()).toMatchObject({ ups: { armed: false, who: "ann", reason: "as agreed" } });

    // Everybody is an admin in a rehearsal, so the session's answer is replaced.
    const json = { name: "ann", controller: "ctl", leads: true, leader: "", role: "operator", clusters: [] };
    await page.route("**/v1/session", (route) => route.fulfill({ json }));
    await visit("/power");
    expect(await page.getByRole("button", { name: /^Arm/ }).isDisabled()).toBe(true);
    expect([...faults, ...(await scene.stage.judge()).harm]).toEqual([]);
  },
);
