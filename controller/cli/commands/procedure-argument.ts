/** Procedures as a person types them. */
import { PROCEDURES, type Procedure } from "../../../shared/definition/procedures.ts";
import { nearest } from "../../../shared/document/nearest.ts";
import { UsageError } from "../context/usage-error.ts";

/** "start, stop, restart, roll or quiesce". */
export const ANY_PROCEDURE = `${PROCEDURES.slice(0, -1).join(", ")} or ${PROCEDURES.at(-1)}`;

/** Throws UsageError that suggests the nearest name. */
export function procedureNamed(text: string): Procedure {
  const found = PROCEDURES.find((verb) => verb === text);
  if (found) return found;
  if (text === "drain" || text === "return")
    throw new UsageError(`${text} is for a host`, `see its plan with: muster host ${text} HOST --dry-run`);
  const begun = PROCEDURES.filter((verb) => text.length > 1 && verb.startsWith(text));
  const near = begun.length > 0 ? begun : nearest(text, PROCEDURES);
  const fix = near.length > 0 ? `did you mean ${near.join(" or ")}?` : `one of: ${PROCEDURES.join(", ")}`;
  throw new UsageError(`"${text}" is not a procedure`, fix);
}
