/** Pauses the poolers before the leader is interrupted; then points every proxy at the leader, and resumes them. Pure. */
import { candidates, resolveBinding } from "../../observations/bindings.ts";
import { goalOf } from "../../plan/node-states.ts";
import { explainNoServer } from "../../plan/proxies/evaluate-proxy.ts";
import { joinBackends, joinIds, listPausable, type ProxyServer } from "../../plan/proxies/proxy-state.ts";
import { PROXY_RULE } from "../../plan/proxies/proxy-steps.ts";
import { findRouteAddress, type ProxyTarget } from "../../plan/proxies/proxy-target.ts";
import { currentObservations } from "../base/current-observations.ts";
import { isOver, type ProxyCommand, type Run, type Step } from "../model/run.ts";
import { evaluateNode } from "../nodes/evaluate-node.ts";
import {
  describeResult,
  hasSucceeded,
  NEEDED_WITHIN_MS,
  OPTIONAL_WITHIN_MS,
  type ProxyTurn,
  TRIES,
} from "./proxy-turn.ts";

/**
 * A pause is ended and begun again if the leader's command has not followed within this time, because clients wait
 * during it.
 */
const UNUSED_PAUSE_MS = 10_000;
/** This time between two tries to pause a pooler lets its clients catch up. */
const BETWEEN_PAUSES_MS = 1_000;
/** How long a run that has nothing else to do waits for a leader. */
const LEADER_WITHIN_MS = 15_000;
/** A leader that still takes writes so long after its command has ended was not interrupted by it. */
const NOTICED_WITHIN_MS = 3_000;
/**
 * After the leader's command has succeeded, it gets this long to take effect. Clients that were let through to the old
 * leader any earlier might still fail.
 */
const TAKES_EFFECT_WITHIN_MS = 10_000;

export const findLeaderNode = (run: Run): string | undefined => Object.values(run.bound)[0]?.node;

/**
 * Whether the run has begun to pause a pooler in this phase. Clients wait from then on, so nothing else may delay the
 * leader's command.
 */
export const isPausing = (turn: ProxyTurn): boolean =>
  turn.targets.some((target) => turn.listTries(target, "pause").length > 0 && findOpenPause(turn, target));

/** Whether a pause of this run may still keep clients waiting. */
export const pausesClients = (turn: ProxyTurn): boolean =>
  turn.targets.some((target) => {
    const last = turn.listCommands(target, "pause", "resume").at(-1);
    return last !== undefined && (last.action === "pause" || !hasSucceeded(last));
  });

/**
 * Whether a resume has been issued for every paused pooler. Clients then wait only for the pooler, and no longer for
 * the run's next command.
 */
export const isResumingAll = (turn: ProxyTurn): boolean =>
  turn.targets.every((target) => turn.listCommands(target, "pause", "resume").at(-1)?.action !== "pause");

/** Pauses the poolers ahead of the leader's command. Returns whether that command must still wait. */
export function pausePoolers(turn: ProxyTurn): boolean {
  const poolers = turn.targets.filter(
    ({ proxy, definition }) => proxy.leaderBackends.length && definition.actions.pause,
  );
  const due: { target: ProxyTarget; backends: string }[] = [];
  // Each pooler either makes the command wait (true), or needs nothing, or is added to `due`.
  const waits = poolers.map((target) => {
    const { name } = target.proxy;
    if (evaluatePause(turn, target) === "holds") return false;
    const state = turn.observe(target);
    if (!state.known) return turn.holdsUp(target, state);
    const running = listPausable(state.servers).filter(({ paused }) => !paused);
    if (running.length === 0 && !findOpenPause(turn, target)) return false;
    if (running.length === 0) return turn.giveUp(target, `${name} could not be resumed`, "it is resumed");
    const tries = turn.listTries(target, "pause");
    if (tries.length >= TRIES || (tries.length > 0 && turn.isOptional(target))) {
      const reason = `${name} could not be paused in ${TRIES} tries: ${describeResult(tries.at(-1))}`;
      return turn.giveUp(target, reason, `its open transactions have ended (SHOW SERVERS in its console)`);
    }
    const last = turn.listCommands(target, "pause", "resume").at(-1);
    if (last && !turn.hasWaited(`resumed/${last.id}`, BETWEEN_PAUSES_MS)) {
      turn.says.push(`Pausing ${name} again in a moment: ${describeResult(tries.at(-1))}.`);
      return true;
    }
    due.push({ target, backends: joinBackends(running) });
    return false;
  });
  // The poolers are paused together, because otherwise the clients of one would wait for another pooler.
  if (waits.includes(true)) return true;
  for (const { target, backends } of due) {
    const seconds = String(Math.floor(target.pauseLimitMs / 1000));
    turn.issue(target, "pause", { backends, seconds }, `Pausing ${backends} in ${target.proxy.name}.`);
  }
  return due.length > 0;
}

