/** The problems of clusters that Muster cannot plan, because it lacks a usable file of them. Pure. */

import { formatSteering } from "../../shared/advice/format-request.ts";
import { readNodeCommand } from "../../shared/node-command.ts";
import { listSome } from "./cluster-view.ts";
import type { Problem } from "./problem.ts";

export interface FleetFacts {
  /** Invalid definitions, and the clusters that cannot be planned. */
  readonly unusable: readonly { readonly cluster: string; readonly message: string; readonly command: string }[];
  /** Clusters that the journal lacks, each with the hosts whose agents still probe it. */
  readonly missing: ReadonlyMap<string, ReadonlySet<string>>;
  /** Units that a task holds for a node which no cluster file has on that host. `id`: of the command. */
  readonly strayHolds: readonly { readonly id: string; readonly host: string }[];
}

/** `cluster` is empty for a definition that no cluster uses. */
export function listFleetProblems({ unusable, missing, strayHolds }: FleetFacts): (Problem & { cluster: string })[] {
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
  for (const { id, host } of strayHolds) {
    const { cluster, node, run } = readNodeCommand(id);
    if (unusable.some((one) => one.cluster === cluster)) continue;
    const held = `the unit of ${node} on ${host} is still held since ${run}, and no cluster file has that node`;
    const message = `${held}. Its task may be half done, so check that first`;
    const command = formatSteering({ do: "accept-change", target: cluster, job: run });
    problems.push({ code: "unit-held", cluster, subjects: [host], message, command });
  }
  return problems;
}
