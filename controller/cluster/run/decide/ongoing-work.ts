/**
 * What continues on the hosts, also while a run is paused: Muster starts nothing, but the timeouts of systemd still run. If
 * that cannot be observed it is reported as unknown, never as idle. Pure.
 */
import { inOneUnit } from "../../../../shared/duration-text.ts";
import type { DecisionInput } from "../base/decision.ts";
import { isOnDeadHost } from "../model/evolve-host-dead.ts";
import { currentPhase, isOver, type Run } from "../model/run.ts";
import { skippedIn } from "../model/skipped-nodes.ts";
import { evaluateNode, readExpression } from "../nodes/evaluate-node.ts";

export interface OngoingWork {
  readonly node: string;
  /** A complete sentence for display: "rolehostd is quiescing; in 4 min systemd kills it". */
  readonly says: string;
  /** Milliseconds until the host itself ends the work. Null if it never does, or if that is unknown. */
  readonly leftMs: number | null;
}

/** Lists the work that continues on the run's nodes. `wallMs` is the current time on the clock of the journal. */
export const ongoingWork = (run: Run, input: DecisionInput, wallMs: number): OngoingWork[] =>
  listWork(
    run,
    input,
    run.cluster.nodes.map(({ name }) => name),
    wallMs,
  );

/** Lists the work of the current phase that a host will end by force, unless it finishes in time. */
export function listCountdowns(run: Run, input: DecisionInput, wallMs: number): OngoingWork[] {
  const phase = currentPhase(run)?.phase;
  if (!phase || !input.definition.actions[phase.plan.action]?.cutOff) return [];
  const nodes = [...phase.steps.keys()].filter((node) => isUnfinished(run, node));
  return listWork(run, input, nodes, wallMs).filter(({ leftMs }) => leftMs !== null);
}

function listWork(run: Run, input: DecisionInput, nodes: readonly string[], wallMs: number): OngoingWork[] {
  const left = new Set([...run.plan.without, ...skippedIn(run)]);
  return nodes.flatMap((node): OngoingWork[] => {
    if (left.has(node) || isOnDeadHost(run, node)) return [];
    const moving = movingNow(run, input, node);
    if (!moving) return [];
    const { says, leftMs } = cutOff(run, input, node, moving.condition, wallMs);
    return [{ node, says: [moving.says, says].filter((part) => part !== "").join("; "), leftMs }];
  });
}

interface Moving {
  readonly condition: string;
  readonly says: string;
}

/** What the node is in the middle of, such as stopping or starting. Null if nothing of that kind is observed. */
function movingNow(run: Run, input: DecisionInput, node: string): Moving | null {
  const { standing, conditions, actions } = input.definition;
  const action = isUnfinished(run, node) ? actions[run.issued.get(node)?.action ?? ""] : undefined;
  const hasArrived = action?.goal && evaluateNode(run, input, node, action.goal, 0).verdict.holds === "yes";
  const underway = hasArrived ? undefined : action?.underway;
  const names = new Set([underway, standing?.goingDown, standing?.goingUp].filter((name) => name !== undefined));
  const evaluations = [...names].map((condition) => {
    const { verdict, movement } = evaluateNode(run, input, node, condition, 0);
    const progress = verdict.holds === "yes" ? movement.progress : null;
    return { condition, says: progress || (conditions[condition]?.says ?? condition), holds: verdict.holds };
  });
  const unseen = evaluations.find(({ condition, holds }) => condition === underway && holds === "unknown");
  return (
    evaluations.find(({ holds }) => holds === "yes") ??
    (unseen ? { ...unseen, says: `unknown whether ${unseen.says}` } : progressing(run, input, node))
  );
}

/** If no condition shows movement, uses measured progress, such as a database that reloads its data. */
function progressing(run: Run, input: DecisionInput, node: string): Moving | null {
  const phase = currentPhase(run)?.phase;
  const step = phase?.steps.get(node);
  const condition = phase?.plan.until ?? null;
  if (!step || isOver(step) || condition === null) return null;
  const { verdict, movement } = evaluateNode(run, input, node, condition, 0);
  return verdict.holds === "no" && movement.progress !== null ? { condition, says: movement.progress } : null;
}

/** Whether the node has had its command and has not reached its goal. */
function isUnfinished(run: Run, node: string): boolean {
  const step = currentPhase(run)?.phase.steps.get(node);
  return step?.is === "open" || step?.is === "ended";
}

/**
 * Says when the host's own time limit ends the work. The limit counts from this run's command, so the time left is unknown if somebody else
 * gave the command.
 */
function cutOff(
  run: Run,
  input: DecisionInput,
  node: string,
  condition: string,
  wallMs: number,
): Pick<OngoingWork, "says" | "leftMs"> {
  const issued = run.issued.get(node);
  const own = input.definition.actions[issued?.action ?? ""]?.cutOff;
  const another = Object.values(input.definition.actions).find((action) => action.underway === condition)?.cutOff;
  const limit = own ?? another;
  if (!limit) return { says: "", leftMs: null };
  const read = readExpression(run, input, node, limit.after, 0);
  if (read.known && typeof read.value !== "number") return { says: "", leftMs: null };
  if (!read.known || !own || !issued) return { says: `at its own limit ${limit.does}`, leftMs: null };
  const leftMs = Math.max(0, (Number(read.value) * 1000) / input.speed - (wallMs - issued.atMs));
  return { says: `${leftMs === 0 ? "any moment now" : `in ${inOneUnit(leftMs, Math.floor)}`} ${limit.does}`, leftMs };
}
