/** Asks each node whether it serves, as a load balancer would. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Hosts } from "../../lab/hosts.ts";
import type { Downtime } from "./nights.ts";
import type { Site } from "./sites.ts";

/** The resolution of a downtime. */
const POLL_MS = 200;
const ANSWER_WITHIN_MS = 3_000;

/** Watches until the signal. A node that is still down then has a downtime without end. */
export async function watchNodes(hosts: Hosts, { health }: Site, signal: AbortSignal): Promise<Downtime[]> {
  const watch = async (host: string): Promise<Downtime[]> => {
    const url = `http://${hosts.address(host)}:${health.port}${health.path}`;
    const downtimes: Downtime[] = [];
    let fromMs: number | null = null;
    for (let isLast = false; !isLast; await sleep(POLL_MS)) {
      isLast = signal.aborted;
      const askedMs = Date.now();
      if (!(await isServing(url))) fromMs ??= askedMs;
      else if (fromMs !== null) {
        downtimes.push({ host, fromMs, toMs: Date.now() });
        fromMs = null;
      }
    }
    return fromMs === null ? downtimes : [...downtimes, { host, fromMs, toMs: Number.POSITIVE_INFINITY }];
  };
  return (await Promise.all(health.hosts.map(watch))).flat();
}

async function isServing(url: string): Promise<boolean> {
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(ANSWER_WITHIN_MS) });
    await response.arrayBuffer();
    return response.status === 200;
  } catch {
    return false;
  }
}
