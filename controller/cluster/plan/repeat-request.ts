/**
 * Turns a run's stored options back into the request that a person would type to repeat it. Options that only its job
 * or the controller added are left out. Pure.
 */

import type { ChangeRequest, RequestOptions } from "../../../shared/advice/format-request.ts";
import { OPTION_ROWS } from "../../../shared/plan-options.ts";
import { omitTasks } from "../../../shared/tasks.ts";
import { isHonoured, type Verb } from "../../../shared/verbs.ts";
import type { PlanOptions } from "./plan-types.ts";

/** The names of the options that a run of one cluster accepts. */
const RUN_OPTIONS = new Set(["set", ...OPTION_ROWS.flatMap(([name, { isOfRun }]) => (isOfRun ? name : []))]);

/** Keeps only the options that a run of one cluster accepts. */
export const selectRunFlags = (options: PlanOptions): RequestOptions =>
  Object.fromEntries(Object.entries(options).filter(([name]) => RUN_OPTIONS.has(name)));

/** Returns all options of a stored request, with its deadline converted back to seconds. */
export const readRequestOptions = (options: PlanOptions): RequestOptions => ({
  ...options,
  withinSeconds: (options.withinMs ?? 0) / 1000,
});

/**
 * Builds the request that repeats a run of one cluster. Task options are kept only if the verb supports `--before`, and
 * `--parallel` only for a restart.
 */
export const repeatRunRequest = (verb: Verb, cluster: string, options: PlanOptions): ChangeRequest => ({
  verb,
  clusters: [cluster],
  options: {
    ...selectRunFlags(isHonoured("before", verb) ? options : omitTasks(options)),
    ...(verb === "restart" && options.parallel && { parallel: options.parallel }),
  },
});

/**
 * Builds the request that repeats a drain or a return. It names hosts instead of clusters or nodes, and has no tasks.
 */
export const repeatHostRequest = (verb: Verb, hosts: readonly string[], options: PlanOptions): ChangeRequest => ({
  verb,
  clusters: [],
  options: { ...selectRunFlags(omitTasks(options)), nodes: [], byGroup: false, hosts, job: options.job },
});
