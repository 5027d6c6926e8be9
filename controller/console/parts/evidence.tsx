/** What was seen of a node. Long evidence is summed up, and opens as a list. */
import { shortenText, splitItems } from "../../../shared/shorten-text.ts";

/** About three lines on a phone. */
const MAX_CHARACTERS = 120;
/** More items of one kind are counted. */
const MAX_ALIKE = 3;

export function Evidence({ text }: { readonly text: string }) {
  if (text.length <= MAX_CHARACTERS) return <>{text}</>;
  const groups = groupAlike(splitItems(text));
  const lines = groups.map((group) => group.join(", "));
  const summary = shortenText(groups.map(summarizeGroup).join(", "), MAX_CHARACTERS);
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

/** Service managers print a name and a state: "engine RUNNING". */
const findServiceState = (item: string): string | undefined => /^\S+ ([A-Z]{2,})$/.exec(item)?.[1];

/** Services are alike by their state, and other items by their first word, such as "pid". */
const findKind = (item: string): string | undefined => findServiceState(item) ?? item.split(" ", 1)[0];

function summarizeGroup(items: readonly string[]): string {
  if (items.length <= MAX_ALIKE) return items.join(", ");
  const state = findServiceState(items[0] ?? "");
  return state ? `${items.length} ${state}` : `${items[0]} and ${items.length - 1} more`;
}

function groupAlike(items: readonly string[]): string[][] {
  const groups: string[][] = [];
  for (const item of items) {
    const last = groups.at(-1);
    if (last && findKind(last[0] ?? "") === findKind(item)) last.push(item);
    else groups.push([item]);
  }
  return groups;
}
