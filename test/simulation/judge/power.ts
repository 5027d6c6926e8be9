/** Judges power cuts by what hosts really ran and by the journal's events. It knows nothing of the controller's state. */

import { isUnattendedRequest } from "../../../controller/cluster/plan/origin.ts";
import type { JobEvent } from "../../../controller/store/jobs/job-events.ts";
import type { UpsEvent } from "../../../controller/store/ups-state.ts";
import type { ExcuseName } from "../excuses/catalogue.ts";
import { type HostRecord, PowerCauses } from "./power-causes.ts";

/** An agent counts as silent after three heartbeats of 5 s, and a command that was decided before is sent for 30 s. */
const UNFORESEEN_MS = 45_000;

interface FedCluster {
  readonly name: string;
  readonly needs?: readonly string[];
}

interface SeenJob {
  readonly id: string;
  readonly clusters: readonly string[];
  readonly atMs: number;
  readonly verb: string;
  readonly boots: ReadonlyMap<string, number>;
  /** Clusters that it has stopped waiting for, and "ACTION NODE BOOT" for each command of its runs. */
  readonly passed: Set<string>;
  readonly ran: Set<string>;
  /** An account that is written after a cut tells what was seen before it. */
  offBeforeCut?: readonly string[];
  readonly upBeforeCut: Set<string>;
}

type Explain = (node: string) => ExcuseName | null;

export class PowerJudge {
  /** Nothing but the power has failed, so nothing excuses giving up. */
  isCalm = true;
  hasPowerFailed = false;
  /** Whether its stop takes longer than the battery lasts. The clusters behind it cannot wait for it. */
  isTooSlow: (cluster: string) => boolean = () => false;
  /** Clusters that a person has stopped. */
  readonly idle = new Set<string>();
  readonly causes: PowerCauses;
  isInOutage = false;
  outages = 0;
  readonly #world: HostRecord;
  readonly #clusters: readonly FedCluster[];
  readonly #orders = new Map<string, SeenJob>();
  readonly #jobOfRun = new Map<string, string>();
  readonly #shutDown = new Set<string>();
  /** Clusters and nodes that the journal says were given up or left out, since the last start. */
  readonly #givenUp = new Set<string>();
  /** Clusters whose stop by the UPS has paused at a failed command, since the last start. */
  readonly #failedToStop = new Set<string>();
  /** Clusters that an outage or autostart reported as not started, and that no later outage has started. */
  readonly #reported = new Set<string>();
  /** Lost power before their stop had ended. Their copies may not settle who starts first. */
  readonly #crashed = new Set<string>();
  readonly #leaderless = new Set<string>();
  /** Their state was unknown when the stop was decided, and no stop has reached them since. */
  readonly #unseen = new Set<string>();
  /** By order of a person: its clusters, and its runs that are paused. The order's own name if it is paused itself. */
  readonly #restarts = new Map<string, { readonly clusters: readonly string[]; readonly paused: Set<string> }>();
  #cutMs = Number.NEGATIVE_INFINITY;
  /** The last decision was to start. */
  #isStarting = false;
  #stopDecidedMs = Number.NEGATIVE_INFINITY;

