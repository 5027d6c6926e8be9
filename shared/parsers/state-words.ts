/** The states that parsers know. They turn any other word into "unknown". */

/** systemd's src/basic/unit-def.c */
export const LOAD_STATES = ["stub", "loaded", "not-found", "bad-setting", "error", "merged", "masked"] as const;
export const ACTIVE_STATES = [
  "active",
  "reloading",
  "inactive",
  "failed",
  "activating",
  "deactivating",
  "maintenance",
  "refreshing",
] as const;

/** supervisor/states.py */
export const SERVICE_STATES = [
  "STOPPED",
  "STARTING",
  "RUNNING",
  "BACKOFF",
  "STOPPING",
  "EXITED",
  "FATAL",
  "UNKNOWN",
] as const;
