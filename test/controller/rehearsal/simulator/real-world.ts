/**
 * A place of its own for each simulated cluster with real processes and ports, so that parallel tests do not meet.
 */
import { randomInt } from "node:crypto";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

export interface RealWorld<C, R> extends AsyncDisposable {
  readonly config: C;
  readonly running: R;
}

/** A temporary directory, and the first three numbers of a loopback network. */
export async function freePlace(): Promise<{ readonly dir: string; readonly net: string }> {
  const dir = await mkdtemp(join(tmpdir(), "muster-simulated-"));
  return { dir, net: `127.${randomInt(2, 250)}.${randomInt(1, 250)}` };
}

/** Stopped and removed when disposed of. */
export async function begunWorld<C extends { readonly dir: string }, R extends { stop(): Promise<void> }>(
  config: C,
  start: (config: C) => Promise<R>,
): Promise<RealWorld<C, R>> {
  const running = await start(config);
  return {
    config,
    running,
    [Symbol.asyncDispose]: async () => {
      await running.stop();
      await rm(config.dir, { recursive: true, force: true });
    },
  };
}
