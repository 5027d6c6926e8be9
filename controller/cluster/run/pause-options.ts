/** What a person can do about a paused run: each option with its exact command and its consequences. Pure. */

import { findNode } from "../../../shared/cluster/cluster.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { agentPresence } from "../observations/agent-presence.ts";
import { emptyObservations } from "../observations/observation-store.ts";
import { MOVES_DATA } from "../plan/checks/identity.ts";
import { takesDown } from "../plan/checks/stop-checks.ts";
import { rankChoices } from "../plan/chooser.ts";
import { isSeenFalse } from "../plan/node-states.ts";
import { issuesCommands } from "../plan/phase-kinds.ts";
import { isRolling, isStartAction } from "../plan/phases/turns.ts";
import type { ClusterRecord } from "../plan/plan-types.ts";
import { offerOverruling } from "./attended/person-word.ts";
import type { Choice } from "./base/choice.ts";
import { askFor } from "./base/choice.ts";
import type { DecisionInput } from "./base/decision.ts";
import { freshTimers } from "./base/timers.ts";
import { joinCosts, listAcceptCosts, listOngoingCosts, listSkipCosts, type Paused } from "./choice-costs.ts";
import { hasRebooted } from "./decide/phase/rebooted-hosts.ts";
import { listRemediesLeft } from "./decide/step/blocking-work.ts";
import { hostHasClosed } from "./decide/step/issue-command.ts";
import { evaluateChoices, hasFailed } from "./evaluate-choices.ts";
import { differs } from "./model/bound-node.ts";
import { isOnDeadHost } from "./model/evolve-host-dead.ts";
import { evolve } from "./model/evolve-run.ts";
import { mayRepeatTurn } from "./model/evolve-trials.ts";
import { type ChoiceName, describePause, isCausedBy, readPauseRule } from "./model/pause-reasons.ts";
import type { Run, Step } from "./model/run.ts";
import { currentPhase, getActingNode } from "./model/run.ts";
import type { RefusedNow } from "./model/run-events.ts";
import { hasUnansweredTask, NODES_SKIPPED } from "./model/run-tasks.ts";
import { skippedIn } from "./model/skipped-nodes.ts";
import { listed } from "./model/truncate-evidence.ts";
import { evaluateNode } from "./nodes/evaluate-node.ts";
import { offerNewTrial, offerRestartOfAll } from "./rollout/rollout-choices.ts";
import { whyNotSkippable } from "./skippable.ts";
import { offerClosing } from "./tasks/failed-tool.ts";
import { offerStopAgain } from "./tasks/stop-again.ts";
import { offerUndo } from "./tasks/undo.ts";
import { readNodeState } from "./turns/replan-turns.ts";
import { offerStartAgain } from "./turns/start-again.ts";

/** The current observations, and the monotonic time of the fleet's clock. */
type Sight = Pick<DecisionInput, "observations" | "now"> & Pick<ClusterRecord, "versionChanges">;
const NOTHING_SEEN: Sight = { observations: emptyObservations(), now: 0 };

/**
 * Lists the choices at a pause, or none if the run is not paused. If waiting cannot help, the support contact that the definition names
 * comes first.
 */
export function choicesOf(run: Run, definition: Definition, sight: Sight = NOTHING_SEEN): Choice[] {
  if (run.status.is !== "paused") return [];
  // Only the abort is offered, because computing the other choices would read what has just failed.
  if (run.status.rule === "internal-error") return [{ ...abort(run, run.status), recommended: true }];
  const input = { ...sight, definition, speed: sight.observations.speed, timers: freshTimers };
  const closed = findClosedHost(run, input);
  if (closed) {
    const does = `end the run: ${closed} has it on record as ended, and runs none of its commands`;
    return [{ ...abort(run, run.status), does, recommended: true }];
  }
  const ongoing = listOngoingCosts(run, definition, begunOn(run));
  const isAsked = isCausedBy(run.status, "step", "controller", "roles");
  const usual = ownChoices(run, run.status, input);
  const again = offerStopAgain(run, run.status.node);
  const first = [...again, ...offerStartAgain(run, input, run.status.node)];
  const own = first.length > 0 ? [...first, ...usual.filter(({ asks }) => asks !== "retry")] : usual;
  const choices = [
    ...offerClosing(run),
    ...own,
    ...offerUndo(run, input, sight.versionChanges),
    ...(isAsked ? [] : offerRestartOfAll(run)),
  ];
  const end = abort(run, run.status);
  const { candidates, isAssured } = evaluateChoices(run, input, choices, again.length > 0);
  return rankChoices(choices, candidates, (does) => (does ? { ...end, does } : end), isAssured).map((choice) => {
    if (ongoing.length === 0 || !choice.asks || choice.asks === "host-dead") return choice;
    // The pause says this cost once, for all choices.
    return { ...choice, risks: [...new Set([...(choice.risks ?? []), ...joinCosts(run, ongoing).risks])] };
  });
}

