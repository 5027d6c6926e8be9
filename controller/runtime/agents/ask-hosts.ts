/** Asks many agents the same question. */

import { Turns } from "./turns.ts";

/** How many hosts are asked at a time. Each call occupies a connection, which a controller otherwise opens only to the hosts of a run. */
const AT_ONCE = 64;

/** Returns the answers by host. Each call has a deadline of its own, and a host that does not answer is left out. */
export async function askHosts<Answer>(
  hosts: readonly string[],
  ask: (host: string) => Promise<Answer | null>,
): Promise<ReadonlyMap<string, Answer>> {
  const answers = new Map<string, Answer>();
  const turns = new Turns(AT_ONCE);
  const askHost = async (host: string): Promise<void> => {
    const answer = await ask(host).catch(() => null);
    if (answer) answers.set(host, answer);
  };
  await Promise.all(hosts.map((host) => turns.take(() => askHost(host))));
  return answers;
}
