/**
 * Parses one row of a Patroni member list by column name, because columns differ between versions.
 */
import type { Row } from "./ascii-table.ts";

export interface PatroniMember {
  /** As printed: often a full host name. */
  readonly member: string;
  /** `host`, or `host:port` if the port is not 5432; empty if the member never published one. */
  readonly host: string;
  /** "unknown" for a word outside Patroni's set. */
  readonly role: "leader" | "replica" | "sync_standby" | "quorum_standby" | "standby_leader" | "unknown";
  /** As printed, e.g. "running", "streaming", "restart failed (running)". */
  readonly state: string;
  /** Null if the member reports none. */
  readonly timeline: number | null;
  /** Mebibytes behind the leader, the larger of received and replayed; null if the cell is empty, as for the leader. */
  readonly lagMb: number | null | "unknown";
}

export function memberOf(row: Row): PatroniMember {
  const text = (column: string) => row.get(column) ?? "";
  return {
    // `patronictl topology` draws its tree in front of the names.
    member: text("member").replace(/^\+\s+/, ""),
    host: text("host"),
    role:
      ROLES.get(
        text("role")
          .toLowerCase()
          .replaceAll(/[\s_]+/g, " "),
      ) ?? "unknown",
    state: text("state"),
    timeline: timelineOf(text("tl")),
    lagMb: readLag(row),
  };
}

/** Whether these are the columns of a member list. One without role or state is not enough. */
export function isMemberHeader(columns: readonly string[]): boolean {
  return ["member", "role", "state"].every((column) => columns.includes(column));
}

const ROLES = new Map<string, PatroniMember["role"]>([
  ["leader", "leader"],
  ["replica", "replica"],
  ["sync standby", "sync_standby"],
  ["quorum standby", "quorum_standby"],
  ["standby leader", "standby_leader"],
]);
/** One column up to 4.0; two from 4.1, each after its own position. */
const LAG_COLUMNS = ["lag in mb", "receive lag", "replay lag"];

function timelineOf(cell: string): number | null {
  return /^\d{1,15}$/.test(cell) ? Number(cell) : null;
}

/**
 * Any word in a lag cell means "unknown", whatever the number in the other cell says. Patroni 4.1 also writes that word as the position, and
 * leaves its lag blank. A replay lag alone is enough, because it includes what was not received; a receive lag alone is not.
 */
function readLag(row: Row): number | null | "unknown" {
  const filled = LAG_COLUMNS.map((column) => row.get(column) ?? "").filter((cell) => cell !== "");
  if (row.get("replay lsn") === "unknown" || (row.get("receive lag") && !row.get("replay lag"))) return "unknown";
  if (filled.length === 0) return null;
  if (!filled.every((cell) => /^\d{1,15}(?:\.\d+)?$/.test(cell))) return "unknown";
  return Math.max(...filled.map(Number));
}
