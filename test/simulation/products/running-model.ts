/** Runs a model of controller/rehearsal/simulator on the simulation's clock, and records its commands and its harm. */
import type { Effect, WorldEvent } from "../../../controller/rehearsal/simulator/model.ts";
import { hasFault, parseFault } from "../../../controller/rehearsal/simulator/world/faults.ts";
import { type AnyWorld, nextDueMs } from "../../../controller/rehearsal/simulator/world/state.ts";
import type { ExcuseName } from "../excuses/catalogue.ts";
import { explainBySurprise, type Surprise } from "../judge/surprises.ts";
import type { Witness } from "../judge/witness.ts";
import type { SimClock } from "../kernel/clock.ts";
import type { Harm } from "./model.ts";

export type ModelWorld = AnyWorld & { readonly setup: { readonly nodes: object } };

/** `X`: the product's own effects. */
export interface Model<W, X> {
  readonly world: W;
  /** Milliseconds of the model in one of the clock. */
  readonly speed: number;
  readonly faults: Readonly<Record<string, string>>;
  step(world: W, event: WorldEvent, nowMs: number, inPlace: true): { readonly effects: readonly (Effect | X)[] };
}

export interface Output {
  readonly id: string;
  /** Null if it was killed at its deadline. */
  exit: number | null;
  out: string;
  err: string;
}

export class RunningModel<W extends ModelWorld, X> {
  /** Commands that change something, as the model names them. */
  readonly begun: { readonly atMs: number; readonly node: string; readonly command: string }[] = [];
  /** Every program and statement that ran, including probes. */
  readonly given: { readonly atMs: number; readonly node: string; readonly argv: readonly string[] }[] = [];
  /** Single cases excuse no harm. */
  inStorm = false;
  witness?: Witness;
  protected readonly clock: SimClock;
  protected readonly speed: number;
  readonly #model: Model<W, X>;
  readonly #harms: Harm[] = [];
  readonly #calls = new Map<string, { readonly output: Output; readonly end: () => void }>();
  readonly #surprises: Surprise[] = [];
  #wakesMs = Number.POSITIVE_INFINITY;

  constructor(model: Model<W, X>, clock: SimClock) {
    this.#model = model;
    this.clock = clock;
    this.speed = model.speed;
  }

  get world(): W {
    this.#catchUp();
    return this.#model.world;
  }

  get harms(): readonly Harm[] {
    this.#catchUp();
    return this.#harms;
  }

  /** `NODE:FAULT`, as in a rehearsal. */
  fault(text: string, on = true): void {
    const fault = parseFault(this.#model.faults, text, Object.keys(this.world.setup.nodes));
    if (!fault) throw new TypeError(`no such fault: ${text}`);
    this.step({ type: "fault", fault, on });
  }

  protected execute(node: string, [program = "", ...argv]: readonly string[], withinMs?: number): Promise<Output> {
    const command = program.slice(program.lastIndexOf("/") + 1);
    const id = `call-${this.given.push({ atMs: this.clock.nowMs, node, argv: [command, ...argv] })}`;
    return new Promise((resolve) => {
      const output: Output = { id, exit: null, out: "", err: "" };
      const kill = () => this.step({ type: "caller-gone", call: id });
      const cancel = withinMs === undefined ? null : this.clock.after(withinMs, kill);
      const end = () => {
        cancel?.();
        resolve(output);
      };
      this.#calls.set(id, { output, end });
      this.step({ type: "called", request: { id, node, command, argv, pid: 1, uid: 0 } });
    });
  }

  /** This node changes without a command. */
  disturb(node: string): void {
    this.#catchUp();
    this.#surprises.unshift({ node, atMs: this.clock.nowMs });
  }

  protected recordHarm(name: string, node: string, message: string, atMs = this.clock.nowMs): void {
    const involves = this.listInvolved(name);
    const harm: Harm = { atMs, harm: name, node, message, ...(involves.length > 0 && { involves }) };
    const { witness } = this;
    const excuse = this.inStorm && witness ? (this.findExcuse(harm) ?? this.#findSurprise(harm, witness)) : null;
    if (!witness || !excuse) {
      this.#harms.push(harm);
      return;
    }
    const run = witness.findOpenRun()?.name ?? null;
    witness.excuse(excuse, { node, run, cause: `${name}: ${message}` });
  }

  /** The excuses that only this product has. */
  protected findExcuse(_harm: Harm): ExcuseName | null {
    return null;
  }

  /** The nodes that a harm of this name is about, although its message does not name them. */
  protected listInvolved(_harm: string): readonly string[] {
    return [];
  }

  #findSurprise(harm: Harm, witness: Witness): ExcuseName | null {
    const decided = witness.findDecision(harm.node);
    for (const one of this.#surprises) {
      const excuse = explainBySurprise(harm, one, decided, hasFault(this.#model.world, one.node, "dead-host"));
      if (excuse && (excuse !== "database-reacted" || witness.findOpenRun())) return excuse;
    }
    return null;
  }

  protected perform(_effect: X): void {}

  protected step(event: WorldEvent): void {
    const { world, step } = this.#model;
    for (const effect of step(world, event, this.clock.nowMs * this.speed, true).effects) this.#take(effect as Effect);
    // Without an open call nobody waits for the model: it catches up when it is read.
    if (this.#calls.size === 0) return;
    const dueMs = Math.ceil((nextDueMs(world) ?? Number.POSITIVE_INFINITY) / this.speed);
    if (dueMs >= this.#wakesMs) return;
    this.#wakesMs = dueMs;
    this.clock.after(dueMs - this.clock.nowMs, () => {
      if (this.#wakesMs !== dueMs) return;
      this.#wakesMs = Number.POSITIVE_INFINITY;
      this.step({ type: "passed" });
    });
  }

  #catchUp(): void {
    if (this.#model.world.nowMs < this.clock.nowMs * this.speed) this.step({ type: "passed" });
  }

  #take(effect: Effect): void {
    const atMs = effect.atMs / this.speed;
    switch (effect.type) {
      case "began":
        if (effect.call.changes) this.begun.push({ atMs, node: effect.call.node, command: effect.call.command });
        break;
      case "harm":
        this.recordHarm(effect.harm, effect.node, effect.message, atMs);
        break;
      case "said": {
        const call = this.#calls.get(effect.call);
        if (call) call.output[effect.stream] += effect.text;
        break;
      }
      case "ended": {
        const call = this.#calls.get(effect.call.id);
        this.#calls.delete(effect.call.id);
        if (call) call.output.exit = effect.exit;
        call?.end();
        break;
      }
      case "flooded":
        break;
      case "prompted":
        throw new TypeError("a command asked a question that nobody answers");
      default:
        this.perform(effect);
    }
  }
}