/**
 * Points the proxies at the leader after the lead may have moved, and then resumes the poolers. `isIdle` means that the
 * run has nothing else to do. Returns whether any of this work remains.
 */
export function followLeader(turn: ProxyTurn, isIdle: boolean): boolean {
  const { run } = turn;
  const oldLeader = findLeaderNode(run) ?? "";
  const interruptedPhase = run.phases.findLastIndex(
    ({ plan, steps }) => plan.proxies?.routes && (steps.get(oldLeader)?.is ?? "ahead") !== "ahead",
  );
  // The proxies must also follow if the lead has moved without a command. The old leader then has no step to wait for.
  const phase = Math.max(interruptedPhase, run.leadMovedAt ?? -1);
  const step =
    phase === interruptedPhase ? run.phases[phase]?.steps.get(oldLeader) : ({ is: "already", evidence: "" } as const);
  if (!step || phase <= turn.work.routed) return endUnusedPauses(turn);
  const leaderProxies = turn.targets.filter(({ proxy }) => proxy.leaderBackends.length > 0);
  const resumeAll = (): boolean => leaderProxies.map((target) => resume(turn, target)).includes(true);
  if (run.status.is === "paused" && run.status.rule === PROXY_RULE) {
    // While the run is paused for a proxy, clients are only released. The remaining tries to route are saved until a
    // person has repaired the proxy.
    resumeAll();
    return true;
  }
  // The proxies are observed while the leader is awaited, so that clients need not wait for those probes afterwards.
  for (const target of leaderProxies) turn.observe(target);
  const leader = findWritingLeader(turn, oldLeader, step);
  const limitMs = run.status.is === "aborting" ? OPTIONAL_WITHIN_MS : LEADER_WITHIN_MS;
  const hasWaitedEnough = (): boolean => isIdle && turn.hasWaited(`leader/${phase}`, limitMs);
  if (leader === null && !hasWaitedEnough()) {
    if (isIdle) turn.says.push("Waiting for a leader that takes writes, to point the proxies at it.");
    return true;
  }
  const routes = leaderProxies.map((target) => routeToLeader(turn, target, leader, phase));
  if (routes.includes("pending") || resumeAll()) return true;
  const failed = routes.filter((route) => typeof route === "object").find(({ target }) => !turn.isOptional(target));
  // A route that has failed stays due, so the run cannot end as done without it.
  if (failed && run.status.is !== "aborting") turn.giveUp(failed.target, failed.reason, "it leads to the leader");
  else turn.append({ type: "proxies-routed", phase, leader });
  return true;
}

/**
 * Returns the node that is seen to lead and to be up, or null while there is none. It requests the probes that it
 * needs. `step` is the old leader's step in the phase that interrupted it.
 */
