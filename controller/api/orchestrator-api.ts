/** What the API needs from the orchestrator. Tests provide their own implementation. */

import type { Definition } from "../../shared/definition/schema.ts";
import type { MusterError } from "../../shared/errors.ts";
import type { Verb } from "../../shared/verbs.ts";
import type { OfferedTask } from "../../shared/wire/generated/muster/agent/v1/OfferedTask.ts";
import type { Redundancy } from "../../shared/wire/generated/muster/controller/v1/Redundancy.ts";
import type { Ups } from "../../shared/wire/generated/muster/controller/v1/Ups.ts";
import type { Approval, GivenApproval, WantedChange } from "../cluster/approvals/approval.ts";
import type { DiscoveredSite } from "../cluster/discovery/discovered-site.ts";
import type { ObservationStore } from "../cluster/observations/observation-store.ts";
import type { DrainedHost, Facts, Plan, PlannedNode, PlanOptions, Refusal } from "../cluster/plan/plan-types.ts";
import type { HoldsChoice } from "../cluster/plan/unfinished/holds.ts";
import type { ClosedChange } from "../cluster/plan/unfinished/unfinished.ts";
import type { Needs } from "../cluster/related/needs.ts";
import type { StopVerdict } from "../cluster/related/ok-to-stop.ts";
import type { RunOutline, RunSearch } from "../cluster/run/earlier/run-outline.ts";
import type { Run } from "../cluster/run/model/run.ts";
import type { OfOrder } from "../cluster/run/model/run-events.ts";
import type { OperatorRequest } from "../cluster/run/operator-request.ts";
import type { HoldFault } from "../health/hold-problems.ts";
import type { OperatorOrderRequest } from "../jobs/engine/order-request.ts";
import type { PlannedOrder } from "../jobs/engine/scope.ts";
import type { AutostartDecision } from "../jobs/power/autostart/decide-autostart.ts";
import type { DurationCounts } from "../journal/append-times.ts";
import type { StoredEvent } from "../journal/journal-entry.ts";
import type { HostFacts } from "../runtime/agents/agents.ts";
import type { CapturedNode } from "../runtime/planning/probe-all.ts";
import type { KnownCluster, Unusable } from "../store/cluster-registry.ts";
import type { WantedRecord } from "../store/desired-state/wanted-record.ts";
import type { HeldStep } from "../store/jobs/occupancy.ts";
import type { Order } from "../store/jobs/order.ts";
import type { PowerSwitch } from "../store/jobs/past-orders.ts";
import type { Mute, MuteEvent } from "../store/mutes.ts";
import type { Notified } from "../store/notified.ts";
import type { RunResults } from "../store/run-results.ts";

export interface RunRecord {
  readonly run: Run;
  /** The sentence of the newest decision: what is being done or waited for. */
  readonly sentence: string;
  readonly definition: Definition;
  /** In a rehearsal, how many times faster than real time the hosts run. Default 1. */
  readonly speed?: number;
  /** When a node that the run waits for last showed progress, by the clock of the observations. Missing if none tells. */
  readonly movedAt?: number | undefined;
  /** Of its cluster. They decide whether an undo is offered. */
  readonly versionChanges?: Facts["versionChanges"];
}

export interface StartRunRequest {
  readonly cluster: string;
  readonly verb: Verb;
  readonly options: PlanOptions;
  /** Refuses to start unless the plan still has this id. Empty: any plan. */
  readonly pin: string;
  readonly who: string;
  readonly reason: string;
  readonly ticket: string;
  readonly onPause: "ask" | "abort";
  /** Chosen by the caller. Who asks again with the same key gets what the first request started. */
  readonly key?: string;
  /** The order that this run is a step of, if any. Its approval counts for the run. */
  readonly order?: OfOrder;
  /** What the caller says about the second person that a cluster may need. Checked when the run starts. */
  readonly approval?: GivenApproval;
}

export interface StartOrderRequest extends Omit<StartRunRequest, "cluster" | "order"> {
  readonly clusters: readonly string[];
}

/** Plans, starts and reads orders, and accepts operator requests for them. */
export interface OrderApi {
  /** The open orders, the last that have ended, and those of unfinished jobs, newest first. */
  all(): readonly Order[];
  /** Only among `all`. */
  find(id: string): Order | undefined;
  /** Any order; an old one is read from the journal. To follow one, call it again at each `onChange`. Throws not-found. */
  read(id: string): Promise<Order>;
  /** The open orders of a cluster, or of all, and its newest ones. Newest first. Old ones lack their runs. */
  list(cluster: string | null): Promise<readonly Order[]>;
  /** By host: how an order has last switched it, however long ago. */
  listSwitches(): ReadonlyMap<string, PowerSwitch>;
  /** Whether the run of this step is being planned now. */
  isBeginning(step: OfOrder): boolean;
  /** Why such a step is being planned again; empty at its first attempt. */
  whyRefused(step: OfOrder): string;
  /** Why a part of this order that is still to be done fits no maintenance window. */
  refuseUnfitWindows?(order: Order): Refusal | undefined;
  /** The open order with an unfinished step of this cluster. */
  holding(cluster: string): HeldStep | null;
  /** Probes and plans every cluster in sequence. Changes nothing. Throws needs-cycle, bad-input, not-found. */
  plan(clusters: readonly string[], verb: Verb, options: PlanOptions): Promise<PlannedOrder>;
  /** `order` is null if a plan is refused. Throws run-open, in-order, plan-changed, and the errors of `plan`. */
  start(request: StartOrderRequest): Promise<{ readonly order: Order | null; readonly plan: PlannedOrder }>;
  request(id: string, ask: OperatorOrderRequest): Promise<Order>;
}

