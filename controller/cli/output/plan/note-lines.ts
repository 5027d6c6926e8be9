/** The notes of a plan, or of all plans of a job. What Muster could not check is left to `-o wide`. */
import { maskName, toSentence } from "../../../../shared/text.ts";
import type { Plan } from "../../../../shared/wire/generated/muster/controller/v1/Plan.ts";
import { listed } from "../../../cluster/run/model/truncate-evidence.ts";
import { mergeFindings } from "../text/alike.ts";
import type { TextStyle } from "../text/style.ts";
import { wrapUnder } from "../text/wrap.ts";
import { listOwnNames, selectShown } from "./warning-lines.ts";

const ANY_CLUSTER = "\0";

/** Notes that differ only in their cluster's name are joined. */
export function noteLines(plans: readonly Plan[], style: TextStyle, first: readonly string[] = []): string[] {
  const all = plans.flatMap((plan) => {
    const { cluster, notes, nodes } = plan;
    const names = listOwnNames(plan);
    return mergeFindings(
      selectShown(notes, plan, style),
      nodes.map(({ node }) => node),
    ).map((text) => ({ cluster, text: maskName(toSentence(text, names), cluster, ANY_CLUSTER) }));
  });
  const joined = [...Map.groupBy(all, ({ text }) => text)].map(([text, same]) => {
    const clusters = listed([...new Set(same.map(({ cluster }) => cluster))]);
    return text.includes(ANY_CLUSTER) || plans.length === 1
      ? text.replaceAll(ANY_CLUSTER, clusters)
      : `${clusters}: ${text}`;
  });
  return [...first, ...joined].flatMap((note, i) => wrapUnder(i === 0 ? "Notes  " : "       ", note, style.width));
}
