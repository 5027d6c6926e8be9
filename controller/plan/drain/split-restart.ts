/** Rewrites a roll that restarts a node with one command into one that stops and starts it, so that it can be cut. Pure. */
import { phaseKind } from "../../../shared/definition/procedures.ts";
import type { Definition, PhaseDefinition } from "../../../shared/definition/schema.ts";
import { goalOf } from "../node-states.ts";

/** Returns the phases unchanged unless the restart, the stop and the start are each one certain action. */
export function splitRestart(definition: Definition, phases: readonly PhaseDefinition[]): readonly PhaseDefinition[] {
  const { actions, conditions } = definition;
  const acting = phases.flatMap((phase) => (phaseKind(phase.do) === "act" ? phase.do : []));
  const named = acting.filter((name) => name.includes("restart"));
  const restart = findOnly(named) ?? findOnly(acting);
  const stop = findAction(definition, "stop");
  const start = findAction(definition, "start");
  if (!restart || !stop || !start) return phases;
  return phases.flatMap((phase): PhaseDefinition[] => {
    if (phase.do !== restart) return [phase];
    const goal = phase.until ?? actions[restart]?.goal;
    // A goal such as "its pid has changed" compares with marks that only the restart records.
    const until = /\bmark\b/.test(JSON.stringify(conditions[goal ?? ""] ?? {})) ? undefined : goal;
    const requires = [...phase.requires, ...(actions[restart]?.requires ?? [])];
    return [
      { ...phase, phase: "Stop", do: stop, requires, until: undefined, after: undefined, enough: [] },
      { ...phase, phase: "Start", do: start, requires: [], until, before: undefined, held: undefined },
    ];
  });
}

/** The action with which that procedure brings every node to its goal. */
function findAction(definition: Definition, part: "stop" | "start"): string | undefined {
  const procedure = definition.procedures[part];
  const used = procedure && "phases" in procedure ? procedure.phases.map((phase) => phase.do) : [];
  return findOnly(used.filter((name) => definition.actions[name]?.goal === goalOf(definition, part)));
}

const findOnly = (names: readonly string[]): string | undefined => (new Set(names).size === 1 ? names[0] : undefined);
