/**
 * An entry of `muster log`: an event, who or what caused it, and the evidence. docs/reference.md documents its types and
 * fields. Scripts rely on them, so they may only be extended.
 */
import type { GivenApproval } from "../../approvals/approval.ts";
import type { BlockingWork } from "../model/run-events.ts";

export const ENTRY_TYPES = [
  "requested",
  "takeover",
  "rechecked",
  "phase-began",
  "held",
  "already",
  "command",
  "remedy",
  "seen",
  "phase-ended",
  "remembered",
  "debt-owed",
  "debt-paid",
  "paused",
  "resumed",
  "retried",
  "skipped",
  "host-dead",
  "abort-requested",
  "waiting",
  "run-began",
  "run-ended",
  "ended",
  "proxy",
  "shown",
  "withdrawn",
  "performed",
  "disagreement",
  "replanned",
  "soak",
] as const;
export type EntryType = (typeof ENTRY_TYPES)[number];

export interface LogEntry {
  /** Milliseconds since 1970. */
  readonly atMs: number;
  readonly type: EntryType;
  /** What happened, for display. Who and where have fields of their own. */
  readonly says: string;
  /** The person or controller that caused it. */
  readonly who?: string;
  /** The second person who approved a request, if it needed one. */
  readonly approvedBy?: string;
  /** The reason, as the person wrote it. */
  readonly reason?: string;
  readonly node?: string;
  readonly phase?: string;
  /** The rule that paused the run. Set only for a pause. */
  readonly rule?: string;
  /** What a person accepted or chose. */
  readonly accepted?: readonly string[];
  readonly command?: LoggedCommand;
  /** What a download has fetched, or a patch has changed. */
  readonly packages?: readonly PackageChange[];
  /** What blocked a node, such as queries. */
  readonly held?: readonly BlockingWork[];
  /**
   * In a run's log, the number of the entry's event in the journal, from 1. `last` is the number of the last event that the entry covers.
   */
  readonly n?: number;
  readonly last?: number;
}

/** A version is null if the package is new, or is removed. */
export interface PackageChange {
  readonly name: string;
  readonly from: string | null;
  readonly to: string | null;
}

export interface LoggedCommand {
  readonly id: string;
  readonly action: string;
  /** The command line. Empty if the definition has changed since, which makes the exact line unknown. */
  readonly argv: readonly string[];
  readonly user: string;
  /** One of exited, signalled, refused, void, interrupted and unknown. Empty while the command is open. */
  readonly outcome: string;
  /** The exit code. Null unless the command exited by itself. */
  readonly exit: number | null;
  /** The time from writing the command to the journal until its result. Null while the command is open. */
  readonly tookMs: number | null;
  /** The last lines of output, for a task and for a command that did not exit with 0. */
  readonly output: readonly string[];
}

/** Who approved a request, for its entry. */
export function approvedEntry(approval: GivenApproval | undefined): { approvedBy?: string; text: readonly string[] } {
  if (!approval) return { text: [] };
  if (approval.is === "without") return { text: ["root bypassed the approval by a second person"] };
  return {
    approvedBy: approval.who,
    text: [
      `${approval.who} approved it${{ given: "", armed: " by arming the UPS", autostart: " by applying autostart" }[approval.is]}`,
    ],
  };
}

/** Formats a reason and a ticket as a suffix, such as `: "kernel update", CHG-7`. Empty if there is neither. */
export const because = (reason: string, ticket = ""): string => {
  const parts = [reason === "" ? "" : `"${reason}"`, ticket].filter((part) => part !== "");
  return parts.length === 0 ? "" : `: ${parts.join(", ")}`;
};
