/**
 * Normalises words whose spelling differs between the vendor's tools and pages: RecoveryFailed, RECOVERY_FAILED, "Recovery failed",
 * "Connectable?".
 */
export const squashed = (text: string): string => text.toLowerCase().replaceAll(/[^\p{L}\p{N}]/gu, "");

/** A cell as text; a number as its digits; null if there is none, or for SQL's NULL as the clients print it. */
export function textOf(cell: unknown): string | null {
  if (typeof cell === "number") return String(cell);
  if (typeof cell !== "string") return null;
  const text = cell.trim();
  return text === "" || text === "NULL" ? null : text;
}

/** The states of a database that keep their name. */
export const DATABASE_STATES = [
  "recovering",
  "pending",
  "transition",
  "online",
  "replicating",
  "provisioning",
  "unrecoverable",
  "offline",
] as const;
