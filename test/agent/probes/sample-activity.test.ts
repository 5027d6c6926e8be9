import { mkdirSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { sampleActivity } from "../../../agent/probes/sample-activity.ts";
import { describeActivity } from "../../../shared/state/process-activity.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";

/** `states`: one letter for each thread. */
function addProcess(proc: string, pid: number, parent: number, unit: string, states: string, title = "db"): void {
  const formatStat = (state = "S") => `${pid} (db) ${state} ${parent} ${"0 ".repeat(17)}1 0`;
  for (const [i, state] of [...states].entries()) {
    mkdirSync(`${proc}/${pid}/task/${pid + i}`, { recursive: true });
    writeFileSync(`${proc}/${pid}/task/${pid + i}/stat`, formatStat(state));
  }
  writeFileSync(`${proc}/${pid}/stat`, formatStat(states[0]));
  writeFileSync(`${proc}/${pid}/cgroup`, `0::/system.slice/${unit}.service\n`);
  writeFileSync(`${proc}/${pid}/cmdline`, title);
}

function sample(units: readonly string[]) {
  const proc = createTemporaryFolder();
  addProcess(proc, 10, 1, "db", "S", "db: flusher password=s3cret\0 sender ");
  addProcess(proc, 20, 10, "db", "SD");
  addProcess(proc, 30, 10, "db", "T");
  addProcess(proc, 40, 10, "db", "Z");
  addProcess(proc, 50, 1, "other", "S");
  addProcess(proc, 60, 50, "other", "S");
  const search = { units, titles: ["flusher", "flush", "sender"], listOwnPids: async () => [50] };
  return sampleActivity(search, proc, new AbortController().signal);
}

test("a unit's processes are described by their state and the known words of their title", async () => {
  const activity = await sample(["db"]);
  expect(describeActivity(activity).split("; ")).toEqual([
    "pid 30 db is suspended by a signal or a debugger",
    "pid 20 db is in an uninterruptible wait, usually for a disk or a network mount",
    "pid 10 db (flusher) sleeps",
  ]);
  expect(JSON.stringify(activity)).not.toContain("s3cret");
});

test("without a unit, the probed processes and their descendants count", async () => {
  expect((await sample([])).processes.map(({ pid }) => pid)).toEqual([50, 60]);
});
