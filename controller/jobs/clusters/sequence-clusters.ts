/**
 * Puts the clusters of a job in sequence. Dependents stop before the clusters they read from, and start after them.
 * Unrelated clusters run in parallel, except in a roll. Pure.
 */
import { runsAction } from "../../cluster/plan/phase-kinds.ts";
import type { Plan } from "../../cluster/plan/plan-types.ts";
import { allNeedsOf, type Needs, sortDependentsFirst } from "../../cluster/related/needs.ts";
import type { ClusterVerb, PlannedStep } from "../../store/jobs/job-events.ts";

/** Returns the steps, sorted so that they could run one by one. Throws needs-cycle. */
export function sequenceClusters(verb: ClusterVerb, names: readonly string[], needs: Needs): PlannedStep[] {
  const stopping = sortDependentsFirst(names, needs);
  switch (verb) {
    case "stop":
      return sequenceStops(stopping, needs);
    case "start":
      return sequenceStarts(stopping.toReversed(), needs, []);
    case "restart":
      return sequenceRestarts(stopping, needs);
    // Even unrelated clusters roll one at a time: they may share hosts, and a fault in the first must stop the rest.
    case "roll":
      return stopping.toReversed().map((cluster, i) => ({ cluster, verb, after: i === 0 ? [] : [i - 1] }));
  }
}

/** A cluster without relations to the others restarts by its own procedure. The others stop, then start. */
function sequenceRestarts(stopping: readonly string[], needs: Needs): PlannedStep[] {
  const alone = stopping.filter((name) => !stopping.some((other) => areRelated(needs, name, other)));
  const together = stopping.filter((name) => !alone.includes(name));
  const down = sequenceStops(together, needs);
  const up = sequenceStarts(together.toReversed(), needs, down);
  return [...down, ...up, ...alone.map((cluster) => ({ cluster, verb: "restart" as const, after: [] }))];
}

function sequenceStops(stopping: readonly string[], needs: Needs): PlannedStep[] {
  return stopping.map((cluster) => {
    const readers = stopping.filter((other) => allNeedsOf(needs, other).has(cluster));
    const last = keepNearest(readers, (reader, between) => allNeedsOf(needs, reader).has(between));
    return { cluster, verb: "stop", after: last.map((reader) => stopping.indexOf(reader)) };
  });
}

/** Returns the start steps that follow the stop steps in `down`. Each start also waits for the stop of its own cluster. */
function sequenceStarts(starting: readonly string[], needs: Needs, down: readonly PlannedStep[]): PlannedStep[] {
  return starting.map((cluster) => {
    const needed = starting.filter((other) => allNeedsOf(needs, cluster).has(other));
    const last = keepNearest(needed, (far, between) => allNeedsOf(needs, between).has(far));
    const own = down.findIndex((step) => step.cluster === cluster);
    return {
      cluster,
      verb: "start",
      after: [...(own < 0 ? [] : [own]), ...last.map((other) => down.length + starting.indexOf(other))],
    };
  });
}

/** Removes each name that another name in the list already waits for. */
const keepNearest = (names: readonly string[], isBefore: (name: string, between: string) => boolean) =>
  names.filter((name) => !names.some((between) => between !== name && isBefore(name, between)));

const areRelated = (needs: Needs, a: string, b: string) => allNeedsOf(needs, a).has(b) || allNeedsOf(needs, b).has(a);

/** Splits rolls into one run for each node, so that the job can wait between them. `plans` are in the order in which they roll. */
export function sequenceRolls(plans: readonly Plan[]): PlannedStep[] {
  return plans.flatMap(sequenceRoll).map((step, i) => ({
    ...step,
    ...(plans.length > 1 && { batch: `${step.cluster}: ${step.batch}` }),
    after: i === 0 ? [] : [i - 1],
  }));
}

/** Splits a roll into runs, at each point where no node is in the middle of its turn. */
function sequenceRoll({ cluster, phases, nodes: planned, neighbours }: Plan): PlannedStep[] {
  const hosts = new Map(planned.map(({ node, host }) => [node, host]));
  const acted = phases.flatMap((phase) => (runsAction(phase) ? [[...phase.nodes, ...phase.already]] : []));
  const lastPhase = new Map(acted.flatMap((nodes, i) => nodes.map((node) => [node, i] as const)));
  const steps: PlannedStep[] = [];
  let nodes: string[] = [];
  for (const [i, more] of acted.entries()) {
    nodes = [...new Set([...nodes, ...more])];
    if (nodes.length === 0 || nodes.some((node) => (lastPhase.get(node) ?? 0) > i)) continue;
    const after = steps.length === 0 ? [] : [steps.length - 1];
    const host = [...new Set(nodes.map((node) => hosts.get(node)))].join(", ");
    const shared = neighbours && { clusters: [cluster, ...neighbours] };
    steps.push({ cluster, verb: "roll", host, nodes, ...shared, batch: nodes.join(", "), opens: true, after });
    nodes = [];
  }
  return steps;
}

/**
 * Adds a roll of the canary of each cluster that restarts by separate stop and start steps, as clusters that need each other do. All
 * canaries pass before the first of these clusters stops.
 */
export function addCanarySteps(steps: readonly PlannedStep[], plans: readonly Plan[]): PlannedStep[] {
  const canaries = plans
    .filter((plan) => steps.some(({ cluster, verb }) => cluster === plan.cluster && verb === "stop"))
    .flatMap(({ cluster, rollout }) => (rollout?.canary ? { cluster, nodes: [rollout.canary] } : []))
    .map((step, i): PlannedStep => ({ ...step, verb: "roll", after: i === 0 ? [] : [i - 1] }));
  const shifted = steps.map((step) => {
    const isFirstStop = canaries.length > 0 && step.verb === "stop" && step.after.length === 0;
    return { ...step, after: isFirstStop ? [canaries.length - 1] : step.after.map((i) => i + canaries.length) };
  });
  return [...canaries, ...shifted];
}
