/** The answer of `muster ok-to-stop`. */
import { listNames } from "../../../shared/document/nearest.ts";
import type { StopVerdict } from "../../cluster/related/ok-to-stop.ts";
import type { TextStyle } from "./text/style.ts";
import { wrapInTone, wrapUnder } from "./text/wrap.ts";

export function renderOkToStop(
  hosts: readonly string[],
  { ok, reasons, notes, clusters, powerOff }: StopVerdict,
  style: TextStyle,
): string {
  const names = [...new Set(hosts)];
  const goDown = `${ok ? "can" : "cannot"} go down${names.length > 1 ? " together" : ""}`;
  const answer = `${listNames(names)} ${powerOff ? `${ok ? "may" : "must not"} lose power` : goDown} now.`;
  const checked = clusters.length > 0 ? `Checked: ${listNames([...clusters])}.` : "No known cluster has a node there.";
  return [
    ...wrapInTone(style, ok ? "good" : "bad", ok ? "YES  " : "NO  ", `${answer} ${checked}`),
    ...reasons.flatMap(({ cluster, rule, message, passesWhen }) => [
      ...wrapUnder(
        `  ${cluster && `${cluster}  `}${style.isWide ? `${rule}  ` : ""}`,
        `${message.replace(/\.$/, "")}.`,
        style.width,
      ),
      ...wrapUnder("    ", `Passes when ${passesWhen}.`, style.width),
    ]),
    ...notes.flatMap((note) => wrapUnder("  note  ", note, style.width)),
  ].join("\n");
}
