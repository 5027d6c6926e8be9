/**
 * The nats-servers of a stage: one alone, or a cluster of three. Each keeps its ports when it is restarted.
 */
import { join } from "node:path";
import type { Logger } from "../../shared/log.ts";
import { freePorts } from "./nats-server/free-ports.ts";
import { type NatsServer, startNatsServer } from "./nats-server/nats-server.ts";

export interface NatsServers {
  /** Replaced when a server is restarted. */
  readonly all: NatsServer[];
  readonly urls: readonly string[];
  startAgain(index: number): Promise<void>;
  stop(): Promise<void>;
}

export async function startNatsServers(
  count: 1 | 3,
  { dir, log, signal }: { readonly dir: string; readonly log: Logger; readonly signal: AbortSignal },
): Promise<NatsServers> {
  const routes = count === 1 ? [] : await freePorts(count);
  const start = (index: number, port: number) => {
    const route = routes[index];
    if (route === undefined) return startNatsServer({ dir: join(dir, "nats"), port, log, signal });
    const cluster = { name: "rehearsal", port: route, routes: routes.filter((other) => other !== route) };
    return startNatsServer({ dir: join(dir, `nats-${index + 1}`), port, cluster, log, signal });
  };
  const started = await Promise.allSettled(Array.from({ length: count }, (_, index) => start(index, 0)));
  const all = started.flatMap((one) => (one.status === "fulfilled" ? [one.value] : []));
  const stop = async () => {
    await Promise.all(all.map((server) => server.stop()));
  };
  const failed = started.find((one) => one.status === "rejected");
  if (failed) {
    await stop();
    throw failed.reason;
  }
  return {
    all,
    stop,
    urls: all.map(({ url }) => url),
    startAgain: async (index) => {
      all[index] = await start(index, all[index]?.port ?? 0);
    },
  };
}
