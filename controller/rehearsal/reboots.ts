/**
 * Restarts the agent when its simulated host reboots, as a real reboot does: the new agent uses the same state and finds a new boot id in
 * the host's file tree.
 */
import { existsSync } from "node:fs";
import { watch } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { BOOT_ID_FILE } from "../../shared/proc-stat.ts";
import { OFF_FILE } from "./simulator/calls/host-commands.ts";

/** In a host's file tree: whoever writes it kills the host's agent, until the next boot. */
export const HALT_FILE = join(dirname(BOOT_ID_FILE), "halt");

export interface Rebooting {
  /** The file tree of the simulated host. */
  readonly sysroot: string;
  /** Kills the host's agent and starts a new one. */
  readonly restart: () => Promise<void>;
  /** Kills it: the host is off. */
  readonly halt: () => Promise<void>;
}

/** Ends when `signal` aborts. */
export async function followReboots({ sysroot, restart, halt }: Rebooting, signal: AbortSignal): Promise<void> {
  const file = join(sysroot, BOOT_ID_FILE);
  try {
    // The new boot id replaces the old one by a rename.
    for await (const { filename } of watch(dirname(file), { signal })) {
      if (filename === basename(file)) await restart();
      else if (filename === basename(HALT_FILE) || existsSync(join(sysroot, OFF_FILE))) await halt();
    }
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}
