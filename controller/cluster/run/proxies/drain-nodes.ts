/** Takes a node out of the balancers before its stop, keeps it out while it is down, and puts it back once it is up. Pure. */
import { hasEnded } from "../../observations/observation-reader.ts";
import type { Debt } from "../../plan/debt.ts";
import { goalOf } from "../../plan/node-states.ts";
import { issuesCommands } from "../../plan/phase-kinds.ts";
import { joinIds, type ProxyServer } from "../../plan/proxies/proxy-state.ts";
import type { ProxyTarget } from "../../plan/proxies/proxy-target.ts";
import { currentObservations } from "../base/current-observations.ts";
import type { UnstampedEvent } from "../base/decision.ts";
import { currentPhase, isOver } from "../model/run.ts";
import { listed } from "../model/truncate-evidence.ts";
import { evaluateNode } from "../nodes/evaluate-node.ts";
import { describeResult, OPTIONAL_WITHIN_MS, type ProxyTurn } from "./proxy-turn.ts";

/** If nothing was drained, a wait for the balancers that is shorter than this is no reason to check the cluster again. */
const SHORT_WAIT_MS = 2_000;

/** Drains these nodes in every balancer. Returns whether their stop must still wait. */
export function drainNodes(turn: ProxyTurn, phase: number, nodes: readonly string[]): boolean {
  const balancers = turn.targets.filter(({ proxy }) => proxy.backends.length > 0);
  const isLong = turn.hasWaited(`drains/${phase}/${nodes}`, SHORT_WAIT_MS);
  if (balancers.map((target) => drainIn(turn, target, phase, nodes)).includes(true)) return true;
  const isOwed = turn.run.debts.some(({ proxy, node }) => proxy && nodes.includes(node));
  if (balancers.length === 0 || !(isOwed || isLong) || nodes.every((node) => turn.work.drained.includes(node)))
    return false;
  // The wait may have been long: everything before the stop is checked once more, the drain too.
  turn.append({ type: "proxies-drained", phase, nodes });
  return true;
}

function drainIn(turn: ProxyTurn, target: ProxyTarget, phase: number, nodes: readonly string[]): boolean {
  const { name } = target.proxy;
  const state = turn.observe(target, turn.run.watermark);
  if (!state.known) return turn.holdsUp(target, state);
  const balanced = state.servers.filter(({ forLeader, backend }) => !forLeader && !turn.isSkipped(target, backend));
  const isGoing = ({ node }: ProxyServer): boolean => node !== null && nodes.includes(node);
  const listOthers = ({ backend }: ProxyServer): ProxyServer[] =>
    balanced.filter((other) => other.backend === backend && !isGoing(other) && !other.drained && !other.excluded);
  // A drain has several steps, and the server's state shows only the first, so an interrupted drain is repeated.
  const lastDrain = turn.listCommands(target, "drain").at(-1);
  const cutOff = lastDrain?.ended?.outcome === "interrupted" ? lastDrain.parameters.servers?.split(",") : [];
  const serving = balanced.filter(
    (server) =>
      isGoing(server) &&
      (!server.drained || server.partlyDrained || cutOff?.includes(server.id)) &&
      server.health !== "down",
  );
  // Draining the last server of a backend would only begin the outage sooner.
  const { last = [], out = [] } = Object.groupBy(serving, (server) =>
    listOthers(server).some(({ health }) => health === "up") ? "out" : "last",
  );
  const wasPutBack = ({ id }: ProxyServer): boolean =>
    turn.listCommands(target, "undrain").some(({ parameters }) => parameters.servers?.split(",").includes(id));
  const [rising] = last.flatMap(listOthers).filter((other) => other.health === "changing" || wasPutBack(other));
  const isRoll = turn.run.phases[phase]?.plan.part === "roll";
  if (isRoll && rising && !turn.hasWaited(`rising/${phase}/${name}`, target.drainWithinMs)) {
    turn.says.push(`Waiting for ${name} to see ${rising.id} up: no other server would be left in its backend.`);
    return true;
  }
  if (out.length > 0) return drainServers(turn, target, out);
  if (nodes.every((node) => turn.work.drained.includes(node))) return false;
  const drained = balanced.filter((server) => isGoing(server) && server.drained);
  const open = drained.reduce((sum, { connections = 0 }) => sum + connections, 0);
  const drains = turn.listCommands(target, "drain").filter(({ parameters }) => {
    return drained.some(({ id }) => parameters.servers?.split(",").includes(id));
  });
  // A proxy that has forgotten a drain was reloaded, and does not show the connections of its old process.
  const isUnknown = drains.filter((one) => one.phase === phase && one.ended?.outcome === "exited").length > 1;
  if (drained.length === 0 || (open === 0 && !isUnknown)) return false;
  if (turn.countMs(`drain/${phase}/${name}/${nodes}/${drains.length}`) >= target.drainWithinMs) return false;
  const count = isUnknown ? "any connections from before its reload" : `${open} connection${open === 1 ? "" : "s"}`;
  turn.says.push(`Waiting for ${count} to ${listed(nodes)} to end in ${name}.`);
  return true;
}

function drainServers(turn: ProxyTurn, target: ProxyTarget, servers: readonly ProxyServer[]): boolean {
  const says = `Draining ${listed(servers.map(({ id }) => id))} in ${target.proxy.name}.`;
  if (turn.issue(target, "drain", { servers: joinIds(servers) }, says, listNewDebts(turn, target, servers)))
    return true;
  return turn.giveUp(target, describeResult(turn.listCommands(target, "drain").at(-1)), "the proxy accepts the drain");
}

