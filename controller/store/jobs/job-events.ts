/**
 * The events of a job. Its log, `order.N`, is the source of truth for the job. The run of a step is recorded in
 * that run's own `run-created`, so that no crash can separate the two. A change of an event needs a conversion in
 * controller/cluster/codec/.
 */

import { type HostAction, isHostAction } from "../../../shared/config/patching.ts";
import type { Procedure } from "../../../shared/definition/procedures.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import type { Verb } from "../../../shared/verbs.ts";
import type { GivenApproval } from "../../cluster/approvals/approval.ts";
import type { PowerBlocker } from "../../cluster/plan/hosts-down/host-power.ts";
import type { PlanOptions } from "../../cluster/plan/plan-types.ts";
import type { PlannedTask } from "../../cluster/plan/tasks/task-types.ts";
import type { PauseRule } from "../../cluster/run/model/pause-reasons.ts";
import type { Ended } from "../../cluster/run/model/run-events.ts";

/** Those that a job can carry out over several clusters. */
export const CLUSTER_VERBS = ["stop", "start", "restart", "roll"] as const satisfies readonly Procedure[];
export type ClusterVerb = (typeof CLUSTER_VERBS)[number];

type RunVerb = ClusterVerb | "drain" | "return";
export type StepVerb = RunVerb | HostAction | "power-on";

/** A job has reasons of its own. A refusal that blocks a step is named here only if code asks for it. */
export type JobPauseRule =
  | PauseRule
  | "cannot-finish"
  | "cluster-changed"
  | "command-overdue"
  | "drained-by-other"
  | "host-down"
  | "predecessor-failed"
  | "rights-lost"
  | "run-open"
  | "still-on"
  | "still-starting"
  | "window";

/** A step of a plan. Plan ids hash its keys in their order. `readSteps` gives it its kind. */
export type PlannedStep = PlannedRun | PlannedCommand | PlannedSwitch;

export interface PlannedPlace {
  /** Indexes of earlier steps that must be done before this one starts. */
  readonly after: readonly number[];
  /** Shared by the steps that lead from whole clusters to whole clusters: those of one host, or of one outage. */
  readonly batch?: string;
  /** The first step of its batch. */
  readonly opens?: boolean;
  /** No other batch may be under way beside the one that it opens. */
  readonly alone?: boolean;
  /** On the first step of a batch that waits for a window: how long earlier runs suggest that the batch takes. */
  readonly usualMs?: number;
  /** How long it usually takes, if that was known when it was planned. Only for the time left; no plan id hashes it. */
  readonly expectedMs?: number;
  /** Indexes of questions to hosts: the step is not needed once all of them are answered with no. */
  readonly neededIf?: readonly number[];
}

/** A run of one cluster. */
export interface PlannedRun extends PlannedPlace {
  readonly cluster: string;
  readonly verb: RunVerb;
  /** The hosts that it is for, separated by commas. */
  readonly host?: string;
  /** The run acts only on these. */
  readonly nodes?: readonly string[];
  /** The run is refused if a host has another command for one of them by then. */
  readonly tasks?: readonly PlannedTask[];
  /** Rules that the run goes against, besides those of the job. */
  readonly overrides?: readonly string[];
  /** Of a roll that reboots shared hosts: all clusters on those. */
  readonly clusters?: readonly string[];
}

interface PlannedOnHost extends PlannedPlace {
  /** See NO_CLUSTER. */
  readonly cluster: "";
  readonly host: string;
  /** For display: the host decides what runs. */
  readonly argv?: readonly string[];
  /** Of a reboot or a power-off: the clusters whose units are held first. */
  readonly holds?: readonly string[];
}

