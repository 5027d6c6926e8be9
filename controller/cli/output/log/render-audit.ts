/** The journal's events, for people and for other programs. */
import { formatCount } from "../../../../shared/text.ts";
import type { Verified } from "../../../journal/audit/verify-journal.ts";
import { hashOf } from "../../../journal/chain.ts";
import { decodeBody, type StoredEvent } from "../../../journal/journal-entry.ts";
import { sanitizeMessage } from "../text/sanitize-message.ts";
import type { TextStyle } from "../text/style.ts";
import { wrap } from "../text/wrap.ts";

/** `seals`: how many were compared. Null: none were given. */
export function renderAudit(audit: Verified & { readonly seals: number | null }, { width }: TextStyle): string {
  const { logs, events, seals, notChained, findings } = sanitizeMessage(audit);
  const lines = findings.map(({ log, n, says }) => `${log}${n === null ? "" : ` event ${n}`} ${says}`);
  const compared = `${formatCount(events, "event")} in ${formatCount(logs, "log")}${seals === null ? "" : `, seals: ${seals}`}`;
  const older = notChained.map((one) => `${one.log} (${formatCount(one.events, "event")})`).join(", ");
  const notes = [
    findings.length === 0 ? `Intact: ${compared}.` : `NOT INTACT. Compared: ${compared}.`,
    ...(older === "" ? [] : [`Not chained, so changes there do not show: an earlier Muster wrote ${older}.`]),
    ...(seals === null ? ["The end of the last run can only be checked with --seals."] : []),
  ];
  // A finding stays in one line, however narrow the terminal.
  return [...lines, ...notes.flatMap((note) => wrap(note, width))].join("\n");
}

/** One event for other programs. Pure. Keys may be added; none changes. */
export function exportedEvent({ log, n, body }: StoredEvent): object {
  const hash = hashOf(body);
  try {
    const { by, after, event } = decodeBody(body);
    const { atMs, who } = event as { atMs?: unknown; who?: unknown };
    const time = typeof atMs === "number" ? new Date(atMs).toISOString() : "";
    return { time, who: typeof who === "string" ? who : "", run: log, n, event, by, after: after ?? "", hash };
  } catch {
    // Somebody changed it: an export that leaves it out would hide that.
    return { time: "", who: "", run: log, n, event: null, damaged: body, hash };
  }
}
