/** The options of a plan to and from their message: the one conversion for flags, HTTP, gRPC and approvals. */

import { z } from "zod";
import { parseJson } from "../../../shared/document/parse-json.ts";
import { MusterError, tryOr } from "../../../shared/errors.ts";
import { LIMITS } from "../../../shared/limits.ts";
import { collectOptions, dropUnset, OPTION_ROWS, type OptionValues } from "../../../shared/plan-options.ts";
import type { PlanOptions as OptionsMessage } from "../../../shared/wire/generated/muster/controller/v1/PlanOptions.ts";
import { requireAtMost } from "../../../shared/wire/request-limits.ts";
import type { PlanOptions } from "../../cluster/plan/plan-types.ts";

const START_TIME = z.iso.datetime({ offset: true });

export function encodePlanOptions(
  options: PlanOptions | (Partial<OptionValues> & Pick<PlanOptions, "set">),
): OptionsMessage {
  const { set = {}, withinMs = 0 } = options as PlanOptions;
  const values = { withinSeconds: Math.ceil(withinMs / 1000), ...options };
  const setJson = Object.keys(set).length === 0 ? "" : JSON.stringify(set);
  return { ...structuredClone(collectOptions((name) => values[name])), setJson } as OptionsMessage;
}

/**
 * Without those that are not set, which would change the id of every plan. `all`: the request is for every cluster.
 * Throws MusterError("bad-input").
 */
export function decodePlanOptions(message: OptionsMessage | null, all = false): PlanOptions {
  if (!message) return { overrides: [], without: [], leader: null };
  for (const [name, { choices }] of OPTION_ROWS)
    if (choices && message[name] && !choices.includes(String(message[name])))
      throw new MusterError("bad-input", `${name} must be one of: ${choices.join(", ")}`);
  const { overrides, without, leader, nodes, job, setJson } = message;
  if (job && (!/^\w[\w.:@/+-]{0,99}$/.test(job) || job === "patch"))
    throw new MusterError(
      "bad-input",
      'name the job with up to 100 letters, digits and . : @ / + - _ ("patch" is taken)',
    );
  const wholeSite = message.wholeSite || (all && (message.powerOff || message.powerOn));
  if (message.at && !START_TIME.safeParse(message.at).success)
    throw new MusterError("bad-input", "at must be a time with its zone, such as 2027-01-09T22:00:00Z");
  const inWindow = message.inWindow || Boolean(message.at);
  const given = Object.entries(dropUnset({ ...message, wholeSite, inWindow })).map(([name, value]) =>
    name === "withinSeconds" ? ["withinMs", message.withinSeconds * 1000] : [name, value],
  );
  const set = parseOptionValues("set_json", setJson);
  return { overrides, without, leader: leader || null, ...Object.fromEntries(given), nodes, set };
}

/** Options of a definition, from the request's `field`. Throws MusterError("bad-input"). */
export function parseOptionValues(field: string, json: string): Readonly<Record<string, unknown>> {
  const value = tryOr(() => parseJson(json || "{}"), null);
  if (typeof value !== "object" || value === null || Array.isArray(value))
    throw new MusterError(
      "bad-input",
      `${field} is ${JSON.stringify(json.slice(0, 100))}; write a JSON object of options`,
    );
  requireAtMost(field, Object.keys(value).length, "options", LIMITS.names);
  return value as Record<string, unknown>;
}
