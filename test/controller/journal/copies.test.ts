import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { openJournal } from "../../../controller/journal/journal.ts";
import { parseLines } from "../../../controller/journal/journal-format.ts";
import { compareCopy, copyLogs } from "../../../controller/journal/repair/compare-copy.ts";
import { silentLogger } from "../../../shared/log.ts";
import { journalSubject } from "../../../shared/subjects.ts";
import { writeJournalFiles } from "../../support/long-history.ts";
import { createNatsHosts, type NatsHosts } from "../../support/nats-hosts.ts";

const WHOLE = { behind: [], ahead: [], gaps: [] };

async function openCopy(hosts: NatsHosts) {
  await hosts.start();
  const ports = {
    bus: await hosts.connect(),
    signal: AbortSignal.timeout(100_000),
    ...(await writeJournalFiles(hosts.dir, 300)),
  };
  const journal = await openJournal({ ...ports, directory: hosts.dir, replicas: 1, log: silentLogger() });
  return { ports, journal, locate: (log: string) => join(ports.folder, `${log}.jsonl`) };
}

test("a stream without its beginning has a gap; a whole copy repairs it, and it is read in the order of its runs", async () => {
  await using hosts = await createNatsHosts(1);
  const { ports, journal, locate } = await openCopy(hosts);
  for (const { n, body } of parseLines(readFileSync(locate("shop.3"), "utf8")))
    await ports.bus.create(journalSubject("shop.3", n), Buffer.from(body));
  expect(await compareCopy(ports)).toEqual({
    behind: [],
    ahead: ["event 1 of shop.1", "event 1 of shop.2"],
    gaps: ["shop.1 is missing, and all until shop.2"],
  });
  expect(await journal.begin(2, undefined, true)).toMatchObject({ recreated: 200 });
  expect(await compareCopy(ports)).toEqual(WHOLE);
  expect([...new Set((await journal.all()).events.map(({ log }) => log))]).toEqual(["shop.1", "shop.2", "shop.3"]);
});

test("a missing file and a changed byte are noticed and copied again, and the changed file is kept", async () => {
  await using hosts = await createNatsHosts(1);
  const { ports, journal, locate } = await openCopy(hosts);
  await journal.begin(2);
  const whole = await ports.files.readAll();
  rmSync(locate("shop.1"));
  writeFileSync(locate("shop.2"), whole.get("shop.2")?.replace("xxx", "xyx") ?? "");
  const { behind } = await compareCopy(ports);
  expect(behind.map(({ log }) => log)).toEqual(["shop.1", "shop.2"]);
  await copyLogs(ports, behind);
  expect(await ports.files.readAll()).toEqual(whole);
  expect(readdirSync(ports.folder).join()).toContain("shop.2.jsonl.replaced-");
});

test("what a restore has written in batches survives a power cut", { tags: ["long"] }, async () => {
  await using hosts = await createNatsHosts(1, { traced: true });
  const { ports, journal } = await openCopy(hosts);
  await journal.begin(2);
  await hosts.cutPower();
  await hosts.start();
  expect(await compareCopy({ ...ports, bus: await hosts.connect() })).toEqual(WHOLE);
});
