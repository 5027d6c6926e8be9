/** A stop with a deadline has left a task running. Nothing runs beside it on its host, whichever way a person goes on. */

import { expect, test } from "vitest";
import { openSite } from "./site.ts";

const PATCH = "patch db --reboot never --while-down change";
const OUTAGE = `${PATCH} --outage db`;
const RESUME = "resume db --yes --detach";

async function leaveTaskRunning(jobId: string) {
  const site = await openSite();
  const task = Promise.withResolvers();
  site.tasks.perform = () => (site.tasks.begun.length === 1 ? task.promise : 0);
  await site.begin(jobId);
  await site.until(() => site.tasks.begun.length === 1);
  await site.muster("stop db --within 2m --yes");
  expect(site.listRunning()).toEqual([]);
  return { ...site, task };
}

test.for([
  [PATCH, ["resume order.1"]],
  [PATCH, ["abort order.1", RESUME]],
  [OUTAGE, ["resume order.1"]],
  [OUTAGE, ["abort order.1", RESUME]],
  ["roll db --while-down change", [RESUME]],
  ["restart db --while-down change", [RESUME]],
  ["roll db --after change", [RESUME, RESUME]],
  ["restart db --after change", [RESUME]],
  ["patch db --reboot never --after change", ["resume order.1"]],
  ["patch db --reboot never --outage db --after change", ["resume order.1"]],
  ["patch db --reboot never --before change", ["resume order.1"]],
  ["patch db --reboot never --outage db --before change", ["resume order.1"]],
] as const)("%s, then %j", async ([job, lines]) => {
  const site = await leaveTaskRunning(job);
  const listChanges = () => site.commands().filter((line) => /task|patch/.test(line));
  const before = listChanges();
  for (const line of lines) {
    await site.muster(line);
    await site.pass(90_000);
  }
  expect(listChanges()).toEqual(before);
});

test("the drain of its host is refused until it has ended, although the node is stopped", async () => {
  const site = await leaveTaskRunning("roll db --while-down change");
  expect(await site.exits(3, "host drain b --yes")).toContain("host-busy");
  site.task.resolve(0);
  await site.pass(10_000);
  await site.exits(0, "host drain b --yes");
});

test("the patch goes on once it has ended, and does not repeat it", async () => {
  const site = await leaveTaskRunning(PATCH);
  await site.exits(0, "resume order.1");
  await site.until(() => site.office().jobs.find("order.1")?.status.is === "paused");
  site.task.resolve(0);
  await site.pass(10_000);
  await site.exits(0, "resume order.1");
  await site.until(() => site.commands().includes("host patch"));
  expect(site.tasks.begun).toHaveLength(1);
});
