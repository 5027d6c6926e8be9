/** Pieces of YAML and CEL that contain what somebody typed. Pure. */
import type { Answers, Sign } from "./answers.ts";
import { writeSearch } from "./search-text.ts";

/** A value on one line; texts of one plain word need no quotes. */
export function flow(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(flow).join(", ")}]`;
  if (typeof value !== "string") return JSON.stringify(value);
  if (PLAIN.test(value) && !NOT_TEXT.test(value)) return value;
  // Expressions are full of double quotes.
  return value.includes('"') && !/[\n\\]/.test(value) ? `'${value.replaceAll("'", "''")}'` : JSON.stringify(value);
}

const PLAIN = /^[A-Za-z/][\w./-]*$/;
/** Words that YAML reads as something else. */
const NOT_TEXT = /^(true|false|null|yes|no|on|off|y|n)$/i;

export function probeText({ ask }: Sign, { user, service }: Answers): string {
  if ("http" in ask) return `{ http: ${flow(ask.http)} }`;
  const runsAs = user !== null || !("unit" in service) ? ', user: "{user}"' : "";
  return `{ run: ${flow(ask.run)}${runsAs}, format: text, within: 5s }`;
}

/** Else it is a pattern of command lines. */
export const isFolder = (processes: string): boolean => /^\/[\w./-]+$/.test(processes);

/** An expression that is true if the probe's answer contains the text. */
export function sees(probe: string, { ask, shows }: Sign): string {
  if (shows !== "") return writeSearch(`${probe}.${"http" in ask ? "body" : "text"}`, shows);
  return "http" in ask ? `${probe}.status == 200` : `size(${probe}.text) >= 0`;
}

/** Both are the same question: it is asked once. */
export const isWellByRole = ({ well, leads }: Answers): boolean =>
  well !== null && JSON.stringify(well.ask) === JSON.stringify(leads?.ask);
