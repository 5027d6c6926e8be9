/** Names the worst that a choice can cause. */
import type { JSX } from "preact";
import type { Choice } from "../messages.ts";

/** By risk code, the worst first. A definition's own codes have no entry. */
const MARKS: Readonly<Record<string, string>> = {
  "writes-lost": "can lose data",
  downgrade: "a downgrade can lose data",
  "half-changed": "may start partly changed servers",
  "quorum-lost": "can lose the quorum",
  outage: "risks an outage",
  failover: "can cause a failover",
  "work-interrupted": "interrupts running work",
  "stays-down": "leaves nodes down",
};

export const isRisky = ({ risks, asks }: Choice): boolean =>
  risks.some((risk) => risk !== "repeated") || asks === "hard-off" || asks === "host-dead";

export function RiskMark({ choice }: { readonly choice: Choice }): JSX.Element | null {
  if (!isRisky(choice)) return choice.risks.length > 0 ? <span class="risk mild">repeats a command</span> : null;
  const [, mark = "risky"] = Object.entries(MARKS).find(([code]) => choice.risks.includes(code)) ?? [];
  return <span class="risk">▲ {mark}</span>;
}
