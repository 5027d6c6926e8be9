/**
 * The hosts of a simulated SingleStore cluster with a virtual clock: runs commands and probes of the definition on the pure model, without
 * processes or sockets. Records every command and query, for the tests that judge by it.
 */
import { seenProcess } from "../../agent/probes/process-summary.ts";
import { beginWorld } from "../../controller/simulator/products/singlestore/world/begin.ts";
import { SQL_PORT } from "../../controller/simulator/products/singlestore/world/calls.ts";
import { faults, isDead } from "../../controller/simulator/products/singlestore/world/faults.ts";
import type { OwnEffect } from "../../controller/simulator/products/singlestore/world/scene.ts";
import type { SqlAnswer } from "../../controller/simulator/products/singlestore/world/sql/answer.ts";
import type { Setup, World } from "../../controller/simulator/products/singlestore/world/state.ts";
import { step } from "../../controller/simulator/products/singlestore/world/step.ts";
import { programArguments } from "../../controller/simulator/products/singlestore/world/text/command-line.ts";
import { wanted } from "../../controller/simulator/products/singlestore/world/wanted.ts";
import type { Cluster } from "../../shared/cluster/cluster.ts";
import { evaluate } from "../../shared/definition/conditions/expression.ts";
import { variableOf } from "../../shared/definition/conditions/probe-variable.ts";
import { probeCommand } from "../../shared/definition/probe-command.ts";
import type { Definition, ProbeDefinition } from "../../shared/definition/schema.ts";
import { type OptionValues, resolveTemplate, templateContext } from "../../shared/definition/template.ts";
import type { Yield } from "../../shared/state/observation.ts";
import { type Ended, ModelHosts, no, type Running, seen } from "./model-hosts.ts";
import type { VirtualClock } from "./virtual-clock.ts";
import type { Hosts } from "./virtual-hosts.ts";
import { askAll } from "./virtual-sql.ts";

/** A probe that runs no command. */
const LOOK_MS = 20;
/** The first process id; each memsqld process has its own. */
const FIRST_PID = 20_000;

/** A command as issued, with every argument. */
export interface Given {
  readonly atMs: number;
  readonly node: string;
  readonly argv: readonly string[];
}

export class SingleStoreHosts extends ModelHosts<World, OwnEffect> implements Hosts {
  /** Every program that ran and every statement, including probes. */
  readonly given: Given[] = [];
  readonly #definition: Definition;
  /** An agent knows only what the cluster file says about its node. */
  readonly #declared: Cluster["nodes"];
  readonly #options: OptionValues;
  /** By node: its memsql.log. */
  readonly #logs: Map<string, string>;
  /** By call: what its statement returned. */
  readonly #answers: Map<string, SqlAnswer>;

  constructor(setup: Setup, definition: Definition, { nodes, options }: Cluster, clock: VirtualClock) {
    const logs = new Map<string, string>();
    const answers = new Map<string, SqlAnswer>();
    super({ faults, step }, beginWorld(setup), clock, (effect) => {
      if (effect.type === "answered") answers.set(effect.call, effect.answer);
      else logs.set(effect.node, (logs.get(effect.node) ?? "") + effect.line);
    });
    this.#logs = logs;
    this.#answers = answers;
    this.#definition = definition;
    this.#declared = nodes;
    this.#options = options;
  }

  async run(node: string, action: string, parameters: Readonly<Record<string, string>>): Promise<number> {
    const argv = this.#argv(node, this.#definition.actions[action]?.run ?? [], parameters);
    const { exit } = await this.#begin(this.#hostOf(node), ...argv).ended;
    return exit ?? 0;
  }

  /** Runs a command like a person on the host. */
  call(node: string, program: string, ...argv: string[]): Promise<Ended> {
    return this.#begin(this.#hostOf(node), program, ...argv).ended;
  }

  async probe(node: string, name: string, signal: AbortSignal): Promise<Yield> {
    if (name === "roll-call") return this.#rollCall(node);
    const probe = this.#definition.probes[name];
    if (!probe) return no(`singlestore has no probe ${name}`);
    const unasked = await this.#unasked(node, probe, signal);
    if (unasked !== null) return no(unasked);
    const given = await this.#given(node, probe, signal);
    if (typeof given === "string") return no(given);
    const command = probeCommand(probe);
    if (command !== null) {
      const running = this.#begin(this.#hostOf(node), ...this.#argv(node, command.run, given));
      return await this.read(running, command, signal);
    }
    if ("sql" in probe) return await this.#sql(node, probe, signal);
    await this.clock.sleep(LOOK_MS);
    this.catchUp();
    if (isDead(this.world, node)) return no("the host does not answer");
    if ("processes" in probe) return seen(this.#processes(node, probe.processes.arguments));
    return "lines" in probe ? this.#lines(node, probe.lines.find) : no(`no look of the kind of ${name}`);
  }

  #hostOf = (node: string): string => this.world.setup.nodes[node]?.host ?? node;

  #argv(node: string, run: readonly string[], parameters = {}): [string, ...string[]] {
    const about = { node, member: null, id: null, port: null };
    const context = templateContext(this.#definition, this.#options, about, { parameters });
    const [program = "", ...argv] = run.map((template) => resolveTemplate(template, context));
    return [program.slice(program.lastIndexOf("/") + 1), ...argv];
  }

  #begin(node: string, command: string, ...argv: string[]): Running {
    this.given.push({ atMs: this.clock.now(), node, argv: [command, ...argv] });
    return this.begin(node, command, ...argv);
  }

