/** An apt mirror for the lab's hosts. Each host has a line of its own, and the mirror records when it sends what. */
import { once } from "node:events";
import { createReadStream, existsSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { execa } from "execa";

export const MBIT_PER_SECOND = 100;
const BYTES_PER_MS = (MBIT_PER_SECOND * 1000) / 8;
const CHUNK_BYTES = 256 * 1024;
/** A line makes up for this much delay, so that late timers on a busy machine do not lower its rate. */
const BURST_MS = 100;

interface Transfer {
  readonly atMs: number;
  readonly bytes: number;
}

export interface Mirror extends AsyncDisposable {
  readonly url: string;
  readonly transfers: readonly Transfer[];
}

/** `updates.sh` builds what it serves. With `needsReboot`, one of the updates asks for a reboot. */
export async function openMirror(address: string, megabytes: number, needsReboot: boolean): Promise<Mirror> {
  await using cleanup = new AsyncDisposableStack();
  const folder = await mkdtemp(join(tmpdir(), "muster-mirror-"));
  cleanup.defer(() => rm(folder, { recursive: true, force: true }));
  await execa("bash", [join(import.meta.dirname, "updates.sh"), "publish", folder, `${megabytes}`, `${needsReboot}`]);

  const transfers: Transfer[] = [];
  const busyUntilMs = new Map<string, number>();
  async function* throttle(chunks: AsyncIterable<Buffer>, client: string): AsyncIterable<Buffer> {
    for await (const chunk of chunks) {
      const dueMs = Math.max(busyUntilMs.get(client) ?? 0, Date.now() - BURST_MS) + chunk.length / BYTES_PER_MS;
      busyUntilMs.set(client, dueMs);
      await sleep(Math.max(0, dueMs - Date.now()));
      transfers.push({ atMs: Date.now(), bytes: chunk.length });
      yield chunk;
    }
  }
  const server = createServer(({ url = "", socket }, response) => {
    const file = join(folder, basename(url));
    if (!existsSync(file)) return void response.writeHead(404).end();
    const chunks = throttle(createReadStream(file, { highWaterMark: CHUNK_BYTES }), socket.remoteAddress ?? "");
    // If a transfer breaks, apt reports it.
    pipeline(chunks, response).catch(() => response.destroy());
  });
  await once(server.listen(0, address), "listening");
  cleanup.defer(() => server.close().closeAllConnections());
  const kept = cleanup.move();
  const { port } = server.address() as AddressInfo;
  return { url: `http://${address}:${port}`, transfers, [Symbol.asyncDispose]: () => kept.disposeAsync() };
}
