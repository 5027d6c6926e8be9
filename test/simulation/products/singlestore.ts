/** SingleStore in the simulation: the clusters and faults that storms try, and the probes that run no command. */

import { askStatements } from "../../../agent/probes/kinds/sql.ts";
import { Refused } from "../../../agent/probes/kinds/sql-connection.ts";
import { seen, unknown } from "../../../agent/probes/probe-answer.ts";
import { seenProcess } from "../../../agent/probes/process-summary.ts";
import {
  keepsServing,
  setupOf,
  worldSchema,
} from "../../../controller/rehearsal/simulator/products/singlestore/config.ts";
import { programArguments } from "../../../controller/rehearsal/simulator/products/singlestore/start.ts";
import { beginWorld } from "../../../controller/rehearsal/simulator/products/singlestore/world/begin.ts";
import { SQL_PORT } from "../../../controller/rehearsal/simulator/products/singlestore/world/calls.ts";
import { faults } from "../../../controller/rehearsal/simulator/products/singlestore/world/faults.ts";
import { nodeOf, type OwnEffect } from "../../../controller/rehearsal/simulator/products/singlestore/world/scene.ts";
import type { SqlAnswer } from "../../../controller/rehearsal/simulator/products/singlestore/world/sql/answer.ts";
import type { Setup, World } from "../../../controller/rehearsal/simulator/products/singlestore/world/state.ts";
import { step } from "../../../controller/rehearsal/simulator/products/singlestore/world/step.ts";
import { summarize } from "../../../controller/rehearsal/simulator/products/singlestore/world/summary.ts";
import { portsOf, processesOf } from "../../../controller/rehearsal/simulator/products/singlestore/world/wanted.ts";
import type { SqlQuestion } from "../../../shared/definition/schema/probe-schema.ts";
import type { ProbeDefinition } from "../../../shared/definition/schema.ts";
import type { Yield } from "../../../shared/state/observation.ts";
import type { ExcuseName } from "../excuses/catalogue.ts";
import { isAbout } from "../judge/waivers.ts";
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

export const singlestore = loadBundled("singlestore");
const SPEED = 20;
const ROLES: Readonly<Record<string, string>> = { m: "master-aggregator", c: "child-aggregator", l: "leaf" };

/** The name gives the role. */
const declareNodes = (...names: string[]): Record<string, object> =>
  Object.fromEntries(names.map((name, i) => [name, { roles: [ROLES[name.charAt(0)]], id: `A${i}`.repeat(20) }]));
const THREE = declareNodes("m1", "l1", "l2");
const FOUR = declareNodes("m1", "c1", "l1", "l2");
const SIX = declareNodes("m1", "c1", "l1", "l2", "l3", "l4");
/** Two leaves share a host. */
const SHARED = { ...FOUR, l3: { ...SIX.l3, host: "l1", port: 3307 } };
const WITH_MASTER = { ...FOUR, l1: { ...FOUR.l1, host: "m1", port: 3307 } };

const MASTER_BACK_MS = 5_000;
const UNIT_START = "memsql.service's start";

export class SingleStoreHosts extends ModelHosts<World, OwnEffect> {
  /** Of the nodes that were upgraded. */
  readonly versions = new Map<string, string>();
  readonly faults = [
    ...HOST_FAULTS,
    ...["not-connectable", "slow-recovery=60", "stuck-recovery", "recovery-failed", "crash-loop", "stop-lingers"],
    ...["stop-hangs", "sql-silent", "sql-denied", "dies"],
  ];
  /** How far the pid of a command process is from that of its engine; 0 leaves it out. */
  childPidOffset = 0;
  /** By call: what its statement returned. */
  readonly #answers = new Map<string, SqlAnswer>();
  readonly #deniesSql = new Set<string>();
  /** By node: when it last crashed or lost power. */
  readonly #crashedMs = new Map<string, number>();
  /** By node: when its host last booted with the unit enabled, or that unit started it too early. */
  readonly #bootedMs = new Map<string, number>();
  /** The nodes whose hosts last booted because Muster rebooted them. */
  readonly #rebootedByMuster = new Set<string>();

  constructor(site: Site, setup: Partial<Setup>, speed = 1) {
    const { name: cluster, nodes: declared, options } = site.cluster;
    const nodes = Object.fromEntries(
      declared.map(({ name, roles, host, id, port }, i) => [
        name,
        { roles, host, address: `127.9.9.${i + 1}`, id: id ?? undefined, port: port ?? undefined },
      ]),
    );
    const config = worldSchema.parse({ cluster, dir: "/virtual", start: setup.start, options, nodes });
    super(site, { world: beginWorld({ ...setupOf(config, EPOCH_MS), ...setup }), speed, faults, step });
  }

