/**
 * The pure model of a simulated product with a virtual clock: no processes, ports or waiting. It jumps from one event to the next.
 */
import type { AnyConfig } from "../../../../controller/rehearsal/simulator/config.ts";
import type { Effect, WorldEvent } from "../../../../controller/rehearsal/simulator/model.ts";
import type { AnyEffect, Simulator } from "../../../../controller/rehearsal/simulator/simulator.ts";
import { parseFault } from "../../../../controller/rehearsal/simulator/world/faults.ts";
import { type AnyWorld, nextDueMs } from "../../../../controller/rehearsal/simulator/world/state.ts";

/** A call's output and exit code; `exit` is undefined while it runs. */
export interface Told {
  out: string;
  err: string;
  exit: number | null | undefined;
}

/** Effects have one character per byte. */
export const textOf = ({ text }: { readonly text: string }) => Buffer.from(text, "latin1").toString();

/** Longer than any command takes: a slow quiesce ends after half an hour. */
const LONGEST_MS = 3_600_000;

export class VirtualModel<
  W extends AnyWorld & { readonly setup: { readonly nodes: object } },
  X extends AnyEffect = never,
> {
  world: W;
  readonly effects: (Effect | X)[] = [];
  readonly #model: Pick<Simulator<W, AnyConfig, X>, "faults" | "step">;
  readonly #told = new Map<string, Told>();

  constructor(model: Pick<Simulator<W, AnyConfig, X>, "faults" | "step">, world: W) {
    this.#model = model;
    this.world = world;
  }

  get harms(): string[] {
    return this.#common().flatMap((effect) => (effect.type === "harm" ? [effect.harm] : []));
  }

  /** The logged commands that changed something. */
  get commands(): string[] {
    return this.#common().flatMap((effect) =>
      effect.type === "began" && effect.call.changes ? [`${effect.call.command} @${effect.call.node}`] : [],
    );
  }

  /** Starts a command; its output grows as time passes. */
  begin(node: string, command: string, ...argv: string[]): Told {
    const id = `call-${this.#told.size + 1}`;
    const told: Told = { out: "", err: "", exit: undefined };
    this.#told.set(id, told);
    this.step({ type: "called", request: { id, node, command, argv, pid: 1, uid: 0 } });
    return told;
  }

  /** Runs a command to its end; throws if it takes longer than a simulated hour. */
  run(node: string, command: string, ...argv: string[]): Told {
    const told = this.begin(node, command, ...argv);
    this.until(() => told.exit !== undefined, `${command} ${argv.join(" ")} on ${node} ends`);
    return told;
  }

  fault(text: string, on = true): void {
    const fault = parseFault(this.#model.faults, text, Object.keys(this.world.setup.nodes));
    if (!fault) throw new Error(`no such fault: ${text}`);
    this.step({ type: "fault", fault, on });
  }

  pass(ms: number): void {
    const endMs = this.world.nowMs + ms;
    for (let due = nextDueMs(this.world); due !== null && due <= endMs; due = nextDueMs(this.world))
      this.step({ type: "passed" }, due);
    this.step({ type: "passed" }, endMs);
  }

  until(condition: () => boolean, what: string): void {
    const endMs = this.world.nowMs + LONGEST_MS;
    while (!condition()) {
      const due = nextDueMs(this.world);
      if (due === null || due > endMs) throw new Error(`never came: ${what}`);
      this.step({ type: "passed" }, due);
    }
  }

  step(event: WorldEvent, nowMs = this.world.nowMs): void {
    const { world, effects } = this.#model.step(this.world, event, nowMs);
    this.world = world;
    this.effects.push(...effects);
    for (const effect of effects as readonly Effect[]) this.#hear(effect);
  }

  #hear(effect: Effect): void {
    const told = "call" in effect && this.#told.get(typeof effect.call === "string" ? effect.call : effect.call.id);
    if (!told) return;
    if (effect.type === "said") told[effect.stream] += textOf(effect);
    if (effect.type === "ended") told.exit = effect.exit;
  }

  /** The product's own effects have other types. */
  #common = (): readonly Effect[] => this.effects as readonly Effect[];
}
