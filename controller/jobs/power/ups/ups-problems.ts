/** Lists the problems of the UPS, and of the stop and start that it has asked for. Pure. */
import { listed } from "../../../cluster/run/model/truncate-evidence.ts";
import type { Problem } from "../../../health/problem.ts";
import type { UpsProblemCode } from "../../../health/problems.ts";
import { isArmed, isPowerCut, type UpsState } from "../../../store/ups-state.ts";
import { listUnstarted } from "./decide-ups.ts";
import { type DescribedSite, describeFit, describeNext, describePower } from "./describe-ups.ts";
import { DEAD_AFTER_MS, evaluateFit, findBatteryFault, findStartBlocker, isMainsBack } from "./evaluate-battery.ts";
import type { Site } from "./ups-site.ts";

/** Lists the UPS problems of a controller that has no `ups` in its configuration. */
export function listMissingUpsProblems(state: UpsState): Problem[] {
  const message = "the UPS is armed, but this controller has no `ups` in controller.yaml: add it, or disarm";
  return isArmed(state) ? [raise("ups-hindered", message)] : [];
}

/** Lists the faults that the UPS reports while on mains power and that would spoil the next stop or start. */
function listWarnings(site: Site): Problem[] {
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
  const blocker = isStuck ? findStartBlocker(site) : null;
  return [
    ...(faults.length > 0 ? [raise("ups-degraded", faults.join("; "))] : []),
    ...(blocker ? [raise("ups-start-blocked", `a start after a power cut waits for ${blocker}`)] : []),
  ];
}

export function listUpsProblems(site: DescribedSite): Problem[] {
  const { state, power, clusters } = site;
  const { outage, arming } = state;
  const problems: Problem[] = [];
  if (isPowerCut(power.reading?.source))
    problems.push(raise("ups-on-battery", `${describePower(site)}. ${describeNext(site)}`));
  else if (!outage && power.reading?.source === "mains" && evaluateFit(site) === "no")
    problems.push(raise("ups-battery-short", describeFit(site)));
  problems.push(...listWarnings(site));
  if (power.silentMs >= DEAD_AFTER_MS) problems.push(raise("ups-unreachable", describePower(site)));
  const hindrances = [...site.hindrances];
  if (power.isCurrent && power.problem) hindrances.push(`not logged in, so NUT will not wait: ${power.problem}`);
  const isRestored = arming?.type === "ups-disarmed" && arming.byRestore;
  if (isRestored) hindrances.push("disarmed by the restore from a backup: run muster ups arm, or disarm to confirm it");
  if (hindrances.length > 0)
    problems.push(raise("ups-hindered", hindrances.join("; "), isRestored ? "muster ups arm" : undefined));
  const stop = outage?.phase === "stopped" && isPowerCut(power.reading?.source) ? outage.stop : null;
  if (stop && (stop.running.length + stop.unknown.length > 0 || stop.powerObstacles))
    problems.push(raise("ups-not-stopped", stop.verdict));
  const down = outage ? [] : listUnstarted(site).map(({ name }) => name);
  if (down.length === 0) return problems;
  const isOnlyUnseen = clusters.every((view) => !down.includes(view.name) || isStartedButUnseen(view));
  const message = `${isOnlyUnseen ? "not seen up on every node" : "not started"} after the power cut: ${listed(down)}`;
  const needed = clusters.flatMap((view) => (down.includes(view.name) && view.missingNeeds) || []);
  const command = `muster plan start ${[...new Set([...needed, ...down])].join(" ")}`;
  return [...problems, raise("ups-not-started", message, command)];
}

function isStartedButUnseen({ runs: [last], nodes }: Site["clusters"][number]): boolean {
  const isStarted = last?.byUps && last.verb === "start" && last.status.is === "ended" && last.status.how === "done";
  return (
    Boolean(isStarted) && nodes.every(({ isNow, isDrained }) => isDrained || isNow === "up" || isNow === "unknown")
  );
}

const raise = (code: UpsProblemCode, message: string, command = "muster ups"): Problem => ({ code, message, command });
