/** The events of the UPS log, and the state folded from them. Event shapes never change. Pure. */

import type { Ups } from "../../shared/wire/generated/muster/controller/v1/Ups.ts";
import type { PowerBlocker } from "../cluster/plan/hosts-down/host-power.ts";

export const UPS_LOG = "_fleet.ups";
/** The value of `who` in the jobs that the UPS causes. */
export const UPS_ACTOR = "the UPS";

/** A cluster that was not known to be stopped when the stop was decided. */
export interface StoppedCluster {
  readonly cluster: string;
  /** The number of the cluster's newest run at that time. */
  readonly afterRun: number;
  /** Nodes that were down on purpose, and stay down. */
  readonly without: readonly string[];
  /** Nodes that still ran on a drained host, as in an unfinished drain. One of them may have the newest data. */
  readonly draining: readonly string[];
  /** `stopping`: a person was stopping the cluster, so it stays down. `unknown`: it is started only if the stop finds it running. */
  readonly was: "running" | "stopping" | "unknown";
}

export type UpsEventBody =
  /** `settings`: the configuration that was approved, for the audit. */
  | { readonly type: "ups-armed"; readonly who: string; readonly reason: string; readonly settings: object }
  | { readonly type: "ups-disarmed"; readonly who: string; readonly reason: string; readonly byRestore?: true }
  | {
      readonly type: "ups-power-changed";
      readonly ignorable: true;
      readonly source: PowerSource;
      readonly runtimeMs: number | null;
    }
  /** Written in place of a stop while the UPS is not armed. */
  | { readonly type: "ups-would-stop"; readonly ignorable: true; readonly verdict: string }
  /** Names each cluster before a job stops it. `afterJob`: the number of the newest job then. */
  | {
      readonly type: "ups-stop-decided";
      readonly reason: string;
      readonly clusters: readonly StoppedCluster[];
      readonly afterJob: number;
    }
  /** The stop has ended. `running` and `unknown` list the clusters that were not seen stopped. */
  | {
      readonly type: "ups-stop-ended";
      readonly verdict: string;
      /** Why hosts must not lose power. Missing if there is no such reason. */
      readonly powerObstacles?: readonly PowerBlocker[];
      readonly stopped?: readonly string[];
      readonly running: readonly string[];
      readonly unknown: readonly string[];
    }
  | { readonly type: "ups-start-decided"; readonly afterJob: number }
  | {
      readonly type: "ups-outage-ended";
      readonly verdict: string;
      readonly started?: readonly string[];
      readonly failed: readonly string[];
    };

export type UpsEvent = { readonly atMs: number } & UpsEventBody;
type EventOf<Type> = Extract<UpsEvent, { type: Type }>;

/** A power outage, from the decision to stop until everything was started again. */
export interface Outage {
  readonly phase: "stopping" | "stopped" | "starting";
  readonly sinceMs: number;
  readonly reason: string;
  readonly clusters: readonly StoppedCluster[];
  /** Jobs with a higher number belong to this phase. */
  readonly afterJob: number;
  /** Power has failed again or the shutdown was forced since the last decision, so the stop must be checked again. */
  readonly isOutdated: boolean;
  /** Mains power has been back during this outage, so hosts that were off may have booted. */
  readonly mayHaveBooted?: true;
  readonly stop: EventOf<"ups-stop-ended"> | null;
}

export interface UpsState {
  readonly arming: EventOf<"ups-armed" | "ups-disarmed"> | null;
  readonly power: (EventOf<"ups-power-changed"> & { readonly isReported?: true }) | null;
  readonly outage: Outage | null;
  readonly last: EventOf<"ups-would-stop" | "ups-outage-ended"> | null;
}

export const NO_UPS_STATE: UpsState = { arming: null, power: null, outage: null, last: null };

export const isArmed = ({ arming }: UpsState): boolean => arming?.type === "ups-armed";

export function evolveUps(state: UpsState, event: UpsEvent): UpsState {
  const { outage, power } = state;
  const change = (to: Partial<Outage>): UpsState => ({ ...state, outage: outage && { ...outage, ...to } });
  switch (event.type) {
    case "ups-armed":
    case "ups-disarmed":
      return { ...state, arming: event };
    case "ups-power-changed":
      if (event.source === "mains" && outage) return { ...change({ mayHaveBooted: true }), power: event };
      return { ...change(isPowerCut(event.source) ? { isOutdated: true } : {}), power: event };
    case "ups-would-stop":
      return { ...state, last: event, power: power && { ...power, isReported: true } };
    case "ups-stop-decided": {
      const clusters = new Map([...(outage?.clusters ?? []), ...event.clusters].map((one) => [one.cluster, one]));
      const continues = outage?.phase === "stopping" && !outage.isOutdated;
      return {
        ...state,
        outage: {
          phase: "stopping",
          sinceMs: outage?.sinceMs ?? event.atMs,
          reason: event.reason,
          clusters: [...clusters.values()],
          afterJob: continues ? outage.afterJob : event.afterJob,
          isOutdated: false,
          ...(outage?.mayHaveBooted && { mayHaveBooted: true }),
          stop: outage?.phase === "starting" ? null : (outage?.stop ?? null),
        },
      };
    }
    case "ups-stop-ended":
      return change({ phase: "stopped", stop: event });
    case "ups-start-decided":
      return change({ phase: "starting", afterJob: event.afterJob });
    case "ups-outage-ended":
      return { ...state, outage: null, last: event, power: power && { ...power, isReported: true } };
  }
}

/** Whether NUT (Network UPS Tools) may go on with a forced shutdown. Reads only the UPS log, so that standbys agree with the leader. */
export function releasesPower(state: UpsState): boolean {
  const { outage, power } = state;
  if (!outage) return !isArmed(state);
  return power?.source === "forced" && outage.phase === "stopped" && !outage.isOutdated;
}

/** `forced`: NUT will cut the power, even if mains is back. `test`: a calibration, which discharges the battery on purpose. */
export type PowerSource = "mains" | "test" | "battery" | "forced";

export interface UpsReading {
  readonly source: PowerSource;
  /** The words of `ups.status`. */
  readonly flags: readonly string[];
  readonly runtimeMs: number | null;
  /** In percent. */
  readonly charge: number | null;
}

export const isPowerCut = (source: string | undefined): boolean => source === "battery" || source === "forced";

/** Describes the UPS for a controller without `ups` in its configuration. */
export function describeMissingUps(state: UpsState): Ups {
  const { arming, outage, last } = state;
  const sentence = "This controller has no `ups` in controller.yaml.";
  return {
    ...{ name: "", power: "unknown", flags: [], loggedIn: false, charge: -1, runtimeMs: -1 },
    ...{ stopMs: -1, reserveMs: 0, fits: "unknown", fitSentence: "", hostsyncSeconds: 0 },
    ...{ armed: isArmed(state), who: arming?.who ?? "", reason: arming?.reason ?? "", atMs: arming?.atMs ?? 0 },
    ...{ phase: outage?.phase ?? "idle", sentence, clusters: [], powerOff: false, toStart: [], orders: [] },
    lastVerdict: last?.verdict ?? "",
    lastAtMs: last?.atMs ?? 0,
    alarms: [],
  };
}