  constructor(world: HostRecord, clusters: readonly FedCluster[]) {
    this.#world = world;
    this.#clusters = clusters;
    this.causes = new PowerCauses(world);
    world.onOwnStart = (node) => this.causes.noteStartAtBoot(node);
    const { witness } = world.stage;
    world.onCommand = (host, kind, node, action = kind) => {
      const [log = ""] = witness.starts.at(-1)?.id.split("/") ?? [];
      const order = this.#orders.get(this.#jobOfRun.get(log) ?? log);
      if (order && node) this.#judgeCommand(order, kind, node, action);
      else if (order) this.#judgeShutdown(order, host);
      if (node) this.causes.noteCommand(kind, node);
    };
    witness.onEvent.add((log, _n, event) => {
      const order = this.#orders.get(this.#jobOfRun.get(log) ?? "");
      if (event.type === "paused" && event.rule === "command-failed" && order?.verb === "stop")
        this.#failedToStop.add(log.split(".")[0] ?? "");
      const paused = this.#restarts.get(this.#jobOfRun.get(log) ?? "")?.paused;
      if (event.type === "paused") paused?.add(log);
      if (event.type === "resumed" || event.type === "run-ended") paused?.delete(log);
      if (event.type !== "run-created" || !event.parentJob) return;
      this.#jobOfRun.set(log, event.parentJob.id);
      this.#unseen.delete(event.cluster.name);
      for (const node of event.plan.verb === "stop" ? event.plan.without : []) this.#givenUp.add(node);
    });
    witness.onJobEvent.add((event, log) => this.#takeJobEvent(event, log));
    witness.onUpsEvent.add((event) => this.#takeUpsEvent(event));
  }

  /** Right before the host crashes. */
  noteCrash(host: string): void {
    const { nodesOn, isStopped } = this.#world;
    this.causes.noteCrash(host);
    for (const node of nodesOn(host)) if (!isStopped(node)) this.#crashed.add(this.#world.findClusterOf(node));
  }

  judgeLogout(): void {
    for (const { name } of this.#clusters)
      for (const node of this.#listRunning(name))
        this.#judgeNodes(
          [node],
          null,
          () => `logout: ${node} runs, and was not given up`,
          () => (this.#givenUp.has(name) || this.#givenUp.has(node) ? "stop-given-up" : this.#explainRunning(node)),
        );
  }

  /** `hadTime`: the battery was large enough. */
  judgeCut(hadTime: boolean): void {
    const running = this.#clusters.flatMap(({ name }) => this.#listRunning(name));
    if (this.isCalm && hadTime && running.length > 0) this.#fault(`late: ${running} lost power while running`);
    for (const { name, isOpen } of this.#world.stage.witness.logs.all())
      if (isOpen) this.#crashed.add(name.split(".")[0] ?? "");
    for (const node of running) this.#crashed.add(this.#world.findClusterOf(node));
    for (const order of this.#orders.values()) {
      for (const name of order.clusters) if (this.#listDown(name).length === 0) order.upBeforeCut.add(name);
      order.offBeforeCut = [
        ...(order.offBeforeCut ?? []),
        ...[...this.#world.stage.hosts].flatMap(([name, host]) => (host.isOff ? name : [])),
      ];
    }
    if (!this.isInOutage) this.causes.noteUnnoticedCut();
    else if (this.#isStarting && !this.isCalm) this.causes.noteUnnoticedCut(running);
    this.#cutMs = this.#world.stage.clock.nowMs;
  }

  judgeEnd(): void {
    for (const cluster of this.#clusters.filter(({ name }) => !this.idle.has(name))) {
      const explain: Explain = (node) => this.#explainDown(node) ?? this.#explainNotStarted(cluster);
      this.#judgeNodes(this.#listDown(cluster.name), null, (left) => `start: ${left} stayed down`, explain);
    }
  }

  /** A report is no cause: something must have kept this cluster down, or one that it needs. */
  #explainNotStarted({ name, needs = [] }: FedCluster): ExcuseName | null {
    if (!this.isCalm && this.#unseen.has(name)) return "cluster-never-seen";
    const waitsForPerson = [...this.#restarts.values()].some(
      ({ clusters, paused }) => paused.size > 0 && clusters.includes(name),
    );
    if (this.outages === 0 && !this.isCalm && waitsForPerson) return "restart-paused";
    if (!this.#reported.has(name)) return null;
    if (this.#leaderless.has(name)) return "copies-undecided";
    if (this.causes.hasBootedOldCopy(name)) return "old-copy-booted";
    if (this.isCalm) return null;
    if (needs.some((needed) => this.#unseen.has(needed) && this.#listDown(needed).length > 0))
      return "cluster-never-seen";
    return (
      [name, ...needs].flatMap(this.#listDown).flatMap((node) => this.causes.explainBlocked(node) ?? [])[0] ?? null
    );
  }

  #judgeCommand({ id, atMs, ran, passed, clusters }: SeenJob, kind: string, node: string, action: string): void {
    const { clock, hosts, scene, world } = this.#world.stage;
    const name = this.#world.findClusterOf(node);
    const key = `${action} ${node} ${hosts.get(scene.hosts[node] ?? "")?.boots} ${world.countOwnStarts?.(node)}`;
    if (ran.has(key)) this.#fault(`once: one order ran ${action} twice on ${node}`);
    ran.add(key);
    if (!this.hasPowerFailed) this.#fault(`order: ${action} on ${node}, and the power has never failed`);
    if (kind === "start" && this.idle.has(name)) this.#fault(`start: ${node} was stopped by a person`);
    const isUnforeseen = !this.isCalm && atMs < this.#cutMs && clock.nowMs < this.#cutMs + UNFORESEEN_MS;
    for (const { name: dependent, needs = [] } of this.#clusters) {
      // A second order takes what the first has missed, without what that has given up.
      const isPassed = clusters.includes(dependent)
        ? passed.has(dependent)
        : this.#givenUp.has(dependent) || this.#failedToStop.has(dependent);
      if (kind === "stop" && needs.includes(name))
        this.#judgeNodes(
          this.#listRunning(dependent),
          id,
          (left) => `needs: ${node} was stopped under ${left}`,
          (one) => (isPassed || this.#givenUp.has(one) ? "stop-given-up" : this.causes.explainRunning(one, atMs)),
        );
      if (kind === "start" && dependent === name)
        this.#judgeNodes(
          needs.flatMap(this.#listDown),
          id,
          (left) => `needs: ${node} was started without ${left}`,
          (one) => (isUnforeseen ? "cut-during-start" : this.#explainDown(one)),
        );
    }
  }

  #judgeShutdown({ boots }: SeenJob, host: string): void {
    const { stage, nodesOn, isStopped } = this.#world;
    const running = nodesOn(host).filter((node) => !isStopped(node));
    const boot = stage.hosts.get(host)?.boots;
    if (running.length > 0) this.#fault(`shutdown: ${host} was shut down under ${running}`);
    if (boot !== boots.get(host)) this.#fault(`shutdown: ${host} was shut down by an order from before its boot`);
    const key = `${host} ${boot} ${stage.witness.starts.at(-1)?.id.split("/")[0]}`;
    if (this.#shutDown.has(key)) this.#fault(`once: ${host} was told twice to shut down`);
    this.#shutDown.add(key);
  }

  #takeJobEvent(event: JobEvent, log: string): void {
    const { hosts } = this.#world.stage;
    if ("steps" in event && isUnattendedRequest(event.options)) {
      const boots = new Map([...hosts].map(([name, host]) => [name, host.boots]));
      this.#orders.set(log, {
        id: log,
        clusters: event.steps.map(({ cluster }) => cluster),
        verb: event.verb,
        atMs: this.#world.stage.clock.nowMs,
        boots,
        passed: new Set(),
        ran: new Set(),
        upBeforeCut: new Set(),
      });
    }
    const order = this.#orders.get(log);
    if (!order) {
      this.#followRestart(event, log);
      return;
    }
    if (event.type === "order-paused") this.#fault(`liveness: ${log} waits for a person: ${event.reason}`);
    if (event.type === "order-gave-up" || event.type === "order-overtook") {
      const cluster = order.clusters[event.step] ?? "";
      order.passed.add(cluster);
      const isAtStake = (order.verb === "stop" ? this.#listRunning : this.#listDown)(cluster).length > 0;
      if (event.type === "order-gave-up") this.#givenUp.add(cluster);
      if (this.#crashed.has(cluster) && /^(no-leader|leader-)/.test(event.reason)) this.#leaderless.add(cluster);
      else if (isAtStake && this.isCalm && this.#cutMs < order.atMs)
        this.#judgeNodes(
          [cluster],
          log,
          () => `calm: ${log} did not wait for ${cluster}: ${event.reason}`,
          () => this.#explainPassed(cluster, event),
        );
    }
    if (event.type === "order-ended") this.#judgeVerdict(order, event);
  }

  #judgeVerdict(order: SeenJob, event: Extract<JobEvent, { type: "order-ended" }>): void {
    const { hosts } = this.#world.stage;
    const log = order.id;
    // After a cut that came before any decision, autostart reports instead of the UPS.
    for (const name of order.verb === "start" && !this.isInOutage ? order.passed : []) this.#reported.add(name);
    const leftOut = /\. Left out: ([^.]+)/.exec(event.verdict)?.[1]?.split(", ") ?? [];
    const listNotStarted = (name: string) =>
      order.upBeforeCut.has(name) ? [] : this.#listDown(name).filter((node) => !leftOut.includes(node));
    const explainRunning: Explain = (node) => this.causes.explainRunning(node, order.atMs);
    if (order.verb === "stop") this.#judgeAccount(log, event.account?.reached, this.#listRunning, explainRunning);
    else this.#judgeAccount(log, event.account?.reached, listNotStarted, this.#explainDown);
    const isOff = (host: string) => hosts.get(host)?.isOff || order.offBeforeCut?.includes(host);
    this.#judgeAccount(log, event.account?.hostsOff, (host) => (isOff(host) ? [] : [host]));
  }

  /** Why an order did not wait for a cluster, although nothing but the power has failed. */
  #explainPassed(cluster: string, { type, reason }: JobEvent & { readonly reason: string }): ExcuseName | null {
    if (!this.isTooSlow(cluster)) return null;
    if (type === "order-overtook") return "battery-too-short";
    return /has a start in progress/.test(reason) ? "starting-on-battery" : null;
  }

  #followRestart(event: JobEvent, log: string): void {
    if ("steps" in event && event.verb === "restart")
      this.#restarts.set(log, { clusters: event.steps.map(({ cluster }) => cluster), paused: new Set() });
    if (event.type === "order-paused") this.#restarts.get(log)?.paused.add(log);
    if (event.type === "order-resumed") this.#restarts.get(log)?.paused.delete(log);
    if (event.type === "order-ended") this.#restarts.delete(log);
  }

  #takeUpsEvent(event: UpsEvent): void {
    if (event.type.endsWith("-decided")) this.#isStarting = event.type === "ups-start-decided";
    if (event.type === "ups-stop-decided") {
      this.isInOutage = true;
      this.#stopDecidedMs = this.#world.stage.clock.nowMs;
      for (const { cluster, was } of event.clusters) if (was === "unknown") this.#unseen.add(cluster);
    }
    if (event.type === "ups-start-decided")
      for (const set of [this.#givenUp, this.#failedToStop, this.#leaderless]) set.clear();
    if (event.type === "ups-stop-ended")
      this.#judgeAccount(event.type, event.stopped, this.#listRunning, this.#explainRunning);
    if (event.type !== "ups-outage-ended") return;
    this.#judgeAccount(event.type, event.started, this.#listDown, this.#explainDown);
    for (const name of event.started ?? []) for (const set of [this.#reported, this.#crashed]) set.delete(name);
    this.isInOutage = false;
    this.outages += 1;
    for (const name of event.failed) this.#reported.add(name);
  }

  /** `listUntrue`: the nodes or hosts that contradict the claim about this name. */
  #judgeAccount(
    of: string,
    claimed: readonly string[] | undefined,
    listUntrue: (name: string) => string[],
    explain: Explain = () => null,
  ): void {
    const untrue = claimed?.flatMap(listUntrue) ?? [];
    if (!claimed) this.#fault(`account: ${of} has none`);
    this.#judgeNodes(untrue, of, (left) => `account: what ${of} claims of ${claimed} is not true of ${left}`, explain);
  }

  /** Each of these nodes breaks a promise, and needs a cause of its own. */
  #judgeNodes(
    nodes: readonly string[],
    run: string | null,
    describe: (nodes: string[]) => string,
    explain: Explain,
  ): void {
    const left: string[] = [];
    for (const node of nodes) {
      const name = explain(node);
      if (name) this.#world.stage.witness.excuse(name, { node, run, cause: describe([node]) });
      else left.push(node);
    }
    if (left.length > 0) this.#fault(describe(left));
  }

  #explainRunning: Explain = (node) => this.causes.explainRunning(node, this.#stopDecidedMs);
  #explainDown: Explain = (node) => this.causes.explainDown(node);
  #listNodes = (cluster: string): string[] =>
    Object.keys(this.#world.stage.scene.hosts).filter((node) => this.#world.findClusterOf(node) === cluster);
  #listRunning = (cluster: string): string[] => this.#listNodes(cluster).filter((node) => !this.#world.isStopped(node));
  #listDown = (cluster: string): string[] => this.#listNodes(cluster).filter((node) => !this.#world.isUp(node));
  #fault = (text: string): void => this.#world.stage.witness.fault(text);
}
