/**
 * Checks that agents can be called, by calling each in turn. An agent's reports come through NATS, and say nothing about the gRPC path that
 * commands take.
 */
import { type Clock, trySleep } from "../../../shared/clock.ts";
import { MusterError } from "../../../shared/errors.ts";
import { agentPresence } from "../../cluster/observations/agent-presence.ts";
import type { ObservationStore } from "../../cluster/observations/observation-store.ts";
import type { Agents } from "./agents.ts";

const ROUND_MS = 30_000;
/** Each call costs a TLS handshake. So a round of over 120 hosts takes longer instead of more CPU time. */
const BETWEEN_CALLS_MS = 250;
/** The pause before a failed call is repeated. By then an agent that has died is known to be silent. */
const REPEAT_MS = 10_000;
/**
 * How many failing hosts are called repeatedly; the others wait for the next round. A firewall in front of a whole fleet must not multiply
 * the calls.
 */
const MAX_REPEATED = 10;

interface PathDependencies {
  readonly agents: Pick<Agents, "describe">;
  readonly addressOf: (host: string) => string;
  readonly observations: ObservationStore;
  readonly leads: () => boolean;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

export async function provePaths({
  agents,
  addressOf,
  observations,
  leads,
  clock,
  signal,
}: PathDependencies): Promise<void> {
  const busy = new Set<string>();
  const mayCall = (host: string): boolean =>
    !signal.aborted && leads() && agentPresence(observations, host, clock.now()).is === "present";
  const findFailure = (host: string): Promise<string | undefined> =>
    agents.describe(host, true).then(
      () => undefined,
      // A refusal is an answer too, so the path works.
      (error: unknown) =>
        error instanceof MusterError && error.code === "agent-away"
          ? `${addressOf(host)} (${error.message})`
          : undefined,
    );
  const provePath = async (host: string): Promise<void> => {
    for (let isFirst = true; mayCall(host); isFirst = false) {
      const failure = await findFailure(host);
      const agent = observations.agents.get(host);
      // One failure may be a restart of the agent.
      if (agent && !(failure && isFirst)) agent.callFailure = failure;
      if (!failure || (!isFirst && busy.size > MAX_REPEATED)) return;
      await trySleep(clock, REPEAT_MS, signal);
    }
  };
  for (let beganMs = clock.now(); !signal.aborted; ) {
    await trySleep(clock, Math.max(0, beganMs + ROUND_MS - clock.now()), signal);
    beganMs = clock.now();
    for (const host of [...observations.agents.keys()]) {
      if (busy.has(host) || !mayCall(host)) continue;
      busy.add(host);
      void provePath(host).finally(() => busy.delete(host));
      await trySleep(clock, BETWEEN_CALLS_MS, signal);
    }
  }
}
