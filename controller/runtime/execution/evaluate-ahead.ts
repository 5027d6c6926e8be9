/**
 * Fills the evaluation cache in slices before a decision about a large cluster, or before a view of its run. The decision or view itself is
 * still made in one turn of the event loop, from the newest observations, and evaluates whatever has changed since.
 */

import type { Clock } from "../../../shared/clock.ts";
import { visitInSlices } from "../../../shared/slices.ts";
import { countActive } from "../../cluster/plan/phase-kinds.ts";
import { select } from "../../cluster/plan/phases/select.ts";
import type { DecisionInput } from "../../cluster/run/base/decision.ts";
import { goalsAhead } from "../../cluster/run/decide/reverify.ts";
import { currentPhase, isOver, type Run } from "../../cluster/run/model/run.ts";
import { evaluateNode } from "../../cluster/run/nodes/evaluate-node.ts";

/** Observations keep arriving, so the nodes that changed during one pass get another, shorter one. */
const PASSES = 3;

type Question = readonly [node: string, condition: string | null, watermark: number];

/** Evaluates the nodes that the run's next decision will ask about. `readInput` is called anew for each evaluation. */
export async function evaluateAhead(
  clock: Pick<Clock, "now" | "sleep">,
  run: Run,
  readInput: () => DecisionInput,
): Promise<void> {
  const { definition, observations } = readInput();
  const pending = [...listQuestions(run, definition)]
    .filter(([, condition]) => condition === null || definition.conditions[condition])
    .map((question) => ({ question, key: `${run.cluster.name}/${question[0]}`, changes: -1 }));
  for (let pass = 0; pass < PASSES; pass += 1)
    await visitInSlices(clock, pending, (one) => {
      const input = readInput();
      const changes = observations.nodes.get(one.key)?.changes ?? 0;
      if (changes !== one.changes) evaluateNode(run, input, ...one.question);
      one.changes = changes;
    });
}

function* listQuestions(run: Run, definition: DecisionInput["definition"]): Generator<Question, void> {
  for (const [node, { condition, also }] of run.achieved)
    for (const one of [condition, also]) if (one !== null) yield [node, one, run.reverify ? run.watermark : 0];
  if (run.reverify) {
    for (const [node, { condition }] of goalsAhead(run))
      if (!run.achieved.has(node)) yield [node, condition, run.watermark];
  } else yield* listPhaseQuestions(run, definition);
}

function* listPhaseQuestions(
  run: Run,
  { actions, requirements }: DecisionInput["definition"],
): Generator<Question, void> {
  const phase = currentPhase(run)?.phase;
  if (!phase) return;
  const { requires = [], enough = [], meanwhile = [] } = phase.plan;
  for (const { of, show, self } of [...requires, ...enough, ...meanwhile].flatMap((name) => requirements[name] ?? []))
    if (self !== "only") for (const { name } of select(run.cluster, of, {})) yield [name, show, run.watermark];
  const underway = actions[phase.plan.action]?.underway;
  const unfinished = phase.steps.entries().filter(([, step]) => !isOver(step));
  for (const [node, step] of unfinished.take(countActive(phase.plan))) {
    yield [node, phase.plan.until, run.watermark];
    if (step.is === "ahead" && underway !== undefined) yield [node, underway, run.watermark];
  }
}
