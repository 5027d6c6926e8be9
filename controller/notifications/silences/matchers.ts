/** Which alerts a silence of a cluster covers, by the labels that the configuration names. Pure. */
import type { Cluster } from "../../../shared/cluster/cluster.ts";

export interface Matcher {
  readonly name: string;
  readonly value: string;
  readonly isRegex: boolean;
  readonly isEqual: boolean;
}

/** Muster's own alerts say when a run needs somebody: nothing may silence them. */
const NOT_OURS: Matcher = { name: "alertname", value: "Muster.*", isRegex: true, isEqual: false };
/** Alertmanager cannot filter silences by author, only by a matcher that they contain. */
export const OWN_SILENCES = `${NOT_OURS.name}!~"${NOT_OURS.value}"`;

/** `labels`: LABEL=VALUE. */
export function matchersOf(labels: readonly string[], { name: cluster, nodes }: Cluster): Matcher[] {
  const hosts = [...new Set(nodes.map(({ host }) => quoted(host)))].join("|");
  const wanted = labels.map((label): Matcher => {
    const name = label.slice(0, label.indexOf("="));
    const text = label.slice(name.length + 1);
    if (!text.includes("{hosts}"))
      return { name, value: text.replaceAll("{cluster}", cluster), isRegex: false, isEqual: true };
    const parts = text.split(/(\{hosts\}|\{cluster\})/).map((part) => {
      if (part === "{hosts}") return `(?:${hosts})(?::[0-9]+)?`;
      return quoted(part === "{cluster}" ? cluster : part);
    });
    return { name, value: parts.join(""), isRegex: true, isEqual: true };
  });
  return [...wanted, NOT_OURS];
}

const quoted = (text: string) => text.replaceAll(/[\\^$.*+?()[\]{}|]/g, "\\$&");
