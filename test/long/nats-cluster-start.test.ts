/** A race at the start of nats-server 2.10 left about one cluster in fifteen with a server that never voted. The packaged one must not. */
import { expect, test, vi } from "vitest";
import { ensureStreams } from "../../controller/journal/streams.ts";
import { startNatsServers } from "../../controller/rehearsal/nats-servers.ts";
import { natsScene } from "../support/nats.ts";

async function startCluster(): Promise<void> {
  await using scene = await natsScene();
  const servers = await startNatsServers(3, { dir: scene.directory, log: scene.log, signal: scene.signal });
  await using _ = {
    [Symbol.asyncDispose]: async () => void (await Promise.all(servers.all.map((server) => server.stop("SIGKILL")))),
  };
  const bus = await scene.connect(...servers.all);
  await vi.waitFor(() => ensureStreams(bus, 3), { timeout: 45_000, interval: 200 });
}

test("each of 64 new NATS clusters places three replicas", { timeout: 600_000 }, async () => {
  const startEight = async () => {
    for (let i = 0; i < 8; i += 1) await startCluster();
  };
  const results = await Promise.allSettled(Array.from({ length: 8 }, startEight));
  expect(results.filter(({ status }) => status === "rejected")).toEqual([]);
});
