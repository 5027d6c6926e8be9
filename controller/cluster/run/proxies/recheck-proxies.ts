/** Right before the leader is interrupted, checks that what the plan has proved about the proxies is still true. Pure. */
import { candidates } from "../../observations/bindings.ts";
import { goalOf } from "../../plan/node-states.ts";
import { evaluateRoutes, listSuccessors, type Switchover } from "../../plan/proxies/evaluate-proxy.ts";
import { isPooled, NO_BLOCKERS } from "../../plan/proxies/proxy-state.ts";
import type { ProxyTarget } from "../../plan/proxies/proxy-target.ts";
import { findLeaderNode } from "./follow-leader.ts";
import { NEEDED_WITHIN_MS, OPTIONAL_WITHIN_MS, type ProxyTurn } from "./proxy-turn.ts";

/** Checks each proxy again, and returns whether the command on the leader must still wait. `parameters` are those of that command. */
export function recheckProxies(turn: ProxyTurn, phase: number, parameters?: Readonly<Record<string, string>>): boolean {
  const { cluster, phases } = turn.run;
  const leader = findLeaderNode(turn.run) ?? "";
  const moves = phases[phase]?.plan.part === "roll";
  const successors = moves ? listSuccessors(cluster, listAble(turn), leader, parameters) : [];
  return turn.targets
    .filter((target) => target.proxy.leaderBackends.length > 0 && !turn.isOptional(target))
    .filter((target) => moves || target.definition.actions.pause)
    .map((target) => recheck(turn, target, { cluster, leader, successors }))
    .includes(true);
}

/** Lists the candidates for the lead that have been up, and that the run has not stopped since. */
function listAble({ run, input: { definition } }: ProxyTurn): string[] {
  const binding = definition.bindings[Object.keys(run.bound)[0] ?? ""];
  const isUp = (node: string): boolean =>
    (run.achieved.has(node) || run.plan.nodes.some((one) => one.node === node && one.isNow === "up")) &&
    run.achieved.get(node)?.condition !== goalOf(definition, "stop");
  return (binding ? candidates(run.cluster, binding) : []).map(({ name }) => name).filter(isUp);
}

function recheck(turn: ProxyTurn, target: ProxyTarget, switchover: Switchover): boolean {
  const { proxy } = target;
  const state = turn.observe(target, turn.run.watermark);
  if (!state.known) return turn.holdsUp(target, state);
  const { servers } = state;
  const { pauses = [] } = turn.findPlanned(target) ?? {};
  const unpausable = servers.find(({ backend, cannotPause }) => cannotPause && pauses.includes(backend));
  if (unpausable) {
    const reason = `${proxy.name} can no longer pause ${unpausable.backend}: ${unpausable.cannotPause}`;
    return turn.giveUp(target, reason, "it can be paused, as it could when the run was planned");
  }
  if (switchover.successors.length === 0) return false;
  const isRouted = servers.some((one) => one.forLeader && one.node !== null);
  const blockers = isRouted ? turn.observeBlockers(target) : NO_BLOCKERS;
  const limitMs = servers.some(isPooled) ? NEEDED_WITHIN_MS : OPTIONAL_WITHIN_MS;
  if (
    !blockers.known &&
    blockers.wasAsked &&
    !turn.hasWaited(`obstacles/${proxy.name}/${turn.run.watermark}`, limitMs)
  ) {
    turn.says.push(`Checking that ${proxy.name} can be pointed at the next leader: ${blockers.reason}.`);
    return true;
  }
  const fatal = evaluateRoutes({ proxy, servers, obstacles: blockers }, switchover).find(
    ({ passesWhen }) => passesWhen,
  );
  return fatal?.passesWhen !== undefined && turn.giveUp(target, fatal.message, fatal.passesWhen);
}