/**
 * Finds a host that has the run on record as ended, which means that the journal has lost the end of the run. Such a host answers every
 * command as interrupted, also that of a retry.
 */
function findClosedHost(run: Run, input: DecisionInput): string | undefined {
  return [...(currentPhase(run)?.phase.steps.values() ?? [])]
    .flatMap((step) => (step.is === "ended" && step.ended.outcome === "interrupted" ? step.command : []))
    .flatMap((command) => findNode(run.cluster, getActingNode(command))?.host ?? [])
    .find((host) => hostHasClosed(run, input, host));
}

function ownChoices(run: Run, pause: Paused, input: DecisionInput): Choice[] {
  const { rule, node, refusal } = pause;
  const end = abort(run, pause);
  const overruling = offerOverruling(run, input, (gate) => gate.node === (node ?? gate.node));
  // The copy that a person named as leader is behind, and a run keeps the leader that it was given.
  if (refusal && run.seenInstead)
    return [{ ...end, does: `end the run; one resume then begins with ${run.seenInstead.node}` }];
  if (refusal) {
    const regardless = refusal.override ? [accept(run, input, pause, refusal.override)] : [];
    // A skip cannot be taken back, so checking again would only pause again.
    const isOfSkip = rule === NODES_SKIPPED || (node !== null && skippedIn(run).includes(node));
    return isOfSkip
      ? [end, ...regardless]
      : [goOnOnce(run, refusal), ...regardless, ...(rule === "blocked" ? overruling : []), end];
  }
  return [...describePause(rule).choices.flatMap((name) => OFFERS[name](run, pause, input)), end];
}

/** Whether the run has paused because a task has failed. No probe can show that a task has succeeded since. */
const hasFailedTask = (run: Run): boolean =>
  hasUnansweredTask(run) && run.status.is === "paused" && run.status.rule === "command-failed";

const OFFERS: Readonly<Record<ChoiceName, (run: Run, pause: Paused, input: DecisionInput) => Choice[]>> = {
  "ways-on": offerContinuations,
  "check-again": (run, pause, input) =>
    run.trials[pause.node ?? ""]?.is === "failed" && mayRepeatTurn(run, pause.node ?? "")
      ? offerNewTrial(run, pause, input)
      : hasFailedTask(run)
        ? []
        : [goOn(run)],
  resume: (run) => [{ ...goOn(run), does: "resume", follows: "every node is checked first" }],
  "go-ahead": (run) => [{ ...goOn(run), does: "go ahead", follows: "everything is checked again first" }],
  "accept-roles": (run) => [acceptRoles(run)],
  remedies: (run, pause, input) => offerRemedies(run, input, pause),
  "new-trial": offerNewTrial,
  "leave-out": (run, { node }, input) => (node === null ? [goOn(run)] : offerSkip(run, input, node)),
  support: (run, _pause, { definition: { support } }) => (support === undefined ? [] : [call(run, support)]),
};

function offerContinuations(run: Run, pause: Paused, input: DecisionInput): Choice[] {
  const { rule, node } = pause;
  const { definition } = input;
  const may = run.phases.some((phase) => phase.state === "begun" && phase.plan.waivable?.includes(rule));
  const retry = node === null ? [] : offerRetry(run, node);
  const others = [
    ...(hasFailedTask(run) && retry.length > 0
      ? []
      : [goOn(run, may ? definition.requirements[rule]?.passesWhen : undefined)]),
    ...offerRemedies(run, input, pause),
    ...(may ? [accept(run, input, pause, rule)] : []),
  ];
  return [
    ...(node !== null && retry.length > 0 && needsCommand(run, input, node)
      ? [...retry, ...others]
      : [...others, ...retry]),
    ...(node === null ? [] : offerSkip(run, input, node)),
    ...offerOverruling(run, input, (gate) => gate.node === (node ?? gate.node)),
    ...listSilentHosts(run, pause, input).map(hostIsDead),
  ];
}

/**
 * Whether the node needs its command again, because checking again cannot help. That is so if only the exit code counts, if the node or its
 * service is down after its start or healthy after its stop, or if a failed command or a reboot has left the node up or stopped, but not at
 * its goal.
 */
