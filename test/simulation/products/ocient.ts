/** Ocient in the simulation: the systems and faults that storms try, and the probes that run no command. */

import { seen } from "../../../agent/probes/probe-answer.ts";
import { setupOf, worldSchema } from "../../../controller/rehearsal/simulator/products/ocient/config.ts";
import { beginWorld } from "../../../controller/rehearsal/simulator/products/ocient/world/begin.ts";
import { faults } from "../../../controller/rehearsal/simulator/products/ocient/world/faults.ts";
import { firstLog } from "../../../controller/rehearsal/simulator/products/ocient/world/log.ts";
import {
  hostOf,
  isAlive,
  isQuiescing,
  type LogEffect,
  nodesWith,
} from "../../../controller/rehearsal/simulator/products/ocient/world/scene.ts";
import type { Pipeline, Setup, World } from "../../../controller/rehearsal/simulator/products/ocient/world/state.ts";
import { answerStatistics } from "../../../controller/rehearsal/simulator/products/ocient/world/statistics.ts";
import { step } from "../../../controller/rehearsal/simulator/products/ocient/world/step.ts";
import { summarize } from "../../../controller/rehearsal/simulator/products/ocient/world/summary.ts";
import { portsOf, processesOf } from "../../../controller/rehearsal/simulator/products/ocient/world/wanted.ts";
import { parseDuration } from "../../../shared/definition/duration.ts";
import type { ProbeDefinition } from "../../../shared/definition/schema.ts";
import { httpBody } from "../../../shared/state/http-body.ts";
import type { Yield } from "../../../shared/state/observation.ts";
import type { ExcuseName } from "../excuses/catalogue.ts";
import { OBSERVATION_LIFE_MS } from "../judge/surprises.ts";
import type { Dice } from "../kernel/dice.ts";
import {
  type Boot,
  buildScene,
  drawSpeed,
  type Harm,
  loadBundled,
  type ProductModel,
  type ProductScene,
  type Site,
  writeCluster,
} from "./model.ts";
import { EPOCH_MS, HOST_FAULTS, ModelHosts } from "./model-hosts.ts";
import type { Output } from "./running-model.ts";

export const ocient = loadBundled("ocient");
const SPEED = 10;
const KILL_ORDER = ["loader", "foundation", "sql", "administrator"] as const;

const FOUR = { a1: ["administrator"], s1: ["sql"], f1: ["foundation"], l1: ["loader"] };
/** Two administrators: both are the majority. */
const FIVE = { a2: ["administrator"], ...FOUR };
const SIX = { a3: ["administrator"], ...FIVE };
const EIGHT = { ...SIX, s2: ["sql"], f2: ["foundation"] };
const SHARED = { a1: ["administrator", "sql"], f1: ["foundation"], f2: ["foundation"], l1: ["loader"] };

const PIPELINES: readonly Pipeline[] = [
  { database: "shop", name: "orders", node: "l1", state: "RUNNING" },
  { database: "shop", name: "paused", node: "l1", state: "STOPPED" },
  { database: "web", name: "It's; on", node: "l1", state: "RUNNING" },
];

export class OcientHosts extends ModelHosts<World, LogEffect> {
  readonly faults = [
    ...HOST_FAULTS,
    ...["never-ready", "slow-ready=60", "lat-slow-stop", "lat-lingers", "quiesce-times-out", "kill-lingers=15"],
    ...["dies", "booted-alone", "rebuild-running", "pyocient-down"],
  ];

  readonly #heldUnits = new Map<string, { enabled: boolean }[]>();
  /** The Loaders whose LAT a command has stopped, and none has started since. */
  readonly #withoutLat = new Set<string>();
  readonly #lastActions = new Map<string, string>();
  /** When this run last asked for the queries while none ran. */
  #idleMs = Number.POSITIVE_INFINITY;
  /** SQL nodes that failed to list the pipelines when last asked, and at any time since this run was planned. */
  readonly #failing = new Set<string>();
  #unlisted = new Set<string>();
  /** Commands of earlier runs whose pipeline was still listed as running when this run began. */
  #unfinished = new Set<string>();

  constructor(site: Site, setup: Partial<Setup>, speed = 1) {
    const { name: cluster, nodes: declared, options } = site.cluster;
    const nodes = Object.fromEntries(declared.map(({ name, roles }) => [name, { roles, address: "127.0.0.2" }]));
    const world = beginWorld({
      ...setupOf(worldSchema.parse({ cluster, dir: "/", nodes, options }), EPOCH_MS),
      ...setup,
    });
    super(site, { world, speed, faults, step });
    for (const { name } of declared) this.appendLog(name, firstLog(world));
  }

