/** Keeps a run from starting a node that is on record as a rival leader. The cluster record may be newer than the run's plan. Pure. */

import type { Definition } from "../../../../shared/definition/schema.ts";
import { TWO_LEADERS } from "../../plan/checks/two-leaders.ts";
import { goalOf } from "../../plan/node-states.ts";
import { isStartAction } from "../../plan/phases/turns.ts";
import { findHookPoint } from "../../plan/tasks/task-phases.ts";
import { refuseRivalStart } from "../../plan/unfinished/evaluate-rivalry.ts";
import { findRivalry } from "../../plan/unfinished/unfinished.ts";
import type { Decision, DecisionInput } from "../base/decision.ts";
import { pause } from "../base/pause-run.ts";
import { isOverridden } from "../model/is-overridden.ts";
import type { Run, RunPhase } from "../model/run.ts";

export const mayStartNodes = (_run: Run, definition: Definition, { plan }: RunPhase): boolean =>
  plan.kind === "task" ? findHookPoint(plan.task) === "byTask" : isStartAction(definition, plan.action, plan.until);

export function checkRivals(
  run: Run,
  input: DecisionInput,
  phase: RunPhase,
  nodes: readonly string[],
): Decision | null {
  const one = input.clusterRecord && findRivalry({ cluster: run.cluster, clusterRecord: input.clusterRecord });
  // A follower that this run has made the leader is on record until it has gone on alone. A further command starts nothing.
  const isStarted = (node: string): boolean => {
    const achieved = run.achieved.get(node);
    return achieved?.part === "start" && !achieved.hook && achieved.condition === goalOf(input.definition, "start");
  };
  const reached = one?.nodes.filter((node) => phase.plan.kind === "task" || (nodes.includes(node) && !isStarted(node)));
  const node = reached?.find((name) => !isOverridden(run, TWO_LEADERS, name));
  if (!one || node === undefined) return null;
  const { message, passesWhen, override, risk = "" } = refuseRivalStart(run.cluster.name, one, node);
  return pause(input, TWO_LEADERS, message, node, null, { passesWhen, override, risk });
}
