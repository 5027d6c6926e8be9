/** What a phase waits for, and after how long it asks a person. */
import { spelled } from "../../../../shared/duration-text.ts";
import type { RunPhase as Phase } from "../../../../shared/wire/generated/muster/controller/v1/RunPhase.ts";
import { wrapUnder } from "../text/wrap.ts";

/** `withReason`: says too why it must be seen. */
export function gateLines({ gate, within }: Phase, withReason: boolean, width: number): string[] {
  if (!gate?.condition) return [];
  const reason = withReason && gate.why ? `. Why: ${gate.why}` : "";
  const limit = within ? `; pauses after ${spelled(within)}` : "";
  return wrapUnder("    ", `waits for: ${gate.condition}${limit}${reason}`, width);
}
