/** The table of `muster events`. */
import { shortenText } from "../../../shared/shorten-text.ts";
import { capitalize } from "../../../shared/text.ts";
import type { EventList } from "../../../shared/wire/generated/muster/controller/v1/EventList.ts";
import type { HistoryEvent } from "../../../shared/wire/generated/muster/controller/v1/HistoryEvent.ts";
import { columns, type Row } from "./text/columns.ts";
import { sanitizeMessage } from "./text/sanitize-message.ts";
import type { TextStyle, Tone } from "./text/style.ts";
import { dateAndTime } from "./text/times.ts";
import { wrapInTone } from "./text/wrap.ts";

/** `-o wide` shows the whole text. */
const SHORT_TEXT_CHARACTERS = 160;
const MAX_CLUSTERS_NAMED = 3;
const TONES: Readonly<Record<string, Tone>> = { critical: "bad", warning: "warn" };

export function renderEvents(message: EventList, isFiltered: boolean, style: TextStyle): string {
  const { events, nextCursor, degraded } = sanitizeMessage(message);
  const rows = events.map((event) => toRow(event, style));
  const none = isFiltered ? "No event matches." : "No events yet.";
  return [
    ...(degraded ? wrapInTone(style, "warn", "", degraded) : []),
    ...(rows.length > 0 ? columns(["TIME", "CLUSTER", "EVENT", "WHAT HAPPENED"], rows, style) : [none]),
    ...(nextCursor ? [`For older events, add: --cursor ${nextCursor}`] : []),
  ].join("\n");
}

function toRow(event: HistoryEvent, { isWide }: TextStyle): Row {
  const { clusters, severity, note, reason, ticket } = event;
  const text = isWide ? event.text : shortenText(event.text, SHORT_TEXT_CHARACTERS);
  const remarks = [note, reason && `reason: ${reason}`, ticket && `ticket ${ticket}`].filter(Boolean);
  const place = clusters.length > MAX_CLUSTERS_NAMED ? `${clusters.length} clusters` : clusters.join(",");
  const sentence = remarks.length > 0 ? `${text} (${remarks.join("; ")})` : text;
  return {
    cells: [dateAndTime(event.atMs), place || "-", nameEvent(event), `${introduce(event)}${sentence}`],
    tone: TONES[severity] ?? "plain",
  };
}

const nameEvent = ({ kind, severity }: HistoryEvent): string => (kind === "problem" ? severity : kind);

function introduce({ kind, state }: HistoryEvent): string {
  if (kind === "problem") return state === "open" ? "Still open: " : "Ended: ";
  return state && `${capitalize(state)}: `;
}
