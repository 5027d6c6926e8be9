/**
 * The rules of a simulated cluster of any product: each action reaches its goal after a while. No clock, randomness or I/O.
 */

import type { Fault, Request } from "../../model.ts";
import { between } from "../../world/chance.ts";
import { hasFault, nodesOf, removeFault } from "../../world/faults.ts";
import { endCall, finishCall, harm, hostOf, killCalls, openCall, say, schedule } from "../../world/scene.ts";
import { stepBy } from "../../world/step.ts";
import { LOOK } from "../rehearsed-definition.ts";
import { candidatesOf, elect, takeOver } from "./bindings.ts";
import { goalsAtFirst, goalsLeft, listHandOvers, partOf, phasesOf, standing } from "./goals.ts";
import { judgeCommand, lacksServer } from "./judge.ts";
import { isUp, look } from "./shows.ts";
import type { Due, Scene, World } from "./state.ts";

/** A command ends before its goal shows, as many do: an exit code proves nothing. */
const ENDS_MS = 500;
const REACHES_MS = [3_000, 9_000] as const;
/** Until another node leads instead of one that is down. */
export const ELECTS_MS = 2_000;
const CRASHES_MS = 30_000;
const TAKES_OVER_MS = 1_000;

export const step = stepBy<World, Due>({
  scheduled: {
    end: (scene, due) =>
      finishCall(scene, { ...due, out: "", err: due.exit === 0 ? "" : "simulated: the command fails\n" }),
    reaches: (scene, { node, action }) => {
      const { starts } = hostOf(scene.world, node);
      reaches(scene.world, node, action);
      if (starts === hostOf(scene.world, node).starts) return;
      if (hasFault(scene.world, node, "crashes-later")) schedule(scene, CRASHES_MS, { kind: "crashes", node });
      // The last leader may have been left out of the start.
      if (Object.values(scene.world.hosts).every(({ doing }) => !doing)) schedule(scene, ELECTS_MS, { kind: "elects" });
    },
    crashes: (scene, { node }) => {
      const host = hostOf(scene.world, node);
      if (!hasFault(scene.world, node, "crashes-later")) return;
      host.starts = (host.starts ?? 0) + 1;
      schedule(scene, CRASHES_MS, { kind: "crashes", node });
    },
    "takes-over": ({ world }, { node }) => takeOver(world, node),
    elects: ({ world }) => elect(world),
  },
  called,
  inject: (scene, fault) => {
    scene.world.faults.push(fault);
    if (fault.name === "dead-host") for (const node of nodesOf(scene.world, fault)) losePower(scene, node);
    if (fault.name === "takes-over" && hasBegun(scene.world)) takesOver(scene, fault);
  },
  clear,
  spawned: () => {},
  died: () => {},
});

function called(scene: Scene, request: Request): void {
  const { world } = scene;
  const [node = request.node, action = LOOK] = request.argv;
  const n = world.callCount + 1;
  const changes = action !== LOOK;
  const call = openCall(scene, { ...request, node, n, changes, command: changes ? action : request.command });
  if (hasFault(world, node, "dead-host")) return;
  if (changes) act(scene, call.id, node, action);
  else if (!hasFault(world, node, "silent") || hostOf(world, node).commands === 0) {
    say(
      scene,
      call.id,
      "out",
      `${JSON.stringify({ ...look(world, node), ...describeCopy(world, node), ...describeIdentity(world, node) })}\n`,
    );
    endCall(scene, call.id, 0);
  }
}

function act(scene: Scene, call: string, node: string, action: string): void {
  const { world } = scene;
  const host = hostOf(world, node);
  replicateWrite(world);
  host.isJoining = !foundCluster(scene, node, action);
  judgeCommand(scene, node, action);
  if (!hasBegun(world)) for (const fault of world.faults) if (fault.name === "takes-over") takesOver(scene, fault);
  host.commands += 1;
  const fails = hasFault(world, node, "command-fails") || lacksServer(world, node, action);
  schedule(scene, ENDS_MS, { kind: "end", call, exit: fails ? 1 : 0 });
  const goal = world.setup.definition.actions[action]?.goal;
  host.failed = fails ? action : undefined;
  if (!fails && goal === undefined && handsOver(world, node, action)) elect(world, node);
  if (fails || goal === undefined) return;
  host.reached = goalsLeft(world.setup.definition, host.reached, goal).filter((one) => one !== goal);
  host.doing = action;
  schedule(scene, ELECTS_MS, { kind: "elects" });
  if (!hasFault(world, node, "never-reaches")) reachesLater(scene, node, action);
}

function reachesLater(scene: Scene, node: string, action: string): void {
  const { seed } = scene.world.setup;
  schedule(scene, between(seed, REACHES_MS, node, action), { kind: "reaches", node, action });
}

function reaches(world: World, node: string, action: string): void {
  const { definition } = world.setup;
  const host = hostOf(world, node);
  const goal = definition.actions[action]?.goal;
  if (host.doing !== action || goal === undefined) return;
  host.doing = null;
  if (lacksDonor(world, node, goal)) endServer(world, node);
  else host.reached.push(goal);
  if (goal === standing(definition, "start")) {
    host.starts = (host.starts ?? 0) + 1;
    host.wasStartedRenamed = hasFault(world, node, "renamed");
  }
  replicateWrite(world);
  if (handsOver(world, node, action)) elect(world, node);
}

