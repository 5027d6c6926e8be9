/** Loaded into a controller with --import: logs each long turn of its event loop, in CPU time of the main thread. */

import { writeSync } from "node:fs";
import { isMainThread } from "node:worker_threads";

const TICK_MS = 5;
const SHORTEST_MS = 10;

export interface Block {
  readonly blockMs: number;
  /** Wall time. */
  readonly fromMs: number;
  readonly toMs: number;
}

let last = { cpuMs: 0, atMs: Date.now() };
setInterval(() => {
  const { user, system } = process.threadCpuUsage();
  const now = { cpuMs: (user + system) / 1000, atMs: Date.now() };
  const block: Block = { blockMs: now.cpuMs - last.cpuMs, fromMs: last.atMs, toMs: now.atMs };
  if (isMainThread && block.blockMs >= SHORTEST_MS) writeSync(2, `${JSON.stringify(block)}\n`);
  last = now;
}, TICK_MS).unref();
