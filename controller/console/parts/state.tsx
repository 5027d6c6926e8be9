/** The state of a cluster, node, run or step: a sign, a colour and the word, so that none of them is needed to read it. */
type Tone = "good" | "busy" | "warn" | "bad" | "calm" | "unknown";

const TONES: Readonly<Record<string, readonly [Tone, string]>> = {
  up: ["good", "●"],
  done: ["good", "✔"],
  seen: ["good", "✔"],
  already: ["good", "✔"],
  reached: ["good", "✔"],
  present: ["good", "●"],
  serving: ["warn", "◐"],
  down: ["bad", "✖"],
  critical: ["bad", "✖"],
  warning: ["warn", "▲"],
  stopped: ["calm", "○"],
  on: ["good", "●"],
  off: ["calm", "○"],
  unconfirmed: ["warn", "?"],
  armed: ["good", "●"],
  "not armed": ["warn", "○"],
  ahead: ["calm", "·"],
  skipped: ["warn", "–"],
  without: ["calm", "–"],
  partial: ["warn", "◐"],
  moving: ["busy", "◐"],
  starting: ["busy", "▶"],
  stopping: ["busy", "▶"],
  restarting: ["busy", "▶"],
  rolling: ["busy", "▶"],
  running: ["busy", "▶"],
  begun: ["busy", "▶"],
  shown: ["warn", "▶"],
  overruled: ["warn", "–"],
  looking: ["busy", "▶"],
  commanded: ["busy", "▶"],
  ended: ["busy", "▶"],
  waiting: ["calm", "·"],
  beginning: ["busy", "▶"],
  draining: ["busy", "▶"],
  returning: ["busy", "▶"],
  drained: ["warn", "○"],
  incomplete: ["bad", "◐"],
  unneeded: ["calm", "–"],
  untouched: ["calm", "–"],
  paused: ["warn", "❚❚"],
  aborting: ["warn", "■"],
  refused: ["warn", "■"],
  aborted: ["warn", "■"],
  approved: ["good", "✔"],
  declined: ["warn", "■"],
  expired: ["calm", "–"],
  outdated: ["calm", "–"],
  replaced: ["calm", "–"],
  patched: ["good", "✔"],
  "no updates": ["good", "✔"],
  "in progress": ["busy", "▶"],
  "needs a person": ["warn", "❚❚"],
  pending: ["warn", "▲"],
  needed: ["warn", "▲"],
  "autostart is starting it": ["busy", "▶"],
  "autostart waits": ["busy", "◐"],
  "autostart is blocked": ["warn", "❚❚"],
  "not verified": ["warn", "▲"],
  "not reached": ["calm", "–"],
  failed: ["bad", "✖"],
  silent: ["bad", "✖"],
  "never seen": ["bad", "✖"],
};

/** What people read instead of the API's word. */
const WORDS: Readonly<Record<string, string>> = {
  shown: "waiting for you",
  overruled: "not verified, overruled",
  looking: "being checked",
  commanded: "command running",
  ended: "command ended",
  ahead: "waiting",
  already: "already done",
  reached: "being confirmed",
  seen: "verified",
  unneeded: "not needed",
  without: "left out",
};

export const toneOf = (state: string): Tone => TONES[state]?.[0] ?? "unknown";
export const signOf = (state: string): string => TONES[state]?.[1] ?? "?";
const wordOf = (state: string): string => WORDS[state] ?? state;

/** `as`: another state whose colour and sign it gets. */
export function State({ is, as }: { readonly is: string; readonly as?: string | undefined }) {
  return (
    <span class={`state ${toneOf(as || is)}`}>
      <span aria-hidden="true">{signOf(as || is)}</span> {wordOf(is)}
    </span>
  );
}
