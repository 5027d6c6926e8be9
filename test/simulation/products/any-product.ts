/** Any definition in the simulation, on the model that rehearsals make of it. */

import { unknown } from "../../../agent/probes/probe-answer.ts";
import { rehearsedDefinition } from "../../../controller/rehearsal/simulator/any-product/rehearsed-definition.ts";
import { candidatesOf, takeOver } from "../../../controller/rehearsal/simulator/any-product/world/bindings.ts";
import { faults } from "../../../controller/rehearsal/simulator/any-product/world/faults.ts";
import { holds, isUp } from "../../../controller/rehearsal/simulator/any-product/world/shows.ts";
import { beginWorld, summarize, type World } from "../../../controller/rehearsal/simulator/any-product/world/state.ts";
import { ELECTS_MS, replicateWrite, step } from "../../../controller/rehearsal/simulator/any-product/world/step.ts";
import { readDefinition } from "../../../shared/definition/load-definition.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import type { Yield } from "../../../shared/state/observation.ts";
import { type Dice, dice } from "../kernel/dice.ts";
import { buildScene, drawSpeed, type ProductModel, type ProductScene, writeCluster } from "./model.ts";
import { HOST_FAULTS, ModelHosts } from "./model-hosts.ts";

const SPEED = 3;
const VERBS = ["restart", "stop", "start", "roll"];

export class AnyHosts extends ModelHosts<World> {
  readonly faults = [...HOST_FAULTS, "command-fails", "never-reaches", "silent", "takes-over"];
  /** Nodes that were up when they last lost power. */
  readonly #fallen = new Set<string>();
  leadMovedMs = Number.NEGATIVE_INFINITY;

  /** The model judges each command by the order of the procedure that is under way. */
  beginRun(procedure: string, leftOut: readonly string[] = []): void {
    Object.assign(this.world.setup, { procedure, leftOut });
    for (const host of Object.values(this.world.hosts)) host.commands = 0;
  }

  switchedOff(): string[] {
    const { hosts, setup } = this.world;
    const off = Object.values(setup.definition.actions).flatMap(({ goal, owes }) => (owes ? [goal] : []));
    return Object.keys(hosts).filter((node) => hosts[node]?.reached.some((goal) => off.includes(goal)));
  }

  isRunning = (node: string): boolean => isUp(this.world, node);
  leads = (node: string): boolean => Object.values(this.world.bound).includes(node);
  takeWrite = (): void => replicateWrite(this.world);
  shows = (node: string, condition: string): boolean => holds(this.world, node, condition);
  summary = (): string => JSON.stringify(summarize(this.world));

  /** The nodes that could take the lead now. */
  listSuccessors(): string[] {
    const all = Object.keys(this.world.bound).flatMap((binding) => candidatesOf(this.world, binding));
    return all.filter((node) => this.isRunning(node) && !this.leads(node));
  }

  /** At once, as after a switchover by hand. */
  moveLead(node: string): void {
    for (const moved of [node, ...Object.values(this.world.bound)]) this.disturb(moved);
    takeOver(this.world, node);
    this.leadMovedMs = this.clock.nowMs;
  }

  /** It takes writes beside the leader until its server ends. */
  splitOff(node: string): void {
    this.disturb(node);
    Object.assign(this.world.hosts[node] ?? {}, { wasStartedRenamed: true });
  }

  override killed(node: string): void {
    this.#fallen[this.isRunning(node) ? "add" : "delete"](node);
    if (this.isRunning(node) && this.leads(node)) this.#noteElection(Object.values(this.world.bound));
    super.killed(node);
  }

  /** The winner of the election after a crash gains the lead without a command. */
  #noteElection(before: readonly unknown[]): void {
    this.clock.after(Math.ceil(ELECTS_MS / this.speed), () => {
      for (const leader of Object.values(this.world.bound))
        if (leader && !before.includes(leader)) this.disturb(leader);
    });
  }

  protected override listInvolved(harm: string): readonly string[] {
    if (harm === "no-majority") return this.site.cluster.nodes.map(({ name }) => name);
    // It would have joined one of these.
    return harm === "stale-first" ? [...this.#fallen] : [];
  }

  protected override strike(node: string, name: string, on: boolean): void {
    const leaders = Object.values(this.world.bound);
    super.strike(node, name, on);
    if (name !== "takes-over" || !on) return;
    // Once, and not again in a later run.
    super.strike(node, name, false);
    for (const moved of [node, ...leaders]) if (moved) this.disturb(moved);
  }

  protected observe = (): Yield => unknown("this model has only commands");
}

/** Without a cluster file, clusters are drawn from the definition's roles, with `options`. */
export function modelDefinition(written: Definition, clusterText?: string, options: object = {}): ProductModel {
  const definition = readDefinition(written.file, JSON.stringify(rehearsedDefinition(written)));
  const verbs = VERBS.filter((verb) => verb in definition.procedures);
  const build = (draw: Dice, verb: string, size: number, speed: number, inStorm = false): ProductScene => {
    const text = clusterText ?? writeCluster("db", definition.product, declareNodes(definition, size), options);
    return buildGenericScene(definition, text, draw, verb, speed, inStorm);
  };
  return {
    name: definition.product,
    definition,
    draw: (draw) => build(draw, draw.pick(verbs), draw.pick([3, 3, 4, 5]), drawSpeed(draw, SPEED), true),
    measured: build(dice(1), verbs[0] ?? "", 3, SPEED),
  };
}

export function buildGenericScene(
  definition: Definition,
  text: string,
  draw: Dice,
  verb: string,
  speed: number,
  inStorm = false,
): ProductScene {
  const scene = buildScene(definition, { text, verb, isRealTime: speed === 1 }, (site) => {
    const world = beginWorld({ ...setup, boundNodes });
    return Object.assign(new AnyHosts(site, { world, speed, faults, step }), { inStorm });
  });
  const nodes = Object.fromEntries(
    scene.declared.nodes.map(({ name, roles, member }) => [name, { roles, member: member ?? name }]),
  );
  const start = verb === "start" ? "stopped" : "up";
  const setup = { cluster: scene.cluster, seed: draw.below(1e9), start, nodes, definition, leftOut: [] } as const;
  const boundNodes: Record<string, string> = {};
  const place = draw.below(100);
  for (const binding of Object.keys(definition.bindings)) {
    const candidates = candidatesOf({ setup }, binding);
    if (candidates.length > 0) boundNodes[binding] = candidates[place % candidates.length] ?? "";
  }
  return { ...scene, leader: verb === "start" ? (Object.values(boundNodes)[0] ?? null) : null };
}

/** `size` nodes of each required role, and one of each other role, within the role's limits. */
function declareNodes({ roles }: Definition, size: number): Record<string, string[]> {
  const nodes = Object.entries(roles).flatMap(([role, { min = 0, max = size }], at) => {
    const length = Math.max(min, Math.min(max, min > 0 || at === 0 ? size : 1));
    return Array.from({ length }, (_, i) => [`${role}${i + 1}`, [role]]);
  });
  return Object.fromEntries(nodes);
}
