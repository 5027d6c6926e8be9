/** Sentences that an operator meets after a change or a failure. */
import { expect, test } from "vitest";
import { MusterError } from "../../../shared/errors.ts";
import { openHistorySite } from "../../simulation/histories/history-site.ts";
import { openSharedSite, openSite } from "../unfinished/site.ts";

test("a SingleStore roll says what it leaves detached, and which need for a restart it has checked", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  site.failTask(1);
  await site.carryOut("roll db --while-down change --ticket CHG-7");
  expect(await site.exits(0, "status")).toMatch(
    /To restore db l1: detached \(run db.1, .*next start or host return reverses/,
  );
  await site.exits(0, "retry db l1");
  await site.settle();
  const verdict = await site.exits(0, "why db.1");
  expect(verdict).not.toContain("No restart is pending");
  expect(await site.exits(0, "runs --ticket CHG-7")).toMatch(/^db\.1 .*CHG-7/m);
  expect(await site.exits(0, "runs --ticket CHG-8 --orders")).toBe("No run matches.\n");
});

test("the pause of a leaf names the master that is down", { tags: ["long"] }, async () => {
  const site = await openHistorySite({ product: "singlestore" });
  site.failTask(1);
  await site.carryOut("roll db --before change --nodes l2");
  site.tasks.perform = async () => {
    site.simulation.host("m1").losePower();
    await site.stage.clock.sleep(60_000);
    return 0;
  };
  await site.exits(0, "retry db l2");
  await site.settle();
  expect(await site.exits(0, "why db")).toContain("no node can come online without m1");
});

test("a command that its agent has refused says so, and how the node stands", async () => {
  const site = await openHistorySite({ product: "atscale" });
  site.simulation.fate = (_host, kind) => {
    if (kind === "execute") throw new MusterError("no-binary", "the program is missing");
    return "through";
  };
  await site.carryOut("stop db");
  expect(await site.exits(0, "why db")).toMatch(
    /The command was not run on q1: the program is missing.*[^.]\. State of q1: /,
  );
});

test("a restart with a task measures the stop, without the task's time", async () => {
  const site = await openSite();
  site.tasks.perform = () => site.stage.clock.sleep(300_000);
  expect(await site.exits(0, "plan restart db --before change")).toContain("as the agent's user (normally root)");
  await site.carryOut("restart db --before change");
  expect(await site.exits(3, "stop db --within 4m")).toContain("FITS in 4 min");
});

test("the canary of several clusters is called one, and a roll's verdict says how long writes may have paused", async () => {
  const site = await openSharedSite({}, ["keys"]);
  expect(await site.exits(0, "plan restart db keys --canary")).toMatch(/\n1 +canary of /);
  await site.carryOut("roll db");
  expect(await site.exits(0, "why db.1")).toMatch(/Writes may have paused for \d+ s/);
});

test("a plan names its nodes where they fit", async () => {
  const { exits } = await openSite();
  expect(await exits(0, "plan restart -f docs/examples/etcd-lab.yaml")).not.toContain("member nodes");
});
