/**
 * Types of a plan: the phases of a procedure for a cluster in its current state. A run stores its plan in the journal.
 * A "binding" is a position that one node holds at a time, such as leader; that node is the "bound" node.
 */

import type { Cluster } from "../../../shared/cluster/cluster.ts";
import type { Definition, HeldDefinition, SelectorDefinition } from "../../../shared/definition/schema.ts";
import type { OptionValues, RebootPolicy } from "../../../shared/plan-options.ts";
import type { LimitsByNode } from "../../../shared/state/process-limits.ts";
import type { NodeDetails } from "../../../shared/tasks.ts";
import type { Verb } from "../../../shared/verbs.ts";
import type { Baseline } from "../observations/condition-input.ts";
import type { ListedMember } from "../observations/layout/read-layout.ts";
import type { Copy } from "../observations/most-advanced.ts";
import type { ObservationReader } from "../observations/observation-reader.ts";
import type { Debt } from "./debt.ts";
import type { NeighbourBaseline } from "./neighbour-types.ts";
import type { Origin } from "./origin.ts";
import type { ObservedProxy } from "./proxies/proxy-state.ts";
import type { PlannedProxy, ProxyDuty } from "./proxies/proxy-types.ts";
import type { PlannedRollout, Trials } from "./rollout/rollout-types.ts";
import type { PlannedTask } from "./tasks/task-types.ts";
import type {
  ChangedNodes,
  FormerNodes,
  Identity,
  OpenJob,
  PatchChange,
  Renaming,
  RunningCommand,
  TaskChanges,
} from "./unfinished/changes.ts";
import type { RecordedNode, Rivalry } from "./unfinished/rivalry.ts";
import type { LostTask } from "./unfinished/update-changes.ts";
import type { VersionChange } from "./unfinished/version-changes.ts";

export type Part = "stop" | "start" | "roll";

export interface PlanOptions extends Partial<Omit<OptionValues, "leader" | "withinSeconds">> {
  readonly overrides: readonly string[];
  readonly without: readonly string[];
  readonly leader: string | null;
  readonly reboot?: RebootPolicy;
  /** The deadline of a job, counted from the request. */
  readonly withinMs?: number;
  /** Where the request comes from. It is missing if a person typed the request. */
  readonly origin?: Origin;
  /** Options of the definition, set for this run only. */
  readonly set?: Readonly<Record<string, unknown>>;
}

/** A binding that is remembered beyond a run. */
export interface RecordedBinding {
  readonly binding: string;
  readonly node: string;
  readonly identity: string | null;
  readonly detail: string;
  /** Wall time, for display. */
  readonly atMs: number;
  /** `confirmed-at-stop`: recorded by a finished stop, and no node has been up since. */
  readonly standing: "seen" | "confirmed-at-stop";
  readonly run: string | null;
  /** The copies as a stop left them. Kept until a node is seen bound again. */
  readonly copies?: readonly Copy[];
}

/** A node whose copy a bootstrap has not taken into account, and that has not been seen up since. */
export interface MissedBootstrap {
  readonly node: RecordedNode;
  /** How far the bootstrapped copy had advanced (see `Copy.by`). It is empty if that is not known. */
  readonly at: readonly number[];
}

