/** Says how the hosts of an outage take their turns, and whether a reboot may start a node. Pure. */

import type { PlanOptions } from "../../cluster/plan/plan-types.ts";
import { resolveRollout } from "../../cluster/plan/rollout/rollout.ts";
import { listed } from "../../cluster/run/model/truncate-evidence.ts";
import { isPlannedCommand, type PlannedCommand, type PlannedStep, type StepVerb } from "../../store/jobs/job-events.ts";
import { describeBlockers } from "../hosts/boot-holds.ts";
import { REBOOT_ORDER } from "../hosts/boot-order.ts";
import { isHeld, type PatchedCluster, type PatchLayout } from "./sequence-patch.ts";

interface OutageLines {
  readonly warnings: readonly string[];
  readonly notes: readonly string[];
}

/** Returns the warnings and notes for each cluster that has an outage. */
export function describeOutages(
  layout: PatchLayout,
  steps: readonly PlannedStep[],
  options: PlanOptions,
): Map<string, OutageLines> {
  const outages = layout.clusters.filter(({ mode }) => mode === "outage");

  return new Map(
    outages.map((outage) => {
      const own = listCommands(outage, steps);

      const notes = describeReboots(outage, own, options);
      return [outage.cluster.name, { warnings: warnOfOutage(outage, own, options), notes }];
    }),
  );
}

function listCommands({ cluster }: PatchedCluster, steps: readonly PlannedStep[]): PlannedCommand[] {
  const batch = steps.find((step) => step.cluster === cluster.name && step.verb === "start")?.batch;
  return steps.filter(isPlannedCommand).filter((step) => step.batch === batch);
}

function warnOfOutage(
  { cluster, isHalfBooted }: PatchedCluster,
  steps: readonly PlannedCommand[],
  options: PlanOptions,
): string[] {
  const atOnce = Math.min(options.parallel ?? Infinity, countWidest(groupByWave(steps, "patch")));
  const pace = atOnce > 1 ? `up to ${atOnce} at once` : "one after the other";
  const outage = `OUTAGE: this patch ${isHalfBooted ? "continues the outage of" : "will stop"} ${cluster.name}. It will serve nothing until all its hosts are patched, ${pace}.`;
  const untried = "no node starts before all hosts are patched.";
  const first = steps.find(({ triesOneFirst }) => triesOneFirst)?.host;
  if (first) return [outage, `${first} goes first to try the commands, but ${untried}`];
  const { canary, soakMs } = resolveRollout(cluster, options);
  return canary || soakMs > 0 ? [outage, `${cluster.name} gets NO CANARY and no soak, because ${untried}`] : [outage];
}

/** Says whether a reboot may start the cluster's nodes. Empty if no host reboots. */
export function describeHolds(one: PatchedCluster): string[] {
  const { cluster, unheld } = one;
  if (!unheld) return [];
  if (isHeld(one))
    return [`A reboot starts no node of ${cluster.name}, because Muster holds their units until it starts them.`];
  const where = one.mode === "roll" ? " on some hosts" : "";
  return [`Nodes of ${cluster.name} may start at boot${where}. ${describeBlockers(unheld)}.`];
}

function describeReboots(
  outage: PatchedCluster,
  steps: readonly PlannedCommand[],
  { parallel }: PlanOptions,
): string[] {
  const waves = groupByWave(steps, "reboot");
  if (parallel === 1 || waves.flat().length < 2 || isHeld(outage)) return [];
  if (outage.isUnordered)
    return [
      `The hosts reboot in no order (${REBOOT_ORDER}). If a node starts at boot, an older copy may take the lead.`,
    ];
  const staggerMs = Math.max(...steps.map((step) => step.staggerMs ?? 0));
  const apart = staggerMs > 0 ? `, at least ${staggerMs / 1000} s apart` : "";
  if (waves.length === 1) return [`The hosts reboot together${apart}.`];
  const sequence = waves.map((hosts) => listed(hosts)).join("; then ");
  return [
    `The hosts reboot in the order of a start${apart}: ${sequence}. If no node starts at boot: --override ${REBOOT_ORDER}`,
  ];
}

/** Groups the hosts that run this command at the same time. */
function groupByWave(steps: readonly PlannedCommand[], verb: StepVerb): string[][] {
  const own = steps.filter((step) => step.verb === verb);
  const waves = Map.groupBy(own, ({ wave, host }) => wave ?? host);
  return [...waves.values()].map((some) => some.map(({ host }) => host));
}

const countWidest = (waves: readonly string[][]): number => Math.max(1, ...waves.map(({ length }) => length));
