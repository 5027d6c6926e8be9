/**
 * Builds the requests that repeat or reverse a run, keeping the restrictions that the run was given. A drain and a
 * return are called "halves" here, because together they make up a roll. Pure.
 */

import type { ChangeRequest } from "../../../../shared/advice/format-request.ts";
import type { Verb } from "../../../../shared/verbs.ts";
import { PATCH_JOB } from "../../plan/drain/drained-nodes.ts";
import { halfOf } from "../../plan/drain/roll-halves.ts";
import type { PlanOptions } from "../../plan/plan-types.ts";
import { repeatHostRequest } from "../../plan/repeat-request.ts";
import type { Run } from "./run.ts";

/** Returns the hosts of the nodes that a drain or a return acts on. */
export const hostsOfHalf = ({ cluster, options }: Pick<Run, "cluster" | "options">): string[] => [
  ...new Set(cluster.nodes.flatMap(({ name, host }) => (options?.nodes?.includes(name) ? host : []))),
];

/** Returns the run's options. If its log does not record them, only the nodes that its plan left out are known. */
const readOptions = ({ options, plan }: Run): PlanOptions =>
  options ?? { overrides: [], without: plan.without, leader: null };

/** Returns the job name to put into a request. The name that patches use is reserved, so it is left empty. */
const readJobNameForRequest = ({ options }: Run): string => (options?.job === PATCH_JOB ? "" : (options?.job ?? ""));

/** Builds the request that repeats this drain or return, without its overrides. */
export const repeatHalf = (run: Run): ChangeRequest =>
  repeatHostRequest(run.plan.verb, hostsOfHalf(run), {
    ...readOptions(run),
    overrides: [],
    resumes: "",
    job: readJobNameForRequest(run),
  });

const OPPOSITE_VERBS: Readonly<Partial<Record<Verb, Verb>>> = { stop: "start", start: "stop" };

/**
 * Builds the request that reverses a run, or returns null if there is none. The reversal of a stop or start keeps
 * `--manual` and `--step`, so that a person who did not let Muster act alone is not offered a command that does.
 */
export function findReversal(run: Run): ChangeRequest | null {
  if (halfOf(run) === "drain")
    return { verb: "return", clusters: [], options: { hosts: hostsOfHalf(run), job: readJobNameForRequest(run) } };
  const verb = OPPOSITE_VERBS[run.plan.verb];
  const { without, manual, step } = readOptions(run);
  return verb === undefined ? null : { verb, clusters: [run.plan.cluster], options: { without, manual, step } };
}
