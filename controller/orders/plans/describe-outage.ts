/** Says how the hosts of an outage take their turns. Pure. */

import type { PlanOptions } from "../../plan/plan-types.ts";
import { resolveRollout } from "../../plan/rollout/rollout.ts";
import { listed } from "../../run/model/truncate-evidence.ts";
import type { PlannedStep } from "../order-events.ts";
import { type PatchedCluster, type PatchLayout, sequencePatch } from "./sequence-hosts.ts";

/** The override by which a person says that no node of an outage starts at boot. */
export const REBOOT_ORDER = "reboot-order";

interface OutageLines {
  readonly warnings: readonly string[];
  readonly notes: readonly string[];
}

/** By cluster. */
export function describeOutages(
  layout: PatchLayout,
  steps: readonly PlannedStep[],
  options: PlanOptions,
): Map<string, OutageLines> {
  const outages = layout.clusters.filter(({ mode }) => mode === "outage");
  const widest = options.parallel || outages.length === 0 ? [] : sequencePatch({ ...layout, parallel: Infinity });
  return new Map(
    outages.map((outage) => {
      const own = listCommands(outage, steps);
      const notes = [...describeSaving(listCommands(outage, widest)), ...describeReboots(outage, own, options)];
      return [outage.cluster.name, { warnings: warnOfOutage(outage, own, options), notes }];
    }),
  );
}

function listCommands({ cluster }: PatchedCluster, steps: readonly PlannedStep[]): PlannedStep[] {
  const unit = steps.find((step) => step.cluster === cluster.name && step.verb === "start")?.unit;
  return steps.filter((step) => step.unit === unit && step.cluster === "");
}

function warnOfOutage(
  { cluster, isHalfBooted }: PatchedCluster,
  steps: readonly PlannedStep[],
  options: PlanOptions,
): string[] {
  const atOnce = Math.min(options.parallel ?? 1, countWidest(groupByWave(steps, "patch")));
  const pace = atOnce > 1 ? `up to ${atOnce} at once` : "one after the other";
  const outage = `OUTAGE: this patch ${isHalfBooted ? "continues that of" : "will stop"} ${cluster.name}. It will serve nothing until all its hosts are patched, ${pace}.`;
  const untried = "in an outage, every host is patched before any start is tried.";
  const first = steps.find(({ triesOneFirst }) => triesOneFirst)?.host;
  if (first) return [outage, `${first} goes first, alone. That tries only its commands: ${untried}`];
  const { canary, soakMs } = resolveRollout(cluster, options);
  return canary || soakMs > 0 ? [outage, `NO CANARY and no soak for ${cluster.name}: ${untried}`] : [outage];
}

/** `steps`: as they would be with every host at once. */
function describeSaving(steps: readonly PlannedStep[]): string[] {
  const rounds = groupByWave(steps, "patch");
  const hosts = rounds.flat().length;
  if (rounds.length === hosts) return [];
  const times = rounds.length === 1 ? "one patch" : `${rounds.length} patches`;
  return [`With --parallel ${countWidest(rounds)} the outage would last ${times} instead of ${hosts}.`];
}

function describeReboots(
  { unordered }: PatchedCluster,
  steps: readonly PlannedStep[],
  { parallel = 1 }: PlanOptions,
): string[] {
  const waves = groupByWave(steps, "reboot");
  if (parallel < 2 || waves.flat().length < 2) return [];
  if (steps.some(({ needsDisabledUnits }) => needsDisabledUnits))
    return ["Its units are disabled, so the hosts reboot in no order."];
  if (unordered === "overridden")
    return [
      `The hosts reboot in no order (${REBOOT_ORDER}). If a node starts at boot, an older copy may take the lead.`,
    ];
  const staggerMs = Math.max(...steps.map((step) => step.staggerMs ?? 0));
  const apart = staggerMs > 0 ? `, at least ${staggerMs / 1000} s apart` : "";
  if (waves.length === 1) return [`The hosts reboot together${apart}.`];
  const sequence = waves.map((hosts) => listed(hosts)).join("; then ");
  return [
    `Nodes may start at boot, so the hosts reboot in the order of a start${apart}: ${sequence}. If none does: --override ${REBOOT_ORDER}`,
  ];
}

/** The hosts that take this command side by side. */
function groupByWave(steps: readonly PlannedStep[], verb: string): string[][] {
  const own = steps.filter((step) => step.verb === verb);
  const waves = Map.groupBy(own, ({ wave, host }) => wave ?? host);
  return [...waves.values()].map((some) => some.map(({ host = "" }) => host));
}

const countWidest = (waves: readonly string[][]): number => Math.max(1, ...waves.map(({ length }) => length));
