import { expect, test } from "vitest";
import { findPendingWork } from "../../../../controller/store/jobs/pending-work.ts";
import { PATCH_FAILS, PATCHED, PatchSite, REBOOTING, UP_TO_DATE } from "../../../console/support/patch-site.ts";

test.each([
  ["was not asked", [], undefined, undefined],
  ["has nothing to do", UP_TO_DATE, "no", "no"],
  ["has answered yes twice", [0, 0], "yes", "yes"],
  ["could not tell", [2], "unknown", undefined],
  ["was patched and not asked again", [0, 1, 0, 0], "no", "unknown"],
  ["was patched and asks for a reboot", [0, 1, 0, 0, 0], "no", "yes"],
  ["is rebooting", REBOOTING, "no", "unknown"],
  ["was patched and rebooted", PATCHED, "no", "no"],
  ["failed its patch", PATCH_FAILS, "unknown", "unknown"],
])("updates and reboot of a host that %s", (_, exits, updates, reboot) => {
  const site = new PatchSite(3).beginPatch().advance("db-1", ...exits);
  const pending = findPendingWork(site.jobs.all()).get("db-1");
  expect([pending?.updates?.answer, pending?.reboot?.answer]).toEqual([updates, reboot]);
});
