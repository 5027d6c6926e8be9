/**
 * Simulated hosts with a virtual clock: runs commands on a product's pure model, without processes or sockets. Records every command, for
 * the tests that judge by it.
 */
import type { AnyConfig } from "../../controller/simulator/config.ts";
import type { Effect, WorldEvent } from "../../controller/simulator/model.ts";
import type { AnyEffect, Simulator } from "../../controller/simulator/simulator.ts";
import { nextDueMs } from "../../controller/simulator/world/agenda.ts";
import { parseFault } from "../../controller/simulator/world/faults.ts";
import type { AnyWorld } from "../../controller/simulator/world/state.ts";
import { yieldOf } from "../../shared/parsers/parser.ts";
import { parsers } from "../../shared/parsers/registry.ts";
import type { Yield } from "../../shared/state/observation.ts";
import type { VirtualClock } from "./virtual-clock.ts";

/** A vendor command that changes state, as recorded by the world. */
export interface Begun {
  readonly atMs: number;
  readonly node: string;
  readonly command: string;
}

export interface Harm {
  readonly atMs: number;
  readonly harm: string;
  readonly node: string;
  readonly message: string;
}

export interface Ended {
  readonly exit: number | null;
  readonly out: string;
  readonly err: string;
}

export interface Running {
  readonly id: string;
  readonly ended: Promise<Ended>;
}

interface Call {
  out: string;
  err: string;
  readonly end: (ended: Ended) => void;
}

const POLL_MS = 1_000;

export class ModelHosts<
  W extends AnyWorld & { readonly setup: { readonly nodes: object } },
  X extends AnyEffect = never,
> {
  world: W;
  readonly begun: Begun[] = [];
  readonly harms: Harm[] = [];
  readonly clock: VirtualClock;
  readonly #model: Pick<Simulator<W, AnyConfig, X>, "faults" | "step">;
  /** Performs the product's own effects. */
  readonly #perform: (effect: X) => void;
  readonly #calls = new Map<string, Call>();
  #count = 0;
  #attending = false;

  constructor(
    model: Pick<Simulator<W, AnyConfig, X>, "faults" | "step">,
    world: W,
    clock: VirtualClock,
    perform: (effect: X) => void = () => {},
  ) {
    this.#model = model;
    this.world = world;
    this.clock = clock;
    this.#perform = perform;
  }

  fault(text: string, on = true): void {
    const fault = parseFault(this.#model.faults, text, Object.keys(this.world.setup.nodes));
    if (!fault) throw new TypeError(`no such fault: ${text}`);
    this.#step({ type: "fault", fault, on });
  }

  /** Advances the world to the clock's time. */
  catchUp(): void {
    const now = this.clock.now();
    const due = nextDueMs(this.world);
    if (due !== null && due <= now) this.#step({ type: "passed" });
    else this.world.nowMs = Math.max(this.world.nowMs, now);
  }

  begin(node: string, command: string, ...argv: string[]): Running {
    this.#count += 1;
    const id = `call-${this.#count}`;
    const ended = new Promise<Ended>((resolve) => {
      this.#calls.set(id, { out: "", err: "", end: resolve });
    });
    this.#step({ type: "called", request: { id, node, command, argv, pid: 1, uid: 0 } });
    void this.#attend();
    return { id, ended };
  }

  /** Like an agent's probe: kills the caller after the limit. */
  async within({ id, ended }: Running, withinMs: number, signal: AbortSignal): Promise<Ended | "late"> {
    const killed = new AbortController();
    const late = this.clock.sleep(withinMs, AbortSignal.any([killed.signal, signal])).then(
      () => "late" as const,
      () => "late" as const,
    );
    const first = await Promise.race([ended, late]);
    killed.abort("answered");
    if (first === "late") this.#step({ type: "caller-gone", call: id });
    return first;
  }

  /** What the format's parser makes of the command's output. */
  async read(running: Running, probe: { format: string; within: number }, signal: AbortSignal): Promise<Yield> {
    const first = await this.within(running, probe.within, signal);
    if (first === "late") return no(`no answer within ${probe.within} ms, killed`);
    return readAs(probe.format, first);
  }

  /** Advances the world while a call is open; without one, nobody waits for it. */
  async #attend(): Promise<void> {
    if (this.#attending) return;
    this.#attending = true;
    while (this.#calls.size > 0) {
      const dueMs = nextDueMs(this.world) ?? Number.POSITIVE_INFINITY;
      await this.clock.sleep(Math.ceil(Math.max(0, Math.min(dueMs - this.clock.now(), POLL_MS))));
      this.catchUp();
    }
    this.#attending = false;
  }

  #step(event: WorldEvent): void {
    const next = this.#model.step(this.world, event, this.clock.now());
    this.world = next.world;
    for (const effect of next.effects) this.#take(effect as Effect);
  }

  #take(effect: Effect): void {
    switch (effect.type) {
      case "began":
        if (effect.call.changes)
          this.begun.push({ atMs: effect.atMs, node: effect.call.node, command: effect.call.command });
        break;
      case "harm":
        this.harms.push({ atMs: effect.atMs, harm: effect.harm, node: effect.node, message: effect.message });
        break;
      case "said": {
        const call = this.#calls.get(effect.call);
        if (call) call[effect.stream] += Buffer.from(effect.text, "latin1").toString();
        break;
      }
      case "ended": {
        const call = this.#calls.get(effect.call.id);
        this.#calls.delete(effect.call.id);
        call?.end({ exit: effect.exit, out: call.out, err: call.err });
        break;
      }
      case "flooded":
        break;
      case "prompted":
        throw new TypeError("a command asked a question that nobody answers");
      // The product's own effects have other types.
      default:
        this.#perform(effect);
    }
  }
}

export const seen = (value: unknown): Yield => ({ result: "seen", value });
export const no = (reason: string): Yield => ({ result: "unknown", reason });

/** Like the agent: the definition names the parser. */
export function readAs(format: string, { exit, out, err }: Ended): Yield {
  const reader = parsers[format];
  return reader ? yieldOf(reader({ exit: exit ?? 0, stdout: out, stderr: err })) : no(`no reader ${format}`);
}
