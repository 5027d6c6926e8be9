/**
 * The real processes and ports of the simulated hosts, as the world wants them.
 */
import type { Server } from "node:net";
import type { AnyConfig } from "./config.ts";
import { type AnyPort, keepPorts } from "./ports.ts";
import { type AnyProcess, type Begun, keepProcesses } from "./processes.ts";
import type { ProcessNews } from "./simulator.ts";

export interface Wanted<P, Q> {
  readonly processes: readonly P[];
  readonly ports: readonly Q[];
}

export interface Hosts<P, Q> {
  /** Creates what is missing and removes what is unwanted. Rejects if an address is taken. */
  see(wanted: Wanted<P, Q>): Promise<void>;
  replaceProcesses?(): void;
  close(): Promise<void>;
}

/** `start` begins a process; `serve` creates the server of a port, which is not listening yet. */
export function keepHosts<P extends AnyProcess, Q extends AnyPort>(
  { nodes }: AnyConfig,
  news: ProcessNews,
  { start, serve }: { start(process: P): Begun; serve(port: Q): Server },
): Hosts<P, Q> {
  const processes = keepProcesses(start, news);
  const ports = keepPorts((node) => nodes[node]?.address ?? "127.0.0.1", serve);
  return {
    see: async (wanted) => {
      processes.see(wanted.processes);
      await ports.see(wanted.ports);
    },
    replaceProcesses: () => processes.see([]),
    close: async () => {
      await Promise.all([processes.close(), ports.close()]);
    },
  };
}
