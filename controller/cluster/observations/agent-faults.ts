/** Finds out why Muster cannot act through an agent that does report. The status and refused plans use the same messages. */
import type { AgentBeat } from "../../../shared/wire/codecs.ts";
import { agentPresence } from "./agent-presence.ts";
import { isNameShared, type ObservationStore } from "./observation-store.ts";

interface AgentFault {
  readonly rule: "agent-unreachable" | "agent-duplicate";
  readonly host: string;
  readonly message: string;
  readonly passesWhen: string;
  readonly override: null;
}

const locateAgent = ({ hostAddress, boot }: AgentBeat): string => hostAddress || `the host with boot id ${boot}`;

export function listAgentFaults(observations: ObservationStore, hosts: Iterable<string>, now: number): AgentFault[] {
  return [...new Set(hosts)].flatMap((host): AgentFault[] => {
    const presence = agentPresence(observations, host, now);
    if (presence.is !== "present") return [];
    const { heartbeat, other, callFailure } = presence.lastSeen;
    if (other && isNameShared(presence.lastSeen, now)) {
      const places = [heartbeat, other.heartbeat].map(locateAgent).sort().join(" and ");
      const message = `two agents report as ${host}, from ${places}`;
      return [
        {
          rule: "agent-duplicate",
          host,
          message,
          override: null,
          passesWhen: "the copy is stopped, or has joined under its own name",
        },
      ];
    }
    if (!callFailure) return [];
    const message = `the agent on ${host} reports, but cannot be called at ${callFailure}`;
    return [
      {
        rule: "agent-unreachable",
        host,
        message,
        override: null,
        passesWhen: "the controller reaches that address and port",
      },
    ];
  });
}
