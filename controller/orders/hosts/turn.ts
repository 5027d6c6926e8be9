/**
 * What a drain or a return can wait for. Waiting holds nothing and is not journalled, so that a caller who has left never drains a host,
 * and a waiting drain never blocks the return that it waits for. Pure.
 */
import { MusterError } from "../../../shared/errors.ts";

/** Each attempt probes every node of the host's clusters. */
export const TURN_EVERY_MS = 5_000;

/** Only another request or another file changes these. An order waits for a window by itself, with `inWindow`. */
const LASTING: readonly string[] = [
  "window",
  "cluster-unread",
  "no-procedure",
  "cannot-roll",
  "no-such-node",
  "no-selection",
  "definition-invalid",
];

export const mayPassLater = (refused: readonly { readonly rule?: string }[]): boolean =>
  refused.length > 0 && refused.every(({ rule = "" }) => !LASTING.includes(rule));

export const isOthersTurn = (error: unknown): boolean =>
  error instanceof MusterError && ["run-open", "in-order", "plan-changed"].includes(error.code);
