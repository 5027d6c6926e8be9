/** What status, metrics, notifications and doctor say about the UPS. Pure. */

import { inTwoUnits } from "../../shared/duration-text.ts";
import type { Ups } from "../../shared/wire/generated/muster/controller/v1/Ups.ts";
import { listed } from "../run/model/truncate-evidence.ts";
import { BLIND_STOP_MS, listOpenOrders, listOwed, listUnstarted } from "./decide-ups.ts";
import {
  DEAD_AFTER_MS,
  findBatteryFault,
  findStartObstacle,
  findStopReason,
  isMainsBack,
  judgeFit,
} from "./judge-battery.ts";
import { isPowerCut } from "./nut-protocol.ts";
import type { Site } from "./ups-site.ts";
import { isArmed, type UpsState } from "./ups-state.ts";

/** Beyond the stop's deadline: for noticing the forced shutdown, probing and logging out. */
const HOSTSYNC_MARGIN_MS = 30_000;

/** Alerts and scripts go by these, so they never change. */
export type UpsAlarm =
  | "ups-on-battery"
  | "ups-unreachable"
  | "ups-hindered"
  | "ups-degraded"
  | "ups-start-blocked"
  | "ups-battery-short"
  | "ups-not-stopped"
  | "ups-not-started";

export interface DescribedSite extends Site {
  /** Clusters without an earlier stop to measure. */
  readonly unmeasured: readonly string[];
  /** What keeps this controller from acting. */
  readonly hindrances: readonly string[];
}

/** For a controller without `ups` in its configuration. */
export function describeMissingUps(state: UpsState): Ups {
  const { arming, outage, last } = state;
  const sentence = "This controller has no `ups` in controller.yaml.";
  const message = `the UPS is armed, but this controller has no \`ups\` in controller.yaml: add it, or disarm`;
  return {
    ...{ name: "", power: "unknown", flags: [], loggedIn: false, charge: -1, runtimeMs: -1 },
    ...{ stopMs: -1, reserveMs: 0, fits: "unknown", fitSentence: "", hostsyncSeconds: 0 },
    ...{ armed: isArmed(state), who: arming?.who ?? "", reason: arming?.reason ?? "", atMs: arming?.atMs ?? 0 },
    ...{ phase: outage?.phase ?? "idle", sentence, clusters: [], powerOff: false, toStart: [], orders: [] },
    lastVerdict: last?.verdict ?? "",
    lastAtMs: last?.atMs ?? 0,
    alarms: isArmed(state) ? [raise("ups-hindered", message)] : [],
  };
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
    fits: judgeFit(site),
    fitSentence: describeFit(site),
    hostsyncSeconds: Math.ceil((deadlineMs + HOSTSYNC_MARGIN_MS) / 60_000) * 60,
    sentence: `${describePower(site)}. ${describeNext(site)}.`,
    clusters: site.clusters.map(({ name }) => name),
    powerOff: config.powerOff,
    toStart: listOwed(site).map(({ name }) => name),
    orders: listOpenOrders(site.orders).map(({ id }) => id),
    alarms: listAlarms(site),
  };
}

const SOURCES = { mains: "On mains", test: "In a self-test", battery: "On battery", forced: "In forced shutdown" };

function describePower({ power: { isCurrent, reading, problem } }: Site): string {
  if (!isCurrent || !reading) return `No contact: ${problem || "upsd does not answer"}`;
  return `${SOURCES[reading.source]}${reading.charge === null ? "" : `, ${reading.charge}% charged`}`;
}

function describeNext(site: Site): string {
  const { state, config, power, stopMs } = site;
  const { outage } = state;
  if (outage?.phase === "stopping") return `Stopping: ${outage.reason}`;
  if (outage?.phase === "starting") {
    const owed = listed(listOwed(site).map(({ name }) => name));
    return owed ? `Starting ${owed}` : "No cluster is left to start";
  }
  if (outage) return `${outage.stop?.verdict}. The start waits for ${findStartObstacle(site) ?? "the leader"}`;
  const reason = findStopReason(site);
  const trigger =
    stopMs === null || power.reading?.runtimeMs === null
      ? `after ${inTwoUnits(config.onBatteryFor)} on battery`
      : `when ${inTwoUnits(stopMs + config.reserve)} of battery are left`;
  return `${isArmed(state) ? "Armed: the stop begins" : "Not armed: the stop would begin"} ${reason ? `now (${reason})` : trigger}`;
}

