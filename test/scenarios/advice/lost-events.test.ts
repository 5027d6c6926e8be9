/** NATS has lost the end of the journal, and no controller has a copy. Only the hosts know what ran. */

import { expect, test } from "vitest";
import { JOURNAL_STREAM } from "../../../controller/journal/streams.ts";
import { readAdvice } from "../../simulation/advised-person.ts";
import { type HistorySite, openHistorySite } from "../../simulation/histories/history-site.ts";

/** Loses the first event that contains this text, and all later ones. */
async function loseEventsFrom({ stage, simulation }: HistorySite, text: string, downMs = 0) {
  const stored = stage.nats.all(JOURNAL_STREAM, "muster.>");
  const kept = stored.findIndex(({ subject, bytes }) => `${subject} ${Buffer.from(bytes)}`.includes(text));
  expect(kept).toBeGreaterThan(0);
  simulation.crash();
  stage.witness.logs.lost(stage.nats.loseTail(JOURNAL_STREAM, stored.length - kept));
  simulation.controller.loseJournalCopy();
  if (downMs > 0) await stage.pass(downMs);
  simulation.controller.start();
  await stage.pass(90_000);
}

test("a start warns that a run which the journal has lost may have been a drain", async () => {
  const site = await openHistorySite({ product: "ocient" });
  await site.carryOut("host drain f1");
  await loseEventsFrom(site, "journal.order.1.1");
  expect(await site.exits(0, "plan start db")).toContain("If it was a drain, check that the work on its host");
});

test("the advice does not repeat a task that a restored journal lacks", async () => {
  const site = await openHistorySite({ product: "ocient", tasks: { change: {} } });
  await site.begin("roll db --nodes f1,f2 --while-down change");
  await site.until(() => site.commands().some((one) => one.startsWith("f2 ")));
  await loseEventsFrom(site, "command-issued");
  expect(site.office().runs("db")[0]?.status).toMatchObject({ rule: "journal-behind" });
  await site.restore();
  await site.pass(90_000);
  const status = await site.exits(1, "status --check");
  expect(status).toContain("the task change of db.1 may be half done on f1");
  await site.carryOut(readAdvice(status) ?? "");
  expect(readAdvice(await site.exits(1, "status --check"))).toContain("--accept");
  await site.exits(0, "tasks db --accept db.1 --reason checked");
  await site.exits(0, "resume db.1 --override task-may-have-run --yes");
  expect(site.tasks.begun).toEqual(["f1 task.change down", "f2 task.change down"]);
});

test("a patch whose reboot the journal has lost does not wait for a second one", async () => {
  const site = await openHistorySite({ product: "ocient" });
  await site.begin("patch db --hosts f1,f2 --reboot always");
  await site.until(() => site.stage.witness.starts.some(({ id }) => id.includes("/reboot/")));
  await loseEventsFrom(site, "host-command-issued", 120_000);
  await site.settle();
  expect(site.office().jobs.find("order.1")?.status).toMatchObject({ is: "ended", how: "done" });
  const rebooted = site.stage.witness.starts.filter(({ id }) => id.includes("/reboot/"));
  expect([site.patched, rebooted.length]).toEqual([["f1", "f2"], 2]);
});
