/**
 * Arranges hosts that are down together in waves, which are groups that run their commands at the same time. Reboots without a hold keep
 * the order of a start. Pure.
 */

import { isAuxiliary, issuesCommands } from "../../cluster/plan/phase-kinds.ts";
import type { Plan, PlannedPhase } from "../../cluster/plan/plan-types.ts";
import type { BootGate, PlannedCommand, PlannedRun, PlannedStep } from "../../store/jobs/job-events.ts";

export type ChainedStep = Omit<PlannedRun, "after"> | Omit<PlannedCommand, "after">;
/** The steps of one host, in sequence. */
type Chain = readonly ChainedStep[];
/** Chains that run side by side, after the previous wave has ended. */
export type Wave = readonly Chain[];

/** A host's place in the start of one cluster. Hosts of the same rank start together. */
export interface BootTier {
  readonly rank: number;
  readonly staggerMs: number;
  readonly gates: readonly BootGate[];
}

/** The tier of a host that has no node of the cluster, and so may boot at any time. */
export const ANY_TIME: BootTier = { rank: -1, staggerMs: 0, gates: [] };

export interface OutageHost {
  readonly chain: Chain;
  /** The host's tier in each cluster whose nodes may start at boot. An entry is undefined if the host's place is unknown. */
  readonly tiers: readonly (BootTier | undefined)[];
  /** Whether the host needs a wave of its own, because it runs Muster or a node of a cluster that keeps serving. */
  readonly isAlone: boolean;
}

/** Returns each host's place in the start phases of a plan. */
export function listBootTiers({ cluster, phases, nodes }: Plan): Map<string, BootTier> {
  const hostOf = new Map(nodes.map(({ node, host }) => [node, host]));
  const listHosts = ({ nodes, already }: PlannedPhase): string[] =>
    [...already, ...nodes].flatMap((node) => hostOf.get(node) ?? []);
  const tiers = new Map<string, BootTier>();
  const gates = new Map<string, BootGate>();
  let rank = 0;
  for (const phase of phases.filter((phase) => phase.part === "start" && !isAuxiliary(phase) && !phase.owing)) {
    const { until, staggerMs, mode } = phase;
    if (!issuesCommands(phase) && until) gates.set(until, { cluster, until, hosts: [...new Set(listHosts(phase))] });
    for (const host of issuesCommands(phase) ? listHosts(phase) : []) {
      if (!tiers.has(host)) tiers.set(host, { rank, staggerMs, gates: [...gates.values()] });
      if (mode === "serial") rank += 1;
    }
    rank += 1;
  }
  return tiers;
}

/** Arranges an outage in waves: the canary, then the patches, then the other commands by tier. `hosts` are in their start order. */
export function arrangeOutage(hosts: readonly OutageHost[], hasCanary: boolean): Wave[] {
  const marked = hosts.map((host, i) => ({
    ...host,
    chain: addBootGates(host).map((step) => (hasCanary ? markCanaryCommand(step) : step)),
    isAlone: host.isAlone || (hasCanary && i === 0),
  }));
  const [canary, rest] = hasCanary ? [marked.slice(0, 1), marked.slice(1)] : [[], marked];
  const patches = rest.flatMap(({ chain, isAlone }) => (isAlone ? [] : [chain.filter(({ verb }) => verb === "patch")]));
  const left = rest.map((host) =>
    host.isAlone ? host : { ...host, chain: host.chain.filter(({ verb }) => verb !== "patch") },
  );
  return [...separateLoneHosts(canary), patches, ...splitByTier(left).flatMap(separateLoneHosts)];
}

const markCanaryCommand = (step: ChainedStep): ChainedStep =>
  step.verb === "patch" || step.verb === "reboot" ? { ...step, triesOneFirst: true } : step;

/** Makes the host's reboot wait for whatever the start of its nodes would wait for. */
export function addBootGates({ chain, tiers }: OutageHost): Chain {
  const own = tiers.flatMap((tier) => tier ?? []);
  const staggerMs = Math.max(0, ...own.map((tier) => tier.staggerMs));
  const gates = own.flatMap((tier) => tier.gates);
  const waits = { ...(staggerMs > 0 && { staggerMs }), ...(gates.length > 0 && { gates }) };
  return chain.map((step) => (step.verb === "reboot" ? { ...step, ...waits } : step));
}

/** Groups hosts by tier. Only adjacent hosts share a group, so they keep the sequence that they would have one at a time. */
function splitByTier(hosts: readonly OutageHost[]): OutageHost[][] {
  const tiers: OutageHost[][] = [];
  for (const host of hosts) {
    const last = tiers.at(-1);
    const isAlike = last?.[0]?.tiers.every((tier, i) => tier?.rank === host.tiers[i]?.rank);
    if (isAlike && host.tiers.every(Boolean)) last?.push(host);
    else tiers.push([host]);
  }
  return tiers;
}

/** Returns one wave for the hosts that may go together, and then one for each of the others. */
export function separateLoneHosts(hosts: readonly Pick<OutageHost, "chain" | "isAlone">[]): Wave[] {
  const { together = [], alone = [] } = Object.groupBy(hosts, ({ isAlone }) => (isAlone ? "alone" : "together"));
  return [together.map(({ chain }) => chain), ...alone.map(({ chain }) => [chain])];
}

/** Turns waves into steps, whose `after` indexes count from the first step returned. At most `lanes` chains of a wave run at once. */
export function linkWaves(waves: readonly Wave[], lanes: number): PlannedStep[] {
  const steps: PlannedStep[] = [];
  let before: number[] = [];
  for (const [wave, all] of waves.entries()) {
    const chains = all.filter((chain) => chain.length > 0);
    const ends: number[] = [];
    for (const chain of chains) {
      const opening = ends.length < lanes ? before : ends.slice(-lanes).slice(0, 1);
      for (const [i, step] of chain.entries())
        steps.push({ ...step, ...(chains.length > 1 && { wave }), after: i === 0 ? opening : [steps.length - 1] });
      ends.push(steps.length - 1);
    }
    if (ends.length > 0) before = ends.slice(-lanes);
  }
  return steps;
}