function describeFit(site: DescribedSite): string {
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
  return `${verdict[judgeFit(site)]} the stop: ${has}, ${needs}, the reserve is ${inTwoUnits(config.reserve)}${fault ? `, but ${fault}` : ""}.`;
}

/** What the UPS reports on mains that would spoil the next stop or start. */
function listWarnings(site: Site): Ups["alarms"] {
  const { power, state } = site;
  if (!power.isCurrent || power.reading?.source !== "mains") return [];
  const { flags, charge } = power.reading;
  const faults = [
    findBatteryFault(power),
    flags.includes("OB") && "the UPS reports both OL and OB, which counts as mains power: update NUT's driver",
    // Some devices report DISCHRG all the time, with a full battery.
    flags.includes("DISCHRG") &&
      !flags.includes("OB") &&
      charge !== 100 &&
      "the battery discharges although the UPS reports mains power (OL DISCHRG), and nothing will be stopped. If this is a power cut, set the driver's onlinedischarge_battery (NUT 2.8.0: onlinedischarge)",
  ].filter((fault) => !!fault);
  // Recharging is no fault, and not every device reports CHRG.
  const isStuck = isMainsBack(site) && (charge === 0 || !(state.outage || flags.includes("CHRG")));
  const obstacle = isStuck ? findStartObstacle(site) : null;
  return [
    ...(faults.length > 0 ? [raise("ups-degraded", faults.join("; "))] : []),
    ...(obstacle ? [raise("ups-start-blocked", `a start after a power cut waits for ${obstacle}`)] : []),
  ];
}

function listAlarms(site: DescribedSite): Ups["alarms"] {
  const { state, power, clusters } = site;
  const { outage, arming } = state;
  const alarms: Ups["alarms"] = [];
  if (isPowerCut(power.reading?.source))
    alarms.push(raise("ups-on-battery", `${describePower(site)}. ${describeNext(site)}`));
  else if (!outage && power.reading?.source === "mains" && judgeFit(site) === "no")
    alarms.push(raise("ups-battery-short", describeFit(site)));
  alarms.push(...listWarnings(site));
  if (power.silentMs >= DEAD_AFTER_MS) alarms.push(raise("ups-unreachable", describePower(site)));
  const hindrances = [...site.hindrances];
  if (power.isCurrent && power.problem) hindrances.push(`not logged in, so NUT will not wait: ${power.problem}`);
  const isRestored = arming?.type === "ups-disarmed" && arming.byRestore;
  if (isRestored) hindrances.push("disarmed by the restore from a backup: run muster ups arm, or disarm to confirm it");
  if (hindrances.length > 0)
    alarms.push(raise("ups-hindered", hindrances.join("; "), isRestored ? "muster ups arm" : undefined));
  const stop = outage?.phase === "stopped" && isPowerCut(power.reading?.source) ? outage.stop : null;
  if (stop && (stop.running.length + stop.unknown.length > 0 || stop.powerObstacles))
    alarms.push(raise("ups-not-stopped", stop.verdict));
  const down = outage ? [] : listUnstarted(site).map(({ name }) => name);
  if (down.length === 0) return alarms;
  const isOnlyUnseen = clusters.every((view) => !down.includes(view.name) || isStartedButUnseen(view));
  const message = `${isOnlyUnseen ? "not seen up on every node" : "not started"} after the power cut: ${listed(down)}`;
  const needed = clusters.flatMap((view) => (down.includes(view.name) && view.missingNeeds) || []);
  const command = `muster plan start ${[...new Set([...needed, ...down])].join(" ")}`;
  return [...alarms, raise("ups-not-started", message, command)];
}

function isStartedButUnseen({ runs: [last], nodes }: Site["clusters"][number]): boolean {
  const isStarted = last?.byUps && last.verb === "start" && last.life.is === "ended" && last.life.how === "done";
  return (
    Boolean(isStarted) && nodes.every(({ isNow, isDrained }) => isDrained || isNow === "up" || isNow === "unknown")
  );
}

const raise = (reason: UpsAlarm, message: string, command = "muster ups") => ({
  cluster: "",
  reason,
  message,
  command,
  next: null,
});
