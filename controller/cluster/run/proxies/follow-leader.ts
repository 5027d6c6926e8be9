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

/** Clients wait during a pause. If the leader's command has not followed so long after it was issued, it is ended and begun again. */
const UNUSED_PAUSE_MS = 10_000;
/** Clients catch up between two tries. */
const BETWEEN_PAUSES_MS = 1_000;
/** How long a run that has nothing else to do waits for a leader. */
const LEADER_WITHIN_MS = 15_000;
/** A leader that still takes writes so long after its command has ended was not interrupted by it. */
const NOTICED_WITHIN_MS = 3_000;
/** A command that has succeeded may still take effect, and would then fail the clients that were let through. */
const TAKES_EFFECT_WITHIN_MS = 10_000;

export const findLeaderNode = (run: Run): string | undefined => Object.values(run.bound)[0]?.node;

/** Clients wait from then on, so nothing else may block the leader's command. */
export const isPausing = (turn: ProxyTurn): boolean =>
  turn.targets.some((target) => turn.listTries(target, "pause").length > 0 && findOpenPause(turn, target));

/** Whether a pause of this run may still keep clients waiting. */
export const pausesClients = (turn: ProxyTurn): boolean =>
  turn.targets.some((target) => {
    const last = turn.listCommands(target, "pause", "resume").at(-1);
    return last !== undefined && (last.action === "pause" || !hasSucceeded(last));
  });

/** Once its resume was issued, they wait only for the pooler, and no longer for the run's next command. */
export const isResumingAll = (turn: ProxyTurn): boolean =>
  turn.targets.every((target) => turn.listCommands(target, "pause", "resume").at(-1)?.action !== "pause");

/** Whether the command on the leader must still wait. */
export function pausePoolers(turn: ProxyTurn): boolean {
  const poolers = turn.targets.filter(
    ({ proxy, definition }) => proxy.leaderBackends.length && definition.actions.pause,
  );
  const due: { target: ProxyTarget; backends: string }[] = [];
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
  // All at once, or the clients of one would wait for another.
  if (waits.includes(true)) return true;
  for (const { target, backends } of due) {
    const seconds = String(Math.floor(target.pauseLimitMs / 1000));
    turn.issue(target, "pause", { backends, seconds }, `Pausing ${backends} in ${target.proxy.name}.`);
  }
  return due.length > 0;
}

/** `isIdle`: the run only waits for this. Returns whether clients are still to be led to the leader. */
export function followLeader(turn: ProxyTurn, isIdle: boolean): boolean {
  const { run } = turn;
  const old = findLeaderNode(run) ?? "";
  const interrupted = run.phases.findLastIndex(
    ({ plan, steps }) => plan.proxies?.routes && (steps.get(old)?.is ?? "ahead") !== "ahead",
  );
  // Clients also follow a lead that has moved without a command.
  const phase = Math.max(interrupted, run.leadMovedAt ?? -1);
  const step = phase === interrupted ? run.phases[phase]?.steps.get(old) : ({ is: "already", evidence: "" } as const);
  if (!step || phase <= turn.work.routed) return endUnusedPauses(turn);
  const ofLeader = turn.targets.filter(({ proxy }) => proxy.leaderBackends.length > 0);
  const resumeAll = (): boolean => ofLeader.map((target) => resume(turn, target)).includes(true);
  if (run.status.is === "paused" && run.status.rule === PROXY_RULE) {
    // The tries of the route are kept for when a person has mended it.
    resumeAll();
    return true;
  }
  // Their state is kept fresh, so that nothing is asked once clients only wait for Muster.
  for (const target of ofLeader) turn.observe(target);
  const leader = findWritingLeader(turn, old, step);
  const limitMs = run.status.is === "aborting" ? OPTIONAL_WITHIN_MS : LEADER_WITHIN_MS;
  if (leader === null && !(isIdle && turn.hasWaited(`leader/${phase}`, limitMs))) {
    if (isIdle) turn.says.push("Waiting for a leader that takes writes, to point the proxies at it.");
    return true;
  }
  const routes = ofLeader.map((target) => routeToLeader(turn, target, leader, phase));
  if (routes.includes("pending") || resumeAll()) return true;
  const failed = routes.filter((route) => typeof route === "object").find(({ target }) => !turn.isOptional(target));
  // A route that has failed stays due, so the run cannot end as done without it.
  if (failed && run.status.is !== "aborting") turn.giveUp(failed.target, failed.reason, "it leads to the leader");
  else turn.append({ type: "proxies-routed", phase, leader });
  return true;
}

/** Null while none is seen. */
function findWritingLeader(turn: ProxyTurn, old: string, step: Step): string | null {
  const { run, input } = turn;
  const { definition } = input;
  const [name = ""] = Object.keys(run.bound);
  const binding = definition.bindings[name];
  if (!binding) return null;
  const isDown = (node: string): boolean =>
    run.plan.without.includes(node) || run.achieved.get(node)?.condition === goalOf(definition, "stop");
  const isUnderWay = step.is === "ended" && step.ended.outcome === "exited" && step.ended.code === 0;
  const limitMs = isUnderWay ? TAKES_EFFECT_WITHIN_MS : NOTICED_WITHIN_MS;
  const mayBeOld = isOver(step) || (step.is === "ended" && turn.hasWaited(`ended/${step.command}`, limitMs));
  const able = candidates(run.cluster, binding).filter((one) => !isDown(one.name) && (mayBeOld || one.name !== old));
  if (able.length === 0) return null;
  for (const { name: node } of able)
    turn.effects.push({ do: "probe", node, probes: [binding.probe], watermark: run.watermark });
  const read = currentObservations(run, input);
  const unasked = { seen: false, why: "not-looked", reason: "" } as const;
  const seen = resolveBinding(run.cluster, definition, name, (node, probe) =>
    able.some((one) => one.name === node) ? read(node, probe) : unasked,
  );
  if (seen.is !== "seen" || !able.some((one) => one.name === seen.node)) return null;
  const { verdict, probeRequest } = evaluateNode(run, input, seen.node, goalOf(definition, "start"));
  turn.effects.push(probeRequest);
  return verdict.holds === "yes" ? seen.node : null;
}

