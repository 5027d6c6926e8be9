/** The typical duration of a run as a wire message. */
import type { UsualInput as UsualMessage } from "../../../shared/wire/generated/muster/controller/v1/Usual.ts";
import type { TypicalDuration } from "../../run/earlier/typical-duration.ts";
import { wireAge } from "./age.ts";

/** Null if there is no earlier run to compare with. */
export function usualView(usual: TypicalDuration | null): UsualMessage | null {
  if (!usual) return null;
  const { lowMs, highMs, lastMs, lastAtMs, runs } = usual;
  return { lowMs: wireAge(lowMs), highMs: wireAge(highMs), lastMs: wireAge(lastMs), lastAtMs, runs };
}
