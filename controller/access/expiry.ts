/** When a token or a person's certificate expires. Pure. */
import { readDuration } from "../../shared/duration-text.ts";
import { MusterError } from "../../shared/errors.ts";

const LONGEST_DAYS = 400;

/** `expires`: a duration from now. Returns milliseconds since 1970. Throws MusterError("bad-input"). */
export function readExpiry(expires: string, nowMs: number): number {
  const forMs = readDuration(expires)?.ms ?? 0;
  if (forMs > 0 && forMs <= LONGEST_DAYS * 24 * 3_600_000) return nowMs + forMs;
  throw new MusterError("bad-input", `expires must be a duration of at most ${LONGEST_DAYS}d, such as 90d`);
}

export const hasExpired = ({ untilMs }: { readonly untilMs?: number | undefined }, nowMs: number): boolean =>
  untilMs !== undefined && untilMs <= nowMs;
