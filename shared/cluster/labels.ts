/** Labels of clusters and their selectors, written as in Kubernetes. Pure. */
import { z } from "zod";
import { shorten } from "../document/nearest.ts";
import { MusterError } from "../errors.ts";

export type Labels = Readonly<Record<string, string>>;

const KEY = "[A-Za-z0-9][\\w./-]{0,99}";
const VALUE = "[\\w.-]{0,63}";
const MAX_LABELS = 32;
const MAX_CHARACTERS = 1_000;

export const labelsSchema = z
  .record(
    z.string().regex(new RegExp(`^${KEY}$`), "use a-z, A-Z, digits and . _ / -, at most 100"),
    z.string().regex(new RegExp(`^${VALUE}$`), "use a-z, A-Z, digits and . _ -, at most 63"),
  )
  .refine((labels) => Object.keys(labels).length <= MAX_LABELS, `write at most ${MAX_LABELS} labels`);

const BETWEEN_TERMS = /,(?![^(]*\))/;
const EXISTS = new RegExp(`^(!?)(${KEY})$`);
const COMPARES = new RegExp(`^(${KEY}) *(==?|!=) *(${VALUE})$`);
const AMONG = new RegExp(`^(${KEY}) +(in|notin) *\\(([\\w., -]+)\\)$`);

/** An empty selector matches everything. Throws MusterError("bad-input"). */
export function parseSelector(text: string): (labels: Labels | undefined) => boolean {
  if (text.length > MAX_CHARACTERS)
    throw new MusterError("bad-input", `the selector has over ${MAX_CHARACTERS} characters`);
  const terms = text === "" ? [] : text.split(BETWEEN_TERMS).map((term) => parseTerm(term.trim()));
  return (labels = {}) => terms.every((holds) => holds(labels));
}

/** A negation also matches where the label is missing. */
function parseTerm(term: string): (labels: Labels) => boolean {
  const [, not, name] = EXISTS.exec(term) ?? [];
  if (name) return (labels) => Object.hasOwn(labels, name) === (not === "");
  const [, key, operator, list = ""] = COMPARES.exec(term) ?? AMONG.exec(term) ?? [];
  if (!key) {
    const forms = "key=value, key!=value, key in (a,b), key notin (a,b), key or !key";
    throw new MusterError("bad-input", `the selector has the term ${JSON.stringify(shorten(term))}; write ${forms}`);
  }
  const values: readonly (string | undefined)[] = list.split(",").map((value) => value.trim());
  return (labels) => values.includes(labels[key]) !== (operator === "!=" || operator === "notin");
}

/** The clusters of a change. Throws MusterError unless the selector names at least one. */
export function selectForChange(
  selector: string,
  clusters: readonly { readonly name: string; readonly labels?: Labels }[],
): string[] {
  // Such as an unset variable of a script.
  if (selector === "") throw new MusterError("bad-input", "the selector is empty");
  const matches = parseSelector(selector);
  const names = clusters.flatMap(({ name, labels }) => (matches(labels) ? name : []));
  if (names.length === 0) throw new MusterError("not-found", `no cluster has labels that match ${selector}`);
  for (const term of selector.split(BETWEEN_TERMS))
    refuseTypo(
      term.trim(),
      clusters.map(({ labels = {} }) => labels),
    );
  return names;
}

/** A mistyped negation excludes nothing, and so widens the change. */
function refuseTypo(term: string, all: readonly Labels[]): void {
  const [, key = EXISTS.exec(term)?.[2] ?? "", operator, list = ""] = COMPARES.exec(term) ?? AMONG.exec(term) ?? [];
  const known = [...new Set(all.flatMap((labels) => (Object.hasOwn(labels, key) ? (labels[key] ?? []) : [])))];
  if (known.length === 0)
    throw new MusterError("bad-input", `no cluster has the label ${key}, so ${term} excludes none`);
  const values = operator === "!=" || operator === "notin" ? list.split(",").map((value) => value.trim()) : [];
  const meant = known.find(
    (one) => !values.includes(one) && values.some((value) => value.toLowerCase() === one.toLowerCase()),
  );
  if (meant !== undefined)
    throw new MusterError("bad-input", `${term} does not exclude ${key}=${meant}, which differs only in case`);
  if (values.length > 0 && !values.some((value) => known.includes(value)))
    throw new MusterError("bad-input", `${term} excludes no cluster; the values of ${key} are: ${known.join(", ")}`);
}

export const formatLabels = (labels: Labels): string =>
  Object.entries(labels)
    .map((entry) => entry.join("="))
    .join(",");
