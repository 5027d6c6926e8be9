/** The hosts of a modelled cluster: they run the definition's command lines on the model, and read its output with the real parsers. */

import { ROLL_CALL } from "../../../agent/probes/kinds/roll-call.ts";
import { seen, unknown } from "../../../agent/probes/probe-answer.ts";
import { ProbeCache } from "../../../agent/probes/probe-cache.ts";
import { givenBy, type ProbeInputs, whyNotProbed } from "../../../agent/probes/run-probe.ts";
import { hasFault } from "../../../controller/rehearsal/simulator/world/faults.ts";
import { probeCommand } from "../../../shared/definition/probe-kind.ts";
import type { ProbeOf } from "../../../shared/definition/schema/probe-schema.ts";
import type { ProbeDefinition } from "../../../shared/definition/schema.ts";
import { expandWords, type TemplateContext, templateContext } from "../../../shared/definition/template.ts";
import { yieldOf } from "../../../shared/parsers/parser.ts";
import { parsers } from "../../../shared/parsers/registry.ts";
import type { BootFinding } from "../../../shared/state/boot-needs.ts";
import type { Yield } from "../../../shared/state/observation.ts";
import { answerRollCall, describeErrors, PRINTED, type ProductWorld, type Site } from "./model.ts";
import { type Model, type ModelWorld, type Output, RunningModel } from "./running-model.ts";

/** The model's calendar begins here. */
export const EPOCH_MS = Date.UTC(2026, 10, 21, 20);
/** Faults around the product, which need nothing of its model. */
export const HOST_FAULTS = ["slow-probes", "probes-denied", "commands-fail", "commands-return-late", "ports-shut"];

/** By harm that counts nodes without naming them: the roles that it counts. */
const COUNTED_ROLES: Readonly<Record<string, readonly string[]>> = {
  "query-engine-without-engine": ["engine"],
  // A SQL node stops the pipelines.
  "pipeline-still-running": ["sql"],
  "foundation-before-quorum": ["administrator"],
  "administrators-below-quorum": ["administrator"],
  "last-aggregator-stopped": ["master-aggregator", "child-aggregator"],
  "last-copy-detached": ["leaf"],
};

export abstract class ModelHosts<W extends ModelWorld, X = never> extends RunningModel<W, X> implements ProductWorld {
  /** By node: what its `needs` probes say of the next boot. */
  readonly bootFindings = new Map<string, readonly BootFinding[]>();
  protected readonly site: Site;
  /** By node: the text of its log. */
  protected readonly logs = new Map<string, { text: string; readonly rotations: number }>();
  /** Duration of a probe that runs no command, in the model's time. */
  protected readonly probeMs: number = 50;
  /** `NODE:FAULT` */
  readonly #stormFaults = new Set<string>();
  readonly #nodes = new Map<
    string,
    ProbeInputs & { readonly context: TemplateContext; readonly expanded: Map<string, string> }
  >();
  /** By node: its log right before its last command. */
  readonly #marks = new Map<string, { readonly length: number; readonly rotations: number }>();
  readonly #cache: ProbeCache;
  /** By node and probe: the last output, which the next one mostly repeats. */
  readonly #parsed = new Map<string, { readonly output: Output; readonly result: Yield }>();

