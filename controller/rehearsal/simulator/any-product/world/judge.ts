/**
 * Judges each command by the definition's order, without any of the code by which Muster follows it.
 */
import { isCheckAction } from "../../../../../shared/definition/procedures.ts";
import type { PhaseDefinition } from "../../../../../shared/definition/schema.ts";
import { harm, hostOf } from "../../world/scene.ts";
import { candidatesOf, isSelected } from "./bindings.ts";
import { listHandOvers, partOf, phasesOf, standing } from "./goals.ts";
import { holds, isUp } from "./shows.ts";
import type { Scene, World } from "./state.ts";

/** Right before it changes anything. */
export function judgeCommand(scene: Scene, node: string, action: string): void {
  const { world } = scene;
  judgeLeader(scene, node, action);
  const place = placeOf(world, node, action);
  const isAlone = Object.entries(world.hosts).every(([other, { commands }]) => other === node || commands === 0);
  if (!place || (world.setup.hasCanary && isAlone)) return;
  if (place.oneNodeAtATime) judgeRoll(scene, node, action);
  else judgeOrder(scene, node, action, place);
  judgeMajority(scene, node, action, place.phase);
}

/** A later step of a start, such as a join, cannot work on a node whose server is stopped again. */
export function lacksServer(world: World, node: string, action: string): boolean {
  const { definition } = world.setup;
  const isUndone = ({ on, do: earlier, when, unless, owing }: PhaseDefinition): boolean => {
    const goal = definition.actions[earlier]?.goal;
    if (on !== "all" || !goal || (when ?? unless ?? owing)) return false;
    return partOf(definition, goal) === "start" && !holds(world, node, goal);
  };
  const isStopped = holds(world, node, standing(definition, "stop") ?? "");
  return isStopped && (placeOf(world, node, action)?.earlier.some(isUndone) ?? false);
}

interface Place {
  readonly phase: PhaseDefinition;
  readonly earlier: readonly PhaseDefinition[];
  readonly oneNodeAtATime: boolean;
}

/** Null if the procedure has no such command for this node: then a person asked for something else. */
function placeOf(world: World, node: string, action: string): Place | null {
  const { definition, procedure: name = "" } = world.setup;
  const procedure = definition.procedures[name];
  if (!procedure) return null;
  const parts = "parts" in procedure ? procedure.parts : [name];
  for (const phases of parts.map((part) => phasesOf(definition, part))) {
    const at = phases.findIndex(
      ({ on, before, do: act, after }) => [before, act, after].includes(action) && isSelected(world, on, node),
    );
    const phase = phases[at];
    if (phase) return { phase, earlier: phases.slice(0, at), oneNodeAtATime: "each" in procedure && !!procedure.each };
  }
  return null;
}

/** A roll or drain must not take down a leader that could hand over, unless a hand-over that may fail has just failed. */
function judgeLeader(scene: Scene, node: string, action: string): void {
  const { world } = scene;
  const { definition, procedure = "" } = world.setup;
  const stops = partOf(definition, definition.actions[action]?.goal ?? "") === "stop";
  if (!["roll", "drain"].includes(procedure) || !stops || !isUp(world, node)) return;
  if (definition.actions[hostOf(world, node).failed ?? ""]?.optional) return;
  for (const [binding, leader] of Object.entries(world.bound)) {
    const hasSuccessor = candidatesOf(world, binding).some((other) => other !== node && isUp(world, other));
    if (leader === node && hasSuccessor && listHandOvers(definition, binding).length > 0)
      harm(scene, "leader-stopped", node, `${action} began on the ${binding} ${node} without a hand-over`);
  }
}

function judgeRoll(scene: Scene, node: string, action: string): void {
  const { world } = scene;
  const { definition } = world.setup;
  const goal = definition.actions[action]?.goal;
  // Starting a node again that has gone down since its turn takes nothing away.
  const isStart = goal !== undefined && partOf(definition, goal) === "start" && !isUp(world, node);
  if (isStart && hostOf(world, node).commands > 1) return;
  const isAway = (other: string): boolean => {
    const { commands, doing } = hostOf(world, other);
    // Nor does ending a turn while such a node is down.
    const hasFallen = isStart && commands > 1 && doing === null;
    return other !== node && commands > 0 && !isUp(world, other) && !hasFallen;
  };
  const away = Object.keys(world.hosts).find(isAway);
  if (away !== undefined) harm(scene, "two-at-once", node, `${action} began on ${node} while ${away} was not back`);
}

function judgeOrder(scene: Scene, node: string, action: string, { phase, earlier }: Place): void {
  const { world } = scene;
  const { definition, leftOut } = world.setup;
  const nodes = Object.keys(world.hosts).filter((other) => other !== node && !leftOut.includes(other));
  // Where no node serves, none leads: the one that did need not stop last.
  const isLeaderless = phase.on !== "all" && phase.on.is && !Object.keys(world.hosts).some((one) => isUp(world, one));
  for (const before of earlier) {
    const goal = before.until ?? definition.actions[before.do]?.goal;
    if (isLeaderless && phasesOf(definition, "stop").includes(before) && before.on !== "all" && before.on.isNot)
      continue;
    const mayBeLeftOut = before.when ?? before.unless ?? before.owing;
    if (isCheckAction(before.do) || !goal || mayBeLeftOut || before.enough.length > 0) continue;
    const late = nodes.find((other) => isSelected(world, before.on, other) && !holds(world, other, goal));
    if (late === undefined) continue;
    harm(scene, "out-of-order", node, `${action} began on ${node} before ${late} was through "${before.phase}"`);
  }
  const busy = nodes.find((other) => hostOf(world, other).doing === action && isSelected(world, phase.on, other));
  if (phase.mode === "serial" && busy !== undefined)
    harm(scene, "two-at-once", node, `${action} began on ${node} while it went on on ${busy}`);
}

/** Where the phase requires that a majority stays. */
function judgeMajority(scene: Scene, node: string, action: string, phase: PhaseDefinition): void {
  const { world } = scene;
  const { actions, requirements } = world.setup.definition;
  const acts = actions[action];
  if (!acts || acts.goal !== standing(world.setup.definition, "stop")) return;
  for (const name of [...phase.requires, ...acts.requires]) {
    const required = requirements[name];
    if (required?.enough !== "majority" || required.self !== "down") continue;
    const all = Object.keys(world.hosts).filter((other) => isSelected(world, required.of, other));
    const left = all.filter((other) => other !== node && holds(world, other, required.show));
    if (left.length * 2 <= all.length)
      harm(scene, "no-majority", node, `${action} on ${node} leaves ${left.length} of ${all.length}`);
  }
}
