/** The undo of a `--by-task` restarts the nodes itself too, so everything that holds for the tool holds for it. */

import { expect, test } from "vitest";
import { openHistorySite } from "../../simulation/histories/history-site.ts";
import { hang, openSite } from "../unfinished/site.ts";

const tasks = { change: {}, upgrade: { once: true } };

test("it gets its go-ahead although a node cannot show its health before it", async () => {
  const site = await openHistorySite({ product: "ocient", tasks });
  await site.carryOut("restart db --by-task upgrade --no-canary --override left-behind");
  await site.cutPower(["f1", "f2"]);
  await site.carryOut("restart db --undo db.1 --step");
  await site.exits(0, "resume db.2");
  await site.pass(90_000);
  expect(site.tasks.begun).toHaveLength(2);
});

test("it does not run beside a drained host, even if its node is left out", async () => {
  const site = await openSite({ tasks });
  await site.carryOut("restart db --by-task upgrade --override left-behind");
  await site.carryOut("host drain b");
  expect(await site.exits(3, "plan restart db --undo db.1 --without b")).toContain("host-drained");
  expect(await site.exits(3, "abort db.1 --undo --yes")).toContain("host-drained");
  expect(site.tasks.begun).toHaveLength(1);
});

test("it does not run beside a half changed node that is left out", async () => {
  const site = await openHistorySite({ product: "ocient", tasks });
  await site.carryOut("restart db --by-task upgrade --no-canary --override left-behind");
  site.failTask(3);
  await site.carryOut("restart db --while-down change --no-canary");
  await site.exits(0, "abort db.2").then(site.settle);
  expect(await site.exits(3, "plan restart db --undo db.1 --without a2")).toContain("The undo of upgrade may start a2");
});

test("its plan says that nothing is undone if the node that ran the tool is left out", async () => {
  const site = await openSite({ tasks });
  await site.carryOut("restart db --by-task upgrade --override left-behind");
  await site.cutPower(["a"], 60_000);
  expect((await site.muster("plan restart db --undo db.1 --without a")).out).toContain(
    "The task upgrade is not undone on nodes that are left out, and stays on a.",
  );
});

test("a tool that is interrupted during a person's pause is named beside the choice to close its job", async () => {
  const site = await openSite({ tasks });
  site.tasks.perform = hang;
  await site.begin("restart db --by-task upgrade");
  await site.until(() => site.tasks.begun.length === 1);
  await site.exits(0, "pause db");
  await site.cutPower();
  expect((await site.muster("why db")).out.replaceAll(/\s+/g, " ")).toMatch(
    /1 finish the change by .*The task upgrade was not seen to succeed on a\./,
  );
});