/** A command of a patch, which the host's agent runs. */
export interface PlannedCommand extends PlannedOnHost {
  readonly verb: Exclude<HostAction, "power-off">;
  /** A question to a host before anything of it is touched. Its questions form a batch of their own. */
  readonly asks?: boolean;
  /** Shared by the commands of a batch's hosts that may run side by side. */
  readonly wave?: number;
  /** In an outage with a canary: until a command with its verb has succeeded, it runs alone. */
  readonly triesOneFirst?: true;
  /** Of a reboot: the least time since the one before. */
  readonly staggerMs?: number;
  /** Of a reboot: what the nodes of earlier hosts must have reached, if they start at boot. */
  readonly gates?: readonly BootGate[];
  /** Only stored plans have this, on a reboot that keeps no order: the units of its host must be held, or else be seen disabled. */
  readonly needsDisabledUnits?: true;
}

/** A host is switched off or on. */
export interface PlannedSwitch extends PlannedOnHost {
  readonly verb: "power-off" | "power-on";
  /** All with a node on its host. */
  readonly clusters: readonly string[];
  /** The host's boot id when it was planned. No later boot is powered off. */
  readonly boot?: string;
  /** Of a power-off: why the host gets no command. */
  readonly leftOn?: string;
  /** Of a power-off: a controller or NATS runs there. */
  readonly last?: boolean;
  /** For a power-on, these are the earlier hosts that have the newest copy of one of its clusters. */
  readonly leaderHosts?: readonly string[];
}

export const isPlannedSwitch = (step: PlannedStep): step is PlannedSwitch => isPowerStep(step);
export const isPlannedCommand = (step: PlannedStep): step is PlannedCommand =>
  !isPowerStep(step) && isHostAction(step.verb);
export const isPlannedRun = (step: PlannedStep): step is PlannedRun => !isPowerStep(step) && !isHostAction(step.verb);

/** `until`: a condition of the cluster's definition. */
export interface BootGate {
  readonly cluster: string;
  readonly until: string;
  readonly hosts: readonly string[];
}

/** How journals and messages write a step that is no run. */
export const NO_CLUSTER = { cluster: "" } as const;

/** What a job with a deadline records of it. */
export interface Deadline {
  /** Wall time. */
  readonly atMs: number;
  /** Of a stop, as planned: no run takes a shortcut that is not here. */
  readonly clusters: Readonly<Record<string, ClusterTiming>>;
  /** Clusters that were asked for and have no step, because their file or definition cannot be read. */
  readonly unread: readonly string[];
}

export type JobEvent = { readonly atMs: number } & JobEventBody;

