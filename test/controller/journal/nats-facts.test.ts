/**
 * Shows why the journal keeps its own files: how nats-server behaves with three replicas on three servers. If
 * this test fails with a newer server, the journal may be simplified (docs/internals/decisions.md).
 */
import { execa } from "execa";
import { connect, type JetStreamClient, type NatsConnection } from "nats";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { NatsServer } from "../../../controller/rehearsal/nats-server.ts";
import { type NatsScene, natsScene } from "../../support/nats.ts";

const REPLICAS = 3;
const PUBLISHED = 200;
const canWatch = (await execa("strace", ["-V"], { reject: false })).exitCode === 0;

let scene: NatsScene;
let servers: NatsServer[];
const connections: NatsConnection[] = [];
beforeEach(async () => {
  scene = await natsScene();
  servers = await scene.startCluster();
});
afterEach(async () => {
  await Promise.all(connections.splice(0).map((connection) => connection.close()));
  await scene[Symbol.asyncDispose]();
});

/** A stream with three replicas; the servers first elect a leader. */
async function threefold(client: JetStreamClient, name: string): Promise<void> {
  const config = { name, subjects: [`${name}.>`], num_replicas: REPLICAS };
  const add = async () => (await client.jetstreamManager(false)).streams.add(config);
  await vi.waitFor(add, { timeout: 60_000, interval: 250 });
}

test.skipIf(!canWatch)(
  "by default, an acknowledged message is not yet on any disk",
  { tags: ["long"], timeout: 120_000 },
  async () => {
    const connection = await connect({ servers: servers.map(({ url }) => url) });
    connections.push(connection);
    const one = connection.jetstream();
    await threefold(one, "kept");
    // The stream elects its own leader.
    await vi.waitFor(() => one.publish("kept.0"), { timeout: 60_000, interval: 250 });
    const watched = servers.flatMap(({ pid }) => ["-p", String(pid)]);
    const watch = execa("strace", ["-f", "-e", "trace=fsync,fdatasync,pwrite64", "-e", "signal=none", ...watched], {
      reject: false,
    });
    await attached(watch.stderr);
    for (let n = 1; n <= PUBLISHED; n += 1) await one.publish(`kept.${n}`, "kept");
    watch.kill("SIGINT");
    const { stderr } = await watch;
    const calls = Map.groupBy(stderr.matchAll(/\b(fsync|fdatasync|pwrite64)\(/g), ([, call]) => call);
    expect(calls.get("pwrite64")?.length).toBeGreaterThanOrEqual(PUBLISHED * REPLICAS);
    expect([calls.get("fsync"), calls.get("fdatasync")]).toEqual([undefined, undefined]);
  },
);

/** strace reports when it is attached to all threads of a process. */
async function attached(stderr: NodeJS.ReadableStream): Promise<void> {
  let said = "";
  await new Promise<void>((resolve) =>
    stderr.on("data", (text) => {
      said += text;
      if ((said.match(/Process \d+ attached with/g)?.length ?? 0) >= REPLICAS) resolve();
    }),
  );
}
