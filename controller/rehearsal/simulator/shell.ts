/**
 * Runs one simulated cluster: a product's pure model with a clock, real processes, ports and the product's commands around it.
 */

import { existsSync, globSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import type { Clock } from "../../../shared/clock.ts";
import { followPace } from "../../../shared/paced-clock.ts";
import { isAlive } from "../../../shared/proc-stat.ts";
import { parseTaskAction } from "../../../shared/tasks.ts";
import { type Desk, openDesk } from "./calls/desk.ts";
import { answerFault, answerHostCommand, HOST_CALL } from "./calls/host-commands.ts";
import type { AnyConfig } from "./config.ts";
import { files } from "./files.ts";
import { prepareDirectory } from "./install.ts";
import type { Effect, Request, WorldEvent } from "./model.ts";
import { recordCommand, recordHarm, writeState } from "./records.ts";
import type { AnnouncedRun, AnyEffect, Machine, Simulator } from "./simulator.ts";
import { parseFault } from "./world/faults.ts";
import { type AnyWorld, nextDueMs } from "./world/state.ts";

export interface RunningWorld<W> {
  readonly dir: string;
  /** The current world. */
  world(): W;
  /** Sets the fault `NODE:FAULT`; `on: false` clears it. Throws a RangeError if it is not in the list. */
  fault(text: string, on?: boolean): void;
  /** Ends every simulated process, closes every port and rejects waiting callers. Can be called repeatedly. */
  stop(): Promise<void>;
}

export interface ShellOptions {
  /** Stops the world. */
  readonly signal?: AbortSignal | undefined;
  readonly clock?: Clock | undefined;
}

/** Resolves when all expected processes and ports exist. Rejects if a port is taken. */
export async function startShell<W extends AnyWorld, C extends AnyConfig, X extends AnyEffect>(
  simulator: Simulator<W, C, X>,
  config: C,
  { signal, clock = followPace(config.pace) }: ShellOptions = {},
): Promise<RunningWorld<W>> {
  signal?.throwIfAborted();
  await prepareWorld(simulator, config);
  signal?.throwIfAborted();
  const shell = new Shell(simulator, config, clock);
  try {
    await shell.start();
    signal?.throwIfAborted();
  } catch (error) {
    await shell.stop();
    throw error;
  }
  signal?.addEventListener("abort", () => void shell.stop(), { once: true });
  return shell;
}

/** `startShell` for a configuration `I` as written. It also rejects if that is invalid. */
export const createStarter =
  <W extends AnyWorld, C extends AnyConfig, X extends AnyEffect, I>(simulator: Simulator<W, C, X>) =>
  async (written: I, options?: ShellOptions): Promise<RunningWorld<W>> =>
    await startShell(simulator, simulator.schema.parse(written), options);

/** Creates the world's directory and its hosts' file trees, and starts nothing. Can be repeated on the same directory. */
export async function prepareWorld<C extends AnyConfig>(
  { prepare }: { prepare(config: C): Promise<void> },
  config: C,
): Promise<void> {
  await prepareDirectory(config.dir);
  await prepare(config);
}

/** How often killed callers of probes are detected, so that hanging listings do not pile up. */
const CALLER_CHECK_MS = 1_000;
/** state.json is for people and judges: a burst of changes is written once. */
const STATE_WRITE_MS = 20;
/** The maximum of setTimeout. */
const LONGEST_TIMER_MS = 2 ** 31 - 1;

class Shell<W extends AnyWorld, C extends AnyConfig, X extends AnyEffect> implements RunningWorld<W> {
  readonly dir: string;
  readonly #config: C;
  readonly #simulator: Simulator<W, C, X>;
  readonly #clock: Clock;
  readonly #startedMs: number;
  readonly #machine: Machine<W, X>;
  #world: W;
  #announced = "";
  #desk: Desk | null = null;
  #due: NodeJS.Timeout | undefined;
  #stateWrite: NodeJS.Timeout | undefined;
  #callerCheck: NodeJS.Timeout | undefined;
  #stopped: Promise<void> | null = null;

  constructor(simulator: Simulator<W, C, X>, config: C, clock: Clock) {
    this.dir = config.dir;
    this.#config = config;
    this.#simulator = simulator;
    this.#clock = clock;
    this.#startedMs = clock.now();
    this.#world = simulator.begin(config, clock.wall());
    this.#machine = simulator.machine(config, () => this.#world, {
      // No time passes: the machine is being matched to the world, and would miss whatever became due.
      spawned: (which, pid) => this.#step({ type: "spawned", ...which, pid }, this.#world.nowMs),
      died: (which) => this.#handle(which ? { type: "died", ...which } : { type: "passed" }),
      called: (request) => this.#handle({ type: "called", request }),
    });
  }

  async start(): Promise<void> {
    await rm(join(this.dir, files.ready), { force: true });
    await this.#machine.see(this.#world);
    for (const fault of this.#config.faults) this.fault(fault);
    writeFileSync(join(this.dir, files.pid), `${process.pid}\n`);
    this.#desk = await openDesk(this.dir, this.#clock.wall, (request) => this.#receive(request));
    this.#callerCheck = setInterval(() => this.#checkCallers(), CALLER_CHECK_MS);
    this.#handle({ type: "passed" });
    writeState(this.dir, this.#simulator.summarize(this.#world));
    writeFileSync(join(this.dir, files.ready), `${JSON.stringify(readyLine(this.#config))}\n`);
  }

  world(): W {
    return this.#world;
  }

  fault(text: string, on = true): void {
    const fault = parseFault(this.#simulator.faults, text, Object.keys(this.#config.nodes));
    if (fault === null) throw new RangeError(`"${text}" is no known NODE:FAULT`);
    this.#handle({ type: "fault", fault, on });
  }

  stop(): Promise<void> {
    this.#stopped ??= this.#end();
    return this.#stopped;
  }

  async #end(): Promise<void> {
    clearTimeout(this.#due);
    clearTimeout(this.#stateWrite);
    clearInterval(this.#callerCheck);
    rmSync(join(this.dir, files.ready), { force: true });
    rmSync(join(this.dir, files.pid), { force: true });
    this.#desk?.close();
    await this.#machine.close();
    writeState(this.dir, this.#simulator.summarize(this.#world));
  }

  #receive(request: Request): void {
    if (request.command.startsWith(HOST_CALL)) {
      const { reboot } = this.#simulator;
      const rebootInModel = () => {
        // The model would start the units that the host's agent holds.
        const holds = globSync("etc/systemd/system.control/*.d/*", { cwd: join(this.dir, "hosts", request.node) });
        if (!reboot || (holds.length > 0 && running.length === 0)) return false;
        this.#receive({ ...request, ...reboot });
        return true;
      };
      const { nodes } = this.#config;
      const hostOf = (node: string) => nodes[node]?.host ?? node;
      const running = Object.keys(nodes).filter(
        (node) => hostOf(node) === hostOf(request.node) && this.#simulator.isRunning(this.#world, node),
      );
      const effects = answerHostCommand(this.dir, request, this.#simNow(), rebootInModel, running);
      if (effects.some((effect) => effect.type === "ended" && effect.exit === 0)) this.#playTool(request);
      for (const effect of effects) this.#perform(effect);
      return;
    }
    if (request.command !== "fault") {
      this.#handle({ type: "called", request: this.#machine.read?.(request) ?? request });
      return;
    }
    for (const frame of answerFault(request.argv, this.#simulator.faults, (text, on) => this.fault(text, on)))
      this.#desk?.reply(request.id, frame);
  }

  #handle(event: WorldEvent): void {
    if (this.#stopped) return;
    if (event.type === "called") this.#followRun();
    this.#step(event);
    this.#machine
      .see(this.#world)
      .catch((error: unknown) => process.stderr.write(`simulated port: ${String(error)}\n`));
    this.#stateWrite ??= setTimeout(() => {
      this.#stateWrite = undefined;
      writeState(this.dir, this.#simulator.summarize(this.#world));
    }, STATE_WRITE_MS);
    this.#wakeWhenDue();
  }

  /** A vendor's tool has its own order, which the model does not judge: the nodes merely come back as new processes. */
  #playTool({ argv: [action = ""] }: Request): void {
    const task = parseTaskAction(action);
    if (!task) return;
    this.#followRun();
    const run: Partial<AnnouncedRun> = JSON.parse(this.#announced || "{}");
    if (task.name !== run.byTask) return;
    this.#machine.replaceProcesses?.();
    this.#handle({ type: "passed" });
  }

  /** The drains and returns of a patch are announced alike, and so judged as one roll. */
  #followRun(): void {
    const file = join(this.dir, files.run);
    if (!existsSync(file)) return;
    const text = readFileSync(file, "utf8");
    if (text !== this.#announced)
      this.#world = this.#simulator.beginRun?.(this.#world, JSON.parse(text)) ?? this.#world;
    this.#announced = text;
  }

  #step(event: WorldEvent, nowMs: number = this.#simNow()): void {
    const { world, effects } = this.#simulator.step(this.#world, event, nowMs);
    this.#world = world;
    for (const effect of effects) {
      if (isCommon(effect)) this.#perform(effect);
      else this.#machine.perform?.(effect);
    }
  }

  #perform(effect: Effect): void {
    const { dir } = this;
    const stamp = { at: new Date(this.#clock.wall()).toISOString(), simMs: Math.round(effect.atMs) };
    switch (effect.type) {
      case "began":
        recordCommand(dir, effect.call, "began", { ...stamp, exit: null });
        break;
      case "said":
        this.#desk?.reply(effect.call, { kind: effect.stream, text: effect.text });
        break;
      case "prompted":
        this.#desk?.reply(effect.call, { kind: "prompt", text: effect.text });
        break;
      case "flooded":
        this.#desk?.reply(effect.call, { kind: "flood", megabytes: effect.megabytes });
        break;
      case "ended":
        recordCommand(dir, effect.call, "ended", { ...stamp, exit: effect.exit });
        if (effect.exit === null) this.#desk?.hangUp(effect.call.id);
        else this.#desk?.reply(effect.call.id, { kind: "exit", code: effect.exit });
        break;
      case "harm":
        recordHarm(dir, { ...stamp, harm: effect.harm, node: effect.node, message: effect.message });
    }
  }

  #wakeWhenDue(): void {
    clearTimeout(this.#due);
    const dueMs = nextDueMs(this.#world);
    if (dueMs === null) return;
    const waitMs = Math.max(0, (dueMs - this.#simNow()) / this.#config.speed);
    this.#due = setTimeout(() => this.#handle({ type: "passed" }), Math.min(Math.ceil(waitMs), LONGEST_TIMER_MS));
  }

  #checkCallers(): void {
    for (const call of Object.values(this.#world.calls)) {
      if (!call.changes && call.pid > 0 && !isAlive(call.pid)) this.#handle({ type: "caller-gone", call: call.id });
    }
  }

  #simNow(): number {
    return (this.#clock.now() - this.#startedMs) * this.#config.speed;
  }
}

const COMMON: Readonly<Record<Effect["type"], true>> = {
  began: true,
  said: true,
  prompted: true,
  flooded: true,
  ended: true,
  harm: true,
};
const isCommon = (effect: AnyEffect): effect is Effect => Object.hasOwn(COMMON, effect.type);

/** What main.ts prints and world.ready contains. */
export function readyLine(config: AnyConfig) {
  const { cluster, dir, speed, seed } = config;
  return { ready: true, cluster, dir, speed, seed, pid: process.pid };
}
