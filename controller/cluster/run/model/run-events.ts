/**
 * The events of a run. Its log is the source of truth for the run, and each event is on disk before its effect. Later versions must read
 * the logs of this one, so a change of an event needs a conversion in controller/cluster/codec/. Anything that earlier versions would
 * misread must be a new type of event, because a controller that meets an unknown type does not lead (controller/store/known-events.ts).
 */

import type { Cluster } from "../../../../shared/cluster/cluster.ts";
import type { ProxyAction } from "../../../../shared/definition/schema/proxy-schema.ts";
import type { Excerpt } from "../../../../shared/parsers/error-lines.ts";
import type { RawOutput } from "../../../../shared/state/observation.ts";
import type { GivenApproval } from "../../approvals/approval.ts";
import type { Copy } from "../../observations/most-advanced.ts";
import type { Debt } from "../../plan/debt.ts";
import type { PowerBlocker } from "../../plan/hosts-down/host-power.ts";
import type { Loss } from "../../plan/neighbour-types.ts";
import type { Plan, PlannedPhase, PlanOptions, Refusal } from "../../plan/plan-types.ts";
import type { Instance } from "../../plan/rollout/rollout-types.ts";
import type { TypedAction } from "../../plan/runbook/typed-command.ts";
import type { LimitsFinding } from "./limits-report.ts";
import type { PauseRule } from "./pause-reasons.ts";
import type { VerdictRow } from "./verdict-rows.ts";

/** Names the job and the step that a run belongs to. It is part of `run-created` if the run is a step of a job. */
export interface ParentJob {
  readonly id: string;
  readonly step: number;
}

/** Something that blocks a node, such as a query, as the product reports it. */
export interface BlockingWork {
  readonly id: string;
  readonly says: string;
}

/** A rule that would refuse the plan now. */
export interface RefusedNow {
  readonly passesWhen: string;
  /** The value for `resume --override`: RULE or RULE:NODE. Null if it cannot be overridden. */
  readonly override: string | null;
  /** What may happen if it is overridden. */
  readonly risk?: string;
}

/** How a command ended. This is never guessed: after `interrupted` the command certainly does not run, and after `unknown` it may. */
export type Ended =
  | { readonly outcome: "exited"; readonly code: number }
  | { readonly outcome: "signalled"; readonly signal: string }
  | { readonly outcome: "refused"; readonly code: string; readonly reason: string }
  | { readonly outcome: "void" }
  | { readonly outcome: "interrupted"; readonly reason: string }
  | { readonly outcome: "unknown"; readonly reason: string };

export type LostCommand = Pick<IssuedCommand, "id" | "phase" | "node" | "action">;

export interface UncheckedRule {
  readonly rule: string;
  readonly node: string;
  readonly why: string;
}

export interface IssuedCommand {
  readonly type: "command-issued";
  readonly id: string;
  readonly phase: number;
  readonly node: string;
  readonly action: string;
  readonly attempt: number;
  readonly parameters?: Readonly<Record<string, string>>;
  /** Values that conditions read as `mark`. */
  readonly marks?: Readonly<Record<string, unknown>>;
  /** The node's debts that a start may undo before they are seen paid, each with the action that caused it. */
  readonly mayRestore?: Readonly<Record<string, string>>;
  /** The host's boot id before a reboot. Missing for other commands, and if it is not known. */
  readonly boot?: string;
  /** Set if the command ends work that blocks another node's step. */
  readonly remedy?: {
    readonly node: string;
    readonly of: string;
    /** How the product described the blocking work right before the command. */
    readonly says?: string;
  };
}

/** The events of a manual run, in which a person runs the commands. */
export type ManualEvent =
  | {
      readonly type: "command-shown";
      /** What an automatic run would have sent. */
      readonly command: IssuedCommand;
      readonly typed: TypedAction;
      /** The condition for up or for stopped that the node met when the command was shown. Null if it showed neither. */
      readonly wasIn: string | null;
      /** The instance of the server that was running. Set before a stop in a roll. */
      readonly instance?: Instance;
    }
  /** A command that was shown is no longer known to be safe. */
  | { readonly type: "command-withdrawn"; readonly id: string; readonly reason: string }
  | {
      readonly type: "command-performed";
      readonly id: string;
      /** Who confirmed the command. Null if Muster saw its effect. */
      readonly who: string | null;
      readonly evidence: string;
      readonly token: number;
    }
  /** A person knows that the node meets the condition, which Muster did not see. */
  | {
      readonly type: "gate-overruled";
      readonly phase: number;
      readonly node: string;
      readonly who: string;
      readonly condition: string;
      readonly evidence: string;
      /** What the condition read from the run itself. */
      readonly recorded: Readonly<Record<"baseline" | "marks" | "about", Readonly<Record<string, unknown>>>>;
      /** What the probes of the condition printed, by node and probe. A probe without an output is missing. */
      readonly answers: Readonly<Record<string, Readonly<Record<string, RawOutput>>>>;
      readonly token: number;
    };

