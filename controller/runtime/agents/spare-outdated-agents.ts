/** Keeps commands and holds from agents that are too old for this controller, also in a job that another controller has planned. */
import { MusterError } from "../../../shared/errors.ts";
import { describeOutdatedAgent, type ObservationStore } from "../../cluster/observations/observation-store.ts";
import type { Agents } from "./agents.ts";

/**
 * Wraps `agents` to refuse commands, new holds and searches for servers on outdated agents. The other calls stay possible, so that a
 * command that was sent earlier can be resolved.
 */
export function spareOutdatedAgents(agents: Agents, observations: ObservationStore): Agents {
  const refuse = (host: string): Promise<never> | null => {
    const message = describeOutdatedAgent(observations, host);
    return message === null ? null : Promise.reject(new MusterError("agent-outdated", message));
  };
  return {
    ...agents,
    execute: (host, request) => refuse(host) ?? agents.execute(host, request),
    holdUnits: (host, id, node) => refuse(host) ?? agents.holdUnits(host, id, node),
    findServers: (host) => refuse(host) ?? agents.findServers(host),
  };
}
