/** Why a plan is refused, what would make it pass, and which flag overrides it. */
import { formatCount, toSentence } from "../../../../shared/text.ts";
import type { Refusal } from "../../../../shared/wire/generated/muster/controller/v1/Refusal.ts";
import { mergeFindings } from "../text/alike.ts";
import { paint, type TextStyle } from "../text/style.ts";
import { wrapUnder } from "../text/wrap.ts";

const INDENT = "    ";

/**
 * `names`: of the plan's nodes, hosts and cluster. Nodes that are refused for the same reason share an entry. Only `-o wide` names a rule
 * that is not typed.
 */
export function refusedBlock(refused: readonly Refusal[], style: TextStyle, names: readonly string[] = []): string[] {
  const rules = `REFUSED by ${formatCount(new Set(refused.map(({ rule }) => rule)).size, "rule")}`;
  return [
    paint(style, "bad", rules),
    ...mergeRefusals(refused, names).flatMap((refusal) => [
      ...wrapUnder(style.isWide ? `  ${refusal.rule}  ` : "  ", toSentence(refusal.message, names), style.width),
      ...wrapUnder(INDENT, `Passes when ${refusal.passesWhen}.`, style.width),
      ...wrapUnder(INDENT, describeOverride(refusal), style.width),
    ]),
  ];
}

function mergeRefusals(refused: readonly Refusal[], nodes: readonly string[]): Refusal[] {
  // Only --override can be repeated.
  const groups = Map.groupBy(refused, ({ rule, passesWhen, risk, override }) =>
    [rule, passesWhen, risk, override.startsWith("--override ") ? "--override" : override].join("\n"),
  );
  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    const [message, ...others] = mergeFindings(
      group.map((one) => one.message),
      nodes,
    );
    if (!first || message === undefined || others.length > 0) return group;
    return { ...first, message, override: [...new Set(group.map(({ override }) => override))].join(" ") };
  });
}

function describeOverride({ override, risk }: Refusal): string {
  if (override === "") return "This cannot be overridden.";
  const recorded = override.includes("--override") ? ", which is recorded with your name" : "";
  return `To go ahead anyway, add ${override}${recorded}.${risk ? ` That ${risk}.` : ""}`;
}
