/**
 * Parses the system-wide grants in `sys.privileges`, each with the current user as `login`. The vendor's sample shows
 * VIEW on a type of object as a privilege and a target. It shows neither of the two read here, so several spellings are accepted.
 */

import type { ParseResult } from "../../../parsers/parser.ts";
import type { Result } from "../../../results/result.ts";
import type { RawOutput } from "../../../state/observation.ts";
import type { formats } from "../results.ts";
import { readRows } from "./rows.ts";

export type Rights = Result<(typeof formats)["pyocient-rights"]>;

/** A failure is a value too, so that a plan can say what was not checked, and why. */
export function readRights(raw: RawOutput): ParseResult<Rights> {
  const read = readRows(raw);
  if (!read.ok) return { ok: true, value: { queries: false, pipelines: false, error: read.reason } };
  const own = read.value.rows
    .filter(({ grantee, login }) => readText(login) !== "" && qualifyUser(grantee) === qualifyUser(login))
    .map(({ privilege, privilege_target }) =>
      (readText(privilege) + readText(privilege_target)).toLowerCase().replaceAll(/[ _]/g, ""),
    );
  const queries = own.some((grant) => /^view(redacted)?quer(y|ies)$/.test(grant));
  const pipelines = own.some((grant) => /^viewpipelines?$/.test(grant));
  return { ok: true, value: { queries, pipelines, error: "" } };
}

const readText = (cell: unknown): string => (typeof cell === "string" ? cell : "");

function qualifyUser(cell: unknown): string {
  const name = readText(cell);
  return name.includes("@") ? name : `${name}@system`;
}
