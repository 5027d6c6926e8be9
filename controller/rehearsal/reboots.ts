/**
 * Restarts the agent when its simulated host reboots, as a real reboot does: the new agent uses the same state and finds a new boot id in
 * the host's file tree.
 */
import { watch } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { BOOT_ID_FILE } from "../../shared/proc-stat.ts";

export interface Rebooting {
  /** The file tree of the simulated host. */
  readonly sysroot: string;
  /** Kills the host's agent and starts a new one. */
  readonly restart: () => Promise<void>;
}

/** Ends when `signal` aborts. */
export async function followReboots({ sysroot, restart }: Rebooting, signal: AbortSignal): Promise<void> {
  const file = join(sysroot, BOOT_ID_FILE);
  try {
    // The new boot id replaces the old one by a rename.
    for await (const { filename } of watch(dirname(file), { signal })) if (filename === basename(file)) await restart();
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}
