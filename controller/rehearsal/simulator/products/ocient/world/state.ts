/**
 * The complete state of a simulated Ocient system as one value that can be cloned, compared and saved. Times are simulated milliseconds
 * since the world began; the printed calendar starts at `setup.epochMs`.
 */
import type { Call, Fault } from "../../../model.ts";
import type { AnySetup, AnyWorld, CallEnds, Timed } from "../../../world/state.ts";

export type { Call, Fault };

export type Role = "administrator" | "sql" | "foundation" | "loader";
export const ROLES: readonly Role[] = ["administrator", "sql", "foundation", "loader"];

/** The systemd units that a host may have. */
export type UnitName = "rolehostd" | "lat";

export interface Setup extends AnySetup {
  /** `names`: names that clients may use for the host: its address, its node's name and its member's. */
  readonly nodes: Readonly<Record<string, { readonly roles: readonly Role[]; readonly names: readonly string[] }>>;
  /** Names of the two units in systemd. */
  readonly units: Readonly<Record<UnitName, string>>;
  readonly ports: { readonly sql: number; readonly lat: number; readonly stats: number };
  /** This many Foundation nodes may be down while the data is still readable. */
  readonly parityWidth: number;
  /** TimeoutStopSec of rolehostd. */
  readonly stopTimeoutMs: number;
  /** False: this system loads with pipelines, and no host has LAT. */
  readonly lat: boolean;
  /** As they are when the world begins. */
  readonly pipelines?: readonly Pipeline[];
}

export interface World extends AnyWorld<Due> {
  readonly setup: Setup;
  readonly hosts: Record<string, Host>;
  queries: Query[];
  pipelines: Pipeline[];
  /** SQL calls that wait until Foundation nodes are online, by call, with their SQL node. */
  readonly waiting: Record<string, string>;
  queryCount: number;
}

export interface Host {
  /** Only Loaders have `lat`; null if the host has none. */
  readonly units: { readonly rolehostd: Unit; lat: Unit | null };
  /** Progress of rolehostd: whether its own roles have started, and whether it has joined the system. */
  daemon: "off" | "starting" | "waiting" | "ready";
  /** The quiesce has lasted its minimum time, and ends when nothing blocks it. */
  quiesced: boolean;
  /** A Java process of LAT outlived its unit. */
  latLingers: boolean;
  /** Its segments were found again after it joined. */
  segments: "there" | "away";
  /** The host is rebooting. */
  dark: boolean;
  /** Number of the current boot, from 1. */
  boot: number;
}

export interface Unit {
  state: "inactive" | "active" | "stopping" | "failed" | "auto-restart";
  result: "success" | "timeout" | "signal" | "exit-code" | "start-limit-hit";
  /** How its last process ended: 0 not yet, 1 exited, 2 killed. */
  code: 0 | 1 | 2;
  /** Exit code or signal number. */
  status: number;
  /** Counts its processes; a different number means a different process. */
  run: number;
  /** As reported by the shell. */
  pid: number | null;
  changedMs: number | null;
  startedMs: number | null;
  restarts: number;
  /** A stop was requested: systemd will not restart it. */
  stopWanted: boolean;
  /** A start that waits for the running stop. */
  startNext: boolean;
  /** Times of recent starts, for the start limit. */
  starts: number[];
  /** The start limit is reached, until reset-failed. */
  limited: boolean;
  enabled: boolean;
}

export interface Query {
  readonly id: string;
  /** The SQL node that serves it. */
  readonly server: string;
  /** All nodes whose quiesce waits for it. */
  readonly nodes: readonly string[];
  readonly sinceMs: number;
  /** CANCEL and KILL return OK but do nothing. */
  readonly unkillable: boolean;
  /** The fault that started it: the query ends when it is cleared. */
  readonly fault: string;
}

/** A pipeline, the newer way of loading. */
export interface Pipeline {
  readonly database: string;
  readonly name: string;
  /** The loader that is running it. */
  readonly node: string;
  state: "RUNNING" | "STOPPED" | "COMPLETED" | "FAILED";
  /** STOP PIPELINE was accepted, and it has not been started since. */
  told?: boolean;
}

/** Scheduled events. Those with a `run` are cancelled once the unit has another process or none. */
export type Due =
  | Timed<"initialised" | "crashes" | "rotates" | "segments-back", { node: string; run: number }>
  | Timed<"may-quiesce" | "lat-stops" | "lat-fails" | "killed", { node: string; run: number }>
  | Timed<"stop-times-out" | "restarts", { node: string; unit: UnitName; run: number }>
  | Timed<"lat-gone" | "boots", { node: string }>
  | Timed<"quorum-forms" | "log-grows">
  | Timed<"query-ends", { query: string }>
  | Timed<"pipeline-stops", { name: string }>
  | Timed<"connects" | "shows", { call: string }>
  | CallEnds;

export type DueOf<K extends Due["kind"]> = Extract<Due, { kind: K }>;
