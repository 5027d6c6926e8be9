/** The controller's clock decides about windows, and not about which work came later. */

import { expect, test } from "vitest";
import { openSharedSite, openSite } from "../unfinished/site.ts";

test("a resumed roll of two clusters restarts no node twice", async () => {
  const site = await openSharedSite();
  site.failTask(2);
  await site.carryOut("roll keys db --while-down change");
  await site.exits(0, "abort order.1");
  await site.pass(15_000);
  site.fleet.controller.wallOffsetMs -= 1_200_000;
  await site.carryOut("resume order.1");
  await site.carryOut("resume order.1");
  const stopped = site.ran.filter((line) => line.startsWith("stop "));
  expect([stopped.length, new Set(stopped).size]).toEqual([6, 6]);
  expect((await site.muster("resume order.1 --dry-run")).out).not.toContain("ROLL");
});

test("the status changes its advice as soon as the window has closed", async () => {
  const site = await openSite();
  const setWall = (time: string) => {
    for (const one of site.stage.controllers)
      one.wallOffsetMs = Date.parse(`2027-03-01T${time}Z`) - site.stage.clock.nowMs;
  };
  site.failTask(1);
  await site.carryOut("restart db --after change");
  await site.exits(0, "abort db");
  await site.apply(`${site.stage.scene.text}windows: { zone: UTC, open: ["Mon 03:00-04:00"] }\n`);
  await site.pass(20_000);
  setWall("03:59:59");
  expect((await site.muster("status")).out).not.toContain("--override window");
  await site.pass(2_000);
  expect((await site.muster("status")).out).toContain("--override window");
  expect((await site.muster("resume db --dry-run")).out).not.toContain("nothing to do");
});
