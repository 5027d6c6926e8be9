/**
 * What became of a command. Never guessed: without proof it is `unknown`.
 */
import type { ErrorCode } from "../../shared/errors.ts";

/** How a command ended, as stored in the ledger. */
export type Ended =
  | { readonly outcome: "exited"; readonly exitCode: number; readonly reason?: string }
  | { readonly outcome: "signalled"; readonly signal: string }
  /** Certainly never started. */
  | { readonly outcome: "refused"; readonly code: ErrorCode; readonly reason: string }
  /** Certainly not running now; its result is not known. */
  | { readonly outcome: "interrupted"; readonly reason: string };

export type Outcome =
  | { readonly outcome: "running" }
  | Ended
  /** The command was resolved before it arrived, so it is rejected forever. */
  | { readonly outcome: "void" }
  /** May be running. */
  | { readonly outcome: "unknown"; readonly reason: string; readonly code?: ErrorCode };

/** A command as reported to a controller. Times are the agent's wall clock, for people; 0 if there is none. */
export interface Command {
  readonly id: string;
  readonly is: Outcome;
  readonly startedMs: number;
  readonly endedMs: number;
  /** Output in bytes, with what was dropped. */
  readonly outputBytes: number;
  readonly outputCapped: boolean;
  /** The host's boot id when it was recorded. */
  readonly boot?: string;
}