  /** With what the model lets a person do, and Muster must not. */
  override run(node: string, action: string, argv?: readonly string[]): Promise<number> {
    const { world } = this;
    const { rolehostd, lat } = hostOf(world, node).units;
    if (["stop-lat", "rest-lat"].includes(action) && lat?.state === "stopping")
      this.recordHarm("repeated", node, `stop of the LAT of ${node}, which stops`);
    if (["quiesce", "forbid-restart"].includes(action) && rolehostd.state === "active" && isAlive(world, node, "lat"))
      this.recordHarm("lat-outlived-loader", node, `${node} was told to quiesce under its LAT`);
    const rank = (one: string) => KILL_ORDER.findLastIndex((role) => world.setup.nodes[one]?.roles.includes(role));
    const earlier = Object.keys(world.hosts).filter(
      (one) => isAlive(world, one, "lat") || (isAlive(world, one) && rank(one) < rank(node)),
    );
    if (action === "kill-rolehostd" && isQuiescing(world, node) && earlier.length > 0)
      this.recordHarm("out-of-order", node, `${node} was killed while ${earlier} still ran`);
    const query = world.queries.find(({ id }) => argv?.at(-1)?.includes(id));
    const quiescing = Object.keys(world.hosts).filter((one) => isQuiescing(world, one));
    const isLater = (one: string) => query && query.sinceMs >= (hostOf(world, one).units.rolehostd.changedMs ?? 0);
    if (quiescing.length > 0 && quiescing.every(isLater))
      this.recordHarm("killed-young", node, `${action} of ${query?.id}, which began after every quiesce under way`);
    this.#lastActions.set(node, action);
    if (action.endsWith("-lat")) this.#withoutLat[action === "start-lat" ? "delete" : "add"](node);
    return super.run(node, action, argv);
  }

  override revived(node: string, boot?: Boot): void {
    if (boot?.isHeld(node)) this.holdNextBoot(node);
    super.revived(node);
  }

  /** The model knows no holds, so the units are disabled until the host has booted. */
  holdNextBoot(node: string): void {
    const enabled = Object.values(hostOf(this.world, node).units).flatMap((unit) => (unit?.enabled ? unit : []));
    for (const unit of enabled) unit.enabled = false;
    this.#heldUnits.set(node, [...(this.#heldUnits.get(node) ?? []), ...enabled]);
  }

  /** SQL nodes through which a pipeline was stopped that is still stopped, and running Loaders whose LAT a command has stopped. */
  switchedOff(): string[] {
    const stopped = this.world.pipelines.filter(({ told }) => told).map(({ name }) => `stop-pipeline ${name}`);
    return [
      ...new Set(stopped.flatMap((command) => this.begun.findLast((one) => one.command === command)?.node ?? [])),
      ...Object.keys(this.world.hosts).filter((node) => this.isRunning(node) && this.#isLatStopped(node)),
    ];
  }

  #isLatStopped(node: string): boolean {
    return this.#withoutLat.has(node) && hostOf(this.world, node).units.lat?.state !== "active";
  }