/** What Muster remembers of a cluster between runs. Use `listUnfinished` to read its trials, drains, patches, commands, open jobs and rivalry. */
export interface ClusterRecord {
  readonly bindings: Readonly<Record<string, RecordedBinding>>;
  /** The bindings for which a copy was readable before the last stop. This matters if the stop was interrupted before it recorded the copies. */
  readonly readableBindings?: readonly string[];
  /** By node: what the last stop found there. */
  readonly baseline: Readonly<Record<string, Baseline>>;
  /** The resource limits that nodes had before a run stopped them, until a run has compared them. */
  readonly limits?: LimitsByNode;
  /** The members that the product last listed, and that the cluster file lacked then. */
  readonly undeclared?: readonly ListedMember[];
  /** The trials that have failed, or that a run has left unfinished. */
  readonly trials?: Trials;
  readonly changes?: TaskChanges;
  readonly versionChanges?: readonly VersionChange[];
  readonly changedNodes?: ChangedNodes;
  readonly rivalry?: Rivalry;
  readonly former?: FormerNodes;
  /** The renames since the open run began, oldest first. Until it ends, the stored cluster record has the names of that run. */
  readonly renames?: readonly Renaming[];
  /** `patches`, `commands` and `openJobs` are stored apart from the cluster record. */
  readonly patches?: readonly PatchChange[];
  readonly commands?: readonly RunningCommand[];
  readonly openJobs?: readonly OpenJob[];
  /** The tasks in `changes` that the hosts remember but the journal lacks. This field is never stored. */
  readonly lostTasks?: readonly LostTask[];
  /** Hosts know of closed runs that the journal lacks, so unfinished `changes` are in doubt. Never stored. */
  readonly hasForgottenRuns?: true;
  /** By host and action: the digests of the tasks in agent.yaml, while a change is on record. Never stored. */
  readonly taskDigests?: ReadonlyMap<string, Readonly<Record<string, string>>>;
  /** What runs switched off and have not yet restored. */
  readonly debts: readonly Debt[];
  /** A stop has begun, and no start has finished since: the current state is not the normal one. */
  readonly isStoppedOnPurpose: boolean;
  /** Since the cluster was stopped on purpose, an unfinished start has brought up the node that must start first. */
  readonly isFirstBack?: true;
  /** The nodes that the cluster was seen to run without, and that have not run since. */
  readonly ranWithout?: readonly string[];
  readonly missedBootstraps?: readonly MissedBootstrap[];
  /** The number of the newest run that hosts know, if the journal ends before it. Never stored. */
  readonly lastLostRun?: number;
  /** The cluster's drained hosts, if there are any. They are stored apart from the cluster record. */
  readonly drained?: ReadonlyMap<string, DrainedHost>;
}

/** What the journal says about a drained host. */
export interface DrainRecord {
  readonly who: string;
  readonly reason: string;
  /** Empty if none was named. */
  readonly job: string;
  readonly atMs: number;
  /** `verb` is what was last begun on the host, and `by` is the job that began it. */
  readonly verb: "drain" | "return";
  readonly by: string;
  /**
   * The clusters whose nodes on the host have not returned. `down` means that the cluster's drain has finished,
   * `stopped` that the whole cluster is meant to be stopped, and `hadFallen` that it was down and autostart was about to start it.
   */
  readonly clusters: Readonly<
    Record<
      string,
      { readonly run: string; readonly down: boolean; readonly stopped: boolean; readonly hadFallen?: true }
    >
  >;
}

/** A drained host counts as down in every state. `incomplete` means that a drain or return ended half-way, or that a cluster was added since. */
export interface DrainedHost extends DrainRecord {
  readonly host: string;
  readonly state: "draining" | "drained" | "returning" | "incomplete";
}

export const EMPTY_CLUSTER_RECORD: ClusterRecord = { bindings: {}, baseline: {}, debts: [], isStoppedOnPurpose: false };

export interface PlanRequest {
  /** Names a canary that is not up now. It will be running again when these phases begin, so none of its steps may be left out. */
  readonly restartedFirst?: string | undefined;
  readonly cluster: Cluster;
  readonly definition: Definition;
  readonly verb: Verb;
  readonly readObservation: ObservationReader;
  /** `live`: agents were asked. `capture`: recorded outputs. `none`: only the cluster file. */
  readonly probing: "live" | "capture" | "none";
  readonly clusterRecord: ClusterRecord;
  readonly options: PlanOptions;
  /** Current wall time, to give the age of what is remembered, for display. Omitted for offline plans. */
  readonly wallMs?: number;
  readonly proxies?: readonly ObservedProxy[];
  /** The nodes that were not probed, as their agents report them by themselves. */
  readonly reported?: readonly PlannedNode[];
}

export interface Refusal {
  readonly rule: string;
  readonly message: string;
  readonly passesWhen: string;
  /** The flag that overrides the refusal, null if none does. */
  readonly override: string | null;
  /** What may happen if it is overridden, for display. */
  readonly risk?: string;
  /** The condition of the rule could not be checked. */
  readonly isUnknown?: true;
  /** The cluster has too few nodes for the rule, so no repair makes the rule pass. */
  readonly isPermanent?: true;
  /** What the rule measured, if the value may fall to its limit by itself. */
  readonly measured?: { readonly value: number; readonly limit: number };
}

export interface PlannedGate {
  readonly condition: string;
  readonly why: string;
  readonly source: string;
}

