/** Why a plan is refused, what would make it pass, and which flag overrides it. */
import { formatCount } from "../../../../shared/text.ts";
import type { Refusal } from "../../../../shared/wire/generated/muster/controller/v1/Refusal.ts";
import { paint, type TextStyle } from "../text/style.ts";
import { wrapUnder } from "../text/wrap.ts";

export function refusedBlock(refused: readonly Refusal[], style: TextStyle): string[] {
  const rules = `REFUSED by ${formatCount(refused.length, "rule")} · exit 3`;
  return [
    paint(style, "bad", rules),
    ...refused.flatMap(({ rule, message, passesWhen, override, risk }) => [
      ...wrapUnder(`  ${rule}  `, `${sentence(message)} Passes when ${passesWhen}.`, style.width),
      ...wrapUnder("    or: ", overrideText(override, risk), style.width),
    ]),
  ];
}

/** A message may quote a sentence of a definition, including its full stop. */
const sentence = (message: string): string => (message.endsWith(".") ? message : `${message}.`);

function overrideText(override: string, risk: string): string {
  if (override === "") return "nothing overrides it";
  const said = [risk, override.includes("--override") ? "recorded with your name" : ""].filter((part) => part !== "");
  return said.length === 0 ? override : `${override}   (${said.join("; ")})`;
}
