/** Three things to try on a simulated site. */
import { formatChange, formatSteering } from "../../../shared/advice/format-request.ts";
import { parseOverride } from "../../cluster/plan/checks/overrides.ts";
import { firstOn } from "../../rehearsal/scenes.ts";
import type { FleetSession } from "../client/session.ts";
import { planOptions } from "../commands/plan-flags.ts";
import { offlinePlan } from "../offline/offline-plan.ts";
import type { RehearsedCluster, Site } from "./prepare-site.ts";

/** Every host of such a site plays it. */
export const PRACTICE_TASK = "new-settings";

interface Exercise {
  readonly does: string;
  readonly commands: readonly string[];
}

interface Change {
  readonly verb: "roll" | "restart";
  readonly cluster: RehearsedCluster["cluster"];
  /** Empty: all. */
  readonly nodes: string[];
}

export async function listExercises(site: Site, session: FleetSession): Promise<Exercise[]> {
  const { verb, cluster, nodes } = await chooseChange(site, session);
  const last = cluster.nodes.findLast(({ name }) => nodes.length === 0 || nodes.includes(name));
  // The first cluster on a host plays its tasks.
  const [failing] = site.flatMap((one) => firstOn(one.cluster, last?.host ?? "")?.name ?? []);
  const change = formatChange({ verb, clusters: [cluster.name], options: { nodes, whileDown: PRACTICE_TASK } });
  return [
    { does: "Look around.", commands: ["muster status", "muster nodes"] },
    {
      does: "Make a change that fails on one node.",
      commands: [`muster rehearse --fault ${failing}:task-fails`, change],
    },
    {
      does: "Abort the paused run, repair the node, and finish the change.",
      commands: [
        formatSteering({ do: "abort", target: cluster.name }),
        "muster rehearse --clear all",
        formatSteering({ do: "resume", target: cluster.name }),
      ],
    },
  ];
}

/** A roll that the controller accepts now, or else the restart of a cluster that no other needs. */
async function chooseChange(site: Site, session: FleetSession): Promise<Change> {
  const isNeeded = ({ cluster }: RehearsedCluster) => site.some((other) => other.cluster.needs.includes(cluster.name));
  // A roll matters most where others depend on the cluster.
  for (const one of site.toSorted((a, b) => Number(isNeeded(b)) - Number(isNeeded(a)))) {
    const nodes = selectSpareNodes(one);
    if (nodes === null) continue;
    const { refused } = await session.call("MakePlan", { cluster: one.cluster.name, verb: "roll", options: { nodes } });
    if (refused.length === 0) return { verb: "roll", cluster: one.cluster, nodes };
  }
  return { verb: "restart", cluster: (site.find((one) => !isNeeded(one)) ?? site[0]).cluster, nodes: [] };
}

/** By the file alone, the nodes that can roll. Empty: all. Null: none. */
function selectSpareNodes({ file, cluster }: RehearsedCluster): string[] | null {
  const { refused } = offlinePlan({ verb: "roll", file, capture: null, options: planOptions({}) });
  if (refused.length === 0) return [];
  const refusedNodes = refused.map(({ override }) => parseOverride(override, true).node);
  const spare = cluster.nodes.flatMap(({ name }) => (refusedNodes.includes(name) ? [] : name));
  return refusedNodes.includes(null) || spare.length === 0 ? null : spare;
}