/** Asks a second person, and starts what that person approves. */
export interface ApprovalApi {
  /** Those that wait and the last that are over, newest first. */
  all(): readonly Approval[];
  /** By its id, or the name of a cluster for which one waits. Throws MusterError("not-found"). */
  get(name: string): Approval;
  /** Plans the change; starts nothing. If the same plan waits already, returns that. Throws plan-refused, plan-changed, and planning errors. */
  ask(wants: WantedChange, pin: string): Promise<Approval>;
  /** Starts the change. `shown`: id of the plan that this person has seen; empty: as asked. Throws own-approval, approval-over, plan-changed, and what starting throws. */
  approve(name: string, by: { readonly who: string; readonly shown: string }): Promise<Approval>;
  /** Throws approval-over. */
  decline(name: string, by: { readonly who: string; readonly reason: string }): Promise<Approval>;
}

export interface UpsApi {
  /** Also if none is configured. */
  describe(): Ups;
  /** Throws not-leader, ups-not-ready. */
  arm(who: string, reason: string): Promise<void>;
  disarm(who: string, reason: string): Promise<void>;
}

export interface AutostartApi {
  /** What autostart does or waits for; null if the cluster has none. */
  describe(cluster: string): AutostartDecision | null;
}

export interface DiscoveryRequest {
  /** Empty: all. */
  readonly product: string;
  /** Empty: every host with an agent. */
  readonly hosts: readonly string[];
  /** Options of the definition that differ from their defaults. */
  readonly options: Readonly<Record<string, unknown>>;
}

/** An operator's declaration that a host is dead for good. */
export interface HostDeadRequest {
  readonly host: string;
  readonly who: string;
  readonly reason: string;
}