function findWritingLeader(turn: ProxyTurn, oldLeader: string, step: Step): string | null {
  const { run, input } = turn;
  const { definition } = input;
  const [name = ""] = Object.keys(run.bound);
  const binding = definition.bindings[name];
  if (!binding) return null;
  const isDown = (node: string): boolean =>
    run.plan.without.includes(node) || run.achieved.get(node)?.condition === goalOf(definition, "stop");
  const hasCommandSucceeded = step.is === "ended" && step.ended.outcome === "exited" && step.ended.code === 0;
  const limitMs = hasCommandSucceeded ? TAKES_EFFECT_WITHIN_MS : NOTICED_WITHIN_MS;
  // The old leader counts only once its step is over, or its command has had time to take effect.
  const mayOldLeaderRemain = isOver(step) || (step.is === "ended" && turn.hasWaited(`ended/${step.command}`, limitMs));
  const possibleLeaders = candidates(run.cluster, binding).filter(
    (one) => !isDown(one.name) && (mayOldLeaderRemain || one.name !== oldLeader),
  );
  if (possibleLeaders.length === 0) return null;
  for (const { name: node } of possibleLeaders)
    turn.effects.push({ do: "probe", node, probes: [binding.probe], watermark: run.watermark });
  const read = currentObservations(run, input);
  const unasked = { seen: false, why: "not-looked", reason: "" } as const;
  const seen = resolveBinding(run.cluster, definition, name, (node, probe) =>
    possibleLeaders.some((one) => one.name === node) ? read(node, probe) : unasked,
  );
  if (seen.is !== "seen" || !possibleLeaders.some((one) => one.name === seen.node)) return null;
  const { verdict, probeRequest } = evaluateNode(run, input, seen.node, goalOf(definition, "start"));
  turn.effects.push(probeRequest);
  return verdict.holds === "yes" ? seen.node : null;
}

/**
 * "settled" means that nothing more is to be done for a proxy, and "pending" that the run waits. An object is a
 * failure.
 */
type Route = "settled" | "pending" | { readonly target: ProxyTarget; readonly reason: string };

function routeToLeader(turn: ProxyTurn, target: ProxyTarget, leader: string | null, phase: number): Route {
  if (!target.definition.actions.route) return "settled";
  const { name } = target.proxy;
  // Only a fixed route must be changed by Muster. Any other balancer finds the leader by its own health checks.
  const isNeeded = turn.findPlanned(target)?.hasFixedRoute === true && !turn.isOptional(target);
  const leaveUnrouted = (why: string): Route =>
    isNeeded
      ? { target, reason: `${name} may not lead to the leader, and writes through it may fail: ${why}` }
      : "settled";
  if (leader === null) return leaveUnrouted("no leader was seen in time");
  const state = turn.observe(target);
  if (!state.known)
    return turn.awaits(target, state, isNeeded ? NEEDED_WITHIN_MS : OPTIONAL_WITHIN_MS)
      ? "pending"
      : leaveUnrouted(state.reason);
  const servers = state.servers.filter(({ forLeader, backend }) => forLeader && !turn.isSkipped(target, backend));
  return routeServers(turn, target, servers, leader, phase);
}

/** Issues the command that turns a proxy's servers of other nodes off and those of the leader on, if any needs it. */
function routeServers(
  turn: ProxyTurn,
  target: ProxyTarget,
  servers: readonly ProxyServer[],
  leader: string,
  phase: number,
): Route {
  const { name } = target.proxy;
  const fail = (why: string): Route => ({ target, reason: `${name} does not lead to ${leader}: ${why}` });
  const ofCluster = servers.filter(({ node }) => node !== null);
  const routes = turn.listCommands(target, "route").filter((one) => one.phase >= phase && hasSucceeded(one));
  // A health check that was under way during a route may leave a server between up and down. That is no reason to
  // repeat the route, so after one only the opposite state counts, as when a reload has revived the other servers.
  const wasRouted = (direction: "from" | "to", id: string): boolean =>
    routes.some(({ parameters }) => parameters[direction]?.split(",").includes(id) ?? true);
  const needsTurningOff = ({ id, health }: ProxyServer): boolean =>
    wasRouted("from", id) ? health === "up" : health !== "down";
  const needsTurningOn = ({ id, health }: ProxyServer): boolean =>
    wasRouted("to", id) ? health === "down" : health !== "up";
  const from = ofCluster.filter((server) => server.node !== leader && needsTurningOff(server));
  const to = ofCluster.filter((server) => server.node === leader && !server.excluded && needsTurningOn(server));
  if (from.length + to.length === 0) {
    const backends = [...Map.groupBy(servers, ({ backend }) => backend).values()];
    const missing = backends.map((backend) => explainNoServer(backend, leader)).find(Boolean);
    return missing ? fail(missing) : "settled";
  }
  const address = findRouteAddress(turn.run.cluster, target.proxy, leader);
  const paused = findOpenPause(turn, target)?.parameters.backends ?? "";
  const values = { from: joinIds(from), to: joinIds(to), backends: joinBackends([...from, ...to]), address, paused };
  if (turn.issue(target, "route", values, `Pointing ${name} at ${leader}.`)) return "pending";
  return fail(describeResult(turn.listCommands(target, "route").at(-1)));
}

