/** What is known about a version of nats-server. Pure. */

/** Only the two newest series get fixes (RELEASES.md of nats-server). Raise this with the packaged version. */
const OLDEST_SUPPORTED_NATS = "2.14";

/** CVE-2026-33249: the first affected and the first fixed version of each series. */
const VULNERABLE = [
  ["2.11.0", "2.11.15"],
  ["2.12.0", "2.12.6"],
] as const;

/** From this version on, systemd/nats/run-nats-server has every write synced. */
export const OLDEST_SYNCING_NATS = "2.15";

export const isVersionBefore = (version: string, other: string): boolean =>
  version.localeCompare(other, "en", { numeric: true }) < 0;

type VersionFinding =
  | "nats-answers"
  | "nats-version-unknown"
  | "nats-old"
  | "nats-vulnerable"
  | "nats-unsupported"
  | "nats-unsynced";

export function evaluateNatsVersion(reported: string): VersionFinding {
  const [version] = /^\d{1,6}\.\d{1,6}\.\d{1,6}/.exec(reported) ?? [];
  if (version === undefined) return "nats-version-unknown";
  const isBefore = (other: string): boolean => isVersionBefore(version, other);
  if (isBefore("2.10")) return "nats-old";
  if (VULNERABLE.some(([first, fixed]) => !isBefore(first) && isBefore(fixed))) return "nats-vulnerable";
  if (isBefore(OLDEST_SUPPORTED_NATS)) return "nats-unsupported";
  return isBefore(OLDEST_SYNCING_NATS) ? "nats-unsynced" : "nats-answers";
}
