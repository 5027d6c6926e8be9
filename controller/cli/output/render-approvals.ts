/** What waits for the approval of a second person: the list, and what is said to the person who asks. */

import { formatAskedChange } from "../../../shared/advice/format-approval.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { Approval } from "../../../shared/wire/generated/muster/controller/v1/Approval.ts";
import { columns } from "./text/columns.ts";
import { sanitizeMessage } from "./text/sanitize-message.ts";
import type { TextStyle } from "./text/style.ts";
import { dateAndTime, timeOfDay } from "./text/times.ts";
import { joinParts, quotedReason, wrap } from "./text/wrap.ts";

export function renderApprovals(message: readonly Approval[], style: TextStyle): string {
  if (message.length === 0) return "Nothing waits for an approval.";
  const rows = message.map((approval) => ({
    cells: [
      approval.id,
      formatAskedChange(approval),
      approval.state,
      dateAndTime(approval.askedMs),
      approval.who,
      joinParts([approval.reason, approval.ticket, approval.sentence]),
    ].map((cell) => sanitize(cell)),
    tone: approval.state === "waiting" ? ("warn" as const) : ("plain" as const),
  }));
  return columns(["PLAN", "CHANGE", "STATE", "ASKED", "WHO", "WHY AND WHAT NEXT"], rows, style).join("\n");
}

/** Shown to the person who may approve, under the plan. */
export function askedBy(message: Approval, style: TextStyle): string {
  const { who, askedMs, reason, ticket } = sanitizeMessage(message);
  const change = sanitize(formatAskedChange(message));
  const why = joinParts([quotedReason(reason), ticket]);
  const text = `${who} asks to ${change}, since ${timeOfDay(askedMs)}${why === "" ? "" : `: ${why}`}. It starts as soon as you approve it.`;
  return wrap(text, style.width).join("\n");
}

/** Shown to the person who has asked, or who wants the same. */
export function approvalRequest(message: Approval, style: TextStyle): string {
  const { id, untilMs, clusters } = sanitizeMessage(message);
  return [
    "",
    ...wrap(
      `A second person must approve this before ${timeOfDay(untilMs)}: an approver, operator or admin of ${clusters.join(", ")}, with`,
      style.width,
    ),
    `  muster approve ${id}`,
    ...wrap(
      `It then starts by itself. Ctrl-C leaves the request pending; muster decline ${id} withdraws it.`,
      style.width,
    ),
    "",
  ].join("\n");
}
