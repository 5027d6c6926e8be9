/** What the agent asks of the program that reads the inventory, and what it gets back. */
import { z } from "zod";

export type PackageManager = "apt" | "dnf";

export interface InventoryRequest {
  /** Only `updates` uses the network. */
  readonly part: "system" | "updates";
  readonly manager: PackageManager;
  /** The site's options for the package manager. */
  readonly options: readonly string[];
}

/** A reason travels in every heartbeat, so it is cut to this length. */
export const REASON_CHARACTERS = 200;

const count = z.int().min(0).max(1_000_000);

export const updatesSchema = z.object({ updates: count, securityUpdates: count.nullable(), heldUpdates: count });

export const systemSchema = z.object({
  needsReboot: z.boolean().nullable(),
  /** Why the host needs a reboot, or why that is unknown. */
  rebootReason: z.string().max(REASON_CHARACTERS),
  newestKernel: z.string().max(255),
  /** When a package was last installed or upgraded, in milliseconds since 1970; 0 if that is unknown. */
  lastInstallMs: z.int().min(0),
});

export type UpdatesReading = z.infer<typeof updatesSchema>;
export type SystemReading = z.infer<typeof systemSchema>;
