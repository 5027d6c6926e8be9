/** The request that a person would make for a run, without what only its job or the controller has added. Pure. */

import type { ChangeRequest, RequestOptions } from "../../../shared/advice/format-request.ts";
import { OPTION_ROWS } from "../../../shared/plan-options.ts";
import { omitTasks } from "../../../shared/tasks.ts";
import { isHonoured, type Verb } from "../../../shared/verbs.ts";
import type { PlanOptions } from "./plan-types.ts";

const RUN_OPTIONS = new Set(["set", ...OPTION_ROWS.flatMap(([name, { isOfRun }]) => (isOfRun ? name : []))]);

export const selectRunFlags = (options: PlanOptions): RequestOptions =>
  Object.fromEntries(Object.entries(options).filter(([name]) => RUN_OPTIONS.has(name)));

/** All options of a stored request, with its deadline as it was typed. */
export const readRequestOptions = (options: PlanOptions): RequestOptions => ({
  ...options,
  withinSeconds: (options.withinMs ?? 0) / 1000,
});

export const repeatRunRequest = (verb: Verb, cluster: string, options: PlanOptions): ChangeRequest => ({
  verb,
  clusters: [cluster],
  options: {
    ...selectRunFlags(isHonoured("before", verb) ? options : omitTasks(options)),
    ...(verb === "restart" && options.parallel && { parallel: options.parallel }),
  },
});

/** Of a drain or a return. */
export const repeatHostRequest = (verb: Verb, hosts: readonly string[], options: PlanOptions): ChangeRequest => ({
  verb,
  clusters: [],
  options: { ...selectRunFlags(omitTasks(options)), nodes: [], byGroup: false, hosts, job: options.job },
});
