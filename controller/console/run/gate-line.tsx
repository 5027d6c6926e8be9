import { spelled } from "../../../shared/duration-text.ts";
import type { Gate } from "../messages.ts";

/** What must be seen before the next phase, why, and when a person is asked. */
export function GateLine({ gate, within }: { readonly gate: Gate | null; readonly within: string }) {
  if (!gate?.condition) return null;
  return (
    <p class="gate">
      Waits for: {gate.condition}
      {gate.why !== "" && <span class="dim">: {gate.why}</span>}
      {within !== "" && <span class="dim">. Pauses after {spelled(within)}</span>}
    </p>
  );
}
