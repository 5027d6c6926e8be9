/** The warnings of a plan. Unless the style is wide, one line counts everything that Muster could not check. */
import { splitWarnings } from "../../../../shared/plan-text.ts";
import { formatCount } from "../../../../shared/text.ts";
import type { TextStyle } from "../text/style.ts";
import { wrapInTone } from "../text/wrap.ts";

/** Warnings about one of the clusters of a job. */
interface ClusterWarnings {
  readonly cluster: string;
  readonly warnings: readonly string[];
  readonly notes: readonly string[];
}

export function warningLines(
  own: readonly string[],
  style: TextStyle,
  ofClusters: readonly ClusterWarnings[] = [],
): string[] {
  const select = (texts: readonly string[]): readonly string[] => (style.isWide ? texts : splitWarnings(texts).shown);
  const others = ofClusters.map(({ cluster, warnings, notes }) => ({
    cluster,
    texts: [...warnings, ...listHiddenNotes({ notes }, style)].filter((text) => !own.includes(text)),
  }));
  const shown = [
    ...select(own),
    ...others.flatMap(({ cluster, texts }) => select(texts).map((text) => `${cluster}: ${text}`)),
  ];
  const hidden = own.length + others.flatMap(({ texts }) => texts).length - shown.length;
  const count = `${formatCount(hidden, "check")} could not be made. The plan with -o wide says why.`;
  return [...shown, ...(hidden > 0 ? [count] : [])].flatMap((text) => wrapInTone(style, "warn", "!  ", text));
}

/** The notes that a short plan leaves out. They are counted with its warnings. */
export const listHiddenNotes = ({ notes }: { readonly notes: readonly string[] }, style: TextStyle): string[] =>
  style.isWide ? [] : splitWarnings(notes).unchecked;
