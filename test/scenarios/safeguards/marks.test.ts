/** What a job has done to a server stays known through edits of the cluster file, work by hand and a restore. */

import { expect, test } from "vitest";
import { JOURNAL_STREAM } from "../../../controller/journal/streams.ts";
import { readAdvice } from "../../simulation/advised-person.ts";
import { openSite } from "../unfinished/site.ts";

type Site = Awaited<ReturnType<typeof openSite>>;

const REPORT_MS = 40_000;

/** `names`: by host, the name of its node. The others are left out. */
async function applyNames(site: Site, names: Record<string, string>, cluster = "db"): Promise<void> {
  const lines = Object.entries(names).map(([host, name]) => {
    site.stage.hosts.get(host)?.aliases.set(name, host);
    return `  ${name}: { host: ${host}, member: ${host}, roles: [member] }\n`;
  });
  await site.apply(`cluster: ${cluster}\nproduct: patroni\nnodes:\n${lines.join("")}`);
  await site.pass(REPORT_MS);
}

async function listUnfinished(site: Site): Promise<string[]> {
  const { attention } = JSON.parse(await site.exits(0, "status -o json"));
  return attention.flatMap((one: { reason: string; subjects: string[] }) =>
    one.reason === "change-unfinished" ? one.subjects : [],
  );
}

/** The task gives c another node's name in its configuration, and the run pauses at the checks. */
async function openSpoiledSite(): Promise<Site> {
  const site = await openSite();
  site.tasks.perform = () => site.setFault("c:renamed");
  await site.carryOut("roll db --nodes c --while-down change");
  return site;
}

async function abort(site: Site, jobId = "db"): Promise<void> {
  await site.exits(0, `abort ${jobId}`);
  await site.pass(REPORT_MS);
}

async function runByHand(site: Site, action: string): Promise<void> {
  await site.byHand("c", action);
  await site.pass(3 * REPORT_MS);
  expect(site.listRunning().includes("c")).toBe(action === "start");
}

async function expectCheckedStart(site: Site): Promise<void> {
  await site.carryOut("start db --override two-leaders");
  expect(JSON.parse(await site.exits(0, "why db -o json")).pause.rule).toBe("keeps-name");
  expect(site.listRunning()).toEqual(["a", "b"]);
}

test("a node that has failed its checks keeps its mark through a start and a stop by hand", async () => {
  const site = await openSpoiledSite();
  await abort(site);
  await runByHand(site, "start");
  await runByHand(site, "stop");
  // The model counts a start under another node's name as a harm, whoever makes it.
  (site.stage.world.harms as unknown[]).length = 0;
  expect(await listUnfinished(site)).toEqual(["c"]);
  await expectCheckedStart(site);
});

test("its mark ends if it is repaired and started by hand", async () => {
  const site = await openSpoiledSite();
  await abort(site);
  site.setFault("c:renamed", false);
  await runByHand(site, "start");
  await site.pass(10 * REPORT_MS);
  await site.exits(0, "status --check");
});

test.for(["after the abort", "while the run is paused", "after the file has lacked it", "after a removal"])(
  "a node that has failed its checks is renamed %s, and keeps its mark",
  async (when) => {
    const site = await openSpoiledSite();
    if (!when.includes("paused")) await abort(site);
    if (when.includes("lacked")) await applyNames(site, { a: "a", b: "b" });
    if (when.includes("removal")) await site.exits(0, "cluster remove db --holds keep");
    await applyNames(site, { a: "a", b: "b", c: "d" });
    if (when.includes("paused")) await abort(site);
    expect(await listUnfinished(site)).toEqual(["d"]);
    expect(readAdvice(await site.exits(1, "status --check"))).not.toBe("start db");
    await expectCheckedStart(site);
    site.setFault("c:renamed", false);
    await site.exits(0, "resume db");
    await site.settle();
    await site.pass(REPORT_MS);
    await site.exits(0, "status --check");
    expect(site.stage.hosts.get("c")?.units.holds.list()).toEqual([]);
  },
);

/** b has had the task, it has failed on c, and a still lacks it. */
async function openHalfRolledSite(line = "roll db --while-down change"): Promise<Site> {
  const site = await openSite();
  site.failTask(2);
  await site.carryOut(line);
  await abort(site, line.startsWith("patch") ? "order.1" : "db");
  return site;
}

const listTaskNodes = (site: Site): string => site.tasks.begun.map((one) => one[0]).join("");

