import { expect, test } from "vitest";
import { evaluateHost, evaluateStage, groupByHost, type Stage } from "../../../controller/console/patch/patch-rows.ts";

/** "drain:done ?has-updates:done", where ? marks a question. */
const rowOf = (text: string) => ({
  host: "db-1",
  steps: text.split(" ").map((word) => {
    const [verb = "", state = ""] = word.replace("?", "").split(":");
    return { verb, state, cluster: "", host: "db-1", asks: word.startsWith("?") };
  }),
});

test("the stop and the start of an outage belong to its own hosts only", () => {
  const steps = ["stop a", "patch h1", "patch h2", "start a", "stop b", "patch h3", "start b", "patch h4"].map(
    (text) => {
      const [verb = "", name = ""] = text.split(" ");
      return { verb, asks: false, ...(verb === "patch" ? { host: name, cluster: "" } : { host: "", cluster: name }) };
    },
  );
  expect(groupByHost(steps).map((row) => `${row.host}: ${row.steps.map(({ cluster }) => cluster || "-")}`)).toEqual([
    ...["h1: a,-,a", "h2: a,-,a", "h3: b,-,b", "h4: -"],
  ]);
});

test.each<[string, Stage, string]>([
  ["drain:done drain:waiting", "down", "partial"],
  ["drain:done drain:skipped", "down", "partial"],
  ["drain:done drain:paused", "down", "paused"],
  ["?reboot-needed:done reboot-needed:waiting reboot:waiting", "check", "done"],
  ["reboot-needed:done reboot:unneeded", "reboot", "unneeded"],
  ["reboot-needed:failed reboot:waiting", "reboot", "failed"],
  ["reboot-needed:done reboot:waiting", "reboot", "waiting"],
])("of %s the stage %s is %s", (steps, stage, state) => {
  expect(evaluateStage(rowOf(steps), stage)?.state).toBe(state);
});

test.each([
  ["?has-updates:done drain:unneeded patch:unneeded return:unneeded", false, "no updates"],
  ["?has-updates:done drain:waiting patch:waiting return:waiting", false, "waiting"],
  ["drain:done patch:done return:waiting", false, "in progress"],
  ["drain:paused patch:waiting return:waiting", false, "needs a person"],
  ["drain:done patch:skipped return:done", true, "skipped"],
  ["drain:done patch:done return:skipped", true, "incomplete"],
  ["drain:done patch:done return:untouched", true, "incomplete"],
  ["drain:done patch:a-new-state return:done", true, "incomplete"],
])("a host with %s (ended: %s) is: %s", (steps, hasEnded, result) => {
  expect(evaluateHost(rowOf(steps), hasEnded, false)).toBe(result);
});
