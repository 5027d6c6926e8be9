/**
 * The hosts of a simulated Ocient system with a virtual clock: runs commands and probes of the definition on the pure model, without
 * processes or sockets. Records every command, for the tests that judge by it.
 */
import { beginWorld } from "../../controller/simulator/products/ocient/world/begin.ts";
import { faults, isDead } from "../../controller/simulator/products/ocient/world/faults.ts";
import { firstLog } from "../../controller/simulator/products/ocient/world/log.ts";
import type { LogEffect } from "../../controller/simulator/products/ocient/world/scene.ts";
import type { Setup, World } from "../../controller/simulator/products/ocient/world/state.ts";
import { step } from "../../controller/simulator/products/ocient/world/step.ts";
import { wanted } from "../../controller/simulator/products/ocient/world/wanted.ts";
import { evaluate } from "../../shared/definition/conditions/expression.ts";
import { probeCommand } from "../../shared/definition/probe-command.ts";
import type { Definition, ProbeDefinition } from "../../shared/definition/schema.ts";
import { type OptionValues, resolveTemplate, templateContext } from "../../shared/definition/template.ts";
import type { Yield } from "../../shared/state/observation.ts";
import { type Ended, ModelHosts, no, seen } from "./model-hosts.ts";
import type { VirtualClock } from "./virtual-clock.ts";
import type { Hosts } from "./virtual-hosts.ts";

/** A probe that runs no command. */
const LOOK_MS = 20;

interface LogFile {
  text: string;
  rotations: number;
}

export class OcientHosts extends ModelHosts<World, LogEffect> implements Hosts {
  readonly #definition: Definition;
  readonly #options: OptionValues;
  readonly #logs: Map<string, LogFile>;

  constructor(setup: Setup, definition: Definition, options: OptionValues, clock: VirtualClock) {
    const world = beginWorld(setup);
    const logs = new Map(Object.keys(setup.nodes).map((node) => [node, { text: firstLog(world), rotations: 0 }]));
    super({ faults, step }, world, clock, (effect) => performLog(logs, effect));
    this.#definition = definition;
    this.#options = options;
    this.#logs = logs;
  }

  async run(node: string, action: string, parameters: Readonly<Record<string, string>>): Promise<number> {
    const { exit } = await this.call(
      node,
      ...this.#argv(node, this.#definition.actions[action]?.run ?? [], parameters),
    );
    return exit ?? 0;
  }

  /** Runs a command like a person on the host. */
  call(node: string, program: string, ...argv: string[]): Promise<Ended> {
    return this.begin(node, program, ...argv).ended;
  }

  async probe(node: string, name: string, signal: AbortSignal): Promise<Yield> {
    if (name === "roll-call") return this.#rollCall(node);
    const probe = this.#definition.probes[name];
    if (!probe) return no(`ocient has no probe ${name}`);
    if (probe.askIf && !(await this.#asks(node, probe, signal))) return no(`not asked: ${probe.askIf.that}`);
    const command = probeCommand(probe);
    if (command !== null) return await this.read(this.begin(node, ...this.#argv(node, command.run)), command, signal);
    await this.clock.sleep(LOOK_MS);
    this.catchUp();
    if (isDead(this.world, node)) return no("the host does not answer");
    if ("tcp" in probe) {
      const open = wanted(this.world).ports.some((port) => port.node === node && port.serves === "sql");
      return seen({ ports: [{ port: this.world.setup.ports.sql, state: open ? "open" : "closed" }] });
    }
    if ("processes" in probe) {
      const java = wanted(this.world).processes.filter((one) => one.node === node && one.program === "java");
      return seen({ visible: "all", processes: java.map((_, i) => ({ pid: 900 + i, name: "java" })), others: [] });
    }
    return "lines" in probe ? this.#lines(node) : no(`no look of the kind of ${name}`);
  }

  #argv(node: string, run: readonly string[], parameters = {}): [string, ...string[]] {
    const about = { node, member: null, id: null, port: null };
    const context = templateContext(this.#definition, this.#options, about, { parameters, address: node });
    const [program = "", ...argv] = run.map((template) => resolveTemplate(template, context));
    return [program.slice(program.lastIndexOf("/") + 1), ...argv];
  }

  async #asks(node: string, { askIf }: ProbeDefinition, signal: AbortSignal): Promise<boolean> {
    if (!askIf) return true;
    const yields = await this.probe(node, askIf.probe, signal);
    const asked = yields.result === "seen" ? evaluate(askIf.that, { [askIf.probe]: yields.value }) : null;
    return asked?.known === true && asked.value === true;
  }

  /** Like the agent's probe of that kind. */
  #lines(node: string): Yield {
    const file = this.#logs.get(node);
    if (!file) return no("no such log");
    const at = file.text.lastIndexOf("rolehostd successfully started");
    const lastAt = at < 0 ? null : file.text.lastIndexOf("\n", at) + 1;
    const line = lastAt === null ? null : file.text.slice(lastAt, file.text.indexOf("\n", lastAt));
    const { length: size } = file.text;
    return seen({ exists: true, file: `1:${file.rotations}`, size, lastAt, line, searchedFrom: 0 });
  }

  #rollCall(node: string): Yield {
    if (isDead(this.world, node)) return no("the host does not answer");
    const actions = Object.entries(this.#definition.actions).map(([name, { run }]) => {
      const whole = run.filter((template) => !template.includes("{query}"));
      return [name, { ok: true, reason: "", argv: this.#argv(node, whole) }] as const;
    });
    const { digest } = this.#definition;
    return seen({
      digest,
      runner: "systemd",
      user: { name: "root", exists: true },
      actions: Object.fromEntries(actions),
    });
  }
}

function performLog(logs: Map<string, LogFile>, effect: LogEffect): void {
  const file = logs.get(effect.node);
  if (effect.type === "logged" && file) file.text += effect.text;
  if (effect.type === "rotated") logs.set(effect.node, { text: "", rotations: (file?.rotations ?? 0) + 1 });
}