/** The fields that phases of every kind have. */
export interface CommonPhase {
  readonly name: string;
  readonly part: Part;
  /** In a procedure that goes node by node: the node, or the group of nodes, whose turn it is. */
  readonly turn?: string;
  /** For display: the group that the node of this turn belongs to, such as "availability group 1". */
  readonly group?: string;
  /** In a restart, this marks the phases of the canary's turn. */
  readonly isCanary?: true;
  /** The least time that a node takes, by the definition. Only for estimates. Missing if there is none. */
  readonly prescribedMs?: number;
  readonly action: string;
  readonly on: SelectorDefinition;
  readonly mode: "serial" | "parallel";
  readonly staggerMs: number;
  /** In the order of execution. */
  readonly nodes: readonly string[];
  /** Nodes that already meet the goal: they get no command. */
  readonly already: readonly string[];
  /**
   * The condition that each node must meet. Null for the roll call, which has a built-in one, and if only `enough` or
   * the exit code decides.
   */
  readonly until: string | null;
  /** Requirements that end the phase as soon as all hold. Without any, the phase waits for all of its nodes. */
  readonly enough?: readonly string[];
  /** Requirements that must hold before each command. */
  readonly requires?: readonly string[];
  /** Requirements that must go on holding while a step waits. */
  readonly meanwhile?: readonly string[];
  /** Requirements that a person may waive. */
  readonly waivable?: readonly string[];
  /** CEL: the deadline in seconds, as the node reports it. */
  readonly withinSeconds?: string;
  readonly held?: HeldDefinition;
  /** When the phase begins, only nodes that owe this debt remain in it. */
  readonly owing?: string;
  /** For an action that switches something off: the nodes where it was on when planned, with the value. */
  readonly wasOn?: Readonly<Record<string, string>>;
  readonly gate: PlannedGate;
  readonly withinMs: number | null;
  /** An action that only some nodes need first. The cluster file alone does not show which. */
  readonly ifNeeded?: string;
  /**
   * By node, for display: the values for which the action is repeated (such as databases), as observed when planned.
   */
  readonly each?: Readonly<Record<string, readonly string[]>>;
  /** By node, for display: the action's `given` parameters, as observed when planned. */
  readonly given?: Readonly<Record<string, readonly GivenValues[]>>;
  /** Each node continues with this phase as soon as it has completed the previous one. If it is missing, the phase waits until the previous one has ended. */
  readonly follows?: boolean;
  /** The binding that is recorded right before the phase's first command. */
  readonly remembers: string | null;
  readonly proxies?: ProxyDuty;
}

/** A phase as its definition has it. */
export interface WrittenPhase extends CommonPhase {
  readonly kind: "roll-call" | "check" | "action";
}

/** A hook is an action before or after another phase's action, on the same nodes. A `hook-check` is named like a check, and only waits. */
interface HookPhase extends CommonPhase {
  readonly kind: "hook" | "hook-check";
}

export interface TaskPhase extends CommonPhase {
  readonly kind: "task";
  /** The task, with only the commands for this phase's nodes. */
  readonly task: PlannedTask;
  /** In a parallel phase, at most this many nodes run the task at once. */
  readonly atOnce?: number;
  /** For a task that runs once while all nodes are down, these are the other nodes, whose units are held. */
  readonly holds?: readonly string[];
}

export interface SoakPhase extends CommonPhase {
  readonly kind: "soak";
  /** How long its nodes must stay healthy. */
  readonly soakMs: number;
}

/** A new kind needs its rows in controller/cluster/plan/phase-kinds.ts and controller/cluster/run/decide/phase/phase-deciders.ts. */
export type PlannedPhase = WrittenPhase | HookPhase | TaskPhase | SoakPhase;
export type PhaseKind = PlannedPhase["kind"];

/** The parameters of one command. */
export interface GivenValues {
  /** The value for which the action is repeated, if they depend on it. */
  readonly each?: string;
  readonly values: Readonly<Record<string, string>>;
  /** By parameter: why it could not be read. */
  readonly unread?: Readonly<Record<string, string>>;
}

export interface PlannedBinding {
  readonly node: string;
  readonly identity: string | null;
  readonly detail: string;
  readonly standing:
    | "seen"
    | "confirmed-at-stop"
    | "remembered"
    | "given"
    | "only"
    | "furthest"
    | "provisional"
    | "not-needed";
  readonly by: readonly string[];
  readonly ageMs: number | null;
  /** By node, for display: how the listing describes each candidate. */
  readonly rows?: Readonly<Record<string, string>>;
  /** What else the listing says, for display. */
  readonly about?: string;
  /** For a start: what each copy must still show right before the first command. */
  readonly copies?: readonly Copy[];
  /** For a start: the nodes that are left out, and were seen stopped with a copy that is no newer. That is checked again too. */
  readonly spared?: readonly string[];
  /** A copy could be read before the cluster stopped. */
  readonly wasReadable?: true;
}

