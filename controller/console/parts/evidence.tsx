/** What was seen of a node. Long evidence is summed up, and opens as a list. */
import { splitItems } from "../../../shared/shorten-text.ts";
import { truncateEvidence } from "../../run/model/truncate-evidence.ts";

/** About three lines on a phone. */
const MOST_CHARACTERS = 120;

export function Evidence({ text }: { readonly text: string }) {
  if (text.length <= MOST_CHARACTERS) return <>{text}</>;
  const lines = groupAlike(splitItems(text));
  const summary = truncateEvidence(lines);
  if (summary === text) return <>{text}</>;
  return (
    <details class="evidence">
      <summary>{summary}</summary>
      <ul>
        {lines.map((line) => (
          <li key={line}>{line}</li>
        ))}
      </ul>
    </details>
  );
}

/** Services are a name and a state; other items are alike if they begin with the same word, such as "pid". */
const findKind = (item: string): string => (/^\S+ [A-Z]{2,}$/.test(item) ? "" : (item.split(" ", 1)[0] ?? ""));

function groupAlike(items: readonly string[]): string[] {
  const groups: string[][] = [];
  for (const item of items) {
    const last = groups.at(-1);
    if (last && findKind(last[0] ?? "") === findKind(item)) last.push(item);
    else groups.push([item]);
  }
  return groups.map((group) => group.join(", "));
}
