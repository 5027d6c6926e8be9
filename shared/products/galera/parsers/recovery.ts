/** Parses the output of galera_recovery: a position, or the server's log if the recovery failed. */

import { propertyPairs } from "../../../parsers/fields.ts";
import { firstOutputLine } from "../../../parsers/first-output-line.ts";
import type { ParseResult } from "../../../parsers/parser.ts";
import { sanitizeLines } from "../../../parsers/sanitize.ts";
import type { Result } from "../../../results/result.ts";
import type { RawOutput } from "../../../state/observation.ts";
import type { formats } from "../results.ts";

export type RecoveredPosition = Result<(typeof formats)["galera-recovery"]>;

/** With wsrep_gtid_mode, MariaDB's own GTID follows a comma. */
const POSITION = /^([0-9a-f-]{36}):(-1|\d{1,15})(,\d+-\d+-\d+)?$/;
const ERROR = "[ERROR]";
const REMEDIES: readonly (readonly [cause: RegExp, remedy: string])[] = [
  [/Unable to lock|Can't lock/, "another MariaDB process has the data open: end it"],
  [/No space left|disk is full/i, "free up space on the data volume"],
  [/Permission denied|must be writable/, "the data must be writable by MariaDB's user"],
  [/Cannot allocate memory/, "free up memory, or lower innodb_buffer_pool_size"],
  [/Upgrade after a crash/, "recover it with the MariaDB version that crashed"],
];

export function readRecovery(raw: RawOutput): ParseResult<RecoveredPosition> {
  if (raw.exit !== 0) return { ok: false, reason: explainFailure(raw) };
  const position = propertyPairs(raw.stdout).findLast(([key]) => key === "--wsrep_start_position")?.[1];
  if (position === undefined)
    return { ok: false, reason: "galera_recovery printed no position: check wsrep_on and wsrep_provider" };
  const [, uuid, seqno] = POSITION.exec(position) ?? [];
  if (uuid === undefined) return { ok: false, reason: `galera_recovery printed no UUID:SEQNO: ${quoteLine(position)}` };
  return { ok: true, value: { "--wsrep_start_position": position, uuid, seqno: Number(seqno) } };
}

/** The log begins with harmless warnings; its first error is the cause. */
function explainFailure({ exit, stderr }: RawOutput): string {
  const lines = sanitizeLines(stderr).filter((line) => line.trim() !== "");
  const errors = lines.filter((line) => line.includes(ERROR)).map((line) => line.split(ERROR)[1] ?? "");
  const causes = errors.length > 0 ? errors : lines.slice(-1);
  const remedy = REMEDIES.find(([cause]) => causes.some((line) => cause.test(line)))?.[1];
  return `galera_recovery exited with ${exit}: ${quoteLine(causes[0] ?? "")}${remedy ? ` (${remedy})` : ""}`;
}

const quoteLine = (stdout: string): string => firstOutputLine({ stdout, stderr: "" });