export interface PlannedNode {
  readonly node: string;
  readonly host: string;
  readonly roles: readonly string[];
  readonly isNow: "up" | "stopped" | "moving" | "partial" | "unknown";
  readonly evidence: string;
  readonly ageMs: number | null;
}

/** systemd stops `node` of `cluster` along with the plan's `stoppedNode`. */
export interface UnitDependency {
  readonly host: string;
  readonly stoppedNode: string;
  readonly cluster: string;
  readonly node: string;
  /** The settings of the units, for display. */
  readonly because: string;
  /** Its cluster `needs` that of the plan. */
  readonly isDeclared: boolean;
}

export interface RiskWarning {
  /** The name of the risk in the definition or the interlock. */
  readonly name: string;
  readonly warning: string;
}

export interface Plan {
  /** Digest of everything that determines the work, without ages and evidence. */
  readonly id: string;
  readonly cluster: string;
  readonly product: string;
  readonly verb: Verb;
  readonly warnings: readonly string[];
  /** The entry of `warnings` that says what the procedure costs clients. */
  readonly outageWarning?: string | undefined;
  /** The entries of `warnings` and `notes` that only say what Muster could not check. Missing if there are none. */
  readonly unchecked?: readonly string[];
  /** The entries of `warnings` that name a risk. Missing if there are none. */
  readonly risks?: readonly RiskWarning[];
  readonly notes: readonly string[];
  /** The result of the roll call, for display. */
  readonly rollCall?: readonly string[];
  readonly refused: readonly Refusal[];
  readonly phases: readonly PlannedPhase[];
  readonly bindings: Readonly<Record<string, PlannedBinding>>;
  readonly nodes: readonly PlannedNode[];
  readonly without: readonly string[];
  /** Nodes on drained hosts: requirements count them as down. */
  readonly drained?: readonly string[];
  /** Each node's version before a restart or roll, or empty if unknown. Without this field, the run does not check its outcome. */
  readonly versions?: Readonly<Record<string, string>>;
  /** The details about each node that are passed to its tasks. */
  readonly nodeDetails?: Readonly<Record<string, NodeDetails>>;
  /** Each node's present identity, if the plan may change nodes. */
  readonly identities?: Readonly<Record<string, Identity>>;
  /** The nodes that earlier runs have changed. It is missing if there are none. */
  readonly changedNodes?: ChangedNodes;
  /** The resource limits of its nodes before their stop. Missing if there is nothing to compare. */
  readonly limits?: LimitsByNode;
  /** By node: the options that its agent had found or pinned. Missing if there are none. */
  readonly found?: Readonly<Record<string, Cluster["options"]>>;
  /** The proxies that the run uses. It is missing if there are none. */
  readonly proxies?: readonly PlannedProxy[];
  /** How a person takes part in the run. It is missing if the run sends its commands without asking. */
  readonly mode?: "manual" | "step";
  /** The safeguards of a gradual rollout, such as site checks. It is missing if none applies. */
  readonly rollout?: PlannedRollout;
  /** The open trials of earlier runs that this run must respect. */
  readonly trials?: Trials;
  readonly tasks?: readonly PlannedTask[];
  /** Where the plan's tasks have run before. */
  readonly changes?: TaskChanges;
  /** What the codec could infer about earlier runs of the plan's tasks, if the stored plan has no `changes`. */
  readonly inferredChanges?: TaskChanges;
  /** The other clusters on the hosts that the plan reboots. */
  readonly neighbours?: readonly string[];
  /** The other clusters that a run may hurt, unless an earlier run of its job has recorded them. Missing if there are none. */
  readonly neighbourBaselines?: readonly NeighbourBaseline[];
  /** Set in a plan that stands for steps of a job, until the job has evaluated them. It is never stored. */
  readonly unitDependencies?: readonly UnitDependency[];
  /** The members that the cluster file lacks. Missing if there are none. */
  readonly undeclared?: readonly ListedMember[];
  /** The left-out nodes that keep running while the plan stops the others. It is missing if there are none. */
  readonly spared?: readonly string[];
  /** The members that the run need not wait for, because a warning names the cost or they have left. It is missing if there are none. */
  readonly goesAheadOf?: readonly string[];
  /** Refusals that a person overrode. */
  readonly overridden: readonly string[];
  /**
   * All overrides that a person gave, needed by the plan or not: they apply to the whole run. A missing list counts as empty.
   */
  readonly overrides?: readonly string[];
  readonly baseline: Readonly<Record<string, Baseline>>;
}
