/** The table of `muster nodes`. */

import { formatLabels } from "../../../shared/cluster/labels.ts";
import type { NodeRow } from "../../../shared/wire/generated/muster/controller/v1/NodeRow.ts";
import { nameNodeState } from "../../../shared/wire/shown-states.ts";
import { columns } from "./text/columns.ts";
import { sanitizeMessage } from "./text/sanitize-message.ts";
import { type TextStyle, toneOf } from "./text/style.ts";
import { dateAndTime } from "./text/times.ts";

const RESTART: Readonly<Record<string, string>> = { yes: "NEEDED", no: "not needed" };

export function renderNodes(nodes: readonly NodeRow[], style: TextStyle): string {
  const { isWide } = style;
  if (nodes.length === 0) return "No node matches.";
  const showsRestart = isWide || nodes.some(({ needsRestart }) => needsRestart === "yes");
  const rows = sanitizeMessage(nodes).map((row) => ({
    cells: [
      row.cluster,
      row.node,
      `${row.roles.join("+")}${row.leads ? " leader" : ""}`,
      `${nameNodeState(row)}${row.pending ? " (pending)" : ""}`,
      `${row.sinceExact ? "" : "before "}${dateAndTime(row.sinceMs)}`,
      row.version || "-",
      ...(showsRestart ? [RESTART[row.needsRestart] ?? "not checked"] : []),
      ...(isWide
        ? [row.host, formatLabels(row.labels), [row.evidence, row.restartReason].filter(Boolean).join("; ")]
        : []),
    ],
    tone: toneOf(nameNodeState(row)),
  }));
  const heads = ["CLUSTER", "NODE", "ROLES", "STATE", "SINCE", "VERSION", ...(showsRestart ? ["RESTART"] : [])];
  return columns([...heads, ...(isWide ? ["HOST", "LABELS", "EVIDENCE"] : [])], rows, style).join("\n");
}
