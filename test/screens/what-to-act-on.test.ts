/** A screen gives one answer, once, and its advice does what the person has asked for. */
import { expect, test } from "vitest";
import { renderExplain } from "../../controller/cli/output/run/render-explain.ts";
import { renderRunLine } from "../../controller/cli/output/run/run-line.ts";
import type { Run } from "../../shared/wire/generated/muster/controller/v1/Run.ts";
import { pausedRun } from "../controller/cli/support/messages.ts";
import { openSite } from "../scenarios/unfinished/site.ts";

const countOf = (screen: string, text: string) => screen.split(text).length - 1;

test("a word of another tool leads to the command or guide for that job", async () => {
  const site = await openSite();
  expect(await site.exits(2, "upgrade db")).toMatch(/guides\/upgrade/);
  expect(await site.exits(2, "undo db")).toContain("abort RUN --undo");
});

test("a patch that cannot spare a host is advised an outage, and no restart", async () => {
  const site = await openSite({ product: "singlestore" });
  await site.apply(site.stage.scene.text.replace(/^ *c1:.*\n/m, ""));
  const screen = await site.exits(3, "plan patch db");
  expect(screen).toContain("If an outage is acceptable, add --outage db");
  expect(screen).not.toContain("muster restart");
});

test("the error of a failed command is printed once", () => {
  const [text, quote] = ["cannot stop: disk full", ". The command says: cannot stop: disk full"];
  const paused = pausedRun();
  const reason = `the command on bi-04 exited with 1${quote}`;
  const error = { source: "command", place: "bi-04", text, quote };
  const run = {
    ...paused,
    sentence: `Paused: ${reason}`,
    pause: { ...paused.pause, reason, error, output: ["trying", text] },
  } as Run;
  expect(countOf(renderRunLine(run, 0) + renderExplain(run, 0, { width: 100, colour: false }), text)).toBe(1);
});

test("a stop that has failed and was retried is no pause of writes", async () => {
  const site = await openSite({ product: "atscale", faults: ["*:stop-fails"] });
  await site.carryOut("restart db");
  const { node } = JSON.parse(await site.exits(0, "why db -o json")).pause;
  site.setFault("*:stop-fails", false);
  await site.exits(0, `retry db ${node}`);
  await site.settle();
  expect(await site.exits(0, "why db.1")).not.toContain("Writes may have paused");
});

test("the list of tasks names the run in which a task succeeded", async () => {
  const site = await openSite();
  site.failTask(1);
  await site.carryOut("roll db --while-down change");
  await site.exits(0, "abort db");
  await site.settle();
  await site.carryOut("resume db");
  expect(await site.exits(0, "tasks db")).not.toMatch(/\bdb\.1\b/);
});

test("the summary above the question has Ocient's SIGKILL, and a start names the pipeline", async () => {
  const site = await openSite({ product: "ocient", faults: ["*:pipeline-runs"] });
  const { out } = await site.muster("stop --all", { answer: "no" });
  expect(out.slice(out.lastIndexOf("STOP db"))).toContain("SIGKILL");
  await site.carryOut("stop db");
  expect(await site.exits(0, "plan start db")).toMatch(/START PIPELINE "orders/);
});

test("a healthy roll and its status say nothing of checks that nobody can act on", async () => {
  const site = await openSite({ product: "singlestore" });
  const screens = [await site.exits(0, "roll db --nodes c1 --yes")];
  for (const line of ["status db", "nodes", "plan stop --all"]) screens.push(await site.exits(0, line));
  expect(screens.join("\n")).not.toMatch(/not checked|at least \d+ s/);
  expect(await site.exits(0, "status db -o wide")).toContain("settings were not checked");
});

test("a runbook that starts nodes says how to lift a hold", async () => {
  const site = await openSite();
  expect(await site.exits(0, "plan restart db -o runbook")).toMatch(/rm -f \S+zz-held-by-muster-\*\n.*daemon-reload/);
  expect(await site.exits(0, "plan stop db -o runbook")).not.toContain("zz-held");
});

test("a roll from the file alone warns of no order", async () => {
  const site = await openSite();
  expect(await site.exits(0, "plan roll -f docs/examples/fleet/oc.yaml")).not.toContain("Risk:");
});