test("when two nodes swap their names, a resume gives the task to the servers that lack it", async () => {
  const site = await openHalfRolledSite();
  await applyNames(site, { a: "a", b: "c", c: "b" });
  expect(await listUnfinished(site)).toEqual(["b"]);
  expect(await site.exits(3, "plan start db")).toContain("task-unfinished:b");
  await site.carryOut("resume db");
  expect(listTaskNodes(site)).toBe("bcca");
  await site.exits(0, "status --check");
});

test("a half changed server whose name another one takes for a while is still known when it returns", async () => {
  const site = await openHalfRolledSite();
  await applyNames(site, { a: "a", b: "c" });
  expect(await listUnfinished(site)).toEqual([]);
  await applyNames(site, { a: "a", b: "b", c: "c" });
  expect(await listUnfinished(site)).toEqual(["c"]);
});

test("a half changed server cannot return in a cluster of another name", async () => {
  const site = await openHalfRolledSite();
  const names = { a: "a", b: "b", c: "c" };
  await site.exits(0, "cluster remove db --holds keep");
  await expect(applyNames(site, names, "pg")).rejects.toThrow(/c of the removed cluster db/);
  await applyNames(site, names);
  await site.exits(0, "tasks db --accept db.1 --reason repaired");
  await site.exits(0, "cluster remove db");
  await applyNames(site, names, "pg");
});

test.for([
  { line: "roll db --while-down change", job: "db.1" },
  { line: "patch db --while-down change --reboot never", job: "order.1" },
])("the resume of $job is refused once it was accepted as finished by hand", async ({ line, job: jobId }) => {
  const site = await openHalfRolledSite(line);
  await site.exits(0, `tasks db --accept ${jobId} --reason finished`);
  expect(await site.exits(3, `resume ${jobId} --yes`)).toMatch(/accepted as finished.*--override task-may-have-run/s);
  expect(site.tasks.begun).toHaveLength(2);
  await site.carryOut(`resume ${jobId} --override task-may-have-run`);
  expect(site.tasks.begun).toHaveLength(3);
});

/** Returns a function that restores the journal as it is now. */
function takeBackup({ stage, fleet, restore }: Site): () => Promise<void> {
  const count = (): number => stage.nats.all(JOURNAL_STREAM, "muster.>").length;
  const kept = count();
  return () => {
    fleet.controller.stop();
    stage.witness.logs.lost(stage.nats.loseTail(JOURNAL_STREAM, count() - kept));
    fleet.controller.loseJournalCopy();
    return restore();
  };
}

test.for(["an aborted job", "a paused job", "an aborted job, and another run since"])(
  "a backup of %s is restored after its resume, and the next resume is refused",
  async (what) => {
    const site = await openSite();
    site.failTask(2);
    await site.carryOut("roll db --while-down change");
    if (what.includes("aborted")) await abort(site);
    const restore = takeBackup(site);
    await (what.includes("aborted") ? site.carryOut("resume db") : site.exits(0, "retry db c").then(site.settle));
    expect(listTaskNodes(site)).toBe("bcca");
    await site.pass(REPORT_MS);
    await restore();
    if (what.includes("another")) await site.carryOut("start db");
    expect(await site.exits(3, "resume db.1 --yes")).toMatch(/journal has lost runs.*--override task-may-have-run/s);
    expect(await site.exits(3, "abort db.1 --undo --yes")).toContain("task-may-have-run");
    expect(readAdvice(await site.exits(1, "status --check"))).toMatch(/^tasks db --accept db.1/);
    expect(listTaskNodes(site)).toBe("bcca");
  },
);

test.for(["before its first task", "between two hosts"])(
  "a server that is renamed during a patch, %s, still lacks the task afterwards",
  async (when) => {
    const site = await openSite();
    const isEarly = when.includes("before");
    await site.begin("patch db --while-down change --reboot never");
    await site.until(() => (isEarly ? site.office().openRuns(null) : site.tasks.begun).length > 0);
    await applyNames(site, { a: "d", b: "b", c: "c" });
    await site.settle();
    await abort(site, "order.1");
    expect(listTaskNodes(site)).toBe("bc");
    expect(await site.exits(1, "status --check")).toContain("not run on d");
    await site.carryOut("resume db");
    expect(listTaskNodes(site)).toBe("bca");
    await site.exits(0, "status --check");
  },
);

test("a server that is renamed after its turn in a patch does not lack the task when it gets its name back", async () => {
  const site = await openSite();
  await site.begin("patch db --while-down change --reboot never");
  await site.until(() => site.tasks.begun.length > 1);
  await applyNames(site, { a: "a", b: "d", c: "c" });
  await site.settle();
  await applyNames(site, { a: "a", b: "b", c: "c" });
  expect(listTaskNodes(site)).toBe("bca");
  await site.exits(0, "status --check");
});
