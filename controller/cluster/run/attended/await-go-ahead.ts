/** Makes a run with `--step` pause before the first command of each phase. Resuming checks everything again. Pure. */

import { nodeNamed } from "../../../../shared/cluster/cluster.ts";
import { tryOr } from "../../../../shared/errors.ts";
import { takesDown } from "../../plan/checks/stop-checks.ts";
import { withFound } from "../../plan/found-options.ts";
import { issuesCommands } from "../../plan/phase-kinds.ts";
import type { PlannedPhase } from "../../plan/plan-types.ts";
import type { TypedAction } from "../../plan/runbook/typed-command.ts";
import { typeAction, typeTask } from "../../plan/runbook/typed-command.ts";
import type { Decision, DecisionInput } from "../base/decision.ts";
import { GO_AHEAD, getActingNode, isOver, type Run } from "../model/run.ts";
import { shortList } from "../model/truncate-evidence.ts";
import { isResumingAll, pausesClients } from "../proxies/follow-leader.ts";
import { ProxyTurn } from "../proxies/proxy-turn.ts";

/** For how many nodes of a phase the pause shows the commands. Its reason still counts all nodes. */
const MAX_SHOWN = 5;

/**
 * Replaces a decision that issues a phase's first command with a pause. `own` is what an automatic run would do, before its proxies are
 * prepared.
 */
export function awaitGoAhead(run: Run, input: DecisionInput, own: Decision): Decision {
  const issued = own.effects.flatMap((effect) =>
    effect.do === "append" && effect.event.type === "command-issued" ? effect.event : [],
  );
  const index = issued[0]?.phase;
  const phase = run.phases[index ?? -1];
  if (!phase || phase.isCleared) return own;
  const { plan, steps } = phase;
  const { proxies = [] } = input;
  const turn = new ProxyTurn(run, input, proxies);
  // The stop of a former leader can wait until clients are served again.
  const canWait = plan.part === "roll" && takesDown(input.definition, plan);
  // Clients wait for these commands, so nobody is asked.
  if (!canWait && !isResumingAll(turn)) return own;
  if (canWait && pausesClients(turn)) {
    // After this time, the timer on the pooler's host has ended the pooler's pause.
    const limitMs = Math.max(...proxies.map(({ pauseLimitMs }) => pauseLimitMs));
    if (input.now - own.timers.sinceMs < limitMs)
      return { sentence: "Waiting until the poolers serve their clients again.", timers: own.timers, effects: [] };
  }
  const nodes = [...steps].flatMap(([node, step]) => (isOver(step) ? [] : [node]));
  const pausesPooler = plan.proxies?.interrupts && proxies.some(({ definition }) => definition.actions.pause);
  const unasked = pausesPooler
    ? ". While a pooler pauses its clients, the phases that they wait for follow without asking"
    : "";
  // One answer covers a node's turn, so that nobody is asked while that node is down.
  const later = run.phases.filter(
    (one, at) =>
      at > (index ?? 0) && plan.turn !== undefined && one.plan.turn === plan.turn && issuesCommands(one.plan),
  );
  const rest = later.length > 0 ? ", which also covers the rest of this turn" : "";
  const reason = `the phase "${plan.name}" waits for your go-ahead for ${shortList(nodes)}${rest}${unasked}`;
  // A serial or staggered phase issues only its first command now, and the go-ahead covers those of its other nodes too.
  const due = new Set(issued.map(({ node }) => node));
  const following = nodes.filter((node) => !due.has(node)).slice(0, Math.max(0, MAX_SHOWN - due.size));
  const commands = [
    ...issued
      .slice(0, MAX_SHOWN)
      .flatMap(({ id, action, parameters = {} }) => typeCommand(run, input, getActingNode(id), action, parameters)),
    ...typePlannedCommands(run, input, { ...plan, nodes: following }).slice(0, MAX_SHOWN),
    ...later.flatMap((one) => typePlannedCommands(run, input, one.plan).slice(0, MAX_SHOWN)),
  ];
  const covers = later.map((one) => run.phases.indexOf(one));
  const event = {
    type: "paused",
    rule: GO_AHEAD,
    reason,
    node: null,
    seen: null,
    commands,
    ...(covers.length > 0 && { covers }),
  } as const;
  return { sentence: `Pausing: ${reason}.`, timers: own.timers, effects: [{ do: "append", event }] };
}

/** The command lines of a later phase, with the arguments that the plan has read. */
function typePlannedCommands(
  run: Run,
  input: DecisionInput,
  { action, nodes, given, each }: PlannedPhase,
): TypedAction[] {
  const { via, each: repeated } = input.definition.actions[action] ?? {};
  const acting = run.cluster.nodes.find(({ roles }) => via && roles.includes(via))?.name;
  return nodes.flatMap((node) => {
    const items = repeated ? (each?.[node] ?? []).map((value) => ({ [repeated.parameter]: value })) : [{}];
    return items.flatMap((item) =>
      typeCommand(run, input, acting ?? node, action, { ...given?.[node]?.[0]?.values, ...item }),
    );
  });
}

/**
 * The command line of an action on a node. Empty if the agent would refuse the command: the run reports that refusal after the go-ahead.
 */
function typeCommand(
  run: Run,
  { definition }: DecisionInput,
  node: string,
  action: string,
  parameters: Readonly<Record<string, string>>,
): TypedAction[] {
  const cluster = withFound(run.cluster, run.plan.found);
  const phase = run.plan.phases.find((one) => one.action === action && one.nodes.includes(node));
  const task = typeTask(cluster, phase, nodeNamed(cluster, node), run.id, run.plan.nodeDetails?.[node]);
  return tryOr(() => [task ?? typeAction(cluster, definition, nodeNamed(cluster, node), action, parameters)], []);
}
