/** The alarms for requests that wait for a second person. One that could not start any more is to be declined. */

import { inOneUnit } from "../../../shared/duration-text.ts";
import { isDone } from "../../advice/fleet-state.ts";
import type { Approval } from "../../approvals/approval.ts";
import type { OrchestratorApi } from "../../orchestrator/orchestrator-api.ts";
import { isRollHalf } from "../../plan/drain/roll-halves.ts";
import { waitingFor } from "./approval-message.ts";
import type { Found } from "./attention-reasons.ts";
import type { CurrentCluster } from "./cluster-state.ts";
import { foreseeRefusal } from "./next-steps.ts";

export function reportApprovals(orchestrator: OrchestratorApi, { known }: CurrentCluster, wallMs: number): Found[] {
  return waitingFor(orchestrator, known.cluster.name, wallMs).map((approval) => {
    const { id, wants, untilMs } = approval;
    const { verb, clusters, who } = wants;
    const hosts = isRollHalf(verb) ? wants.options.hosts : undefined;
    const what = clusters.length === 1 && !hosts ? verb : `${verb} ${(hosts ?? clusters).join(", ")}`;
    const message = `${who} asks to ${what}, and a second person must approve it within ${inOneUnit(untilMs - wallMs)}`;
    const obstacle = describeObstacle(orchestrator, approval, wallMs);
    return obstacle
      ? { reason: "approval-waiting", message: `${message}. ${obstacle}`, command: `muster decline ${id}` }
      : { reason: "approval-waiting", message, command: `muster approve ${id}` };
  });
}

function describeObstacle(orchestrator: OrchestratorApi, approval: Approval, wallMs: number): string | undefined {
  const { wants, askedAtMs, changedCluster } = approval;
  const refusal = foreseeRefusal(orchestrator, wants, wallMs);
  if (refusal) return `It would be refused now: ${refusal.message.replace(/\.$/, "")}`;
  if (changedCluster) return `Its plan was made before the file of ${changedCluster} changed`;
  const overtaking = orchestrator
    .clusters()
    .flatMap(({ cluster: { name } }) => (wants.clusters.includes(name) ? orchestrator.runs(name).slice(0, 1) : []))
    .find(
      (run) => run.verb === (wants.verb === "start" ? "start" : "stop") && isDone(run) && run.startedAtMs > askedAtMs,
    );
  return overtaking && `Its plan was made before the ${overtaking.verb} ${overtaking.id}`;
}
