/** What status, metrics, notifications and doctor say about the UPS, apart from its problems. Pure. */

import { inTwoUnits } from "../../../../shared/duration-text.ts";
import type { Ups } from "../../../../shared/wire/generated/muster/controller/v1/Ups.ts";
import { listed } from "../../../cluster/run/model/truncate-evidence.ts";
import { listOpenUpsJobs } from "../../../store/jobs/occupancy.ts";
import { describeMissingUps, isArmed } from "../../../store/ups-state.ts";
import { BLIND_STOP_MS, listOwed } from "./decide-ups.ts";
import { evaluateFit, findBatteryFault, findStartBlocker, findStopReason } from "./evaluate-battery.ts";
import type { Site } from "./ups-site.ts";

/** What NUT's HOSTSYNC needs beyond the stop's deadline: time to notice the forced shutdown, to probe and to log out. */
const HOSTSYNC_MARGIN_MS = 30_000;

export interface DescribedSite extends Site {
  /** The clusters that have no earlier stop from which to estimate the duration of the next one. */
  readonly unmeasured: readonly string[];
  /** The reasons why this controller cannot act on a power cut. */
  readonly hindrances: readonly string[];
}

export function describeUps(site: DescribedSite): Ups {
  const { config, power, stopMs } = site;
  const reading = power.isCurrent ? power.reading : null;
  const deadlineMs = stopMs === null ? BLIND_STOP_MS : stopMs + config.reserve;
  return {
    ...describeMissingUps(site.state),
    name: `${config.name}@${config.server}`,
    power: reading?.source ?? "unknown",
    flags: [...(reading?.flags ?? [])],
    loggedIn: power.loggedIn,
    charge: reading?.charge ?? -1,
    runtimeMs: reading?.runtimeMs ?? -1,
    stopMs: Math.round(stopMs ?? -1),
    reserveMs: config.reserve,
    fits: evaluateFit(site),
    fitSentence: describeFit(site),
    hostsyncSeconds: Math.ceil((deadlineMs + HOSTSYNC_MARGIN_MS) / 60_000) * 60,
    sentence: `${describePower(site)}. ${describeNext(site)}.`,
    clusters: site.clusters.map(({ name }) => name),
    powerOff: config.powerOff,
    toStart: listOwed(site).map(({ name }) => name),
    orders: listOpenUpsJobs(site.jobs).map(({ id }) => id),
  };
}

const SOURCES = { mains: "On mains", test: "In a self-test", battery: "On battery", forced: "In forced shutdown" };

export function describePower({ power: { isCurrent, reading, problem } }: Site): string {
  if (!isCurrent || !reading) return `No contact: ${problem || "upsd does not answer"}`;
  return `${SOURCES[reading.source]}${reading.charge === null ? "" : `, ${reading.charge}% charged`}`;
}

export function describeNext(site: Site): string {
  const { state, config, power, stopMs } = site;
  const { outage } = state;
  if (outage?.phase === "stopping") return `Stopping: ${outage.reason}`;
  if (outage?.phase === "starting") {
    const owed = listed(listOwed(site).map(({ name }) => name));
    return owed ? `Starting ${owed}` : "No cluster is left to start";
  }
  if (outage) return `${outage.stop?.verdict}. The start waits for ${findStartBlocker(site) ?? "the leader"}`;
  const reason = findStopReason(site);
  const trigger =
    stopMs === null || power.reading?.runtimeMs === null
      ? `after ${inTwoUnits(config.onBatteryFor)} on battery`
      : `when ${inTwoUnits(stopMs + config.reserve)} of battery are left`;
  return `${isArmed(state) ? "Armed: the stop begins" : "Not armed: the stop would begin"} ${reason ? `now (${reason})` : trigger}`;
}

export function describeFit(site: DescribedSite): string {
  const { config, power, stopMs, unmeasured } = site;
  const runtimeMs = power.isCurrent ? (power.reading?.runtimeMs ?? null) : null;
  const has = runtimeMs === null ? "the runtime is unknown" : `it lasts ${inTwoUnits(runtimeMs)}`;
  const needs =
    stopMs === null ? `no stop of ${listed(unmeasured)} was measured yet` : `the stop takes ${inTwoUnits(stopMs)}`;
  const verdict = {
    yes: "The battery covers",
    no: "The battery does not cover",
    unknown: "Unknown whether the battery covers",
  };
  const fault = power.isCurrent ? findBatteryFault(power) : null;
  return `${verdict[evaluateFit(site)]} the stop: ${has}, ${needs}, the reserve is ${inTwoUnits(config.reserve)}${fault ? `, but ${fault}` : ""}.`;
}
