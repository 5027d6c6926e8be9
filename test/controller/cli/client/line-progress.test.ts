import { expect, it, onTestFinished, vi } from "vitest";
import { openLineProgress } from "../../../../controller/cli/client/line-progress.ts";
import { shownRun } from "../../../../controller/cli/output/run/shown-run.ts";
import type { Clock } from "../../../../shared/clock.ts";
import type { RunStep } from "../../../../shared/wire/generated/muster/controller/v1/RunStep.ts";
import { runOf, runPhaseOf, stepOf } from "../support/messages.ts";

const clock: Clock = {
  now: () => Date.now(),
  wall: () => Date.now(),
  sleep: (ms, signal) =>
    new Promise((resolve, reject) => {
      setTimeout(resolve, ms);
      signal?.addEventListener("abort", () => reject(signal.reason));
    }),
};

function openLog() {
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  const lines: string[] = [];
  return { lines, progress: openLineProgress(clock, "no controller", (line) => lines.push(line)) };
}

const rollCall = runPhaseOf({ name: "Roll call", action: "check-roll-call", state: "done" });
const viewOf = (steps: RunStep[], sentence = "Checking.", state = "begun") =>
  shownRun(runOf({ sentence, phases: [rollCall, runPhaseOf({ steps, state })] }));
const commanded = (node: string, attempt = 1) => stepOf(node, "commanded", { command: `${node}/${attempt}` });
const exited = (node: string, code: number) =>
  stepOf(node, "ended", { command: `${node}/1`, outcome: `exited ${code}` });

it("prints a line when a command starts or fails, a node is verified or a phase ends, and none for a check", () => {
  const { lines, progress } = openLog();
  const [waiting, verified] = [stepOf("b", "ahead"), stepOf("a", "seen")];
  for (const steps of [
    [commanded("a"), waiting],
    [{ ...commanded("a"), says: "1 process left", lookAgeMs: 500 }, waiting],
    [exited("a", 0), waiting],
    [verified, stepOf("b", "looking")],
    [verified, commanded("b")],
    [verified, exited("b", 1)],
    [verified, commanded("b", 2)],
    [verified, stepOf("b", "seen")],
  ])
    progress.show(viewOf(steps));
  progress.show(viewOf([verified, stepOf("b", "seen")], "", "done"));
  expect(lines.map((line) => line.replace("00:00:00Z bi-prod.42 phase=1/1 ", ""))).toEqual([
    "done=0/2 a=commanded | Query engines: running the command on a.",
    "done=1/2 b=looking | Query engines: 1 of 2 nodes done.",
    "done=1/2 b=commanded | Query engines: running the command on b.",
    "done=1/2 b=ended:exited-1 | Query engines: the command did not succeed on b.",
    "done=1/2 b=commanded | Query engines: running the command on b.",
    "done=2/2 | Query engines: done in 0:12.",
  ]);
});

it("reports a long wait with its newest evidence, less and less often, and never after the end", async () => {
  const { lines, progress } = openLog();
  progress.show(viewOf([commanded("a")]));
  progress.show(viewOf([exited("a", 0)], "Waiting for a to be stopped: port 10520 open."));
  await vi.advanceTimersByTimeAsync(20 * 60_000);
  progress.close();
  await vi.advanceTimersByTimeAsync(20 * 60_000);
  expect(lines.slice(1)).toEqual(
    ["00:30", "01:30", "03:30", "07:30", "12:30", "17:30"].map(
      (at) =>
        `00:${at}Z bi-prod.42 phase=1/1 done=0/1 a=ended:exited-0 | Waiting for a to be stopped: port 10520 open.`,
    ),
  );
});

it("says where the run stands when watching begins and when the controller is back, and nothing stale in between", async () => {
  const { lines, progress } = openLog();
  const held = viewOf([stepOf("a", "looking")], "Before the stop: a backup is running.");
  progress.show(held);
  progress.away();
  progress.away();
  await vi.advanceTimersByTimeAsync(30_000);
  progress.show(held);
  const stands = expect.stringContaining("a=looking | Before the stop: a backup is running.");
  expect(lines).toEqual([stands, "00:00:00Z no controller", "00:00:30Z no controller", stands]);
});
