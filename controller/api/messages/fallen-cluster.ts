/** The alarm for a cluster that is down although nobody wants it down, and nothing holds it. */

import { findLastDecisiveRun } from "../../advice/fleet-state.ts";
import { type NodeIntent, readIntent, releaseNode } from "../../autostart/wanted-record.ts";
import type { OrchestratorApi } from "../../orchestrator/orchestrator-api.ts";
import { UPS_ACTOR } from "../../ups/ups-state.ts";
import type { Found } from "./attention-reasons.ts";
import type { CurrentCluster } from "./cluster-state.ts";

export function reportFallen(orchestrator: OrchestratorApi, { known, state }: CurrentCluster): Found[] {
  const { name, nodes: declared } = known.cluster;
  if (state !== "stopped") return [];
  const recorded = declared.map((node) => readIntent(orchestrator.readWanted(name), node.name));
  const intents = wasPassedOverByUps(orchestrator, name) ? recorded.map(releaseFromUps) : recorded;
  if (intents.some(({ heldBy }) => heldBy !== undefined) && intents.every(isLeftDown)) return [];
  const unfinished = findUnfinishedOutage(orchestrator, name);
  if (!unfinished && intents.every(isLeftDown)) return [];
  const cause = unfinished ? `${unfinished} has ended unfinished` : "no run of Muster stopped them";
  return [{ reason: "cluster-stopped", message: `every node is stopped, and ${cause}` }];
}

/** The UPS has found the cluster down, and therefore does not start it. */
function wasPassedOverByUps(orchestrator: OrchestratorApi, cluster: string): boolean {
  const runs = orchestrator.runs(cluster);
  const ofOthers = runs.findIndex(({ byUps, verb }) => !byUps || verb !== "stop");
  const stops = ofOthers < 0 ? runs : runs.slice(0, ofOthers);
  return stops.length > 0 && stops.every((run) => run.foundStopped) && orchestrator.ups.describe().phase === "idle";
}

const releaseFromUps = (intent: NodeIntent): NodeIntent => (intent.heldBy === UPS_ACTOR ? releaseNode(intent) : intent);

const isLeftDown = ({ wanted, heldBy }: NodeIntent): boolean => wanted === "down" || heldBy !== undefined;

/** The cluster's last run or order, if that was to bring it back. */
function findUnfinishedOutage(orchestrator: OrchestratorApi, cluster: string): string | undefined {
  const run = findLastDecisiveRun(orchestrator.runs(cluster));
  const work = run?.order ? orchestrator.orders.find(run.order.id) : run;
  const isUnfinished = work?.life.is === "ended" && work.life.how !== "done";
  // A patch leaves a cluster stopped that it has found so, but the start of its outage finds every cluster stopped.
  const wasToReturn =
    work?.verb === "restart" || (work?.verb === "patch" && (run?.verb === "start" || !run?.foundStopped));
  return isUnfinished && wasToReturn ? work.id : undefined;
}
