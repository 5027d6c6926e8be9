/** The alarm for a cluster that is down although nobody wants it down, and nothing holds it. */

import { findLastDecisiveRun, findUnfinishedOutage } from "../../advice/fleet-state.ts";
import { type NodeIntent, readIntent, releaseNode } from "../../autostart/wanted-record.ts";
import type { OrchestratorApi } from "../../orchestrator/orchestrator-api.ts";
import { UPS_ACTOR } from "../../ups/ups-state.ts";
import type { Found } from "./attention-reasons.ts";
import type { CurrentCluster } from "./cluster-state.ts";

export function reportFallen(orchestrator: OrchestratorApi, { known, state }: CurrentCluster): Found[] {
  const { name, nodes: declared } = known.cluster;
  if (state !== "stopped") return [];
  const recorded = declared.map((node) => readIntent(orchestrator.readWanted(name), node.name));
  const intents =
    recorded.some(({ heldBy }) => heldBy === UPS_ACTOR) && isForgottenByUps(orchestrator, name)
      ? recorded.map(releaseFromUps)
      : recorded;
  if (intents.some(({ heldBy }) => heldBy !== undefined) && intents.every(isLeftDown)) return [];
  const unfinished = findUnfinishedOutage(name, orchestrator.runs(name), (id) => orchestrator.orders.find(id));
  if (!unfinished && intents.every(isLeftDown)) return [];
  const cause = unfinished ? `${unfinished} has ended unfinished` : explainFall(orchestrator, name);
  return [{ reason: "cluster-stopped", message: `every node is stopped, and ${cause}` }];
}

/** The outage is over, and the UPS has either found the cluster down or no longer reports it. */
function isForgottenByUps(orchestrator: OrchestratorApi, cluster: string): boolean {
  const { phase, alarms } = orchestrator.ups.describe();
  const isReported = alarms.some(({ reason }) => reason === "ups-not-started");
  return phase === "idle" && (!isReported || !wasStoppedByUps(orchestrator, cluster));
}

function wasStoppedByUps(orchestrator: OrchestratorApi, cluster: string): boolean {
  const run = findLastDecisiveRun(orchestrator.runs(cluster));
  return Boolean(run?.byUps && run.verb === "stop");
}

const explainFall = (orchestrator: OrchestratorApi, cluster: string): string =>
  wasStoppedByUps(orchestrator, cluster) ? "the UPS has not started them again" : "no run of Muster stopped them";

const releaseFromUps = (intent: NodeIntent): NodeIntent => (intent.heldBy === UPS_ACTOR ? releaseNode(intent) : intent);

const isLeftDown = ({ wanted, heldBy }: NodeIntent): boolean => wanted === "down" || heldBy !== undefined;
