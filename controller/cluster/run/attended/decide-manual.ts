/**
 * Turns the decision of a run into that of a manual run: a command is shown instead of sent, for as long as the run would send it, until
 * its effect is seen or a person confirms it. No decision that leaves here issues a command. Pure.
 */

import { nodeNamed } from "../../../../shared/cluster/cluster.ts";
import { MusterError } from "../../../../shared/errors.ts";
import { sameValue } from "../../../../shared/state/same-value.ts";
import { withFound } from "../../plan/found-options.ts";
import { goalOf } from "../../plan/node-states.ts";
import { typeAction, typeTask } from "../../plan/runbook/typed-command.ts";
import type { Decision, DecisionInput, Effect, UnstampedEvent } from "../base/decision.ts";
import type { Timers } from "../base/timers.ts";
import { listPending, listShown } from "../model/evolve-manual.ts";
import { getActingNode, type Run, type ShownCommand } from "../model/run.ts";
import type { IssuedCommand } from "../model/run-events.ts";
import { mayRestartAtOnce } from "../model/run-turns.ts";
import { shortList, truncateEvidence } from "../model/truncate-evidence.ts";
import { evaluateNode, readExpression } from "../nodes/evaluate-node.ts";
import { readInstance } from "../nodes/read-instance.ts";
import { readNodeState } from "../turns/replan-turns.ts";
import { findRestart } from "./find-restart.ts";
import { findOutOfTurn } from "./out-of-turn.ts";
import { listWatchedProbes } from "./watched-probes.ts";

/**
 * How long an objection must last before a shown command is withdrawn: the command's effect may show on other nodes before it does on its
 * own. This and the next two times are real time, also in a rehearsal.
 */
const OBJECTION_MS = 1_500;
/** Checks are repeated while a command is shown. If a check has no result after this time, the command is withdrawn. */
const UNCHECKED_MS = 15_000;
/** How long a pause is put off while a node that has left its state, perhaps through the shown command, has not reached another. */
const IN_TRANSIT_MS = 60_000;

/** Decides for a manual run. `own` is what an automatic run would do. */
export function decideManual(run: Run, input: DecisionInput, own: Decision): Decision {
  if (run.status.is !== "running") return own;
  const pending = listPending(run);
  const restart = findRestart(run, input);
  const performed = restart?.event
    ? [restart.event]
    : pending.flatMap(({ command }) => findEffect(run, input, command) ?? []);
  if (performed.length > 0) {
    const timers = { ...restartWaits(input.timers, input.now), issuedMs: input.now };
    return { sentence: "The command has taken effect.", timers, effects: performed.map(append) };
  }
  const outOfTurn = findOutOfTurn(run, input);
  if (outOfTurn) return outOfTurn;
  const unlisted = listShown(run).flatMap(({ command }) => {
    const reason = describeUnlisted(run, input, command);
    return reason ? append({ type: "command-withdrawn", id: command.id, reason: `The reason: ${reason}.` }) : [];
  });
  if (unlisted.length > 0) return { sentence: "The command is withdrawn.", timers: input.timers, effects: unlisted };
  const decision = showCommands(run, input, own, pending);
  return {
    ...decision,
    effects: [...decision.effects, ...listWatchedProbes(run, input, pending), ...(restart?.probeRequests ?? [])],
  };
}

const append = (event: UnstampedEvent): Effect => ({ do: "append", event });

/** Restarts the timers, because waiting for a person counts against no deadline. */
const restartWaits = (timers: Timers, now: number): Timers => ({
  ...timers,
  sinceMs: now,
  steps: new Map(),
  movements: new Map(),
  objection: undefined,
});

