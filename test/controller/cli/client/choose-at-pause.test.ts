/** The person who has confirmed a run in a terminal answers its pause there. */
import { expect, test } from "vitest";
import { controller, thenNothing } from "../support/fake-fleet.ts";
import { ended, pausedRun, planOf, runOf } from "../support/messages.ts";
import { musterAsking } from "../support/run-cli.ts";

/** `pausesAgain`: somebody else resumes the run while the question is open, and it pauses for another reason. */
async function answerPause(typed: string[], { flags = [] as string[], pausesAgain = false } = {}) {
  let reads = 0;
  const steered = () =>
    fleet.asked.filter(([method]) => ["Retry", "Abort"].includes(method)).map(([method]) => method as string);
  const readRun = () => {
    if (steered().length > 0) return ended("done", "SAFE TO POWER OFF");
    const run = pausedRun();
    return pausesAgain && reads > 1 ? { ...run, pause: { ...run.pause, sinceMs: 1 } } : run;
  };
  const fleet = await controller({
    plan: () => planOf(),
    start: () => ({ run: runOf({}), plan: planOf() }),
    watch: (_, signal) => thenNothing([readRun()], signal),
    run: (method) => {
      if (method === "GetRun") reads += 1;
      return readRun();
    },
  });
  const answers = [
    { asked: "to continue:", typed: "bi-prod\n" },
    ...typed.map((text) => ({ asked: "leave it paused:", typed: `${text}\n` })),
  ];
  const { exit, stdout } = await musterAsking(["stop", "bi-prod", ...flags, "--controller", fleet.address], answers);
  return { exit, steered: steered(), questions: stdout.split("Type 1 to 2").length - 1 };
}

test("a number runs that choice, and the run is followed to its end", async () => {
  expect(await answerPause(["9", "1"])).toMatchObject({ exit: 0, steered: ["Retry"] });
});

test("Enter leaves the run paused", async () => {
  expect(await answerPause([""])).toMatchObject({ exit: 5, steered: [] });
});

test("a number does not answer a later pause", async () => {
  expect(await answerPause(["2", ""], { pausesAgain: true })).toMatchObject({ exit: 5, steered: [] });
});

test("with --yes nothing is asked", async () => {
  expect(await answerPause(["1"], { flags: ["--yes"] })).toEqual({ exit: 5, steered: [], questions: 0 });
});
