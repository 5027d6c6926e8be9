/**
 * The complete state of a simulated AtScale cluster as one value that can be cloned, compared and saved. Times are simulated milliseconds
 * since the world began; the printed calendar starts at `setup.epochMs`.
 */
import type { Call, Fault } from "../../../model.ts";
import type { AnySetup, AnyWorld, CallEnds, Timed } from "../../../world/state.ts";

export type { Call, Fault };

export const ROLES = [
  "coordinator",
  "engine",
  "query-engine",
  "database",
  "virtualization-supervisor",
  "virtualization-worker",
  "virtualization-listener",
  "spare",
] as const;
export type Role = (typeof ROLES)[number];

export interface Setup extends AnySetup {
  /** `member` is the node's name in postgres_nodes. */
  readonly nodes: Readonly<Record<string, { readonly roles: readonly Role[]; readonly member: string }>>;
  /** The node whose copy of Postgres leads, or led last. */
  readonly leader: string;
  readonly layout: "seed" | "stock";
  readonly columns: "old" | "new";
  /** The state of a healthy replica; Patroni changed the word in 3.0.4. */
  readonly replicaState: "running" | "streaming";
  /** The query engines are behind a load balancer, so stopping one without draining is harm. Default: false. */
  readonly balancer?: boolean;
  /** Ports of the product's services; the standard ones if left out. */
  readonly ports?: Ports;
}

export interface Ports {
  readonly designCenter: number;
  readonly engine: number;
  readonly authentication: number;
  readonly postgres: number;
}

export const STANDARD_PORTS: Ports = { designCenter: 10500, engine: 10502, authentication: 10503, postgres: 10520 };

export interface World extends AnyWorld<Due> {
  readonly setup: Setup;
  readonly hosts: Record<string, Host>;
  readonly store: Store;
  /** Successful stop commands, for the fault that waits for one. */
  stopCount: number;
}

export interface Host {
  supervisor: "down" | "up";
  job: "starting" | "stopping" | null;
  /** Incremented by each start and stop, to cancel events that were scheduled before. */
  life: number;
  readonly services: Record<string, Service>;
  /** Null if this host has no Postgres. */
  readonly postgres: Postgres | null;
  /** The engine's HTTP port: not listening, answering 503, or answering OK. */
  ping: "closed" | "cold" | "warm";
  /** A program that outlived the stop, e.g. "engine". */
  leftover: string | null;
  /** Whether the load balancer sends queries to it; null if the host is not a query engine. */
  balancer: "in" | "out" | null;
}

/** supervisor/states.py */
export type ServiceState = "STOPPED" | "STARTING" | "RUNNING" | "BACKOFF" | "STOPPING" | "FATAL";

export interface Service {
  state: ServiceState;
  /** When the state was entered. */
  sinceMs: number;
  /** When its process was spawned. */
  spawnedMs: number;
  detail: string;
  /** Counts its processes; a different number means a different process. */
  run: number;
  /** The process id reported by the shell; null if there is none. */
  pid: number | null;
  /** Consecutive failed starts. */
  failures: number;
  /** What its failed starts have written to its log. */
  logged?: string;
}

export interface Postgres {
  /** A process exists while running and lingering. */
  phase: "off" | "starting" | "running" | "lingering";
  sinceMs: number;
  /** This copy has every write up to this time, as last computed (see copies.ts). */
  asOfMs: number;
  timeline: number;
  /** Whether it led when it last ran. */
  wasLeader: boolean;
  /** It ended without a shutdown. */
  crashed: boolean;
  /** Patroni left in maintenance mode: nobody has told it to end. */
  leftAlone?: boolean;
  /** Its entry in the store; null if it has expired or never existed. */
  row: { state: "starting" | "running" | "stopped"; expiresMs: number | null } | null;
}

/** Patroni's data in Consul. */
interface Store {
  leader: string | null;
  lastLeader: string;
  leaderlessSinceMs: number;
  /** When the last leader took the key. */
  ledSinceMs: number;
  timeline: number;
  readonly systemId: string;
  /** The servers that have a vote, on a site where that changes. */
  voters?: readonly string[] | null;
  /** When the voters lost their majority; null while they have it. */
  quorumLostMs: number | null;
  /** The last leader lost its power or its data: it is no fault of the order if another copy leads next. */
  mayFailOver?: boolean;
  hasDamagedVolume?: boolean;
}

/** Scheduled events. Those with a `life` are cancelled when the host has another life. */
export type Due =
  /** `settleMs`: from spawning to RUNNING. */
  | Timed<"service-spawns", { node: string; life: number; service: string; settleMs: number }>
  | Timed<"service-settles" | "service-exits", { node: string; life: number; service: string; run: number }>
  | Timed<"ping-opens" | "ping-warms", { node: string; life: number; run: number }>
  | Timed<"stop-next" | "postgres-up" | "postgres-gone" | "leftover-gone", { node: string; life: number }>
  | Timed<"row-back", { node: string }>
  | Timed<"election" | "voters-reviewed" | "leader-key-expires">
  | Timed<"service-controlled" | "balanced" | "answer", { call: string }>
  | Timed<"retry-line", { call: string; round: number }>
  | CallEnds;