/** The event that records a shown command as performed. Null unless the node has reached the command's goal, or is on its way there. */
function findEffect(run: Run, input: DecisionInput, command: IssuedCommand): UnstampedEvent | null {
  const { id, node, phase, action, remedy } = command;
  const { each, underway, owes } = input.definition.actions[action] ?? {};
  const seen = (evidence: string): UnstampedEvent => ({ type: "command-performed", id, who: null, evidence });
  if (remedy) return null;
  if (each) {
    // A value leaves its list only if the action switches it off or on. A database, for example, stays listed after its snapshot.
    const debt = owes?.what ?? run.phases[phase]?.plan.owing;
    const isSwitch = Object.values(input.definition.actions).some((one) => one.each && debt && one.owes?.what === debt);
    const evidence = isSwitch && describeUnlisted(run, input, command);
    return evidence ? seen(evidence) : null;
  }
  const verdict = [run.phases[phase]?.plan.until, underway]
    .flatMap((condition) => (condition ? evaluateNode(run, input, node, condition).verdict : []))
    .find(({ holds }) => holds === "yes");
  return verdict ? seen(truncateEvidence(verdict.evidence)) : null;
}

/** For a command about one value of a list, says that the value is no longer listed. Null in any other case. */
function describeUnlisted(run: Run, input: DecisionInput, command: IssuedCommand): string | null {
  const { node, action, parameters = {}, remedy } = command;
  const each = input.definition.actions[action]?.each;
  if (!each || remedy) return null;
  const [listed, value] = [readExpression(run, input, node, each.of), parameters[each.parameter] ?? ""];
  const isGone = listed.known && Array.isArray(listed.value) && !listed.value.map(String).includes(value);
  return isGone ? `the ${each.parameter} ${value} is no longer listed for ${action}` : null;
}

function showCommands(run: Run, input: DecisionInput, own: Decision, pending: readonly ShownCommand[]): Decision {
  const events = own.effects.flatMap((effect) => (effect.do === "append" ? [effect.event] : []));
  const wanted = events.filter((event) => event.type === "command-issued");
  const shown = pending.filter(({ isWithdrawn }) => !isWithdrawn);
  const isShown = ({ id }: IssuedCommand): boolean => shown.some(({ command }) => command.id === id);
  const isWanted = ({ command }: ShownCommand): boolean =>
    wanted.some(({ id, parameters = {} }) => id === command.id && sameValue(parameters, command.parameters ?? {}));
  const isNews = (event: UnstampedEvent): boolean => {
    if (event.type === "command-issued") return !isShown(event);
    return event.type !== "held-listed" || !wanted.some((one) => one.node === event.node && isShown(one));
  };
  const written = events
    .filter(isNews)
    .map((event) => (event.type === "command-issued" ? show(run, input, event) : event));
  const probes = own.effects.filter((effect) => effect.do !== "append");
  const isPersonsTurn = wanted.some(({ remedy }) => !remedy);
  const timers = {
    ...(isPersonsTurn ? restartWaits(own.timers, input.now) : own.timers),
    issuedMs: input.timers.issuedMs,
  };
  const asked = wanted.length > 0 ? wanted : shown.map(({ command }) => command);
  const decision = {
    sentence: asked.length > 0 ? describeWait(asked) : own.sentence,
    timers: { ...timers, objection: undefined },
    effects: [...probes, ...written.map(append)],
  };
  const doubted = pending.filter((one) => !isWanted(one));
  return doubted.length === 0 ? decision : withdrawCommands(run, input, own, decision, doubted);
}

const describeWait = (commands: readonly IssuedCommand[]): string =>
  `Waiting for you to run ${commands[0]?.action} on ${shortList(commands.map(({ id }) => getActingNode(id)))}.`;

