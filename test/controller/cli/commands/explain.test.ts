/** `muster why CLUSTER`, from the controller's handler to the screen. */
import { expect, test } from "vitest";
import { openSession } from "../../../../controller/cli/client/session.ts";
import { latestState } from "../../../../controller/cli/client/states.ts";
import { stoppedWorld, upWorld } from "../../../support/atscale-sight.ts";
import { fleetOf, planned, record, runOf, WALL } from "../../api/fake-orchestrator.ts";
import { openRun, servedEach } from "../../api/served.ts";

const at = servedEach();

async function explain(name: string): Promise<string> {
  const fleet = openSession(at.served.address, undefined);
  return (await latestState(fleet, name, true).finally(fleet.close)).explain(WALL, { width: 200, colour: false });
}

function endRun(verb: string, verdict: string, how: "done" | "aborted" = "done"): void {
  at.office.records = [record(runOf(planned(verb), [{ type: "run-ended", how, verdict }]))];
}

test("a node that went down after the last run is shown, and that run's verdict only on request", async () => {
  endRun("restart", "ALL IS UP");
  at.office.observations = fleetOf({ ...upWorld(), "bi-04": stoppedWorld()["bi-04"] ?? {} });
  const shown = await explain("bi-prod");
  expect(shown).toMatch(/bi-04 is stopped.*bi-prod.42/s);
  expect(shown).not.toMatch(/ALL IS UP|Nothing to do/);
  expect(at.office.refreshed).toEqual(["bi-prod"]);
  expect(await explain("bi-prod.42")).toContain("ALL IS UP");
});

test("a cluster that was started by hand is no longer safe to power off", async () => {
  endRun("stop", "SAFE TO POWER OFF");
  expect(await explain("bi-prod")).not.toContain("SAFE TO POWER OFF");
});

test("without a run, after an aborted one, and during one", async () => {
  expect(await explain("bi-prod")).toMatch(/bi-prod .* up .*no run yet/s);
  endRun("stop", "ann gave up", "aborted");
  expect(await explain("bi-prod")).toMatch(/bi-prod .* up .*At that time.*ann gave up/s);
  at.office.records = [openRun()];
  expect(await explain("bi-prod")).toMatch(/^STOP.*Waiting for bi-04/s);
});
