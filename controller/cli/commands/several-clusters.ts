/** Whether a command line asks for a job or for a run. */

import type { Procedure } from "../../../shared/definition/procedures.ts";
import { findJobNeed } from "../../../shared/job-need.ts";
import type { CliContext } from "../context/cli-context.ts";
import { UsageError } from "../context/exit-codes.ts";
import type { PlanFlags } from "./plan-flags.ts";

export interface Several {
  readonly clusters: readonly string[];
  readonly all: boolean;
}

/** Null for a run. Throws UsageError. */
function severalOf(
  verb: Procedure | "patch",
  clusters: readonly string[],
  all: boolean,
  flags: PlanFlags,
): Several | null {
  if (all && clusters.length > 0) throw new UsageError(`both --all and ${clusters.join(", ")}`, "give one of them");
  if (flags.within && verb !== "stop") throw new UsageError(`--within is for stop, not for ${verb}`, "leave it out");
  const need = findJobNeed({ ...flags, verb, clusters, hasDeadline: Boolean(flags.within) });
  if (need === "window" && verb === "quiesce")
    throw new UsageError("a quiesce cannot wait for a window", "use muster host drain HOST --in-window");
  if (need === null || (!all && clusters.length === 0)) return null;
  if (verb === "patch" || clusters.length === 1) return { clusters, all };
  const one = flags.leader !== undefined ? "--leader" : (flags.without ?? []).length > 0 ? "--without" : null;
  if (one)
    throw new UsageError(
      `${one} is about one cluster`,
      `take the clusters one by one, in the order of their plan: muster ${verb} CLUSTER ${one} NODE`,
    );
  return { clusters, all };
}

export const SELECTOR_FLAG = [
  "-l, --selector <labels>",
  "only clusters with these labels, such as env=prod,site!=b",
] as const;

/** As `severalOf`. A selector is resolved here, once, so that the plan, its approval and the job all have the same clusters. */
export async function selectSeveral(
  context: CliContext,
  verb: Procedure | "patch",
  clusters: readonly string[],
  flags: PlanFlags & { readonly all?: boolean; readonly selector?: string },
): Promise<Several | null> {
  const { all = false, selector } = flags;
  if (selector === undefined) return severalOf(verb, clusters, all, flags);
  if (all || clusters.length > 0)
    throw new UsageError(`both --selector and ${all ? "--all" : clusters.join(", ")}`, "give one of them");
  const { selectForChange } = await import("../../../shared/cluster/labels.ts");
  const known = await (await context.fleet()).call("ListClusters", {});
  return severalOf(verb, [], true, flags) && { clusters: selectForChange(selector, known.clusters), all: false };
}