  /** Null if the probe may run. */
  async #unasked(node: string, { askIf }: ProbeDefinition, signal: AbortSignal): Promise<string | null> {
    if (!askIf) return null;
    const asked = await this.#evaluate(node, askIf.probe, askIf.that, signal);
    if (asked.known && asked.value === true) return null;
    return asked.known ? `not asked in the state that ${askIf.probe} shows` : `not asked: ${asked.reason}`;
  }

  async #given(node: string, { given }: ProbeDefinition, signal: AbortSignal) {
    const filled: Record<string, string> = {};
    for (const [name, { probe, is }] of Object.entries(given)) {
      const read = await this.#evaluate(node, probe, is, signal);
      if (!read.known) return `${name} is unknown from ${probe}: ${read.reason}`;
      filled[name] = String(read.value);
    }
    return filled;
  }

  /** What an expression reads from another probe of the node. */
  async #evaluate(node: string, probe: string, expression: string, signal: AbortSignal) {
    const yields = await this.probe(node, probe, signal);
    if (yields.result === "unknown") return { known: false as const, reason: yields.reason };
    const about = this.#declared.find(({ name }) => name === node);
    return evaluate(expression, { [variableOf(probe)]: yields.value, node: about });
  }

  async #sql(node: string, probe: ProbeDefinition, signal: AbortSignal): Promise<Yield> {
    if (!("sql" in probe)) return no("no SQL");
    this.catchUp();
    const { port } = this.world.setup.nodes[node] ?? {};
    const serves = wanted(this.world).ports.find((one) => one.node === node)?.serves;
    if (serves === undefined) return no(`127.0.0.1:${port}: connect ECONNREFUSED`);
    const askOne = async (statement: string): Promise<SqlAnswer | null> => {
      const running = this.#begin(node, SQL_PORT, statement);
      const first = await this.within(running, probe.within, signal);
      return first === "late" ? null : (this.#answers.get(running.id) ?? null);
    };
    const value = await askAll(probe.sql.ask, askOne);
    return value === null ? no(`127.0.0.1:${port} did not answer within ${probe.within} ms`) : seen(value);
  }

  /** For the whole host: each node identifies its own processes by its settings in the command line. */
  #processes(node: string, options: Readonly<Record<string, string>>) {
    const host = this.#hostOf(node);
    const nodes = Object.keys(this.world.setup.nodes);
    const mine = wanted(this.world).processes.filter((process) => this.#hostOf(process.node) === host);
    return {
      visible: "all",
      processes: mine.map(({ node: of, program, service: { run } }) => {
        const pid = FIRST_PID + 1_000 * nodes.indexOf(of) + 2 * run + (program === "memsqld" ? 1 : 0);
        const exe = `/opt/memsql-server-8.5.14/${program}`;
        const argv = [exe, ...programArguments(program, this.world.setup.nodes[of]?.config ?? "")];
        return seenProcess({ pid, name: program, exe, argv, tty: "?" }, "memsql", options);
      }),
      others: [],
    };
  }

  /** Like the agent's probe of that kind. */
  #lines(node: string, find: string): Yield {
    const text = this.#logs.get(node) ?? "";
    const at = text.lastIndexOf(find === "{replayText}" ? String(this.#options.replayText ?? "eplaying") : find);
    const lastAt = at < 0 ? null : text.lastIndexOf("\n", at) + 1;
    const line = lastAt === null ? null : text.slice(lastAt, text.indexOf("\n", lastAt));
    return seen({ exists: true, file: "1:1", size: text.length, lastAt, line, searchedFrom: 0 });
  }

  #rollCall(node: string): Yield {
    if (isDead(this.world, node)) return no("the host does not answer");
    const ready = Object.entries(this.#definition.actions).map(([name, { run, parameters }]) => {
      const filled = Object.fromEntries(Object.keys(parameters).map((key) => [key, `{${key}}`]));
      return [name, { ok: true, reason: "", argv: this.#argv(node, run, filled) }] as const;
    });
    const { digest } = this.#definition;
    const user = { name: "memsql", exists: true };
    return seen({ digest, runner: "systemd", user, actions: Object.fromEntries(ready) });
  }
}
