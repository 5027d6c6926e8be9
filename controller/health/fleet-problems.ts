/** The problems of clusters that Muster cannot plan, because it lacks a usable file for them. Pure. */

import { listSome } from "./cluster-view.ts";
import { type HoldFault, listHoldProblems } from "./hold-problems.ts";
import type { Problem } from "./problem.ts";

export interface FleetFacts {
  /** Invalid definitions, and the clusters that cannot be planned. */
  readonly unusable: readonly { readonly cluster: string; readonly message: string; readonly command: string }[];
  /** Clusters that the journal lacks, each with the hosts whose agents still probe it. */
  readonly missing: ReadonlyMap<string, ReadonlySet<string>>;
  readonly holdFaults: readonly HoldFault[];
}

/** Lists each problem with its cluster. `cluster` is empty for a definition that no cluster uses. */
export function listFleetProblems({ unusable, missing, holdFaults }: FleetFacts): (Problem & { cluster: string })[] {
  const problems = unusable.map(({ cluster, message, command }): Problem & { cluster: string } => ({
    code: "definition-invalid",
    cluster,
    message,
    command,
  }));
  for (const [cluster, hosts] of missing) {
    const seen = `agents probe it on ${listSome([...hosts].sort())}, but the journal has no file of it, so Muster neither stops nor starts it`;
    const message = `${seen}. Apply its file again; if it is retired, run muster cluster remove ${cluster}`;
    problems.push({ code: "cluster-missing", cluster, message, command: `muster apply -f ${cluster}.yaml` });
  }
  // Without a cluster's file, every node would seem to have left that cluster.
  const isPlannable = ({ cluster }: HoldFault): boolean =>
    !missing.has(cluster) && !unusable.some((one) => one.cluster === cluster);
  return [...problems, ...listHoldProblems(holdFaults.filter(isPlannable))];
}
