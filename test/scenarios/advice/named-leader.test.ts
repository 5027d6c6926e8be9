/** A resume names the leader of its job again only while that choice still holds. */

import { expect, test } from "vitest";
import { openGroup } from "../../products/mysql/group.ts";
import { readAdvice } from "../../simulation/advised-person.ts";
import { openHistorySite } from "../../simulation/histories/history-site.ts";
import { SimPowerDevices } from "../../simulation/hosts/power-devices.ts";
import { attachSite, openSite } from "../unfinished/site.ts";

test.for(["", " --power-on"])("the resume of a start%s names no leader that others have joined", async (flag) => {
  const site = await openSite({ prepare: (stage) => new SimPowerDevices(stage) });
  await site.carryOut("stop db");
  await site.begin(`start db --leader a${flag}`);
  await site.until(() => site.commands().includes("b start"));
  for (const work of flag ? ["order.1", "db.2"] : ["db.2"]) await site.exits(0, `abort ${work}`);
  await site.cutPower(undefined, 60_000);
  const resume = await site.session.call("GetResume", { run: "db" });
  expect(resume).toMatchObject({ verb: "start", options: { leader: "" } });
});

test("a start whose named copy turns out to be behind has a way on", async () => {
  const { fleet, hosts } = openGroup();
  hosts.crash("g:1-4", "g:1-9");
  const site = await attachSite(fleet, {});
  await site.carryOut("start toy --leader n1");
  expect(readAdvice((await site.muster("why toy")).out)).toBe("abort toy.1");
  await site.exits(0, "abort toy.1").then(site.settle);
  await site.carryOut("resume toy");
  expect(hosts.listCommands(/bootstrap/)).toEqual(["bootstrap n2"]);
});

test("a first start that loses its coordinator has a way on, although no leader was ever seen", async () => {
  const site = await openHistorySite({
    product: "atscale",
    prepare: ({ world }) => {
      for (const node of ["q1", "e2", "e1", "c1"]) {
        world.killed?.(node);
        world.revived?.(node);
      }
    },
  });
  await site.pass(60_000);
  await site.begin("start db --leader e1");
  await site.until(() => site.commands().includes("e1 start"));
  await site.cutPower(["c1"], 240_000);
  await site.exits(0, "abort db").then(site.settle);
  await site.pass(60_000);
  expect(site.office().readClusterRecord("db").bindings).toEqual({});
  const advice = readAdvice((await site.muster("status")).out);
  expect(advice).toBe("restart db --leader e1 --set leaderless=true");
  await site.carryOut(advice ?? "");
  await site.exits(0, "status --check");
});
