/**
 * Requests in one round the probes that the checks before a command would request one after the other. The checks still evaluate the
 * results themselves. Pure.
 */
import { isLarge } from "../../../../../shared/cluster/cluster.ts";
import { isIntrusive } from "../../../../../shared/state/intrusive-probe.ts";
import { hasEnded } from "../../../observations/observation-reader.ts";
import { issuesCommands } from "../../../plan/phase-kinds.ts";
import { currentObservations } from "../../base/current-observations.ts";
import type { Decision, DecisionInput, Effect } from "../../base/decision.ts";
import type { Run, RunPhase, Step } from "../../model/run.ts";
import { evaluateNode, readExpression } from "../../nodes/evaluate-node.ts";
import { listKeyProbes } from "../../preconditions/achieved-precondition.ts";
import { checkBeforeStop } from "../../preconditions/checks-precondition.ts";
import { checkCopies, findFirstBinding } from "../../preconditions/copies-recheck.ts";
import { listPreconditionRequests } from "../../preconditions/preconditions.ts";

/** Lists the probes that the checks before the next command will read, and that have no observation yet. */
export function listEarlyProbes(run: Run, input: DecisionInput, phase: RunPhase, nodes: readonly string[]): Effect[] {
  const { plan, steps } = phase;
  const next = nodes.find((node) => steps.get(node)?.is === "ahead");
  if (!issuesCommands(plan) || next === undefined || plan.already.includes(next)) return [];
  const isChecked = plan.part === "stop" ? !isLarge(run.cluster) : plan.part !== "start";
  const checks = isChecked ? checkBeforeStop(run, input, phase, [next]) : null;
  const given = Object.values(input.definition.actions[plan.action]?.given ?? {}).flatMap((expression) => {
    const value = readExpression(run, input, next, expression);
    return value.known ? [] : (value.probeRequest ?? []);
  });
  const requests = [
    ...(checks?.effects ?? []),
    ...listPreconditionRequests(run, input, phase, [next]),
    ...listKeyProbes(run, input, phase),
    ...given,
  ];
  return selectUnanswered(run, input, requests);
}

/**
 * Adds probes of the copies and of the first node to start while that node's phase still checks who leads, because no client can write
 * until it has started. An intrusive probe still waits for that check.
 */
export function addFirstStartProbes(run: Run, input: DecisionInput, phase: RunPhase, waiting: Decision): Decision {
  const { nodes, until } = phase.plan;
  const [first] = nodes;
  const waits = waiting.effects.every((effect) => effect.do === "probe");
  if (!waits || findFirstBinding(phase) === null || first === undefined || until === null) return waiting;
  const begun: RunPhase = {
    ...phase,
    state: "begun",
    steps: new Map<string, Step>([[first, { is: "ahead", attempt: 1 }]]),
  };
  const requests = [
    ...(checkCopies(run, input, phase, false)?.effects ?? []),
    evaluateNode(run, input, first, until).probeRequest,
    ...listEarlyProbes(run, input, begun, [first]),
  ];
  const isHarmless = (name: string): boolean => {
    const probe = input.definition.probes[name];
    return probe !== undefined && !isIntrusive(probe);
  };
  const early = selectUnanswered(run, input, requests).filter(({ probes }) => probes.every(isHarmless));
  return { ...waiting, effects: [...waiting.effects, ...early] };
}

function selectUnanswered(run: Run, input: DecisionInput, requests: readonly Effect[]): (Effect & { do: "probe" })[] {
  const read = currentObservations(run, input);
  return requests.flatMap((effect) => {
    if (effect.do !== "probe") return [];
    const probes = effect.probes.filter((probe) => !hasEnded(read(effect.node, probe)));
    return probes.length > 0 ? [{ ...effect, probes }] : [];
  });
}
