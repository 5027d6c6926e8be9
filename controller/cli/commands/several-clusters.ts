/** Whether a command line names several clusters, which need an order, or one, which needs a run. */
import type { Procedure } from "../../../shared/definition/procedures.ts";
import { UsageError } from "../context/usage-error.ts";
import type { PlanFlags } from "./plan-flags.ts";

export interface Several {
  readonly clusters: readonly string[];
  readonly all: boolean;
}

/** Null if at most one cluster is named. Throws UsageError. */
export function severalOf(
  verb: Procedure | "patch",
  clusters: readonly string[],
  all: boolean,
  flags: PlanFlags,
): Several | null {
  if (all && clusters.length > 0) throw new UsageError(`both --all and ${clusters.join(", ")}`, "give one of them");
  if (flags.within && verb !== "stop") throw new UsageError(`--within is for stop, not for ${verb}`, "leave it out");
  if (verb === "patch") return all || clusters.length > 0 ? { clusters, all } : null;
  if ((flags.within || flags.powerOff || flags.powerOn || flags.keepOn) && clusters.length === 1)
    return { clusters, all };
  if (flags.inWindow && verb === "quiesce")
    throw new UsageError("a quiesce cannot wait for a window", "use muster host drain HOST --in-window");
  // Only an order can wait.
  if (flags.inWindow && verb !== "start" && clusters.length === 1) return { clusters, all };
  if (!all && clusters.length < 2) return null;
  if (verb === "roll")
    throw new UsageError(
      `one cluster at a time: ${all ? "--all was given" : `${clusters.join(", ")} were named`}`,
      `run muster ${verb} once for each`,
    );
  const one = flags.leader !== undefined ? "--leader" : (flags.without ?? []).length > 0 ? "--without" : null;
  if (one)
    throw new UsageError(
      `${one} is about one cluster`,
      `first run muster ${verb} CLUSTER ${one} NODE, then the others`,
    );
  return { clusters, all };
}
