/** The events of the fleet's own log: what admins did. Their shapes never change. */
import type { AuditEntry } from "../access/audit-queue.ts";

/** No cluster can have this name. */
export const FLEET_LOG = "_fleet.audit";

export interface Restore {
  /** Differs for each restore, also of the same backup. */
  readonly id: string;
  readonly who: string;
  /** Time and lease epoch of the backup. */
  readonly takenMs: number;
  readonly epoch: number;
}

export type FleetEvent =
  | ({ readonly type: "administered"; readonly ignorable: true } & AuditEntry)
  /** `skipTo`: runs and jobs get higher numbers from now on. */
  | ({ readonly type: "restored"; readonly atMs: number; readonly skipTo: number } & Restore);