function needsCommand(run: Run, input: DecisionInput, node: string): boolean {
  const plan = currentPhase(run)?.phase.plan;
  if (!plan || plan.until === null) return true;
  const state = readNodeState(run, input, node, 0);
  const isOfStart = isStartAction(input.definition, plan.action, plan.until);
  if (isOfStart && (state === "stopped" || run.trials[node]?.is === "failed")) return true;
  if (isSwitchedOff(run, input, node, plan.until)) return true;
  const wasCutOff = hasFailed(findStep(run, node)) || hasRebooted(run, input, node);
  const hasHadNoEffect = wasCutOff
    ? state === "up" || state === "stopped"
    : state === "up" && takesDown(input.definition, plan);
  return hasHadNoEffect && isSeenFalse(evaluateNode(run, input, node, plan.until, 0));
}

/**
 * Whether something that `goal` restores, such as a loader beside the server, is switched off. It is if the node meets the goal of the
 * action that switches it off.
 */
const isSwitchedOff = (run: Run, input: DecisionInput, node: string, goal: string): boolean =>
  Object.values(input.definition.actions).some(
    (action) =>
      action.owes?.paidBy === goal &&
      action.goal &&
      evaluateNode(run, input, node, action.goal, 0).verdict.holds === "yes",
  );

/**
 * Offers to end the blocking work that was listed, which is possible at every pause. A check whose time has run out can also be given up.
 */
function offerRemedies(run: Run, input: DecisionInput, pause: Paused): Choice[] {
  const phase = run.phases.find(({ state }) => state === "begun");
  if (!phase?.plan.held) return [];
  const { held, waivable = [] } = phase.plan;
  const isCheck = !issuesCommands(phase.plan);
  const which = isCheck ? "runs now or begins during this phase" : "started before the command";
  const gates = isCheck && (pause.rule === "held" || pause.rule === "deadline") ? waivable : [];
  return [
    ...listRemediesLeft(phase).map((how) => remedy(run, held.option, how, which)),
    ...gates.map((rule) => accept(run, input, { ...pause, rule: readPauseRule(rule) }, rule)),
  ];
}

/** The choice to contact support with a capture: the output of every probe on every node, in one file. */
const call = ({ cluster }: Run, support: string): Choice => ({
  does: `contact ${support}, and send them a capture`,
  command: `muster capture ${cluster.name} --to ${cluster.name}-support.yaml`,
  follows: "this changes nothing, and saves what each probe prints on each node",
});

const goOn = (run: Run, passesWhen?: string): Choice => ({
  does: "check again, and continue if the problem is gone",
  ...askFor({ do: "resume", target: run.id }),
  follows: `every node is checked first; if the problem remains, the run pauses again${passesWhen ? `. It passes when ${passesWhen}` : ""}`,
});

const goOnOnce = (run: Run, { passesWhen }: RefusedNow): Choice => ({
  does: `continue once ${passesWhen}`,
  ...askFor({ do: "resume", target: run.id }),
  follows: "Muster checks that first; if the problem remains, the run pauses again",
});

function accept(run: Run, input: DecisionInput, pause: Paused, override: string): Choice {
  const { follows, risks } = joinCosts(run, listAcceptCosts(run, input, pause));
  return {
    does:
      override === MOVES_DATA
        ? "accept a new data folder on every node, if the change is meant to move the data"
        : pause.losses
          ? "accept that, and continue"
          : "continue anyway, for the rest of the run",
    ...askFor({ do: "resume", target: run.id, overrides: [override] }),
    follows: `${follows}. This is recorded with your name`,
    risks,
  };
}

const remedy = (run: Run, option: string, how: string, which: string): Choice => ({
  does: `${how} the blocking work that ${which}, one item at a time`,
  ...askFor({ do: "resume", target: run.id, overrides: [`${option}=${how}`] }),
  follows: "that work is lost. Muster logs each item first",
  risks: ["work-interrupted"],
});

const findStep = (run: Run, node: string): Step | undefined =>
  run.phases.find(({ state }) => state === "begun")?.steps.get(node);

function offerRetry(run: Run, node: string): Choice[] {
  const step = findStep(run, node);
  if (step?.is !== "ended" || step.ended.outcome === "unknown" || isOnDeadHost(run, node)) return [];
  const acting = getActingNode(step.command);
  const hasGoal = currentPhase(run)?.phase.plan.until !== null;
  const again = "the command runs a second time, on top of whatever the first one did";
  return [
    {
      does: acting === node ? `run the command on ${node} again` : `run the command for ${node} again, on ${acting}`,
      ...askFor({ do: "retry", target: run.id, node }),
      follows: hasGoal ? `unless ${node} has reached the target state by now, ${again}` : again,
      risks: ["repeated"],
    },
  ];
}

