/** The type of all parsers. */

import { LIMITS } from "../limits.ts";
import type { Declarations, Result } from "../results/result.ts";
import type { FailureCode } from "../state/failure-code.ts";
import type { RawOutput, Yield } from "../state/observation.ts";

/**
 * The result of a parser: a value, or why there is none. `doubt`: the value itself says that nothing is known (its shape is fixed, so
 * people see it), and the probe yields unknown. `shown`: what `muster parse` prints, if that has a fixed shape and the value contains more.
 */
export type ParseResult<T> =
  | { readonly ok: true; readonly value: T; readonly doubt?: string; readonly shown?: unknown }
  | { readonly ok: false; readonly reason: string; readonly code?: FailureCode };
export type Parser = (raw: RawOutput) => ParseResult<unknown>;

/** A parser without a declared result, or one that yields something else, does not compile. */
export type ParsersOf<Formats extends Declarations> = {
  readonly [Name in keyof Formats]: (raw: RawOutput) => ParseResult<Result<Formats[Name]>>;
};

/** The result of a probe with this output. */
export function yieldOf(read: ParseResult<unknown>): Yield {
  if (!read.ok)
    return {
      result: "unknown",
      reason: read.reason.slice(0, LIMITS.reasonCharacters),
      ...(read.code && { code: read.code }),
    };
  if (read.doubt !== undefined) return { result: "unknown", reason: read.doubt };
  return { result: "seen", value: read.value };
}