export type JobEventBody =
  | {
      readonly type: "order-created";
      /** If it waits for windows, or leaves nodes out: by cluster, a digest of what its steps were derived from. */
      readonly digests?: Readonly<Record<string, string>>;
      readonly runsBefore?: RunsBefore;
      readonly job: string;
      readonly deadline?: Deadline;
      /** Only if numbers were skipped: the number of the job before, 0 if there is none. */
      readonly follows?: number;
      readonly verb: Verb;
      /** Of a job of hosts: every cluster on them. */
      readonly clusters?: readonly string[];
      readonly steps: readonly PlannedStep[];
      readonly options: PlanOptions;
      readonly who: string;
      readonly reason: string;
      readonly ticket: string;
      readonly onPause: "ask" | "abort";
      /** Chosen by the caller: the same request again starts nothing. */
      readonly key?: string;
      /** Set if one of the clusters needs a second person: it counts for all steps. */
      readonly approval?: GivenApproval;
    }
  /** No further run starts; open runs continue. `step`: the step that caused the pause, if any. */
  | {
      readonly type: "order-paused";
      readonly rule: JobPauseRule;
      readonly reason: string;
      readonly step: number | null;
      /** Who asked for the pause, and the reason given. */
      readonly who?: string;
      readonly said?: string;
      /** If a cluster has changed: what a resume accepts. */
      readonly digests?: Readonly<Record<string, string>>;
    }
  /** A step that is due does not begin, and needs nobody. An empty `reason` ends that. */
  | { readonly type: "order-waiting"; readonly step: number; readonly reason: string }
  /** With a deadline: the job no longer tries this step. A run or command that is open stays so. */
  | { readonly type: "order-gave-up"; readonly step: number; readonly reason: string }
  /** With a deadline: the stops that follow no longer wait for this one. */
  | { readonly type: "order-overtook"; readonly step: number; readonly reason: string }
  /** `anew`: failed runs that no longer count, so that their steps are repeated. */
  | {
      readonly type: "order-resumed";
      readonly who: string;
      readonly anew: readonly string[];
      readonly reason?: string;
      readonly runsBefore?: RunsBefore;
    }
  | {
      readonly type: "order-skipped";
      readonly who: string;
      readonly step: number;
      readonly reason: string;
      /** Further steps of the same host. */
      readonly also?: readonly number[];
    }
  /** Nodes run again that must be stopped for `step`. `anew`: the runs that stopped them, which no longer count. */
  | {
      readonly type: "order-repeated";
      readonly step: number;
      readonly anew: readonly string[];
      readonly reason: string;
      /** Silent nodes whose command was not seen to work. They stay out even if they answer again, or it would run twice. */
      readonly without?: readonly string[];
    }
  | ({ readonly type: "host-command-issued" } & IssuedCommand)
  | {
      readonly type: "host-command-ended";
      readonly step: number;
      readonly id: string;
      readonly ended: Ended;
      readonly tail: readonly string[];
      readonly how: "done" | "failed";
      readonly verdict: string;
      readonly power?: Power;
      /** It was seen to have had no effect, so the step begins again. */
      readonly again?: true;
    }
  /** A power step ends without a command. */
  | {
      readonly type: "power-checked";
      readonly step: number;
      readonly how: "done" | "failed" | "skipped";
      readonly power: Power;
      readonly verdict: string;
    }
  | { readonly type: "hard-off-asked"; readonly step: number; readonly who: string; readonly reason: string }
  | {
      readonly type: "order-ended";
      readonly how: "done" | "failed" | "aborted";
      readonly verdict: string;
      /** Why hosts must not lose power. Missing if there is no such reason. */
      readonly powerObstacles?: readonly PowerBlocker[];
      /** With a deadline: what the verdict calls stopped or up, and off. */
      readonly account?: { readonly reached: readonly string[]; readonly hostsOff: readonly string[] };
    };

/** Of a pause after a step has failed. */
export const FAILED_STEP_RULE = "predecessor-failed";

export type Power = "on" | "off" | "unconfirmed";

export interface IssuedCommand {
  readonly step: number;
  readonly id: string;
  readonly host: string;
  /** The agent runs a HostAction. The controller carries out the others. */
  readonly action: HostAction | "power-on" | "hard-off" | "await-agent";
  /** Sent only after the job has ended, because the journal goes down with this host. */
  readonly last?: true;
  readonly hasDevice?: boolean;
  /** Of await-agent: why nothing is switched. */
  readonly note?: string;
  readonly attempt: number;
  /** The host's boot id before the command. */
  readonly boot: string;
  readonly argv: readonly string[];
  readonly withinMs: number;
}

/** "stop bi-prod", "drain pg on db-1", "reboot db-1". */
export const nameStep = (step?: { readonly verb: string; readonly cluster?: string; readonly host?: string }): string =>
  `${step?.verb} ${[step?.cluster, step?.host].filter(Boolean).join(" on ")}`;

/** For a step as it is stored or sent. */
export const isPowerStep = ({ verb }: { readonly verb: string }): boolean =>
  verb === "power-off" || verb === "power-on";

/** Jobs are named order.1, order.2 …, so no cluster may have this name. */
export const JOB_LOG = "order";
export const isJobId = (name: string): boolean => /^order\.\d+$/.test(name);

/** By cluster: the number of its newest run when the event was written. */
export type RunsBefore = Readonly<Record<string, number>>;

export type Shortcut = NonNullable<Definition["shortcuts"]>[string] & { readonly name: string };

/** Durations are null without a comparable run. */
export interface ClusterTiming {
  readonly shortcuts: readonly Shortcut[];
  /** Without shortcuts, and with all of them. */
  readonly fullMs: number | null;
  readonly shortestMs: number | null;
  /** What follows its stop: the clusters that it needs, with their shortcuts, and the power-off. */
  readonly afterMs: number | null;
  /** The longest chain of stops through this cluster, without shortcuts. */
  readonly chainMs: number | null;
}