  override killed(node: string): void {
    // The model ends all nodes of the host with the first.
    for (const { name } of this.site.cluster.nodes)
      if (this.#findHost(name) === this.#findHost(node)) this.#noteCrash(name);
    super.killed(node);
  }

  protected override locate(node: string): { address: string } {
    return { address: this.world.setup.nodes[node]?.address ?? "" };
  }

  override revived(node: string, boot?: Boot): void {
    const host = this.#findHost(node);
    const { hosts } = this.world;
    const isEnabled = hosts[host]?.autostart === true;
    // The nodes of a host share its unit.
    const here = this.site.cluster.nodes.flatMap(({ name }) => (this.#findHost(name) === host ? name : []));
    const starts = isEnabled && !here.some((name) => boot?.isHeld(name));
    this.#rebootedByMuster[boot?.isOrdered ? "add" : "delete"](node);
    if (starts && !boot?.isOrdered) this.disturb(node);
    if (starts) this.#bootedMs.set(node, this.clock.nowMs);
    // The model knows no holds, so the unit is disabled while the host boots.
    hosts[host] = { autostart: starts };
    super.revived(node);
    hosts[host] = { autostart: isEnabled };
  }

  /** A roll and a stop have different judges. */
  beginRun(verb: string): void {
    Object.assign(this.world.setup, { keepsServing: keepsServing(verb) });
  }

  switchedOff(): string[] {
    const { nodes, hosts, metadata, faults } = this.world;
    const hadAutostart = faults.some(({ name }) => name.startsWith("autostart"));
    return Object.keys(nodes).filter(
      (node) =>
        metadata.leaves[node]?.state === "detached" || (hadAutostart && !hosts[this.#findHost(node)]?.autostart),
    );
  }

  isRunning = (node: string): boolean => processesOf(this.world, node).length > 0;
  summary = (): string => JSON.stringify(summarize(this.world));

  /** Programs run on the host, which has the name of its first node. */
  protected override execute(node: string, argv: readonly string[], withinMs?: number): Promise<Output> {
    return super.execute(argv[0] === SQL_PORT ? node : this.#findHost(node), argv, withinMs);
  }

  protected override strike(node: string, name: string, on: boolean): void {
    // A loop's last crash may come after its end. Other faults show only in a command or a probe.
    if (name === (on ? "dies" : "crash-loop")) this.#noteCrash(node);
    const { run, recoveryFailed } = nodeOf(this.world, node);
    // The repair of a failed recovery ends memsqld.
    if (name === "recovery-failed" && recoveryFailed) this.#noteCrash(node);
    if (name === "sql-denied") this.#deniesSql[on ? "add" : "delete"](node);
    else if (name !== "dies") super.strike(node, name, on);
    else if (on) this.step({ type: "died", node, service: "memsqld", run });
  }

  /** The model reports the storm's own kill as harm. */
  protected override recordHarm(name: string, node: string, message: string, atMs = this.clock.nowMs): void {
    if (message.startsWith(UNIT_START)) this.#bootedMs.set(node, atMs);
    const isBlow = this.inStorm && name === "killed" && this.#crashedMs.get(node) === Math.round(atMs);
    if (!isBlow) super.recordHarm(name, node, message, atMs);
  }

  protected override findExcuse(harm: Harm): ExcuseName | null {
    const { faults, nodes, metadata } = this.world;
    const isInRun = this.witness?.findOpenRun() !== undefined;
    // Muster must not enable a unit that the site has not.
    const hasUnits = faults.some(({ name }) => name.startsWith("autostart"));
    const isOwnBoot = (node: string): boolean => hasUnits && !this.#rebootedByMuster.has(node);
    if (isOwnBoot(harm.node) && harm.message.startsWith(UNIT_START))
      return isInRun ? "started-by-unit" : "unit-came-first";
    if (["failover", "database-offline"].includes(harm.harm)) {
      if (!isInRun && this.#followsCrash(harm)) return "leaf-crashed";
      const bootedMs = this.#bootedMs.get(metadata.master) ?? -1;
      const isLeftAlone = (node: string): boolean => (this.witness?.findDecision(node)?.atMs ?? -1) < bootedMs;
      // Its start may have come too late for a master that was up before Muster could act.
      const wasStarted = this.begun.findLast(({ node }) => node === harm.node)?.command.includes("start-node");
      if (
        isOwnBoot(metadata.master) &&
        isLeftAlone(metadata.master) &&
        (isLeftAlone(harm.node) || (wasStarted && harm.atMs - bootedMs < MASTER_BACK_MS))
      )
        return isInRun ? "started-by-unit" : "unit-came-first";
    }
    const looping = faults.filter(({ name, node }) => name === "crash-loop" && nodes[node]?.supervised);
    return looping.some(({ node }) => isAbout(harm, node)) ? "crash-loop" : null;
  }

  /** A master that has crashed too reacts once it is back: with the leaf's host, or by itself after a crash loop. */
  #followsCrash({ node, atMs }: Harm): boolean {
    const { master } = this.world.metadata;
    const [leafMs, masterMs = -1] = [this.#crashedMs.get(node), this.#crashedMs.get(master)];
    if (leafMs === undefined) return false;
    const isLeftAlone = [node, master].every((one) => (this.witness?.findDecision(one)?.atMs ?? -1) < leafMs);
    const wasMasterAway = masterMs === leafMs || (masterMs > leafMs && isLeftAlone);
    if (wasMasterAway) return Math.round(atMs) <= masterMs + MASTER_BACK_MS;
    // A master that was still starting when the leaf crashed reacts once it is up.
    const wasStarting =
      isLeftAlone && leafMs - (this.witness?.findDecision(master)?.atMs ?? -Infinity) < MASTER_BACK_MS;
    return Math.round(atMs) <= leafMs + (wasStarting ? MASTER_BACK_MS : 0);
  }

  protected override perform(effect: OwnEffect): void {
    if (effect.type === "answered") this.#answers.set(effect.call, effect.answer);
    else this.appendLog(effect.node, effect.line);
  }

  protected observe(node: string, probe: ProbeDefinition): Yield | Promise<Yield> {
    if ("sql" in probe) return this.#ask(node, probe.sql, probe.within);
    const { world } = this;
    const options = "processes" in probe ? probe.processes.arguments : {};
    // Of the whole host: each node finds its own by the settings in their command lines.
    const processes = Object.entries(world.setup.nodes).flatMap(([name, { host, config }], i) =>
      (host === this.#findHost(node) ? processesOf(world, name) : []).map(({ program, service: { run } }) => {
        const pid = 20_000 + 1_000 * i + 2 * run + (program === "memsqld" ? 1 : 0);
        const exe = `/opt/memsql-server-${this.versions.get(name) ?? "8.5.14"}/${program}`;
        const argv = [exe, ...programArguments(program, config)];
        return seenProcess({ pid, name: program, exe, argv, tty: "?" }, "memsql", options);
      }),
    );
    // Each engine has a command process of the same name, which may be listed first.
    const children = processes.flatMap((one) =>
      one.name === "memsqld" ? { ...one, pid: one.pid + this.childPidOffset } : [],
    );
    return seen({
      visible: "all",
      processes: [...(this.childPidOffset > 0 ? children : []), ...processes],
      others: [],
    });
  }

  #noteCrash(node: string): void {
    this.disturb(node);
    this.#crashedMs.set(node, Math.round(this.clock.nowMs));
  }

  #findHost = (node: string): string => this.world.setup.nodes[node]?.host ?? node;

  async #ask(node: string, question: SqlQuestion, withinMs: number): Promise<Yield> {
    const address = `127.0.0.1:${this.world.setup.nodes[node]?.port}`;
    if (portsOf(this.world, node).length === 0) return unknown(`${address}: connect ECONNREFUSED`);
    if (this.#deniesSql.has(node))
      return { result: "unknown", reason: `${address}: access denied`, code: "login-refused" };
    const query = async (statement: string) => {
      const { id } = await this.execute(node, [SQL_PORT, statement], withinMs);
      const answer = this.#answers.get(id);
      this.#answers.delete(id);
      if (!answer) throw new Error(`${address} did not answer within ${withinMs} ms`);
      if (answer.kind === "error") throw new Refused(answer.message);
      return answer.kind === "rows" ? answer.rows : null;
    };
    return await askStatements({ query, quoted: (name) => `\`${name}\`` }, question).then(seen, (error: Error) =>
      unknown(error.message),
    );
  }
}

export const product: ProductModel = {
  name: "singlestore",
  definition: singlestore,
  draw,
  measured: buildScene(
    singlestore,
    { text: writeCluster("wh", "singlestore", SIX), verb: "restart" },
    (site) => new SingleStoreHosts(site, { attachDelaySeconds: 2 }, SPEED),
  ),
};

function draw(dice: Dice): ProductScene {
  const verb = dice.pick(["stop", "restart", "restart", "start", "roll", "roll"]);
  const rolls = verb === "roll";
  const nodes = dice.pick(rolls ? [FOUR, FOUR, WITH_MASTER, SIX] : [THREE, FOUR, FOUR, SHARED, SIX]);
  const autostart = dice.chance(0.4);
  const text = writeCluster("wh", "singlestore", nodes, {
    redundancy: rolls ? 2 : nodes === SHARED ? 1 : dice.pick([1, 2]),
    holdAutostart: autostart && nodes !== WITH_MASTER && dice.chance(0.7),
    snapshot: dice.chance(0.7),
  });
  const speed = drawSpeed(dice, SPEED);
  return buildScene(singlestore, { text, verb, isRealTime: speed === 1 }, (site) => {
    const start = verb === "start" ? "stopped" : "up";
    const setup = {
      seed: dice.below(1e9),
      start,
      snapshotted: true,
      attachDelaySeconds: dice.pick([2, 2, 2, 20]),
      fanout: dice.pick(["paired", "load_balanced"] as const),
      replicaShownAs: dice.pick(["replica", "async replica", "Sync Slave", "child"]),
    } as const;
    const hosts = new SingleStoreHosts(site, setup, speed);
    hosts.inStorm = true;
    if (autostart) hosts.fault("*:autostart");
    if (dice.chance(0.5)) hosts.fault("*:stop-lingers");
    if (rolls && dice.chance(0.3)) hosts.fault("*:attaches-itself");
    return hosts;
  });
}
