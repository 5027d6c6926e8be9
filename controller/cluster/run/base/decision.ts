/** The input and the result of `decide`. */

import type { Definition } from "../../../../shared/definition/schema.ts";
import type { ObservationStore } from "../../observations/observation-store.ts";
import type { PowerBlocker } from "../../plan/hosts-down/host-power.ts";
import type { Loss } from "../../plan/neighbour-types.ts";
import type { ClusterRecord } from "../../plan/plan-types.ts";
import type { ProxyTarget } from "../../plan/proxies/proxy-target.ts";
import type { Run } from "../model/run.ts";
import type { RunEventBody } from "../model/run-events.ts";
import type { Timers } from "./timers.ts";

export interface DecisionInput {
  readonly definition: Definition;
  readonly observations: ObservationStore;
  /** Monotonic milliseconds. */
  readonly now: number;
  /** How many times faster than real time `now` runs. 1 outside rehearsals. */
  readonly speed: number;
  /**
   * Since when conditions have been met and waits have lasted. The timers are not in the journal, so they start from zero after a crash.
   */
  readonly timers: Timers;
  /** The present cluster record. It may have learnt of two leaders since the plan was made. */
  readonly clusterRecord?: ClusterRecord | undefined;
  /** The proxies that the plan uses. */
  readonly proxies?: readonly ProxyTarget[];
  /** The last answer of each of the site's checks. */
  readonly siteAnswers?: ReadonlyMap<string, TimedSiteAnswer>;
  /** The blockers of a power-off of the run's hosts, and the run's watermark when they were requested. */
  readonly hostPower?: { readonly watermark: number; readonly blockers: readonly PowerBlocker[] } | undefined;
  /** Compares the other clusters that the run may hurt with their baselines. `watermark`: null if the newest observations are enough. */
  readonly inspectNeighbours?: ((run: Run, watermark: number | null) => NeighbourReport) | undefined;
}

export interface NeighbourReport {
  readonly losses: readonly Loss[];
  readonly probeRequests: readonly Extract<Effect, { do: "probe-neighbour" }>[];
  /** Every probe that was needed has answered. */
  readonly isComplete: boolean;
}

export interface SiteAnswer {
  /** Why the check has failed. Null if it has passed. */
  readonly failure: string | null;
  readonly waitsMs: number;
  readonly isMissing?: true;
  /** The service works, and says no. */
  readonly isRejected?: true;
  readonly isRehearsed?: true;
}

export interface TimedSiteAnswer extends SiteAnswer {
  /** The run's watermark when the check was asked. `atMs` is the monotonic time at which the answer arrived. */
  readonly watermark: number;
  readonly atMs: number;
}

/** A decided event. Time and token are added when it is written to the journal. */
export type UnstampedEvent = WithoutToken<RunEventBody>;
type WithoutToken<E> = E extends unknown ? Omit<E, "token"> : never;

export type Effect =
  /** Write this event to the journal. A `command-issued` is then sent to its agent. */
  | { readonly do: "append"; readonly event: UnstampedEvent }
  /** Request a probe from this node's agent. Its observations carry at least the run's watermark. */
  | {
      readonly do: "probe";
      readonly node: string;
      readonly probes: readonly string[];
      readonly watermark: number;
      /** The probes must run once more at this monotonic time, even if nothing changes. */
      readonly confirmAtMs?: number;
      /** The probes that can end the wait. The others need not be repeated quickly. The default is all of them. */
      readonly awaited?: readonly string[];
    }
  | {
      readonly do: "probe-neighbour";
      readonly cluster: string;
      readonly node: string;
      readonly probes: readonly string[];
      readonly watermark: number;
    }
  | { readonly do: "ask-site"; readonly check: string }
  | { readonly do: "check-host-power" }
  /** Ask the agent for the outcome of a command. */
  | { readonly do: "settle"; readonly node: string; readonly id: string }
  | {
      readonly do: "probe-proxy";
      readonly proxy: string;
      readonly probes: readonly string[];
      readonly watermark: number;
    }
  /** Ask for the outcome of a proxy's command, unless it is being delivered. */
  | { readonly do: "settle-proxy"; readonly proxy: string; readonly id: string };

export interface Decision {
  /** What is being done or waited for, where and why. Shown by `muster why`. */
  readonly sentence: string;
  readonly effects: readonly Effect[];
  /** The next command waits because something was seen that speaks against it, and not only for an observation. */
  readonly objects?: boolean;
  readonly timers: Timers;
}

export interface StepDecision {
  /** A function if the sentence is costly to build, because only a few of many steps are shown. */
  readonly sentence: string | (() => string);
  readonly effects: readonly Effect[];
  readonly timers: Timers;
  readonly issues: boolean;
  readonly pauses: boolean;
}
