/** Foresees the refusals that a patch would meet only when it brings nodes back. Changes nothing. */

import type { Cluster } from "../../../shared/cluster/cluster.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { hasTasks } from "../../../shared/tasks.ts";
import { startsLeaderFirst } from "../../cluster/plan/drain/drained-nodes.ts";
import { runsAction } from "../../cluster/plan/phase-kinds.ts";
import type { Plan, Refusal } from "../../cluster/plan/plan-types.ts";
import { type JobScope, listNodesOn } from "../../store/jobs/scope.ts";
import { refuse } from "../engine/begin-step.ts";
import type { JobContext } from "../engine/kind.ts";
import { selectPatchRunOptions } from "./patch-scope.ts";

/**
 * Returns the refusals of the first host's return, if its nodes are down already. Such a host goes first, and its drain changes nothing, so
 * the rules of its return can be evaluated now.
 */
export async function refuseFirstReturn(
  { planner }: JobContext,
  scope: JobScope,
  cluster: Cluster,
  { phases, nodes }: Plan,
): Promise<readonly Refusal[]> {
  const [first] = phases.flatMap((phase) => (runsAction(phase) ? phase.nodes : []));
  const own = nodes.filter(({ host }) => host === nodes.find(({ node }) => node === first)?.host);
  const isDown = own.length > 0 && own.every(({ isNow }) => isNow === "stopped");
  if (!isDown || scope.options.resumes || hasTasks(scope.options)) return [];
  const options = selectPatchRunOptions(scope, cluster, listNodesOn(cluster, [own[0]?.host ?? ""]));
  return (await planner.plan(cluster.name, "return", options, new Set(scope.clusters))).refused;
}

/**
 * Refuses an outage that leaves out a running node that could lead. The start after an outage is planned separately, when no node is left
 * that could name the leader.
 */
export function refuseLeftOutLeader(definition: Definition, { nodes, spared = [] }: Plan): Refusal[] {
  return Object.entries(startsLeaderFirst(definition) ? definition.bindings : {}).flatMap(([name, { among }]) =>
    nodes
      .filter(({ node, roles }) => spared.includes(node) && roles.some((role) => among.includes(role)))
      .map(({ node }) =>
        refuse(
          `${name}-left-out`,
          `${node} is left out and runs on, so it would be the ${name}: the other nodes could not be started after the patch`,
          `${node} is stopped or is not left out, or the hosts are patched without --outage`,
        ),
      ),
  );
}
