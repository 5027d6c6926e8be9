/** Parses the output of `cat grastate.dat`. */
import { readFields } from "../../../parsers/fields.ts";
import type { ParseResult } from "../../../parsers/parser.ts";
import type { RawOutput } from "../../../state/observation.ts";

const FIELDS: Readonly<Record<string, RegExp>> = {
  uuid: /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/,
  seqno: /^(-1|\d{1,15})$/,
  // The last line: without it the seqno may be cut off.
  safe_to_bootstrap: /^[01]$/,
};
const MISSING = "grastate.dat is missing (is the data volume mounted, and does the option state name this file?)";

/** The file's fields as texts, if it is complete. */
export function readSavedState(raw: RawOutput): ParseResult<Readonly<Record<string, string>>> {
  const read = readFields(raw);
  if (raw.exit !== 0) return raw.stderr.includes("No such file") ? { ok: false, reason: MISSING } : read;
  const damaged = Object.entries(FIELDS).find(([name, form]) => !read.ok || !form.test(read.value[name] ?? ""));
  return damaged ? { ok: false, reason: `grastate.dat is damaged: it has no valid ${damaged[0]}` } : read;
}