  override async probe(node: string, name: string): Promise<Yield> {
    const askedMs = this.clock.nowMs;
    const wasIdle = this.world.queries.length === 0;
    const result = await super.probe(node, name);
    if (name === "queries" && (wasIdle || this.world.queries.length === 0)) this.#idleMs = askedMs;
    if (name !== "pipelines") return result;
    if (result.result === "seen") this.#failing.delete(node);
    else for (const nodes of [this.#failing, this.#unlisted]) nodes.add(node);
    return result;
  }

  beginRun(): void {
    this.#idleMs = Number.POSITIVE_INFINITY;
    this.#unlisted = new Set(this.#failing);
    const stopping = this.world.pipelines.filter(({ told, state }) => told && state === "RUNNING");
    this.#unfinished = new Set(stopping.map(({ name }) => `stop-pipeline ${name}`));
  }

  isRunning = (node: string): boolean => isAlive(this.world, node);
  readonly #ownStarts: string[] = [];
  countOwnStarts = (node: string): number => this.#ownStarts.filter((one) => one === node).length;
  summary = (): string => JSON.stringify(summarize(this.world));

  /** Each host reaches itself at the same address. */
  protected override execute(node: string, argv: readonly string[], withinMs?: number): Promise<Output> {
    return super.execute(
      node,
      argv.map((word) => word.replace("//127.0.0.1:", `//${node}:`)),
      withinMs,
    );
  }

  protected override strike(node: string, name: string, on: boolean): void {
    if (on && (name === "dies" || name === "booted-alone")) this.disturb(node);
    if (on && name === "booted-alone" && !this.isRunning(node)) this.#ownStarts.push(node);
    const { run } = hostOf(this.world, node).units.rolehostd;
    if (name !== "dies") super.strike(node, name, on);
    else if (on) this.step({ type: "died", node, service: "rolehostd", run });
  }

  protected override findExcuse({ harm, node }: Harm): ExcuseName | null {
    const { world } = this;
    switch (harm) {
      case "pipeline-still-running":
        return nodesWith(world, "sql").every((one) => this.#unlisted.has(one)) ? "pipelines-unlisted" : null;
      case "query-cut":
        return hostOf(world, node).units.rolehostd.result === "timeout" ? "quiesce-timed-out" : null;
      case "beyond-parity":
        // This stop only keeps systemd from undoing the SIGKILL.
        if (this.#lastActions.get(node) === "forbid-restart") return "vendor-kill";
        return world.queries.every(({ sinceMs }) => this.#isAfterDrain(sinceMs)) ? "query-after-drain" : null;
      case "repeated":
        return this.#explainRepeat(node);
      default:
        return null;
    }
  }

  #isAfterDrain(modelMs: number): boolean {
    const atMs = modelMs / this.speed;
    return atMs >= this.#idleMs && this.clock.nowMs - atMs < OBSERVATION_LIFE_MS;
  }

  #explainRepeat(node: string): ExcuseName | null {
    const command = this.begun.at(-1)?.command ?? "";
    if (this.#unfinished.delete(command)) return "pipeline-still-stopping";
    const { state, changedMs } = hostOf(this.world, node).units.rolehostd;
    const decided = this.witness?.findDecision(node);
    const hasJustEnded = state === "inactive" && decided && (changedMs ?? 0) / this.speed >= decided.resultMs;
    return hasJustEnded && command.includes("kill") ? "ended-before-kill" : null;
  }

  protected override perform(effect: LogEffect): void {
    const { node } = effect;
    if (effect.type === "logged") this.appendLog(node, effect.text);
    if (effect.type === "booted") for (const unit of this.#heldUnits.get(node)?.splice(0) ?? []) unit.enabled = true;
    if (effect.type === "rotated")
      this.logs.set(node, { text: "", rotations: (this.logs.get(node)?.rotations ?? 0) + 1 });
  }

  protected observe(node: string, probe: ProbeDefinition): Yield {
    if ("tcp" in probe) return this.showPorts(node, probe.tcp, portsOf(this.world, node));
    if ("http" in probe) {
      if (!portsOf(this.world, node).some(({ serves }) => serves === "stats"))
        return seen({ status: null, ...httpBody(""), reachable: "refused" });
      const { status, body } = answerStatistics(
        this.world,
        node,
        typeof probe.http === "string" ? probe.http : probe.http.url,
      );
      return seen({ status, ...httpBody(body), reachable: "yes" });
    }
    const name = "processes" in probe && probe.processes.named ? "rolehostd" : "java";
    const found = processesOf(this.world, node).filter(({ program }) => program === name);
    return seen({ visible: "all", processes: found.map((_, i) => ({ pid: 900 + i, name })), others: [] });
  }
}

export const product: ProductModel = {
  name: "ocient",
  definition: ocient,
  draw,
  measured: buildScene(
    ocient,
    { text: writeCluster("oc", "ocient", SIX), verb: "restart" },
    (site) => new OcientHosts(site, {}, SPEED),
  ),
};

function draw(dice: Dice): ProductScene {
  const verb = dice.pick(["stop", "restart", "start", "start", "roll"]);
  const nodes = verb === "roll" ? EIGHT : dice.pick<Record<string, string[]>>([FOUR, FIVE, SIX, SHARED, EIGHT]);
  const speed = drawSpeed(dice, SPEED);
  const text = writeCluster("oc", "ocient", nodes, {
    ...(verb !== "roll" && dice.chance(0.35) ? { graceful: true, drainLimit: "1m" } : {}),
    onHeld: dice.pick(["wait", "wait", "cancel", "kill"]),
    // It is compared with the age of a process, which the model gives in its own time.
    readyLogGrace: `${((parseDuration(String(ocient.options.readyLogGrace?.default)) ?? 0) / 1_000) * speed}s`,
  });
  return buildScene(ocient, { text, verb, isRealTime: speed === 1 }, (site) => {
    const start = verb === "start" ? "stopped" : "up";
    const seed = dice.below(1e9);
    const pipelines = seed % 2 === 0 ? PIPELINES.filter(({ state }) => start === "up" || state === "STOPPED") : [];
    const hosts = new OcientHosts(site, { seed, start, pipelines, stopTimeoutMs: 90_000 * speed }, speed);
    for (const { units } of Object.values(hosts.world.hosts))
      for (const unit of Object.values(units)) if (unit) unit.enabled = false;
    hosts.inStorm = true;
    if (dice.chance(0.4)) hosts.fault("*:restart-always");
    if (dice.chance(0.5)) hosts.fault("*:cancel-ignored");
    // Some outlast both the drain limit and the stop timeout.
    const beginQuery = () => hosts.fault(`f1:query-holds=${(dice.chance(0.15) ? 150 : dice.between(2, 40)) * speed}`);
    for (let left = dice.chance(0.6) ? dice.below(6) : 0; left > 0; left -= 1)
      site.clock.after(dice.chance(0.4) ? 0 : dice.below(60_000), beginQuery);
    return hosts;
  });
}
