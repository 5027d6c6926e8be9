/**
 * Names a statement for the log of commands.
 */
import type { Call, Setup } from "../state.ts";
import { findLeaf } from "../topology.ts";

/** The logged name of a statement; read-only ones are probes. */
export function sqlCommand(setup: Setup, sql: string): Pick<Call, "command" | "changes"> {
  const text = tidy(sql);
  const snapshot = /^snapshot (?:database )?(\S+)$/i.exec(text);
  if (snapshot) return { command: `snapshot ${bare(snapshot[1])}`, changes: true };
  const sync = /^_sync_snapshot (\S+)$/i.exec(text);
  if (sync) return { command: `sync-snapshot ${bare(sync[1])}`, changes: true };
  const set = /^set (?:global|cluster|session)? ?@?@?(?:global\.)?(\w+) ?=/i.exec(text);
  if (set) return { command: `set ${set[1]?.toLowerCase()}`, changes: true };
  const moves = /^(attach leaf|detach lea\w+|restore redundancy|rebalance \w+|aggregator set as master)/i.exec(text);
  if (!moves) return { command: "query", changes: false };
  const [, host, port] = /'([^']+)':(\d+)/.exec(text) ?? [];
  const object = findLeaf(setup, host, port) ?? bare(/ on (\S+)$/i.exec(text)?.[1]);
  return { command: `${moves[1]?.toLowerCase()} ${object}`.trim(), changes: true };
}

/** Normalises whitespace and removes the semicolon. */
export const tidy = (sql: string) => sql.replace(/\s+/g, " ").trim().replace(/ ?;$/, "");
export const bare = (name: string | undefined) => (name ?? "").replaceAll("`", "");
