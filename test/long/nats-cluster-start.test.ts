/**
 * nats-server 2.10 reads its system account in a goroutine that may run before the account is stored. Such a server never sends a Raft
 * message. Without the workaround, about one cluster in fifteen has one on a busy machine.
 */
import { expect, test, vi } from "vitest";
import { ensureStreams } from "../../controller/journal/streams.ts";
import { natsScene } from "../support/nats.ts";

async function startClusters(count: number): Promise<void> {
  for (let i = 0; i < count; i += 1) {
    await using scene = await natsScene();
    const bus = await scene.connect(...(await scene.startCluster()));
    await vi.waitFor(() => ensureStreams(bus, 3), { timeout: 45_000, interval: 200 });
  }
}

test("each of 64 new NATS clusters can place three replicas", { timeout: 600_000 }, async () => {
  const results = await Promise.allSettled(Array.from({ length: 8 }, () => startClusters(8)));
  expect(results.filter(({ status }) => status === "rejected")).toEqual([]);
});
