/** Something else happens at the worst moment of a job. */

import { expect, test } from "vitest";
import { openHistorySite } from "../../simulation/histories/history-site.ts";
import { readAdvice } from "../../simulation/storm/follow-advice.ts";
import { buildSite, hang, openSite } from "../unfinished/site.ts";

test("a file that is applied while a run is planned does not end up beside the plan of another", async () => {
  const site = await openSite();
  const { text } = site.stage.scene;
  await site.apply(text.replace(/^ +c: .*\n/m, ""));
  const request = { cluster: "db", verb: "stop", who: "ann", reason: "", ticket: "", onPause: "ask", pin: "" } as const;
  const starting = site
    .office()
    .start({ ...request, options: { overrides: ["undeclared-node"], without: [], leader: null } });
  const outcome = starting.catch((error: unknown) => error);
  await site.apply(text);
  expect(await site.wait(outcome)).toMatchObject({ code: "plan-changed" });
});

function failInDecisions(): number {
  if (new Error().stack?.includes("run/decide/")) throw new TypeError("a bug");
  return 60_000;
}

test("an error in the decisions of a run pauses that run, and the controller goes on", async () => {
  const site = await buildSite();
  site.stage.witness.fault = () => undefined;
  await site.begin("roll db");
  const { epoch } = site.fleet.controller.lease ?? {};
  const { phases } = site.office().openRuns("db")[0]?.run ?? expect.unreachable();
  for (const { plan } of phases) Object.defineProperty(plan, "withinMs", { get: failInDecisions });
  await site.settle();
  const { out } = await site.muster("why db");
  expect([out, readAdvice(out)]).toEqual([expect.stringContaining("internal error"), "abort db.1"]);
  await site.exits(0, "abort db");
  await site.settle();
  expect([site.office().openRuns("db"), site.fleet.controller.lease?.epoch]).toEqual([[], epoch]);
});

test("a patch that left out a stopped node includes it, if only its copy can settle who leads", async () => {
  const site = await openHistorySite({ product: "atscale" });
  await site.begin("stop db");
  await site.until(() => site.commands().includes("e2 stop"));
  await site.exits(0, "abort db");
  await site.pass(30_000);
  site.stage.world.runOnHost = hang;
  await site.begin("patch db --outage db --hosts e1 --reboot never --without e2");
  await site.until(() => site.commands().includes("host patch"));
  await site.cutPower(undefined, 60_000);
  const { controller } = site.fleet;
  controller.stop();
  site.stage.witness.noteRestore();
  controller.restore = { id: "r1", who: "ann", takenMs: 0, epoch: 1 };
  controller.start();
  await site.stage.pass(40_000);
  expect((await site.muster("status db")).out).toContain("now including e2");
});

test("autostart starts no master without a leaf whose command, in an order's run, has no known result", async () => {
  const site = await openHistorySite({ product: "singlestore", autostart: true });
  await site.begin("patch db --outage db --reboot never");
  Object.assign(site.stage.hosts.get("l1")?.units ?? {}, { losesReply: "early" });
  await site.settle();
  await site.cutPower();
  expect(site.listRunning()).not.toContain("m1");
});
