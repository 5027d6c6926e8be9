/** The requests that repeat or reverse a run, with the restrictions that it was given. Pure. */

import type { ChangeRequest } from "../../../../shared/advice/format-request.ts";
import type { Verb } from "../../../../shared/verbs.ts";
import { PATCH_JOB } from "../../plan/drain/drained-nodes.ts";
import { halfOf } from "../../plan/drain/roll-halves.ts";
import type { PlanOptions } from "../../plan/plan-types.ts";
import { repeatHostRequest } from "../../plan/repeat-request.ts";
import type { Run } from "./run.ts";

/** The hosts of a drain or a return. */
export const hostsOfHalf = ({ cluster, options }: Pick<Run, "cluster" | "options">): string[] => [
  ...new Set(cluster.nodes.flatMap(({ name, host }) => (options?.nodes?.includes(name) ? host : []))),
];

/** Of a run without options, only the nodes that its plan left out are known. */
const readOptions = ({ options, plan }: Run): PlanOptions =>
  options ?? { overrides: [], without: plan.without, leader: null };

/** Nobody may name the job of a patch. */
const readJob = ({ options }: Run): string => (options?.job === PATCH_JOB ? "" : (options?.job ?? ""));

/** The drain or return of this run, once more. */
export const repeatHalf = (run: Run): ChangeRequest =>
  repeatHostRequest(run.plan.verb, hostsOfHalf(run), {
    ...readOptions(run),
    overrides: [],
    resumes: "",
    job: readJob(run),
  });

const OPPOSITES: Readonly<Partial<Record<Verb, Verb>>> = { stop: "start", start: "stop" };

/** Null if nothing reverses it. Somebody who has not let Muster act alone is never given a command that does. */
export function findReversal(run: Run): ChangeRequest | null {
  if (halfOf(run) === "drain")
    return { verb: "return", clusters: [], options: { hosts: hostsOfHalf(run), job: readJob(run) } };
  const verb = OPPOSITES[run.plan.verb];
  const { without, manual, step } = readOptions(run);
  return verb === undefined ? null : { verb, clusters: [run.plan.cluster], options: { without, manual, step } };
}
