/** Evaluates when the battery calls for a stop, and when it allows a start. Pure. */
import type { UpsConfig } from "../../../../shared/config/ups.ts";
import { inTwoUnits } from "../../../../shared/duration-text.ts";
import { isArmed, isPowerCut, type UpsReading, type UpsState } from "../../../store/ups-state.ts";

/** Contact with the UPS counts as lost after this time without a reading. It is NUT's default DEADTIME. */
export const DEAD_AFTER_MS = 15_000;

export interface PowerView {
  /** The last reading, however old. Null if there is none. */
  readonly reading: UpsReading | null;
  /** Whether `reading` comes from the last poll. */
  readonly isCurrent: boolean;
  readonly silentMs: number;
  /** How long mains power has been seen without a break. */
  readonly onlineMs: number;
  /** The time on battery, summed up since mains power last lasted for `onlineFor`, so that flapping does not reset it. */
  readonly onBatteryMs: number;
  readonly loggedIn: boolean;
  /** Why there is no reading or no login; empty if nothing is wrong. */
  readonly problem: string;
}

export interface Battery {
  readonly config: UpsConfig;
  readonly power: PowerView;
  /** The expected duration of the whole stop; null if unknown. */
  readonly stopMs: number | null;
}

export function findRuntimeLeft({ reading, isCurrent, silentMs }: PowerView): number | null {
  const runtimeMs = reading?.runtimeMs ?? null;
  return runtimeMs === null || isCurrent ? runtimeMs : Math.max(0, runtimeMs - silentMs);
}

/** Says why the clusters must be stopped now. Null if no stop is due. */
export function findStopReason({ config, power, stopMs }: Battery): string | null {
  const { reading, silentMs, onBatteryMs } = power;
  if (reading?.source === "forced") return "NUT has set forced shutdown";
  if (reading?.source !== "battery") return null;
  if (reading.flags.includes("LB")) return "the UPS reports a low battery";
  if (!power.isCurrent && silentMs >= DEAD_AFTER_MS) return "contact with the UPS was lost while it was on battery";
  const leftMs = findRuntimeLeft(power);
  if (leftMs !== null && leftMs <= (stopMs ?? 0) + config.reserve) return `${inTwoUnits(leftMs)} of battery left`;
  if ((leftMs !== null && stopMs !== null) || onBatteryMs < config.onBatteryFor) return null;
  const unknown = leftMs === null ? "the UPS reports no runtime" : "the duration of the stop is unknown";
  return `on battery for ${inTwoUnits(onBatteryMs)}, and ${unknown}`;
}

export const isMainsBack = ({ config, power }: Battery): boolean =>
  power.isCurrent && power.reading?.source === "mains" && power.onlineMs >= config.onlineFor;

/** Says what a start after a power cut must wait for. Null if it may begin. */
export function findStartBlocker(battery: Battery): string | null {
  const { config, power } = battery;
  if (!power.isCurrent || !power.reading) return "contact with the UPS";
  const { source, flags, charge } = power.reading;
  if (source === "forced") return "the end of the forced shutdown, which lasts until upsd restarts";
  if (!isMainsBack(battery)) return `mains power that lasts for ${inTwoUnits(config.onlineFor)}`;
  if (flags.includes("OFF")) return "the UPS to switch its outlets on";
  if (charge !== null && charge < config.startAtCharge) return `a charge of ${config.startAtCharge}% (now ${charge}%)`;
  const isCharging = charge === null && flags.includes("CHRG") && config.startAtCharge > 0;
  return flags.includes("LB") || (isCharging && evaluateFit(battery) !== "yes") ? "the battery to recharge" : null;
}

/**
 * Says what autostart must wait for because of the UPS; null if nothing. With no outage on record and no power cut seen, the battery's
 * rules apply only while the UPS is armed and answers.
 */
export function findAutostartBlocker(battery: Battery, state: UpsState): string | null {
  const { reading, isCurrent, silentMs } = battery.power;
  if (state.outage) return "the start that follows the power cut: muster ups";
  if (!reading) return silentMs < DEAD_AFTER_MS ? "contact with the UPS" : null;
  if (isPowerCut(reading.source)) return findStartBlocker(battery);
  return isArmed(state) && isCurrent && reading.source === "mains" ? findStartBlocker(battery) : null;
}

export function evaluateFit({ config, power, stopMs }: Battery): "yes" | "no" | "unknown" {
  const leftMs = power.isCurrent ? findRuntimeLeft(power) : null;
  if (leftMs === null) return "unknown";
  if (leftMs <= (stopMs ?? 0) + config.reserve) return "no";
  return stopMs === null || findBatteryFault(power) !== null ? "unknown" : "yes";
}

/** Why the battery may not give the runtime that the UPS reports; null if the UPS names no such reason. */
export function findBatteryFault({ reading }: PowerView): string | null {
  if (reading?.flags.includes("BYPASS")) return "the UPS is on bypass (BYPASS), where the battery protects nothing";
  return reading?.flags.includes("RB") ? "the UPS asks for a new battery (RB)" : null;
}
