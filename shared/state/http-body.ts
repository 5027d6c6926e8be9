/**
 * Decides how much of an HTTP response's body is published (pure).
 */

import { LIMITS } from "../limits.ts";
import { sanitizedJson } from "../parsers/sanitize.ts";
import type { httpResult } from "../results/kind-results.ts";
import type { Result } from "../results/result.ts";

export type HttpBody = Pick<Result<typeof httpResult>, "body" | "json">;

export function httpBody(text: string): HttpBody {
  const bytes = Buffer.from(text);
  return {
    ...(bytes.length <= LIMITS.bodyBytes ? { body: text } : {}),
    json: bytes.length <= LIMITS.jsonBytes && beginsLikeJson(text) ? (sanitizedJson(text) ?? null) : null,
  };
}

/** Whether more than the beginning is worth reading. */
export const beginsLikeJson = (text: string): boolean => /^\s*[{[]/.test(text);
