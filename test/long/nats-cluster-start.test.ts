/**
 * nats-server 2.10 reads its system account in a goroutine that may run before the account is stored. Such a server never sends a Raft
 * message. Without the workaround, about one cluster in fifteen has one on a busy machine. With it that is rare, and docs/install.md
 * gives the remedy.
 */
import { expect, test, vi } from "vitest";
import { ensureStreams } from "../../controller/journal/streams.ts";
import { startNatsServers } from "../../controller/rehearsal/nats-servers.ts";
import { natsScene } from "../support/nats.ts";

/** Returns whether the servers had to be restarted before they placed the replicas. */
async function startCluster(): Promise<boolean> {
  await using scene = await natsScene();
  const servers = await startNatsServers(3, { dir: scene.directory, log: scene.log, signal: scene.signal });
  await using _ = {
    [Symbol.asyncDispose]: async () => void (await Promise.all(servers.all.map((server) => server.stop("SIGKILL")))),
  };
  const bus = await scene.connect(...servers.all);
  const placeReplicas = () => vi.waitFor(() => ensureStreams(bus, 3), { timeout: 45_000, interval: 200 });
  try {
    await placeReplicas();
    return false;
  } catch (error) {
    if (!String(error).includes("(no suitable peers for placement)")) throw error;
  }
  for (const [index, server] of servers.all.entries()) {
    await server.stop();
    await servers.startAgain(index);
  }
  await placeReplicas();
  return true;
}

test("each of 64 new NATS clusters places three replicas, at most one only after a restart", {
  timeout: 600_000,
}, async () => {
  let restarted = 0;
  const startEight = async () => {
    for (let i = 0; i < 8; i += 1) if (await startCluster()) restarted += 1;
  };
  const results = await Promise.allSettled(Array.from({ length: 8 }, startEight));
  expect(results.filter(({ status }) => status === "rejected")).toEqual([]);
  expect(restarted).toBeLessThanOrEqual(1);
});
