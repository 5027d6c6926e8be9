/** Debts: what a run switched off and has not restored yet. */
import type { Debt } from "../../../../shared/wire/generated/muster/controller/v1/Debt.ts";
import { paint, type TextStyle } from "../text/style.ts";
import { dateAndTime } from "../text/times.ts";
import { wrapUnder } from "../text/wrap.ts";

/** `cluster`: included if several are shown together. */
export function debtLines(debts: readonly Debt[], style: TextStyle, cluster = ""): string[] {
  return debts.flatMap(({ what, node, run, sinceMs }) => {
    const of = cluster === "" ? "" : `${cluster} `;
    const text = `${of}${node}: ${what}, since ${dateAndTime(sinceMs)} (run ${run}); the next run restores it first`;
    return wrapUnder("To restore ", text, style.width).map((line) => paint(style, "warn", line));
  });
}