/** Withdraws the `doubted` commands, which were shown but which the run would not send now, once the doubt has lasted long enough. */
function withdrawCommands(
  run: Run,
  input: DecisionInput,
  own: Decision,
  decision: Decision,
  doubted: readonly ShownCommand[],
): Decision {
  const isOfType = (type: UnstampedEvent["type"]) => (effect: Effect) =>
    effect.do === "append" && effect.event.type === type;
  const endsStep = (effect: Effect): boolean => isOfType("paused")(effect) || isOfType("turns-replanned")(effect);
  const isOfEnd = (effect: Effect): boolean =>
    endsStep(effect) || (isOfType("held-listed")(effect) && own.effects.some(endsStep));
  const hasChanged = own.effects.some(isOfType("command-issued"));
  // An automatic run would not act on a node whose observations have all expired. Its host may have lost power.
  const isUnobserved = doubted.some(
    ({ command, wasIn }) => wasIn !== null && evaluateNode(run, input, command.node, wasIn, 0).ageMs === null,
  );
  const isObjected = own.objects === true || hasChanged || isUnobserved || own.effects.some(endsStep);
  const { sinceMs = input.now, objectedMs = isObjected ? input.now : undefined } = input.timers.objection ?? {};
  const objectedFor = input.now - (objectedMs ?? input.now);
  const isDue = objectedFor >= OBJECTION_MS * input.speed || input.now - sinceMs >= UNCHECKED_MS * input.speed;
  const mayHaveRun = doubted.some(({ command, wasIn }) => {
    if (wasIn === null) return false;
    const { verdict, ageMs } = evaluateNode(run, input, command.node, wasIn);
    return verdict.holds !== "yes" || (ageMs ?? 0) > objectedFor;
  });
  // A node that is seen between two states has as long as in an automatic run.
  const limits = doubted.map(({ command: { node, phase } }) =>
    ["moving", "partial"].includes(readNodeState(run, input, node, 0)) ? (run.phases[phase]?.plan.withinMs ?? 0) : 0,
  );
  const transitMs = Math.max(IN_TRANSIT_MS * input.speed, ...limits);
  const mayPause = isDue && (!mayHaveRun || input.now - sinceMs >= transitMs);
  const reason = hasChanged ? "The command has changed." : describeObjection(own);
  const shown = doubted.filter(({ isWithdrawn }) => !isWithdrawn);
  const withdrawn = isDue ? shown.map(({ command: { id } }) => append({ type: "command-withdrawn", id, reason })) : [];
  const nodes = shortList(doubted.map(({ command }) => getActingNode(command.id)));
  const warning = `Do not run ${doubted[0]?.command.action} on ${nodes} now, unless you have already begun. ${reason}`;
  return {
    sentence: (isDue || shown.length === 0) && !hasChanged ? warning : decision.sentence,
    timers: { ...decision.timers, objection: { sinceMs, objectedMs } },
    effects: [...withdrawn, ...decision.effects.filter((effect) => mayPause || !isOfEnd(effect))],
  };
}

function describeObjection({ effects, sentence }: Decision): string {
  const [reason] = effects.flatMap((one) =>
    one.do === "append" && (one.event.type === "paused" || one.event.type === "turns-replanned")
      ? one.event.reason
      : [],
  );
  return reason === undefined ? sentence : `The reason: ${reason}.`;
}

function show(run: Run, input: DecisionInput, command: IssuedCommand): UnstampedEvent {
  const { definition } = input;
  const cluster = withFound(run.cluster, run.plan.found);
  const acting = nodeNamed(cluster, getActingNode(command.id));
  const wasIn = [goalOf(definition, "start"), goalOf(definition, "stop")].find(
    (state) => state !== null && evaluateNode(run, input, command.node, state, 0).verdict.holds === "yes",
  );
  try {
    const typed =
      typeTask(cluster, run.phases[command.phase]?.plan, acting, run.id, run.plan.nodeDetails?.[acting.name]) ??
      typeAction(cluster, definition, acting, command.action, command.parameters ?? {});
    const before = mayRestartAtOnce(run, definition, command.phase) && {
      instance: readInstance(run, input, command.node, 0).instance,
    };
    return { type: "command-shown", command, typed, wasIn: wasIn ?? null, ...before };
  } catch (error) {
    if (!(error instanceof MusterError)) throw error;
    const reason = `the command ${command.action} for ${command.node} cannot be shown: ${error.message}`;
    return { type: "paused", rule: "command-refused", reason, node: command.node, seen: null };
  }
}