/** Offers to skip the node, but only if the run can be finished without it. */
function offerSkip(run: Run, input: DecisionInput, node: string): Choice[] {
  const step = findStep(run, node);
  const isKnown = step !== undefined || run.achieved.has(node) || isOnDeadHost(run, node);
  if (!isKnown || step?.is === "open" || whyNotSkippable(run, node, input.definition) !== null) return [];
  const costs = listSkipCosts(run, input, node);
  if (costs === null) return [];
  return [
    {
      does: `continue without ${node}`,
      ...askFor({ do: "skip", target: run.id, node }),
      ...joinCosts(run, costs),
    },
  ];
}

/** Lists the hosts that a pause waits for, and that a person may declare dead. A host whose agent still reports is left out. */
function listSilentHosts(run: Run, { rule, node }: Paused, { observations, now }: Sight): string[] {
  const open = [...run.open.values()].filter((command) =>
    rule === "unsettled" ? command.unsettled : command.node === node,
  );
  const about = rule === "unsettled" || rule === "deadline" ? open.map(({ id }) => getActingNode(id)) : [node];
  if (!describePause(rule).awaitsHost) return [];
  const hosts = new Set(run.cluster.nodes.flatMap(({ name, host }) => (about.includes(name) ? [host] : [])));
  return [...hosts].filter((host) => agentPresence(observations, host, now).is !== "present");
}

const hostIsDead = (host: string): Choice => ({
  does: `declare ${host} dead; only if you know that nothing runs there any more`,
  ...askFor({ do: "host-dead", host }),
  follows: "its open commands end with an unknown result, and this run leaves its nodes alone",
});

function abort(run: Run, pause: Paused): Choice {
  const begun = begunOn(run);
  const goesOn = begun.length === 0 ? "" : `. What was started on ${listed(begun)} continues there`;
  const hasCause = isCausedBy(pause, "node", "cluster") || skippedIn(run).length > 0;
  const next = hasCause
    ? "Remove the cause before you run the command that the abort suggests"
    : "The abort suggests what to run next";
  return {
    does: "end the run here",
    ...askFor({ do: "abort", target: run.id }),
    follows: `running commands finish, and nothing is undone${goesOn}. ${next}`,
  };
}

/** Nodes whose command succeeded, but whose work is not finished. */
function begunOn(run: Run): string[] {
  const steps = run.phases.find(({ state }) => state === "begun")?.steps ?? new Map<string, Step>();
  return [...steps].flatMap(([node, step]) =>
    step.is === "ended" && step.ended.outcome === "exited" && step.ended.code === 0 ? [node] : [],
  );
}

function acceptRoles(run: Run): Choice {
  const accepted = evolve(run, {
    type: "resumed",
    who: "",
    accept: ["roles-changed"],
    token: run.watermark,
    atMs: run.lastAtMs,
  });
  const ahead = accepted.phases
    .filter((phase) => phase.state !== "done" && phase.plan.kind === "action")
    .map((phase) => [...phase.plan.nodes, ...phase.plan.already])
    .filter((nodes) => nodes.length > 0);
  const seen = run.seenInstead;
  const remembers = run.phases.some((phase) => phase.plan.remembers === seen?.binding && phase.state !== "done");
  const now = `${seen?.node ?? ""}${seen?.detail ? ` (${seen.detail})` : ""}`;
  const planned = run.bound[seen?.binding ?? ""];
  const hasOtherData = planned && seen && differs({ ...planned, node: seen.node }, seen);
  return {
    ...(hasOtherData && { risks: ["writes-lost"] }),
    does: `continue with the current roles${isRolling(run.plan) ? "" : `: ${ahead.map(listed).join(", then ")}`}`,
    ...askFor({ do: "resume", target: run.id, overrides: ["roles-changed"] }),
    follows: remembers
      ? `Muster then remembers ${now} for the next start`
      : `${now} then counts as the ${seen?.binding ?? "leader"}`,
  };
}

/** Says what the work that continues on the hosts can cost, whichever choice is made. Empty if it costs nothing. */
export const describeOngoingRisk = (run: Run, definition: Definition): string =>
  joinCosts(run, listOngoingCosts(run, definition, begunOn(run))).follows;
