import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, test } from "vitest";
import { parseProcStat, startTicksOf } from "../../shared/proc-stat.ts";

/** Fields 4 to 33: each holds its own number in proc(5). */
const FROM_PARENT = Array.from({ length: 30 }, (_, i) => String(i + 4)).join(" ");

test("the fields are found even if the process's name has spaces and brackets", () => {
  expect(parseProcStat(`12 (a) b) R (c) S ${FROM_PARENT}\n`)).toEqual({
    name: "a) b) R (c",
    state: "S",
    cpuTicks: 14 + 15,
    ended: false,
    parent: 4,
    group: 5,
    session: 6,
    tty: 7,
    flags: 9,
    threads: 20,
    startTicks: "22",
  });
});

test("zombies and dead processes have ended", () => {
  expect(parseProcStat(`12 (node) Z ${FROM_PARENT}`)?.ended).toBe(true);
  expect(parseProcStat(`12 (node) X ${FROM_PARENT}`)?.ended).toBe(true);
});

test("a text that is cut short is no process", () => {
  expect(parseProcStat("")).toBeNull();
  expect(parseProcStat("12 (node) S 1 12 12")).toBeNull();
});

test("a live process has a start time, and none once it has ended", async () => {
  const child = spawn("sleep", ["600"]);
  const pid = child.pid ?? 0;
  expect(startTicksOf(pid)).toMatch(/^\d+$/);
  const ended = once(child, "exit");
  child.kill("SIGKILL");
  await ended;
  expect(startTicksOf(pid)).toBeNull();
});
