/** The bindings of a cluster, such as its leader, with how each is known and who reports it. */
import { age } from "../../../../shared/duration-text.ts";
import { capitalize } from "../../../../shared/text.ts";
import type { BindingStatus as Binding } from "../../../../shared/wire/generated/muster/controller/v1/BindingStatus.ts";
import type { TextStyle } from "../text/style.ts";
import { joinParts, wrapUnder } from "../text/wrap.ts";

export function bindingLines(bindings: readonly Binding[], style: TextStyle): string[] {
  return bindings.flatMap((binding) => wrapUnder(lead(binding), bindingText(binding), style.width));
}

/** A rule may have found that the first copy is damaged or behind, so a refused plan does not call it the newest. */
export const withoutVerdict = (binding: Binding): Binding =>
  binding.standing === "furthest" ? { ...binding, standing: "", about: "" } : binding;

/** Padded to the width of the other labels, so that all values align. */
const lead = ({ title, name }: Binding) => `${title || capitalize(name)}  `.padEnd(LABEL);
export const LABEL = 11;

/** "bi-02 TL 3 · bi-03 replica running TL 3 lag 0 MB · maintenance off · bi-02 and bi-03 agree (checked 1.8 s ago)" */
function bindingText({ node, standing, detail, ageMs, by, rows, about }: Binding): string {
  const boundNode = [node || "?", detail].filter((part) => part !== "").join(" ");
  const others = rows.filter((row) => row.node !== node).map((row) => `${row.node} ${row.says}`);
  return joinParts([boundNode, ...others, about, known(standing, by, ageMs)]);
}

function known(standing: string, by: readonly string[], ageMs: number): string {
  if (standing === "seen" && ageMs < 0 && by.length === 0) return "seen earlier";
  const checked = ageMs >= 0 ? (standing === "seen" ? `checked ${age(ageMs)} ago` : `${age(ageMs)} ago`) : "";
  if (standing !== "seen" || by.length === 0)
    return [SAID[standing] ?? standing, checked].filter((part) => part !== "").join(", ");
  const said = by.length === 1 ? `as ${by[0]} says` : `${by.slice(0, -1).join(", ")} and ${by.at(-1)} agree`;
  return checked === "" ? said : `${said} (${checked})`;
}

const SAID: Readonly<Record<string, string>> = {
  "confirmed-at-stop": "it had this role at the last stop",
  earlier: "until its turn in this run; muster status shows the present one",
  given: "set by --leader",
  "not-needed": "the order of this stop does not depend on it",
  only: "the only candidate",
  furthest: "has the newest data",
  provisional: "provisional: a start takes the newest copy once the servers run",
  unknown: "not known",
};