/**
 * Says whether the leader's command can rely on a pause: "holds" if it can, "open" while the last pause or resume has
 * no result, and otherwise "unusable". Only the result of the command proves a pause, because a pooler shows itself as
 * paused before its transactions have ended.
 */
function evaluatePause(turn: ProxyTurn, target: ProxyTarget): "open" | "holds" | "unusable" {
  const { epoch, status } = turn.run;
  const last = turn.listCommands(target, "pause", "resume").at(-1);
  if (!last) return "unusable";
  const isOld = turn.hasWaited(`issued/${last.id}`, Math.min(UNUSED_PAUSE_MS, target.pauseLimitMs / 3));
  if (!last.ended) return "open";
  const hasPaused = last.action === "pause" && hasSucceeded(last);
  const isCurrent = last.epoch === epoch && !isOld;
  return hasPaused && isCurrent && status.is === "running" ? "holds" : "unusable";
}

/**
 * Ends the pauses that the leader's command cannot use at once. If the run depends on one of them, the pauses of all
 * other poolers are ended too. Returns whether a pause is still to be ended.
 */
function endUnusedPauses(turn: ProxyTurn): boolean {
  const { run } = turn;
  const isUnused = (target: ProxyTarget): boolean => evaluatePause(turn, target) === "unusable";
  const pausedTargets = turn.targets.filter((target) => findOpenPause(turn, target));
  // An aborted run ends next, so it awaits the result of a pause that is under way. Only then can it resume that pooler.
  if (run.status.is === "aborting" && pausedTargets.some(turn.isBusy) && !turn.hasWaited("abort", NEEDED_WITHIN_MS)) {
    turn.says.push("Waiting for a proxy's command, to let its clients through again.");
    return true;
  }
  const canRunGoOnWithout = (target: ProxyTarget): boolean => turn.isOptional(target) && run.status.is === "running";
  const mustEndAll = pausedTargets.some((target) => isUnused(target) && !canRunGoOnWithout(target));
  if (mustEndAll) return pausedTargets.map((target) => resume(turn, target)).includes(true);
  return pausedTargets.some((target) => isUnused(target) && resume(turn, target));
}

/**
 * Returns the run's last pause of this proxy, until a resume has succeeded and the proxy was seen unpaused. A pause
 * that the timer on the proxy's host has ended still counts, because that timer must still be stopped.
 */
function findOpenPause(turn: ProxyTurn, target: ProxyTarget): ProxyCommand | undefined {
  const commands = turn.listCommands(target, "pause", "resume");
  const paused = commands.findLast(({ action }) => action === "pause");
  const last = commands.at(-1);
  const wasResumed = last !== undefined && last.action !== "pause" && hasSucceeded(last);
  if (!paused || !wasResumed) return paused;
  if (turn.waits.has(`seen/${last.id}`)) return undefined;
  const state = turn.observe(target);
  const backends = paused.parameters.backends?.split(",") ?? [];
  if (!state.known || state.servers.some((one) => one.paused && backends.includes(one.backend))) return paused;
  // The resume is remembered as seen, so that a pause that is observed later is not taken for this run's.
  turn.waits.set(`seen/${last.id}`, turn.input.now);
  return undefined;
}

/**
 * Ends the run's pause of a pooler, and returns whether that is still in progress. If the run cannot end the pause, the
 * timer on the proxy's host does.
 */
function resume(turn: ProxyTurn, target: ProxyTarget): boolean {
  const { backends } = findOpenPause(turn, target)?.parameters ?? {};
  if (backends === undefined) return false;
  const last = turn.listCommands(target, "pause", "resume").at(-1);
  const state = turn.observe(target);
  const awaitsConfirmation = last?.action === "resume" && hasSucceeded(last);
  if (!state.known && (turn.isBusy(target) || awaitsConfirmation))
    return turn.awaits(target, state, OPTIONAL_WITHIN_MS);
  return turn.issue(target, "resume", { backends }, `Resuming ${backends} in ${target.proxy.name}.`);
}
