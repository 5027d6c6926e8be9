/** Which words are the product's own, and which are the site's names. Pure. */
import type { Cluster } from "../../../shared/cluster/cluster.ts";
import type { Definition, ProbeDefinition } from "../../../shared/definition/schema.ts";
import type { RawOutput } from "../../../shared/state/observation.ts";
import { readRaw } from "../../cluster/plan/capture-reader.ts";
import type { Aliases } from "./aliases.ts";
import { disguiseOutput, joinWords } from "./disguise-text.ts";

export interface ProbeOutput {
  readonly probe: ProbeDefinition;
  readonly raw: RawOutput;
}

/** Those of cluster files, of dates, of systemd and of the expressions' functions, which a definition need not mention. */
const COMMON_WORDS = `cluster product nodes roles host id port member options needs approval autostart proxies backends
  leaderBackends servers stop start restart roll patch true false null yes no localhost body json status service
  rollout canary soak checks
  access denied refused authentication password using connection timed out permission not no such file answer agent
  loaded enabled disabled static masked success uptime day days
  jan feb mar apr may jun jul aug sep oct nov dec mon tue wed thu fri sat sun utc gmt`;

/** How much text may be parsed in the search of one output. Words that it does not reach are replaced. */
const SEARCHED_CHARACTERS = 4_000_000;

const MAX_COLUMNS = 50;
const NAME_KEY = /user|owner|database|datname|host|member|cluster|scope|client|^db$|name$/i;

/** All words of the definitions in their order, as `joinWords` returns them. Explanations only add ordinary English. */
export function joinPublicWords(definitions: readonly Definition[]): string {
  const texts = [COMMON_WORDS];
  for (const { file: _file, ...definition } of definitions)
    JSON.stringify(definition, (key, value) => {
      if (key === "why" || key === "source") return undefined;
      // In a regular expression, a word may follow an escape.
      texts.push(key, typeof value === "string" ? value.replaceAll(/\\[a-z]/gi, " ") : "");
      return value;
    });
  return `-${joinWords(texts.join(" "))}-`;
}

/** Those that the cluster file declares, and those that parsed outputs have in a column for names. */
export function listNames(cluster: Cluster, outputs: readonly ProbeOutput[]): string[] {
  const names = new Set([cluster.name, ...cluster.needs]);
  const values = outputs.map(({ probe, raw }) => readRaw(probe, raw));
  JSON.stringify([cluster, values], (key, value) => {
    for (const one of NAME_KEY.test(key) ? [value].flat() : [])
      if (typeof one === "string" && /^[\p{L}\d_.:@-]{1,253}$/u.test(one))
        for (const part of one.split(/[.:@]/)) if (/\p{L}/u.test(part)) names.add(part);
    return value;
  });
  return [...names];
}

/** The words in the keys of JSON outputs that would be replaced. An unexpected column is often what a report is about. */
export function listHiddenColumns(words: ReadonlySet<string>, outputs: readonly ProbeOutput[]): string[] {
  const keys = outputs.flatMap(({ raw }) => raw.stdout.match(/"[A-Za-z_ ]{2,60}"(?= ?:)/g) ?? []);
  const hidden = new Set(joinWords([...new Set(keys)].join(" ")).split("-"));
  return [...hidden].filter((word) => !words.has(word)).slice(0, MAX_COLUMNS);
}

/** The keys of a value that the agent itself has built are Muster's words, or the columns that the definition selects. */
export function addOwnKeys(words: Set<string>, { probe, raw }: ProbeOutput): void {
  if ("run" in probe || "http" in probe || "inspect" in probe) return;
  addKeys(words, readRaw(probe, raw));
}

export function addKeys(words: Set<string>, data: unknown): void {
  JSON.stringify(data, (key, value) => {
    for (const word of joinWords(key).split("-")) words.add(word);
    return value;
  });
}

/**
 * Adds the words without which the parser reads the output differently, such as the titles of its columns. They are found by
 * halving, so no parser has to declare them. A parser passes a name on, whatever it is, so it needs none.
 */
export function addParserWords(words: Set<string>, { probe, raw }: ProbeOutput, aliases: Aliases): void {
  const unknown = new Set<string>();
  const names = new Set<string>();
  const describe = (isPublic: (word: string) => boolean): string[] => {
    const read = readRaw(probe, disguiseOutput(raw, { aliases, names, isPublic }));
    return read.ok ? joinWords(JSON.stringify(read.value ?? null).replaceAll(/\\[a-z]/g, " ")).split("-") : [];
  };
  const expected = describe((word) => words.has(word) || unknown.add(word).has(word));
  // Other words count only by their length, because the parser may pass on an alias, or the beginning of one.
  const summary = (found: readonly string[]): string =>
    found
      .map((word) => (/^\d+$/.test(word) || (word.length > 3 && words.has(word)) ? word : `(${word.length})`))
      .toSorted()
      .join();
  let searched = 0;
  const search = (hidden: readonly string[]): void => {
    searched += raw.stdout.length + raw.stderr.length;
    if (searched > SEARCHED_CHARACTERS) return;
    const isHidden = new Set(hidden);
    if (summary(describe((word) => !isHidden.has(word))) === summary(expected)) return;
    const half = Math.floor(hidden.length / 2);
    if (half > 0) for (const part of [hidden.slice(0, half), hidden.slice(half)]) search(part);
    else for (const word of hidden) words.add(word);
  };
  if (expected.length > 0) search([...unknown]);
}
