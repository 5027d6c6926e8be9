/** The compiler judges the lines that expect an error: `npm run check` fails if one of them compiles. */
import { expect, test } from "vitest";
import {
  describePause,
  type PauseRule,
  readPauseRule,
} from "../../../../../controller/cluster/run/model/pause-reasons.ts";
import type { JobPauseRule } from "../../../../../controller/store/jobs/job-events.ts";
import { describeVerb, isVerbAmong, readVerb, type Verb } from "../../../../../shared/verbs.ts";

test("a definition may name a procedure of its own, but code cannot misspell a verb", () => {
  const verb: Verb = readVerb("vacuum");
  expect(describeVerb(verb)).toBe(describeVerb("quiesce"));
  // @ts-expect-error
  expect(verb === "strat").toBe(false);
  // @ts-expect-error
  expect(isVerbAmong(verb, ["stop", "strat"])).toBe(false);
  // @ts-expect-error
  describeVerb("strat");
});

test("a definition may name a rule of its own, but code cannot misspell the reason of a pause", () => {
  const rule: PauseRule = readPauseRule("replicas-in-sync");
  expect(describePause(rule).cause).toBe("cluster");
  // @ts-expect-error
  expect(rule === "stoped-meanwhile").toBe(false);
  // @ts-expect-error
  "stoped-meanwhile" satisfies PauseRule;
  // @ts-expect-error
  "host-donw" satisfies JobPauseRule;
});