  constructor(site: Site, model: Model<W, X>) {
    super(model, site.clock);
    this.site = site;
    this.#cache = new ProbeCache({ now: () => site.clock.nowMs * model.speed });
    const {
      definition,
      cluster: { nodes, options },
    } = site;
    for (const { name: node, host, roles, id, port, member } of nodes)
      this.#nodes.set(node, {
        ...{ node: { node, roles, keys: { id, port, member } }, host, options, probes: Object.keys(definition.probes) },
        readProbe: (name) =>
          this.#cache.recent(`${node}/${name}`, async () => ({ yields: await this.#runProbe(node, name) })),
        expanded: new Map(),
        context: templateContext(definition, options, { node, id, port, member }),
      });
  }

  /** The result of a probe that runs no command. */
  protected abstract observe(node: string, probe: ProbeDefinition): Yield | Promise<Yield>;

  async run(node: string, action: string, argv?: readonly string[]): Promise<number> {
    const { definition, dice } = this.site;
    const before = this.readLog(node);
    this.#marks.set(node, { length: before.text.length, rotations: before.rotations });
    if (this.#has(node, "commands-fail")) return await this.clock.sleep(dice.between(50, 500)).then(() => 1);
    const { exit } = await this.execute(
      node,
      argv ?? expandWords(definition.actions[action]?.run ?? [], (word) => this.expand(node, word)),
    );
    if (this.#has(node, "commands-return-late")) await this.clock.sleep(dice.between(20_000, 40_000));
    return exit ?? 0;
  }

  findServers(host: string) {
    const { nodes, product } = this.site.cluster;
    const running = nodes.filter((node) => node.host === host && (this as ProductWorld).isRunning?.(node.name));
    return running.map(() => ({ products: [product], program: product, unit: "", pid: 100 }));
  }

  /** Runs a command like a person on the host. */
  call = (node: string, ...argv: string[]): Promise<Output> => this.execute(node, argv);

  async probe(node: string, name: string): Promise<Yield> {
    if (this.#has(node, "slow-probes")) await this.clock.sleep(this.site.dice.between(1_000, 8_000));
    const answer = this.#runProbe(node, name).then((yields) => ({ yields }));
    return (await this.#cache.keep(`${node}/${name}`, answer)).yields;
  }

  setFault(node: string, name: string, on: boolean): void {
    if (this.#has(node, name) === on) return;
    this.#stormFaults[on ? "add" : "delete"](`${node}:${name}`);
    if (!HOST_FAULTS.includes(name)) this.strike(node, name, on);
  }

  hasStormFault = (node: string, name: string): boolean => this.#stormFaults.has(`${node}:${name}`);

  clearFaults(): void {
    for (const [node = "", name = ""] of [...this.#stormFaults].map((text) => text.split(":")))
      this.setFault(node, name, false);
  }

  killed(node: string): void {
    this.disturb(node);
    this.fault(`${node}:dead-host`);
  }

  revived(node: string): void {
    this.fault(`${node}:dead-host`, false);
  }

  protected override listInvolved(harm: string): readonly string[] {
    const counted = this.site.cluster.nodes.filter(({ roles }) =>
      roles.some((role) => COUNTED_ROLES[harm]?.includes(role)),
    );
    return counted.map(({ name }) => name);
  }

  /** Begins or ends a storm's fault in the model. Its number is in seconds of the clock. */
  protected strike(node: string, name: string, on: boolean): void {
    this.fault(`${node}:${name.replace(/\d+$/, (seconds) => String(Number(seconds) * this.speed))}`, on);
  }

  /** A parameter that is not given stays as it is written. */
  protected expand(node: string, template: string, given: TemplateContext = {}): string {
    if (!template.includes("{")) return template;
    const { context, expanded } = this.#nodes.get(node) ?? {};
    const own = expanded?.get(template) ?? fill(template, context ?? {});
    expanded?.set(template, own);
    return own.includes("{") ? fill(own, given) : own;
  }

  /** For a product that lists its members by address. */
  protected locate(_node: string): { address?: string } {
    return {};
  }

  protected showPorts(node: string, asked: readonly string[], open: readonly { readonly port: number }[]): Yield {
    const isOpen = (port: number) => !this.#has(node, "ports-shut") && open.some((one) => one.port === port);
    const ports = asked.map((template) => Number(this.expand(node, template)));
    return seen({ ports: ports.map((port) => ({ port, state: isOpen(port) ? "open" : "closed" })) });
  }

  protected readLog(node: string): { readonly text: string; readonly rotations: number } {
    // Reading the world lets it catch up.
    return (this.world && this.logs.get(node)) ?? { text: "", rotations: 0 };
  }

  protected appendLog(node: string, text: string): void {
    const log = this.logs.get(node) ?? { text: "", rotations: 0 };
    log.text += text;
    this.logs.set(node, log);
  }

  #has = (node: string, fault: string): boolean =>
    this.#stormFaults.size > 0 && this.#stormFaults.has(`${node}:${fault}`);

  async #runProbe(node: string, name: string): Promise<Yield> {
    const { definition } = this.site;
    const [probe, inputs] = [definition.probes[name], this.#nodes.get(node)];
    if (probe && inputs) {
      const unasked = probe.askIf ? await whyNotProbed(probe, inputs) : null;
      if (unasked !== null) return { result: "unknown", ...unasked, notAsked: true };
      const read = await givenBy(probe, inputs);
      if (!read.known) return unknown(read.reason, read.code);
      const given = read.value;
      const command = probeCommand(probe);
      if (command) {
        const output = await this.execute(
          node,
          expandWords(command.run, (word) => this.expand(node, word, given)),
          command.within,
        );
        if (this.#has(node, "probes-denied")) return unknown("permission denied");
        if (output.exit === null) return unknown(`no answer within ${command.within} ms, killed`);
        return this.#parse(`${node}/${name}`, command.format, output);
      }
    }
    await this.clock.sleep(Math.ceil(this.probeMs / this.speed));
    if (hasFault(this.world, node, "dead-host")) return unknown("the host does not answer");
    if (name === ROLL_CALL)
      return seen({ ...answerRollCall(definition, (word) => this.expand(node, word)), ...this.locate(node) });
    if (!probe) return unknown(`${definition.product} has no probe ${name}`);
    if ("needs" in probe)
      return seen({ ok: true, exit: 0, says: "", lines: [], boot: this.bootFindings.get(node) ?? [] });
    if ("replaced" in probe) return seen({ programs: [], settings: [], limits: [] });
    if ("errors" in probe) return this.#readErrors(node, probe.errors);
    return "lines" in probe ? this.#searchLog(node, this.expand(node, probe.lines.find)) : this.observe(node, probe);
  }

  #parse(key: string, format: string, output: Output): Yield {
    const { exit, out, err } = output;
    const last = this.#parsed.get(key);
    // A copy, because the judge tells results apart by their identity.
    if (last?.output.out === out && last.output.err === err && last.output.exit === exit) return { ...last.result };
    const decode = (bytes: string) => Buffer.from(bytes, "latin1").toString();
    const raw = { exit: exit ?? 0, stdout: decode(out), stderr: decode(err) };
    const parsed = parsers[format]?.(raw);
    const result = { ...(parsed ? yieldOf(parsed) : unknown(`no parser ${format}`)), [PRINTED]: raw };
    this.#parsed.set(key, { output, result });
    return result;
  }

  #readErrors(node: string, texts: ProbeOf<"errors">["errors"]): Yield {
    const [{ text, rotations }, mark] = [this.readLog(node), this.#marks.get(node)];
    const since = mark ? text.slice(mark.rotations === rotations ? mark.length : 0) : "";
    return seen(describeErrors([{ source: "the simulated log", text: since }], texts));
  }

  #searchLog(node: string, find: string): Yield {
    const { text = "", rotations = 0 } = this.logs.get(node) ?? {};
    const at = text.lastIndexOf(find);
    const lastAt = at < 0 ? null : text.lastIndexOf("\n", at) + 1;
    const line = lastAt === null ? null : text.slice(lastAt, text.indexOf("\n", lastAt));
    return seen({ exists: true, file: `1:${rotations}`, size: text.length, lastAt, line, searchedFrom: 0 });
  }
}

const fill = (template: string, values: TemplateContext): string =>
  template.replace(/\{(?:optional_)?([\w-]+)\}/g, (whole, name: string) => values[name] ?? whole);