function listNewDebts(turn: ProxyTurn, target: ProxyTarget, servers: readonly ProxyServer[]): UnstampedEvent[] {
  const { name } = target.proxy;
  const owed = new Set(turn.listDebts(target).map(({ proxy }) => proxy?.server));
  return servers.flatMap(({ id, node }): UnstampedEvent[] => {
    if (node === null || owed.has(id)) return [];
    const debt = { node, what: `its place in ${name} (${id})`, was: "", paidBy: "proxy" };
    return [{ type: "debt-owed", ...debt, proxy: { name, server: id } }];
  });
}

/**
 * Puts each server that a run has drained back once its node is up, and keeps it out until then. Returns whether a server is still to be
 * put back.
 */
export function restoreNodes(turn: ProxyTurn): boolean {
  const standings = new Map<string, Standing>();
  const findOnce = (node: string): Standing =>
    standings.get(node) ?? standings.set(node, findStanding(turn, node)).get(node) ?? "unknown";
  return turn.targets.map((target) => restoreIn(turn, target, findOnce)).includes(true);
}

function restoreIn(turn: ProxyTurn, target: ProxyTarget, standingOf: (node: string) => Standing): boolean {
  const { run } = turn;
  const debts = turn.listDebts(target);
  const mayHaveLost = turn.work.wasTakenOver && target.proxy.backends.length > 0;
  const planned = mayHaveLost ? turn.findPlanned(target)?.drained : undefined;
  if (debts.length === 0 && !planned) return false;
  const isDue = ({ node }: Debt): boolean => ["up", "unknown"].includes(standingOf(node));
  const state = turn.observe(target);
  if (!state.known)
    return (planned !== undefined || debts.some(isDue)) && turn.awaits(target, state, OPTIONAL_WITHIN_MS);
  const lost = listNewDebts(turn, target, listUnrecorded(turn, state.servers, planned));
  turn.append(...lost);
  const back: ProxyServer[] = [];
  const forgotten: ProxyServer[] = [];
  for (const debt of debts) {
    const server = state.servers.find(({ id }) => id === debt.proxy?.server);
    const standing = standingOf(debt.node);
    if (server?.drained) {
      if (standing === "up") back.push(server);
    } else if (server && standing === "going" && debt.run === run.id) {
      if (server.health !== "down") forgotten.push(server);
    } else turn.append({ type: "debt-paid", node: debt.node, what: debt.what });
  }
  if (forgotten.length > 0) drainAgain(turn, target, forgotten);
  const says = `Putting ${listed(back.map(({ id }) => id))} back in ${target.proxy.name}.`;
  if (back.length > 0 && turn.issue(target, "undrain", { servers: joinIds(back) }, says)) return true;
  return debts.some(({ node }) => standingOf(node) === "unknown");
}

/**
 * Drains servers again whose drain a proxy has forgotten. Before a node's stop that is left to `drainNodes`, which keeps the last server of
 * a backend in.
 */
function drainAgain(turn: ProxyTurn, target: ProxyTarget, servers: readonly ProxyServer[]): void {
  const current = currentPhase(turn.run)?.phase;
  const isAhead = ({ node }: ProxyServer): boolean =>
    current?.plan.proxies?.drains === true && current.steps.get(node ?? "")?.is === "ahead";
  const down = servers.filter((server) => !isAhead(server));
  const says = `${target.proxy.name} has forgotten a drain: draining ${listed(down.map(({ id }) => id))} again.`;
  if (down.length > 0) turn.issue(target, "drain", { servers: joinIds(down) }, says);
}

/**
 * Lists the servers that were drained since the plan, and whose nodes this run stops. The journal may have lost its last events, and with
 * them the debts for these servers.
 */
function listUnrecorded(
  { run }: ProxyTurn,
  servers: readonly ProxyServer[],
  planned: readonly string[] | undefined,
): ProxyServer[] {
  const isStopped = (node: string): boolean =>
    run.phases.some(({ plan }) => plan.proxies?.drains && plan.nodes.includes(node));
  return servers.filter(
    ({ id, node, drained, forLeader }) =>
      drained && !forLeader && node && planned?.includes(id) === false && isStopped(node),
  );
}

/**
 * The state of a node whose server is drained. `going` means that this run is stopping or starting the node, or has stopped it. `unknown`
 * means that its probes have not answered yet.
 */
type Standing = "up" | "going" | "down" | "unknown";

function findStanding(turn: ProxyTurn, node: string): Standing {
  const { run, input } = turn;
  if (!run.cluster.nodes.some(({ name }) => name === node)) return "down";
  const current = currentPhase(run)?.phase;
  const step = current && issuesCommands(current.plan) ? current.steps.get(node) : undefined;
  const isAtWork = run.status.is === "aborting" ? step?.is === "open" : step !== undefined && !isOver(step);
  if (isAtWork || run.achieved.get(node)?.condition === goalOf(input.definition, "stop")) return "going";
  const { verdict, probeRequest } = evaluateNode(run, input, node, goalOf(input.definition, "start"));
  turn.effects.push(probeRequest);
  if (verdict.holds === "yes") return "up";
  const read = currentObservations(run, input);
  const isAnswered = probeRequest.do !== "probe" || probeRequest.probes.every((probe) => hasEnded(read(node, probe)));
  return verdict.holds === "unknown" && !isAnswered ? "unknown" : "down";
}
