/** `muster rehearse -f FILE` keeps a simulated site up. Real processes. */
import { readFileSync } from "node:fs";
import { setTimeout as after } from "node:timers/promises";
import { afterAll, expect, test } from "vitest";
import { neededProgram } from "../../controller/rehearsal/programs.ts";
import { doExercises, openPracticeSite } from "../support/practice-site.ts";
import { createTemporaryFolder } from "../support/temporary-folder.ts";

const MUSTER = [process.execPath, neededProgram("controller/cli/main.ts")];
const options = { env: { TMPDIR: createTemporaryFolder(afterAll) } };
const LONG = { timeout: 300_000 };
const open = () => openPracticeSite(MUSTER, ["-f", "docs/examples/fleet/wh.yaml", "--speed", "60"], options);

test("a site outlives a refused plan, and its exercises work as printed", LONG, async () => {
  const opened = await open();
  const { run, link } = opened;
  expect(link).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/#link=./);
  expect(await run("muster stop wh --without wh-agg --yes")).toMatchObject({ exitCode: 3 });
  expect(await doExercises(opened)).toEqual(["wh-agg", "wh-child", "wh-leaf-1", "wh-leaf-2"]);
});

test("a host dies and returns on request", LONG, async () => {
  const { run } = await open();
  const readAgent = async () => JSON.parse(String((await run("muster hosts -o json")).stdout)).hosts[2].state;
  const poll = { timeout: 120_000, interval: 2_000 };
  await run("muster rehearse --fault wh-leaf-1:dead-host");
  await expect.poll(readAgent, poll).toBe("SILENT");
  await run("muster rehearse --clear all");
  await expect.poll(readAgent, poll).toBe("PRESENT");
});

test("agents are not missed while the rehearsal's time stands still", LONG, async () => {
  const { site, run } = await open();
  const children = readFileSync(`/proc/${site.pid}/task/${site.pid}/children`, "utf8").trim().split(" ");
  const agents = children.filter((pid) => readFileSync(`/proc/${pid}/cmdline`, "utf8").includes("agent.yaml"));
  const stopped = [site.pid, ...agents].map(Number);
  for (const pid of stopped) process.kill(pid, "SIGSTOP");
  // Twice as long as three heartbeats.
  await after(6_000);
  const { stdout } = await run("muster hosts -o json");
  for (const pid of stopped) process.kill(pid, "SIGCONT");
  expect(JSON.parse(String(stdout)).hosts).toMatchObject(Array(4).fill({ state: "PRESENT" }));
});
