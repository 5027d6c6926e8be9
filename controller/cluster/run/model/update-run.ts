/** Returns a run with one phase or one step replaced. Pure. */
import { copyAlways, type EditMap } from "./edit-maps.ts";
import type { Run, RunPhase, Step } from "./run.ts";

export function withStep(run: Run, phase: number, node: string, step: Step, edit: EditMap = copyAlways): Run {
  return { ...run, phases: withPhase(run, phase, (p) => ({ ...p, steps: edit(p.steps).set(node, step) })) };
}

export function withPhase(run: Run, index: number, change: (phase: RunPhase) => RunPhase): readonly RunPhase[] {
  return run.phases.map((phase, i) => (i === index ? change(phase) : phase));
}
