/** Durations in schemas: `10m`, `1h30m`, `30 min`. Values are milliseconds. */
import { z } from "zod";
import { DURATION_FIX, readDuration } from "../duration-text.ts";

export const durationSchema = z
  .string()
  .refine((text) => readDuration(text) !== null, DURATION_FIX)
  // For editors, which see only the JSON Schema: it begins with a number and ends with a unit.
  .meta({ pattern: "^ *[0-9].*[A-Za-z] *$" })
  .transform(parseDuration);

/** For text that was validated. Throws TypeError for any other. */
export function parseDuration(text: string): number {
  const duration = readDuration(text);
  if (!duration) throw new TypeError(`not a duration: ${DURATION_FIX}`);
  return duration.ms;
}
