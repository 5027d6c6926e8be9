/** The parts of requests that several routes share. */

import { z } from "zod";
import { LIMITS } from "../../../../shared/limits.ts";
import { OPTION_ROWS, type PlanOption } from "../../../../shared/plan-options.ts";
import { encodePlanOptions } from "../../messages/plan-options.ts";
import { readHeader } from "../read-input.ts";
import type { RequestContext } from "./route.ts";

/** Of a cluster, run, node, host, procedure or option. */
export const name = z.string().max(LIMITS.nameCharacters);
/** What a person writes. */
export const words = z.string().max(LIMITS.reasonCharacters);

export const ofCluster = z.strictObject({ cluster: name.default("").describe("Only of this cluster.") });
export const number = (max: number) => z.coerce.number().int().min(0).max(max);

function buildOptionSchema({ kind, choices, most: max = LIMITS.names }: PlanOption): z.ZodType {
  if (choices) return z.enum(choices).exactOptional();
  if (kind === "switch") return z.boolean().default(false);
  if (kind === "count") return z.int().min(0).max(max).default(0);
  return kind === "list" ? z.array(name).max(max).default([]) : name.default("");
}

/** Yields the options as their message. */
export const planOptions = z
  .strictObject({
    ...Object.fromEntries(OPTION_ROWS.map(([key, option]) => [key, buildOptionSchema(option).describe(option.says)])),
    set: z.record(name, z.unknown()).default({}).describe("Options of the definition, for this run only."),
  })
  .prefault({})
  .transform(encodePlanOptions);

/** Of a run or job that is started. */
export const startShape = {
  plan: z
    .string("make a plan first, and pass its id here")
    .min(1)
    .max(LIMITS.nameCharacters)
    .describe("Id of the plan that was shown: another plan is not started."),
  reason: words.default("").describe("Why, for the log."),
  ticket: name.default(""),
  onPause: z.enum(["ask", "abort"]).default("ask").describe("abort: end the run where it would pause."),
};

const KEY = "Idempotency-Key";
const key = z.string().regex(/^[\x21-\x7e]{0,200}$/, "write at most 200 visible ASCII characters");
export const keyIn = (context: Pick<RequestContext, "header">) => readHeader(context, KEY, key);
export const KEY_HEADER = {
  [KEY]:
    "A text of your own, such as a UUID. The same request again, at any controller, starts nothing and has the same answer.",
};

export const selector = words
  .default("")
  .describe("Only of the clusters whose labels match, such as env=prod,site!=b.");
export const cursor = words.default("").describe("The `nextCursor` of the previous page.");
export const splitList = (text: string): string[] => text.split(",").filter((item) => item !== "");