export interface OrchestratorApi {
  /** The state of each node, from new observations. */
  observeNodes(cluster: string): Promise<readonly PlannedNode[]>;
  /** Closes what a job has left unfinished in a cluster, and returns that. Throws not-found, wrong-run-state. */
  acceptChange(cluster: string, job: string, who: string, reason: string): Promise<readonly ClosedChange[]>;
  /** By host. One whose agent is silent, or too old to list them, is left out. */
  listOfferedTasks(hosts: readonly string[]): Promise<ReadonlyMap<string, readonly OfferedTask[]>>;
  readonly name: string;
  readonly observations: ObservationStore;
  /** Monotonic milliseconds, the clock of `observations`. */
  now(): number;
  epoch(): number;
  /** On a standby, the leader's address if known. */
  leading(): { readonly leads: true } | { readonly leads: false; readonly leader: string | null };
  /** Waits for the next heartbeat if the lease has expired only because this controller was busy. */
  awaitRenewal(): Promise<void>;
  /** Whether NATS listens on loopback only, so that agents on other hosts cannot reach it. False if unknown. */
  busIsLocal(): boolean;
  /** Agents were just asked to announce themselves: more hosts may appear. */
  collecting(): boolean;
  /** Since when NATS has been away, in milliseconds since 1970. Null while it answers. */
  natsAwaySince(): number | null;
  /** Null in a rehearsal. */
  redundancy(): Redundancy | null;
  /** Open, and not paused. */
  listMovingRuns(): string[];
  hasSiteCheck?(name: string): boolean;
  /** What hinders the controller now, empty if nothing. */
  degraded(): string;
  /** Why its disk takes no event; empty while it does. */
  whyUnwritable?(): string;
  /** Facts about these hosts, without those whose agent does not answer within some seconds. */
  hostFacts(hosts: readonly string[]): Promise<ReadonlyMap<string, HostFacts>>;
  clusters(): readonly KnownCluster[];
  /** Throws MusterError("not-found"). */
  cluster(name: string): KnownCluster;
  products(): readonly Definition[];
  /** Invalid definitions, and the clusters that cannot be planned. */
  listUnusable(): readonly Unusable[];
  /** Clusters that the journal lacks, each with the hosts whose agents still probe it. */
  listMissingClusters(): ReadonlyMap<string, ReadonlySet<string>>;
  facts(cluster: string): Facts;
  readWanted(cluster: string): WantedRecord;
  drainedHosts(cluster?: string): ReadonlyMap<string, DrainedHost>;
  apply(file: string, text: string, who: string): Promise<{ readonly known: KnownCluster; readonly changed: boolean }>;
  /** Stores nothing. `needs`: of all clusters, as they would be. Throws InputError where `apply` would. */
  previewApply(file: string, text: string, needs: Needs): FilePreview;
  /** Call this before `apply` or `previewApply`: it parses and checks a large file without blocking the controller. */
  prepareFile?(file: string, text: string): Promise<void>;
  /** Throws not-found, run-open, in-order, cluster-needed, units-held. Resolves to what has become of its holds, in sentences. */
  removeCluster(name: string, who: string, reason: string, holds?: HoldsChoice): Promise<string[]>;
  /** Those whose hosts have last reported a hold that has not ended. */
  listHeldNodes(cluster: string): readonly string[];
  listHoldFaults(): readonly HoldFault[];
  isRemovedCluster(name: string): boolean;
  /** Whether an admin has removed this host from the fleet. */
  isRemoved(host: string): boolean;
  /** Records who takes a backup. `heads`: how many events of these logs it must hold at least. */
  beginBackup(who: string): Promise<{
    takenMs: number;
    journal: string;
    epoch: number;
    clusters: string[];
    open: string[];
    heads: ReadonlyMap<string, number>;
  }>;
  /** Has its nodes probed again where the last check is some seconds old, and waits briefly for the answers. */
  refresh(cluster: string, isForced?: boolean): Promise<void>;
  /** Probes and plans, changes nothing. Also returns refused plans. */
  plan(cluster: string, verb: Verb, options: PlanOptions): Promise<Plan>;
  /** Whether these hosts can go down together, from new observations. Throws InputError for an unknown host. */
  okToStop(hosts: readonly string[], powerOff?: boolean): Promise<StopVerdict>;
  /** Runs every probe on every node, changes nothing. */
  capture(cluster: string): Promise<readonly CapturedNode[]>;
  /** Finds the clusters that run on the hosts, and changes nothing. Throws not-found, bad-input. */
  discover(request: DiscoveryRequest): Promise<DiscoveredSite>;
  /** The error that names the open run or order of this cluster and who started it. Null if the cluster is free. */
  occupied(cluster: string): MusterError | null;
  /** `run` is null if the plan is refused. Throws run-open, in-order, plan-changed. */
  start(request: StartRunRequest): Promise<{ readonly run: RunRecord | null; readonly plan: Plan }>;
  readonly orders: OrderApi;
  readonly approvals: ApprovalApi;
  readonly ups: UpsApi;
  readonly autostart: AutostartApi;
  /** The open runs. `cluster`: only that of this one, which has at most one. */
  openRuns(cluster: string | null): readonly RunRecord[];
  /** The open runs and the last that have ended, newest first. */
  runs(cluster: string | null): readonly RunOutline[];
  /** The newest runs, at most so many, newest first: older ones than `runs` knows are read from the journal. */
  listRuns(cluster: string | null, most: number, search?: RunSearch): Promise<readonly RunOutline[]>;
  /** All runs of a cluster that have ever ended, counted. */
  results(cluster: string): RunResults;
  /** The clusters that somebody was notified about, removed ones too. */
  listNotifiedClusters(): readonly string[];
  /** Who was notified of what about a cluster. */
  notified(cluster: string): readonly Notified[];
  /** Writes to the journal that a receiver was told this, or that it is over. Throws not-leader. */
  recordNotified(cluster: string, told: Omit<Notified, "atMs"> & { readonly over: boolean }): Promise<void>;
  /** By cluster, or `_fleet`. Some may have expired. */
  mutes(): ReadonlyMap<string, readonly Mute[]>;
  /** Throws not-leader. */
  recordMute(cluster: string, event: MuteEvent): Promise<void>;
  /** How long this controller took to write to the journal. */
  appendTimes(): DurationCounts;
  /**
   * CLUSTER.42, or a cluster's name for its open or last run. One that has ended is read from the journal. Throws
   * MusterError("not-found").
   */
  run(name: string): Promise<RunRecord>;
  /** The cluster of a run, by the name that `run` takes. Null if there is no such run. */
  clusterOf(run: string): string | null;
  /** The events of a run or order from the journal, oldest first; those after event `after`. Works on a standby too. */
  events(log: string, after?: number): Promise<readonly unknown[]>;
  /** Every event of a cluster, or of all, exactly as the journal has it. Works on a standby too. */
  stored(cluster: string | null): AsyncIterable<StoredEvent>;
  request(run: string, ask: OperatorRequest): Promise<RunRecord>;
  /** Every open run with a node there continues without it. Throws not-found, host-heard, wrong-run-state. */
  hostDead(request: HostDeadRequest): Promise<readonly RunRecord[]>;
  /** Called after every change: an observation, an event, a sentence. Returns a function that removes the handler. */
  onChange(handler: () => void): () => void;
}

export interface FilePreview {
  /** The cluster as it would be. */
  readonly known: KnownCluster;
  readonly changed: boolean;
  /** Undefined for a new cluster. */
  readonly storedText: string | undefined;
}