type Route = "settled" | "pending" | { readonly target: ProxyTarget; readonly reason: string };

function routeToLeader(turn: ProxyTurn, target: ProxyTarget, leader: string | null, phase: number): Route {
  if (!target.definition.actions.route) return "settled";
  const { name } = target.proxy;
  // A balancer that is not told finds the leader by its own checks.
  const isNeeded = turn.findPlanned(target)?.hasFixedRoute === true && !turn.isOptional(target);
  const leaveUntold = (why: string): Route =>
    isNeeded
      ? { target, reason: `${name} may not lead to the leader, and writes through it may fail: ${why}` }
      : "settled";
  if (leader === null) return leaveUntold("no leader was seen in time");
  const state = turn.observe(target);
  if (!state.known)
    return turn.awaits(target, state, isNeeded ? NEEDED_WITHIN_MS : OPTIONAL_WITHIN_MS)
      ? "pending"
      : leaveUntold(state.reason);
  const servers = state.servers.filter(({ forLeader, backend }) => forLeader && !turn.isSkipped(target, backend));
  return routeServers(turn, target, servers, leader, phase);
}

function routeServers(
  turn: ProxyTurn,
  target: ProxyTarget,
  servers: readonly ProxyServer[],
  leader: string,
  phase: number,
): Route {
  const { name } = target.proxy;
  const fail = (why: string): Route => ({ target, reason: `${name} does not lead to ${leader}: ${why}` });
  const own = servers.filter(({ node }) => node !== null);
  const routes = turn.listCommands(target, "route").filter((one) => one.phase >= phase && hasSucceeded(one));
  // A check that was under way may still count against a route: that is no reason to repeat it. A reload revives the other servers too.
  const wasRouted = (direction: "from" | "to", id: string): boolean =>
    routes.some(({ parameters }) => parameters[direction]?.split(",").includes(id) ?? true);
  const from = own.filter(
    ({ id, node, health }) => node !== leader && (wasRouted("from", id) ? health === "up" : health !== "down"),
  );
  const to = own.filter(
    ({ id, node, health, excluded }) =>
      node === leader && !excluded && (wasRouted("to", id) ? health === "down" : health !== "up"),
  );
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

/** The answer to a pause is its proof: a pooler shows itself paused before its transactions have ended. */
function evaluatePause(turn: ProxyTurn, target: ProxyTarget): "open" | "holds" | "unusable" {
  const { epoch, status } = turn.run;
  const last = turn.listCommands(target, "pause", "resume").at(-1);
  if (!last) return "unusable";
  const isOld = turn.hasWaited(`issued/${last.id}`, Math.min(UNUSED_PAUSE_MS, target.pauseLimitMs / 3));
  if (!last.ended) return "open";
  const isEffective = last.action === "pause" && hasSucceeded(last) && last.epoch === epoch && !isOld;
  return isEffective && status.is === "running" ? "holds" : "unusable";
}

/** A pause is ended if the leader's command cannot follow at once, and with it those of all other poolers. */
function endUnusedPauses(turn: ProxyTurn): boolean {
  const { run } = turn;
  const isUnused = (target: ProxyTarget): boolean => evaluatePause(turn, target) === "unusable";
  const pausedTargets = turn.targets.filter((target) => findOpenPause(turn, target));
  if (!pausedTargets.some((target) => isUnused(target) && !(turn.isOptional(target) && run.status.is === "running")))
    return pausedTargets.some((target) => isUnused(target) && resume(turn, target));
  return pausedTargets.map((target) => resume(turn, target)).includes(true);
}

/** The run's last pause of this proxy, until a resume has succeeded. Its host's timer may have ended it, and must then be stopped. */
function findOpenPause(turn: ProxyTurn, target: ProxyTarget): ProxyCommand | undefined {
  const commands = turn.listCommands(target, "pause", "resume");
  const paused = commands.findLast(({ action }) => action === "pause");
  const last = commands.at(-1);
  if (!paused || !last || last.action === "pause" || !hasSucceeded(last)) return paused;
  if (turn.waits.has(`seen/${last.id}`)) return undefined;
  const state = turn.observe(target);
  const backends = paused.parameters.backends?.split(",") ?? [];
  if (!state.known || state.servers.some((one) => one.paused && backends.includes(one.backend))) return paused;
  // A later pause is somebody else's.
  turn.waits.set(`seen/${last.id}`, turn.input.now);
  return undefined;
}

/** Whether the pause is still to be ended. If it cannot be, the timer on the proxy's host does it. */
function resume(turn: ProxyTurn, target: ProxyTarget): boolean {
  const { backends } = findOpenPause(turn, target)?.parameters ?? {};
  if (backends === undefined) return false;
  const last = turn.listCommands(target, "pause", "resume").at(-1);
  const state = turn.observe(target);
  const isReadBack = last?.action === "resume" && hasSucceeded(last);
  if (!state.known && (turn.isBusy(target) || isReadBack)) return turn.awaits(target, state, OPTIONAL_WITHIN_MS);
  return turn.issue(target, "resume", { backends }, `Resuming ${backends} in ${target.proxy.name}.`);
}