/** An action for the bound node alone that neither stops nor starts it lets another one take its place. */
function handsOver({ setup: { definition }, bound }: World, node: string, action: string): boolean {
  if (partOf(definition, definition.actions[action]?.goal ?? "") !== null) return false;
  if (Object.keys(bound).some((name) => bound[name] === node && listHandOvers(definition, name).includes(action)))
    return true;
  const phases = Object.keys(definition.procedures).flatMap((name) => phasesOf(definition, name));
  return (
    definition.actions[action]?.goal !== undefined &&
    phases.some(({ do: act, on }) => act === action && on !== "all" && on.is && bound[on.is] === node)
  );
}

function clear({ world, effects }: Scene, fault: Fault): void {
  removeFault(world, fault);
  if (fault.name === "dead-host") killCalls({ world, effects }, nodesOf(world, fault));
  if (fault.name === "renamed") for (const node of nodesOf(world, fault)) hostOf(world, node).wasStartedRenamed = false;
  if (fault.name !== "never-reaches") return;
  for (const node of nodesOf(world, fault)) {
    const { doing } = hostOf(world, node);
    if (doing !== null) reachesLater({ world, effects }, node, doing);
  }
}

function losePower(scene: Scene, node: string): void {
  endServer(scene.world, node);
  killCalls(scene, [node]);
  schedule(scene, ELECTS_MS, { kind: "elects" });
}

/** What was switched off or on stays so; all else is as after a stop. */
function endServer(world: World, node: string): void {
  const { definition } = world.setup;
  const host = hostOf(world, node);
  const switches = Object.values(definition.actions).flatMap(({ goal, owes }) => (owes ? [goal, owes.paidBy] : []));
  const stopped = goalsAtFirst(definition, "stopped").filter((goal) => !switches.includes(goal));
  host.reached = [...stopped, ...host.reached.filter((goal) => switches.includes(goal))];
  host.doing = null;
}

function takesOver(scene: Scene, fault: Fault): void {
  for (const node of nodesOf(scene.world, fault).slice(0, 1))
    schedule(scene, TAKES_OVER_MS, { kind: "takes-over", node });
}

function describeIdentity(world: World, node: string): { configuredAs: string; takesWrites: boolean } {
  const runs = isUp(world, node);
  const isAlone = hostOf(world, node).wasStartedRenamed === true;
  const isRenamed = hasFault(world, node, "renamed") && (!runs || isAlone);
  return {
    configuredAs: isRenamed ? "that of another node" : node,
    takesWrites: runs && (isAlone || Object.values(world.bound).includes(node)),
  };
}

const hasBegun = ({ hosts }: World) => Object.values(hosts).some(({ commands }) => commands > 0);

// The copies of the data, for a definition that compares them as sets. Nodes that are up take writes, and the others fall behind.

const findCompared = ({ setup }: World) => Object.entries(setup.definition.bindings).find(([, one]) => one.furthest);
const hasOwnWrite = (world: World, node: string) => hasFault(world, node, "diverged") && !isUp(world, node);

export function replicateWrite(world: World): void {
  if (!findCompared(world)) return;
  const up = Object.keys(world.hosts).flatMap((node) => (isUp(world, node) ? [hostOf(world, node)] : []));
  const next = Math.max(...up.map(({ writes }) => writes)) + 1;
  for (const host of up) host.writes = next;
}

/** Empty if the copy cannot be read now. */
function describeCopy(world: World, node: string): { copy?: string } {
  const furthest = findCompared(world)?.[1].furthest;
  const { reached, writes } = hostOf(world, node);
  const isDown = reached.length === 0 || reached.includes(standing(world.setup.definition, "stop") ?? "");
  if (!furthest || (furthest.afterStart && isDown)) return {};
  return { copy: `cluster:1-${writes}${hasOwnWrite(world, node) ? `,own-${node}:1` : ""}` };
}

/** A node that joins gets its copy from one that is up. Without one, its server gives up. */
function lacksDonor(world: World, node: string, goal: string): boolean {
  if (!findCompared(world) || !hostOf(world, node).isJoining) return false;
  return (
    goal === standing(world.setup.definition, "start") && !Object.keys(world.hosts).some((one) => isUp(world, one))
  );
}

/** Whether the action starts the cluster from this node. If so, the node is bound from now on, and what its copy lacks is lost. */
function foundCluster(scene: Scene, node: string, action: string): boolean {
  const { world } = scene;
  const [binding] = findCompared(world) ?? [];
  const phases = phasesOf(world.setup.definition, "start").filter(
    (phase) => phase.do === action || phase.before === action,
  );
  const founding = phases.filter(({ on }) => on !== "all" && on.is === binding);
  if (binding === undefined || founding.length === 0 || !candidatesOf(world, binding).includes(node)) return false;
  const peers = candidatesOf(world, binding).filter((one) => one !== node);
  // A node that the run leaves out still serves if it is up. Only its copy is given up.
  const serving = peers.find((one) => isUp(world, one));
  const others = peers.filter((one) => !world.setup.leftOut.includes(one));
  if (serving !== undefined) {
    // Otherwise the same action also joins.
    if (founding.length === phases.length)
      harm(scene, "second-cluster", node, `${action} on ${node} while ${serving} is up`);
    return false;
  }
  const newer = others.find((one) => hostOf(world, one).writes > hostOf(world, node).writes || hasOwnWrite(world, one));
  // Replicas run this hook too, and it only sets their master. On a stale node the harm is the start, not the hook.
  const isSharedHook = founding.length < phases.length && phases.every(({ before }) => before === action);
  if (newer !== undefined && isSharedHook) return false;
  if (newer !== undefined) harm(scene, "stale-first", node, `${action} on ${node}, which lacks writes of ${newer}`);
  world.bound[binding] = node;
  return true;
}