export type RunEvent = {
  readonly atMs: number;
  /** For the timeline: how long after the previous event the run was still waiting for the database. */
  readonly databaseMs?: number;
  /** By how much the controller's clock was set since the previous event. */
  readonly clockStepMs?: number;
  /** For a step: the boot id in the newest observation of its node. Missing if the run has recorded that one already, or knows none. */
  readonly seenIn?: { readonly node: string; readonly boot: string };
} & RunEventBody;

export type RunEventBody =
  | {
      readonly type: "run-created";
      readonly run: string;
      readonly cluster: Cluster;
      /** The number of the previous run, or 0 if there is none. Set only if numbers were skipped. */
      readonly follows?: number;
      readonly clusterText: string;
      readonly digest: string;
      readonly plan: Plan;
      readonly who: string;
      readonly reason: string;
      readonly ticket: string;
      readonly onPause: "ask" | "abort";
      /** The options of the plan. If they are missing, only the plan says what was asked for. */
      readonly options?: PlanOptions;
      /** Debts of earlier runs. This run pays them if it can. */
      readonly owed?: readonly Debt[];
      /** The step of a job that this run belongs to. */
      readonly parentJob?: ParentJob;
      /** A key that the caller chose, so that a repeat of the same request starts nothing. */
      readonly key?: string;
      /** Set if the cluster needs a second person. */
      readonly approval?: GivenApproval;
      readonly epoch: number;
      readonly token: number;
    }
  /** A controller took over the run, without the observations of the previous one. */
  | { readonly type: "epoch-began"; readonly epoch: number; readonly controller: string; readonly token: number }
  /** Every node of the plan was probed again, and everything that the run has achieved is still in effect. */
  | { readonly type: "looked-anew" }
  | {
      readonly type: "phase-began";
      readonly phase: number;
      readonly nodes: readonly string[];
      /** The binding that selects the phase's nodes, observed right before. */
      readonly bound: {
        readonly binding: string;
        readonly node: string;
        readonly identity: string | null;
        readonly detail: string;
        readonly seen: boolean;
      } | null;
      /** By node: the values to repeat the command for. */
      readonly values?: Readonly<Record<string, readonly string[]>>;
      /** The copies of the data. Set for the phase that starts the first node, if neither the stop nor the plan recorded them. */
      readonly copies?: readonly Copy[];
    }
  /** The cluster has changed under a roll: every unfinished phase is retired, and `phases` are appended. No index is used twice. */
  | {
      readonly type: "turns-replanned";
      /** A turn that begins again. Its finished phases no longer belong to it. */
      readonly repeats?: string;
      readonly reason: string;
      readonly phases: readonly PlannedPhase[];
      /** The observed binding, if it has moved. */
      readonly bound: {
        readonly binding: string;
        readonly node: string;
        readonly identity: string | null;
        readonly detail: string;
      } | null;
      readonly token: number;
    }
  /** Records how long the nodes of a soak have been healthy. `setback` says why that time begins again. */
  | {
      readonly type: "soak-noted";
      readonly phase: number;
      readonly healthyMs: number;
      readonly setback?: string;
      readonly instances?: Readonly<Record<string, Instance>>;
      readonly token: number;
    }
  /** Records the work that ran right before a node's command and may block it, as another node reported it. */
  | {
      readonly type: "held-listed";
      readonly phase: number;
      readonly node: string;
      readonly held: readonly BlockingWork[];
    }
  | { readonly type: "step-already"; readonly phase: number; readonly node: string; readonly evidence: string }
  | IssuedCommand
  | ManualEvent
  /** A command has ended. From here on, only observations that carry at least `token` count. */
  | {
      readonly type: "command-ended";
      readonly id: string;
      readonly ended: Ended;
      readonly tail: readonly string[];
      readonly token: number;
    }
  | {
      readonly type: "step-seen";
      readonly phase: number;
      readonly node: string;
      readonly evidence: string;
      /** Remarks to mention in the run's summary. */
      readonly remarks?: readonly string[];
      /** Values to remember about the node. */
      readonly keeps?: Readonly<Record<string, unknown>>;
    }
  /** Nodes that a task or a patch has changed were evaluated. `findings` has the first refusal of each node that failed. */
  | {
      readonly type: "change-checked";
      readonly ignorable: true;
      readonly moment: "before-start" | "after-start";
      readonly nodes: readonly string[];
      readonly findings: Readonly<Record<string, Refusal>>;
      readonly unchecked: readonly UncheckedRule[];
    }
  /** The gate of the phase was observed open. The next phase needs observations requested after this event. */
  | {
      readonly type: "phase-ended";
      readonly instances?: Readonly<Record<string, Instance>>;
      readonly phase: number;
      readonly token: number;
      /** The copies of the data as the stop left them. Set for a phase that remembers a binding. */
      readonly copies?: readonly Copy[];
    }
  | {
      readonly type: "remembered";
      readonly binding: string;
      readonly node: string;
      readonly identity: string | null;
      readonly detail: string;
    }
  | {
      readonly type: "debt-owed";
      readonly node: string;
      readonly what: string;
      readonly was: string;
      readonly paidBy: string;
      readonly unconfirmed?: string;
      readonly proxy?: NonNullable<Debt["proxy"]>;
    }
  | {
      readonly type: "proxy-command-issued";
      readonly id: string;
      readonly phase: number;
      readonly proxy: string;
      readonly action: ProxyAction;
      readonly parameters: Readonly<Record<string, string>>;
    }
  /** A command on a proxy has ended. From here on, only observations of that proxy that carry at least `token` count. */
  | {
      readonly type: "proxy-command-ended";
      readonly id: string;
      readonly ended: Ended;
      readonly tail: readonly string[];
      readonly token: number;
    }
  /** The wait for these nodes' connections is over. Their command needs observations requested after this. */
  | {
      readonly type: "proxies-drained";
      readonly phase: number;
      readonly nodes: readonly string[];
      readonly token: number;
    }
  /** The proxies were pointed at the leader and resumed. `leader` is null if no leader was seen in time. */
  | { readonly type: "proxies-routed"; readonly phase: number; readonly leader: string | null }
  | { readonly type: "debt-paid"; readonly node: string; readonly what: string }
  | {
      readonly type: "paused";
      readonly rule: PauseRule;
      readonly reason: string;
      readonly node: string | null;
      /** Who asked for the pause. Missing, like `said`, if no person is known to have asked. */
      readonly who?: string;
      /** The reason that the person gave, or "" if there was none. */
      readonly said?: string;
      /** For `roles-changed`: the observed binding, so that a person can accept it. */
      readonly seen: {
        readonly binding: string;
        readonly node: string;
        readonly identity: string | null;
        readonly detail: string;
      } | null;
      /** For a rule of the definition: what would make it pass. */
      readonly refusal?: RefusedNow;
      /** For `neighbour-down`: the losses that an override accepts. */
      readonly losses?: readonly Loss[];
      /** For a go-ahead: the commands that it allows. */
      readonly commands?: readonly TypedAction[];
      /** For a go-ahead: the later phases of the same turn, which it also covers. */
      readonly covers?: readonly number[];
      /** What the node logged during its attempt. */
      readonly excerpts?: readonly Excerpt[];
    }
  | {
      readonly type: "resumed";
      readonly who: string;
      readonly accept: readonly string[];
      readonly reason?: string;
      readonly token: number;
    }
  | { readonly type: "retry-asked"; readonly who: string; readonly node: string; readonly token: number }
  | {
      readonly type: "skipped";
      readonly who: string;
      readonly node: string;
      readonly reason: string;
      readonly token: number;
    }
  /**
   * An operator declared the host dead: open commands there end as unknown, and its nodes are not probed or changed any
   * more.
   */
  | {
      readonly type: "host-dead";
      readonly who: string;
      readonly host: string;
      readonly reason: string;
      readonly token: number;
    }
  | {
      readonly type: "abort-asked";
      readonly who: string;
      readonly reason: string;
      readonly token: number;
      /** Set by a second abort: the run no longer waits for its commands. */
      readonly leavesCommands?: true;
    }
  | {
      readonly type: "run-ended";
      /** The release series that nodes have changed to in a patch. */
      readonly series?: readonly string[];
      readonly how: "done" | "failed" | "aborted";
      readonly verdict: string;
      /** The verdict as rows. If they are missing, only its text can be shown. */
      readonly rows?: readonly VerdictRow[];
      /** Set if the run was aborted and its nodes' desired state is still up. Missing otherwise, as after a restore. */
      readonly keepsDesiredState?: true;
      /** For an aborted run: the tasks that hosts have begun, and of which the journal has no event. Their results are asked for next. */
      readonly lostCommands?: readonly LostCommand[];
      /** Why hosts must not lose power. Missing if there is no such reason, or if the hosts were not evaluated. */
      readonly powerObstacles?: readonly PowerBlocker[];
      /** What other clusters have lost during the run. Missing if there is nothing. */
      readonly losses?: readonly Loss[];
      /** What the verdict says about resource limits. Missing if it says nothing. */
      readonly limits?: readonly LimitsFinding[];
    };
