/** What the parsers in shared/parsers/ yield. */
import { z } from "zod";
import { ACTIVE_STATES, LOAD_STATES, SERVICE_STATES } from "../parsers/state-words.ts";
import { texts, usualWords } from "./result.ts";

const supervisedService = z.object({
  /** `name`, or `group:name`. */
  name: z.string(),
  /** "UNKNOWN" for a word outside Supervisor's own set. */
  state: z.enum(SERVICE_STATES),
  /** Null if the row has none. */
  pid: z.number().nullable(),
  /** The row's free text, e.g. "pid 7, uptime 12 days, 3:04:05"; empty while STARTING or STOPPING. */
  detail: z.string(),
});

const patroniMember = z.object({
  /** As printed: often a full host name. */
  member: z.string(),
  /** `host`, or `host:port` if the port is not 5432; empty if the member never published one. */
  host: z.string(),
  /** "unknown" for a word outside Patroni's set. */
  role: z.enum(["leader", "replica", "sync_standby", "quorum_standby", "standby_leader", "unknown"]),
  /** Also "restart failed (running)" and the like. */
  state: usualWords(
    "running",
    "streaming",
    "in archive recovery",
    "starting",
    "restarting",
    "stopping",
    "stopped",
    "crashed",
    "start failed",
    "restart failed",
    "stop failed",
    "creating replica",
  ),
  /** Null if the member reports none. */
  timeline: z.number().nullable(),
  /** Mebibytes behind the leader, the larger of received and replayed; null if the cell is empty, as for the leader. */
  lagMb: z.union([z.number(), z.literal("unknown")]).nullable(),
});

const controlData = z.object({
  systemId: z.string(),
  state: usualWords(
    "starting up",
    "shut down",
    "shut down in recovery",
    "shutting down",
    "in crash recovery",
    "in archive recovery",
    "in production",
  ),
  /** Timeline of the location below. */
  timeline: z.number(),
  /**
   * How far it certainly has come, as printed, e.g. "0/5000028": the latest checkpoint's write-ahead log location or, on a replica, its
   * minimum recovery ending location if that is further (it replays past its leader's last checkpoint).
   */
  location: z.string(),
  /** The same position in bytes, so that two copies of one database can be compared. Exact below 2^53. */
  position: z.number(),
  /** Only in recovery, if the latest checkpoint is that of a leader's shutdown: the position at which its record ends at the latest. */
  shutdownEnd: z.number().exactOptional(),
});

const unitShown = z.object({
  /** Systemd's name for it, e.g. "db.service"; null if not printed. */
  unit: z.string().nullable(),
  /** "unknown" for any other word, or if not printed. */
  loaded: z.enum([...LOAD_STATES, "unknown"]),
  active: z.enum([...ACTIVE_STATES, "unknown"]),
  /** "unknown" if not printed. */
  sub: usualWords(
    "dead",
    "start-pre",
    "start",
    "start-post",
    "running",
    "exited",
    "reload",
    "stop",
    "stop-sigterm",
    "stop-sigkill",
    "stop-post",
    "final-sigterm",
    "final-sigkill",
    "failed",
    "auto-restart",
    "auto-restart-queued",
    "unknown",
  ),
  /** 0 if it has none; null, not 0, if not printed (no service, or not requested). */
  mainPid: z.number().nullable(),
  /** "unknown" if not printed. */
  result: usualWords(
    "success",
    "resources",
    "protocol",
    "timeout",
    "exit-code",
    "signal",
    "core-dump",
    "watchdog",
    "start-limit-hit",
    "oom-kill",
    "exec-condition",
    "unknown",
  ),
  /** Restarts by systemd itself since the unit was started; null if not printed (before systemd 235). */
  restarts: z.number().nullable(),
  /** How long a stop may take before systemd kills the unit; null if unlimited or unreadable. */
  stopTimeoutSeconds: z.number().nullable(),
});

export const FORMAT_RESULTS = {
  supervisorctl: z.object({
    /** "down" only if supervisorctl says that no supervisor is running; unreadable output is "unknown". */
    supervisor: z.enum(["up", "down", "unknown"]),
    services: z.array(supervisedService),
  }),
  patronictl: z.object({
    /** Name of the scope; empty if an empty list names none. */
    cluster: z.string(),
    /** Postgres's system identifier; null if not printed, or if the cluster is not initialised yet. */
    systemId: z.string().nullable(),
    /** Maintenance mode. Only the table shows it; the machine formats never do, and read as false. */
    paused: z.boolean(),
    members: z.array(patroniMember),
  }),
  controldata: controlData,
  fields: z.record(z.string(), z.string()),
  json: z.record(z.string(), z.unknown()),
  number: z.object({ number: z.number().nullable() }),
  outcome: z.object({
    ok: z.boolean(),
    exit: z.number(),
    /** The last lines of its error output, or else of its output, as one. */
    says: z.string(),
    /** The last lines of its output, then those of its error output. */
    lines: texts,
  }),
  path: z.object({ path: z.string(), folder: z.string() }),
  properties: z.record(z.string(), z.string()),
  "systemctl-show": unitShown,
  text: z.object({ text: z.string() }),
};
