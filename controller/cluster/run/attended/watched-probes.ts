/** The probes that a manual run keeps fresh, because a person may change any node at any moment. Pure. */
import { findNode } from "../../../../shared/cluster/cluster.ts";
import { isIntrusive } from "../../../../shared/state/intrusive-probe.ts";
import { probesReadBy } from "../../plan/required-probes.ts";
import { currentObservations } from "../base/current-observations.ts";
import type { DecisionInput, Effect } from "../base/decision.ts";
import { freshTimers } from "../base/timers.ts";
import type { Run, ShownCommand } from "../model/run.ts";
import { evaluateNode } from "../nodes/evaluate-node.ts";
import { listPreconditionRequests } from "../preconditions/preconditions.ts";
import { listDownConditions, listExpectedStates } from "./out-of-turn.ts";

/**
 * The age at which the probes for a shown command's preconditions are repeated. Such probes may load the database, and a person may take
 * hours.
 */
const PRECONDITION_AGE_MS = 3_000;

/**
 * Requests the probes that show whether a node stops out of turn, what has become of the `pending` commands, and whether their
 * preconditions still hold. A pending command is one that Muster has shown for a person to run.
 */
export function listWatchedProbes(run: Run, input: DecisionInput, pending: readonly ShownCommand[]): Effect[] {
  const { definition } = input;
  const watch = (node: string, conditions: readonly (string | null | undefined)[]): Effect[] =>
    conditions.flatMap((condition) => (condition ? evaluateNode(run, input, node, condition).probeRequest : []));
  return [
    ...[...listExpectedStates(run, definition).keys()].flatMap((node) => watch(node, listDownConditions(definition))),
    ...pending.flatMap(({ command: { node, phase, action }, wasIn }) =>
      watch(node, [run.phases[phase]?.plan.until, definition.actions[action]?.underway, wasIn]),
    ),
    ...listPreconditionProbes(run, input, pending),
  ];
}

/** Requests again each probe that the pending commands depend on, once its observation is old. Intrusive probes are not repeated. */
function listPreconditionProbes(run: Run, input: DecisionInput, pending: readonly ShownCommand[]): Effect[] {
  const { definition, speed } = input;
  const phase = run.phases[pending[0]?.command.phase ?? -1];
  if (!phase) return [];
  const nodes = pending.map(({ command }) => command.node);
  // With a watermark that no observation has, each precondition requests all that it reads.
  const runWithoutObservations = { ...run, watermark: Number.MAX_SAFE_INTEGER };
  const inputWithFreshTimers = { ...input, timers: freshTimers };
  // An action with `each` runs one command for each value of a list, and that list is read from probes too.
  const each = definition.actions[phase.plan.action]?.each;
  const forValueList = nodes.flatMap((node) => {
    const declared = findNode(run.cluster, node);
    return each && declared ? [{ node, probes: probesReadBy(definition, declared, [each.of]) }] : [];
  });
  const read = currentObservations(run, input);
  const forPreconditions = listPreconditionRequests(runWithoutObservations, inputWithFreshTimers, phase, nodes).filter(
    (effect) => effect.do === "probe",
  );
  return [...forPreconditions, ...forValueList].flatMap(({ node, probes }): Effect[] => {
    const outdated = probes.filter((probe) => {
      const reading = read(node, probe);
      return (
        reading.seen && (reading.ageMs ?? 0) > PRECONDITION_AGE_MS * speed && !isIntrusive(definition.probes[probe])
      );
    });
    return outdated.length > 0 ? [{ do: "probe", node, probes: outdated, watermark: run.watermark }] : [];
  });
}
