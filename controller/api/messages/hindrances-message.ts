/** What blocks an open run and can be fixed by a person. While there is any, no screen says "nothing to do". */

import { agentPresence } from "../../observations/agent-presence.ts";
import type { OrchestratorApi, RunRecord } from "../../orchestrator/orchestrator-api.ts";
import { currentPhase } from "../../run/model/run.ts";
import { natsAway } from "./nats-away.ts";
import { isActive } from "./step-message.ts";

export function hindrancesOf(orchestrator: OrchestratorApi, { run }: RunRecord): string[] {
  if (run.life.is === "ended") return [];
  const away = natsAway(orchestrator);
  if (away !== "") return [away];
  const current = currentPhase(run)?.phase;
  const hosts = run.cluster.nodes.flatMap(({ name, host }) => (current && isActive(current, name) ? [host] : []));
  return [...new Set(hosts)].filter((host) => !run.deadHosts.has(host)).flatMap((host) => silent(orchestrator, host));
}

function silent(orchestrator: OrchestratorApi, host: string): string[] {
  if (orchestrator.isRemoved(host))
    return [`${host} was removed from the fleet. To let it back in: muster host add ${host}`];
  const { is } = agentPresence(orchestrator.observations, host, orchestrator.now());
  if (is !== "silent" && is !== "never-seen") return [];
  return [
    `The agent on ${host} is not reporting: see muster hosts, and run systemctl status muster-agent on that host.`,
  ];
}
