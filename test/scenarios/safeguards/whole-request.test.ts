/** The approver and the log see every option of a request. One that cannot take effect is refused. */
import { expect, test } from "vitest";
import { openHistorySite } from "../../simulation/histories/history-site.ts";
import { openSite } from "../unfinished/site.ts";

const WAIVERS = "--override keeps-name --override two-leaders";

test("an approver sees each override and option, in the list and before the question", async () => {
  const site = await openSite();
  await site.apply(`${site.stage.scene.text}approval: true\n`);
  await site.muster(`roll db --while-down change ${WAIVERS} --on-pause abort --yes --detach`);
  const asked = `roll db ${WAIVERS} --while-down change --on-pause abort`;
  expect(await site.exits(0, "approvals")).toContain(asked);
  expect((await site.muster("approve db", { user: "bob", answer: "no" })).out).toContain(`asks to ${asked}`);
  expect((await site.muster("approve db --yes", { user: "bob" })).err).toContain(`asks to ${asked}`);
  expect(await site.exits(0, "log db.1")).toContain(`muster ${asked}`);
});

test("a request that calls itself a resume hides nothing from the approver or the log", async () => {
  const site = await openSite();
  await site.apply(`${site.stage.scene.text}approval: true\n`);
  const options = { resumes: "db.9", overrides: ["two-leaders"], leader: "a" };
  await site.session.call("AskApproval", { cluster: "db", verb: "stop", who: "ann", options });
  expect(await site.exits(0, "approvals")).toContain("stop db --override two-leaders --leader a resumes=db.9");
  await site.muster("approve db --yes", { user: "bob" });
  expect(await site.exits(0, "log db.1")).toContain("--leader a");
});

test("a plan names an override that no rule asks for", async () => {
  const site = await openSite();
  expect(await site.exits(0, "plan roll db --override two-leader")).toContain("No rule asks for --override two-leader");
});

test("the log of a patch has its options", async () => {
  const site = await openSite();
  await site.carryOut("patch db --reboot never --hosts b --no-canary --after change");
  expect(await site.exits(0, "log order.1")).toContain("--reboot never --after change --no-canary");
});

test("the log of a patch does not count the answer that no reboot is needed as a failure", async () => {
  const site = await openHistorySite({ product: "ocient" });
  Object.assign(site.simulation.hosts, {
    runOnHost: async (_host: string, action: string) => (action === "reboot-needed" ? 1 : 0),
  });
  await site.exits(0, "patch db --hosts f1 --no-canary --yes");
  const log = await site.exits(0, "log order.1 -o markdown");
  expect(log).toMatch(/reboot-needed: exited 1/);
  expect(log).toMatch(/Commands \| 2, of which 2 succeeded/);
});

test("an override for a run that is not paused is refused, and acts after a pause", async () => {
  const site = await openHistorySite({ product: "ocient" });
  await site.begin("stop db --graceful");
  expect(await site.exits(3, "resume db --override onHeld=cancel")).toContain("it is not paused");
  await site.exits(0, "pause db");
  expect(await site.exits(3, "resume db --override onHeld=cancle")).toContain("one of: wait, cancel, kill");
  await site.exits(0, "resume db --override onHeld=cancel --ticket CHG-7");
  // A request that is sent twice is no error.
  await site.exits(0, "resume db --override onHeld=cancel");
  expect(await site.exits(0, "log db.1")).toMatch(/accepting onHeld=cancel.*CHG-7/);
});

test.for(["db", "order.1"])(
  "an override that the pause of %s does not ask for is not logged as accepted",
  async (jobId) => {
    const site = await openSite();
    await site.begin(jobId === "db" ? "roll db" : "patch db --reboot never");
    await site.exits(0, `pause ${jobId}`);
    expect(await site.exits(3, `resume ${jobId} --override two-leaders`)).toContain("--override two-leaders");
    expect(await site.exits(3, `resume ${jobId} --on-pause abort`)).toContain("keeps the --on-pause");
    expect((await site.muster(`why ${jobId}`)).out).toContain("PAUSED");
    await site.exits(0, `resume ${jobId} --reason checked`);
    expect(await site.exits(0, `log ${jobId}`)).toMatch(/resumed the \w+.*checked/);
  },
);

test.for(["stop db --canary", "stop db --soak 5m", "stop db --site-checks shop", "host drain a --canary"])(
  "%s is refused, because that safeguard would not hold",
  async (line) => {
    const site = await openSite();
    expect(await site.exits(2, `${line} --yes`)).toContain("has no effect");
    expect(site.commands()).toEqual([]);
  },
);

test("such a flag delays neither a stop with a deadline nor a start", async () => {
  const site = await openSite();
  await site.carryOut("stop db --within 10m --canary");
  await site.carryOut("start db --canary");
  expect(site.listRunning()).toEqual(["a", "b", "c"]);
});
