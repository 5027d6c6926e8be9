/** Every row of the table arrives at the planner the same, whichever way it is asked for. */
import { Command } from "commander";
import { execaSync } from "execa";
import { expect, test } from "vitest";
import { planOptions as optionsSchema } from "../../controller/api/http/routes/inputs.ts";
import { decodePlanOptions, encodePlanOptions } from "../../controller/api/messages/plan-options.ts";
import { addPlanFlags, planOptions } from "../../controller/cli/commands/plan-flags.ts";
import { linkPlan, optionsIn } from "../../controller/console/plan/plan-options.ts";
import { collectOptions, OPTION_ROWS, typeOptions } from "../../shared/plan-options.ts";
import { FLEET_TYPES } from "../../shared/wire/fleet-client.ts";

const SAMPLES = { switch: true, list: ["a-1", "b:2"], text: "a-1", count: 90 };
const TIME = "2027-01-09T22:00:00Z";
const all = collectOptions((name, { kind, choices }) => (name === "at" ? TIME : (choices?.[0] ?? SAMPLES[kind])));
const message = { ...all, setJson: "" };

test("the table and the proto have the same options", () => {
  const fields = Object.keys(FLEET_TYPES.MakePlan.resolvedRequestType.lookupType("PlanOptions").fields);
  expect(fields.sort()).toEqual(Object.keys(message).sort());
});

test("every option survives HTTP, the planner's form and the console's address", () => {
  expect(encodePlanOptions(decodePlanOptions(optionsSchema.parse(all)))).toEqual(message);
  expect(optionsIn(new URL(linkPlan("stop", ["db"], all), "http://localhost").searchParams)).toEqual(all);
});

test("the printed flags, read by a shell and the command line, set the same options", () => {
  const flagged = collectOptions((name, { help }) => (help && name !== "canary" ? all[name] : null));
  const words = execaSync("sh", ["-c", `printf '%s\\n' ${typeOptions(flagged).join(" ")}`], { lines: true }).stdout;
  const flags = addPlanFlags(new Command().exitOverride()).parse(words, { from: "user" }).opts();
  expect(encodePlanOptions(planOptions(flags))).toEqual({ ...flagged, setJson: "" });
});

test("options are hashed into a plan's id in the released order, and only if they are set", () => {
  const always = ["overrides", "without", "leader", "nodes", "set"];
  expect(Object.keys(decodePlanOptions(optionsSchema.parse({})))).toEqual(always);
  const released =
    "overrides without leader powerOff powerOn keepOn wholeSite job hosts reboot outage parallel withinMs inWindow nodes set";
  const keys = Object.keys(decodePlanOptions(optionsSchema.parse(all)));
  expect(keys.filter((key) => released.split(" ").includes(key)).join(" ")).toBe(released);
  expect(keys).toHaveLength(OPTION_ROWS.length + 1);
});
