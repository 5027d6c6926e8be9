/**
 * Judges autostart by what really ran on the hosts, when they booted, and what people did. Of Muster it reads only who created a run, which
 * results it could not learn, and in the end whether an alarm is raised.
 */

import { AUTOSTART_ACTOR } from "../../../controller/cluster/run/model/run.ts";
import type { RunEvent } from "../../../controller/cluster/run/model/run-events.ts";
import type { JobEvent } from "../../../controller/store/jobs/job-events.ts";
import { UPS_ACTOR } from "../../../controller/store/ups-state.ts";
import { LostBoots } from "../reboots/lost-boots.ts";
import { findLackingRole, findLoss, findObstacle, isInBootLoop, type Obstacle } from "../reboots/obstacles.ts";
import type { ClusterStage } from "../stage.ts";
import { findSubject } from "./relied.ts";

interface Alarm {
  readonly reason?: string;
  readonly message?: string;
}

/** The alarms that fit each cause. */
const OF_STUCK_START = ["autostart-blocked", "run-paused", "ups-not-started"];
const OF_PEOPLES_WORK = ["order-paused", "node-differs", "cluster-stopped"];
const OF_FORGOTTEN_NODES = ["autostart-blocked", "node-differs", "cluster-stopped"];
const STOPPED_BY_PERSON = "a person has stopped its cluster";
const OF_HELD_NODES = ["node-differs", "host-drained", "cluster-stopped", "debt"];

interface OwnRun {
  /** By node: why it had to stay down when the run began. */
  readonly held: ReadonlyMap<string, string>;
  readonly down: readonly string[];
  readonly without: readonly string[];
}

export class AutostartJudge {
  readonly #stage: ClusterStage;
  /** By node: why it must stay down, until it runs again. */
  readonly #held = new Map<string, string>();
  /** By node: the boot of its host in which it is known to have run. */
  readonly #ranIn = new Map<string, number>();
  /** By node: the boot in which a person's run last gave it a command. */
  readonly #commandedIn = new Map<string, number>();
  /** By node: the boot in which its last command had an unknown result. */
  readonly #unknownIn = new Map<string, number>();
  readonly #own = new Map<string, OwnRun>();
  /** The returns of drained hosts that have not ended as done. */
  readonly #returns = new Set<string>();
  readonly #lost: LostBoots;
  readonly #ofPeople = new Set<string>();
  /** By run of a person. */
  readonly #verbs = new Map<string, string>();
  /** The UPS has aborted a person's stop, and finishes it. */
  #isStopContinued = false;
  /** The last try to put a server back into a balancer has met a fault. */
  #hasFailedUndrain = false;
  /** The nodes that an open patch or an unfinished drain holds. They may stay down, or be started after a blackout. */
  readonly #lent = new Set<string>();
  /** By id of a patch command: the nodes that were lent until it was issued. */
  readonly #lentBefore = new Map<string, readonly string[]>();
  /** Their hosts count as drained, also after autostart has started them for a blackout. */
  readonly #unreturned = new Set<string>();
  /** By node: the run in which a person gave it up, until it runs again. */
  readonly #takenOver = new Map<string, string>();

  constructor(stage: ClusterStage) {
    this.#stage = stage;
    this.#lost = new LostBoots(stage);
    const { world, witness } = stage;
    witness.onEvent.add((log, _n, event) => this.#takeEvent(log, event));
    witness.onJobEvent.add((event) => this.#takeJobEvent(event));
    const run = world.run.bind(world);
    world.run = (node, action, argv) => {
      // A person's command is not on that list.
      const { id = "", atMs } = witness.starts.at(-1) ?? {};
      if (atMs === stage.clock.nowMs) this.#judgeCommand(id, action);
      return run(node, action, argv);
    };
  }

  get #nodes(): string[] {
    return Object.keys(this.#stage.scene.hosts);
  }

  /** Call it right before a host goes down, and now and then. */
  look(): void {
    if (this.#ofPeople.size === 0 && !this.#isStopContinued)
      for (const node of this.#nodes.filter(this.#isRunning)) if (!this.#staysHeld(node)) this.#held.delete(node);
  }

  /** Call it when Muster has had every chance to see what runs. */
  confirmRunning(): void {
    this.#isStopContinued = false;
    this.look();
    for (const node of this.#nodes.filter(this.#isRunning)) {
      this.#ranIn.set(node, this.#countBoots(node));
      this.#takenOver.delete(node);
    }
  }

  /** The node is down on purpose, and Muster has had every chance to know. */
  hold(node: string, why: string): void {
    if (!this.#isRunning(node)) this.#held.set(node, why);
  }

  listMissing = (): string[] => this.#nodes.filter((node) => !this.#isRunning(node) && !this.#held.has(node));

  /** `alarms`: what Muster says needs a person. `order`: a person's order that has not ended. */
  judgeEnd(alarms: readonly Alarm[], order: string | null): void {
    const { witness } = this.#stage;
    const held = [...this.#held.keys()].filter((node) => !this.#isRunning(node));
    const open = [...this.#ofPeople][0] ?? order;
    const said = alarms.map(({ reason, message }) => `${reason}: ${message}`).join("; ");
    const missing = this.listMissing();
    const forgotten = this.#lost.listForgotten().filter((node) => missing.includes(node));
    // Autostart acts only for a node that a reboot has left down.
    const isLeftByRun = missing.every((node) => this.#commandedIn.get(node) === this.#countBoots(node));
    for (const node of missing) {
      const run =
        [...this.#ofPeople].find((log) => isLeftByRun || this.#verbs.get(log) === "stop") ??
        this.#takenOver.get(node) ??
        null;
      const obstacle: Obstacle | null = run
        ? { name: "person-took-over", cause: `${run} is ${this.#ofPeople.has(run) ? "unfinished" : "given up"}` }
        : (this.#findBlocker(node, held, forgotten) ??
          this.#findBootLoop(node, held) ??
          this.#findUnknownResult(node, held));
      const unattended =
        forgotten.includes(node) || obstacle?.name === "command-interrupted" ? OF_FORGOTTEN_NODES : OF_STUCK_START;
      const expected = run ? [...OF_STUCK_START, ...OF_PEOPLES_WORK] : unattended;
      if (!obstacle) witness.fault(`liveness: nothing keeps ${node} down; held: ${held}; alarms: ${said}`);
      else if (alarms.some(({ reason = "" }) => expected.includes(reason)))
        witness.excuse(obstacle.name, { node, run, cause: obstacle.cause });
      else witness.fault(`silence: ${node} is down, because ${obstacle.cause}; alarms: ${said}`);
    }
    if (missing.length === 0 && !open && this.#takenOver.size === 0) this.#judgeAlarms(alarms, held, said);
  }

  /** Every wanted node runs, so an alarm needs another cause. */
  #judgeAlarms(alarms: readonly Alarm[], held: readonly string[], said: string): void {
    const { witness } = this.#stage;
    const owes = (this.#stage.world.switchedOff?.().length ?? 0) > 0;
    const fitting = held.length > 0 ? OF_HELD_NODES : this.#returns.size > 0 ? ["host-drained"] : [];
    const unexplained = alarms.filter(({ reason = "" }) => !fitting.includes(reason) && !(reason === "debt" && owes));
    if (unexplained.length === 0) return;
    // A server may run, and wait in vain for a node that stays down.
    const lacking = findLackingRole(this.#stage, held);
    if (lacking) witness.excuse(lacking.name, { node: this.#stage.scene.cluster, run: null, cause: lacking.cause });
    else if (this.#hasFailedUndrain && unexplained.every(({ reason }) => reason === "debt"))
      witness.excuse("undrain-failed", { node: "lb", run: null, cause: said });
    else witness.fault(`liveness: every wanted node runs; held: ${held}; alarms: ${said}`);
  }

  #findBlocker(node: string, held: readonly string[], forgotten: readonly string[]): Obstacle | null {
    const lost: Obstacle = { name: "boot-record-lost", cause: `NATS lost the record that ${forgotten} ran` };
    if (forgotten.includes(node)) return lost;
    return findObstacle(this.#stage, node, held) ?? (findObstacle(this.#stage, node, [...held, ...forgotten]) && lost);
  }

  #findBootLoop(node: string, held: readonly string[]): Obstacle | null {
    const looping = this.listMissing().filter((one) => isInBootLoop(this.#stage, one));
    const isAffected = looping.includes(node) || findObstacle(this.#stage, node, [...held, ...looping]) !== null;
    return isAffected ? { name: "host-keeps-rebooting", cause: `the host of ${looping} keeps rebooting` } : null;
  }

  /** Such a command may yet run, so a start in the same boot could repeat it. */
  #findUnknownResult(node: string, held: readonly string[]): Obstacle | null {
    const unknown = this.listMissing().filter((one) => this.#unknownIn.get(one) === this.#countBoots(one));
    const isAffected = unknown.includes(node) || findObstacle(this.#stage, node, [...held, ...unknown]) !== null;
    return isAffected
      ? { name: "command-interrupted", cause: `the last command on ${unknown} has no known result` }
      : null;
  }

  #takeEvent(log: string, event: RunEvent): void {
    if (!log.startsWith(`${this.#stage.scene.cluster}.`)) return;
    if (event.type === "proxy-command-ended" && event.id.includes("/undrain/"))
      this.#hasFailedUndrain = event.ended.outcome !== "exited" || event.ended.code !== 0;
    if (event.type === "command-issued") this.#unknownIn.delete(event.node);
    if (event.type === "command-ended" && event.ended.outcome === "unknown")
      this.#unknownIn.set(findSubject(event.id), this.#countBoots(findSubject(event.id)));
    if (event.type === "skipped") this.#takenOver.set(event.node, log);
    if (event.type === "abort-asked") this.#takeAbort(log, event.who);
    if (event.type === "command-issued" && this.#ofPeople.has(log)) {
      this.#ranIn.delete(event.node);
      this.#commandedIn.set(event.node, this.#countBoots(event.node));
    }
    if (event.type === "run-ended") {
      if (event.how === "done" && this.#verbs.get(log) === "drain") this.#lent.clear();
      this.#ofPeople.delete(log);
      if (event.how === "done" && this.#returns.has(log)) {
        this.#returns.clear();
        this.#unreturned.clear();
      }
    }
    if (event.type === "run-created") this.#beginRun(log, event);
  }

  #takeAbort(log: string, who: string): void {
    const verb = this.#verbs.get(log) ?? "start";
    if (who === UPS_ACTOR && verb === "stop") this.#isStopContinued = true;
    if (who === AUTOSTART_ACTOR && verb === "stop")
      this.#stage.witness.fault(`unwanted: autostart aborted the stop ${log}`);
    if (who === AUTOSTART_ACTOR || who === UPS_ACTOR) return;
    if (["stop", "start", "restart"].includes(verb)) for (const node of this.#nodes) this.#takenOver.set(node, log);
    // The abort of a roll gives up only the node that the roll itself has stopped.
    for (const { id } of this.#stage.witness.starts.filter((one) => one.id.startsWith(`${log}/`)).slice(-1))
      if (verb === "roll") {
        this.#held.set(findSubject(id), "a person has aborted its turn");
        this.#lent.add(findSubject(id));
      }
  }

  /** While a patch has no good result, its host's nodes must stay down. One that the agent refused, and that never ran, changes nothing. */
  #takeJobEvent(event: JobEvent): void {
    if (event.type === "host-command-issued" && event.action === "patch") {
      this.#lentBefore.set(event.id, [...this.#lent]);
      this.#lent.clear();
    }
    if (event.type !== "host-command-ended") return;
    if (event.how === "done") for (const node of this.#held.keys()) this.#lent.add(node);
    const hasRun = this.#stage.witness.starts.some(({ id }) => id === event.id);
    if (!hasRun && ["refused", "void"].includes(event.ended.outcome))
      for (const node of this.#lentBefore.get(event.id) ?? []) this.#lent.add(node);
  }

  #beginRun(log: string, event: Extract<RunEvent, { type: "run-created" }>): void {
    this.look();
    const by = event.approval?.is;
    // What Muster stops by itself is owed a start, also without a reboot.
    if ((by === "armed" || by === "autostart") && event.plan.verb === "stop") this.#ranIn.clear();
    if (by === "autostart") this.#beginOwnRun(log, event.plan.without);
    else if (by !== "armed") {
      this.#ofPeople.add(log);
      this.#verbs.set(log, event.options?.job === "patch" ? "patch" : event.plan.verb);
      if (event.plan.verb === "restart") this.#beginRestart(event.plan.without);
      if (event.plan.verb === "return") this.#returns.add(log);
      if (event.plan.verb === "stop") for (const node of this.#nodes) this.#held.set(node, STOPPED_BY_PERSON);
      if (event.plan.verb === "drain")
        for (const node of event.options?.nodes ?? []) {
          this.#held.set(node, "it is drained");
          this.#unreturned.add(node);
          this.#lent.add(node);
          this.#ranIn.delete(node);
        }
    }
  }

  /** The person has asked for the start of each node of the plan, also of one that was down. */
  #beginRestart(without: readonly string[]): void {
    this.#ranIn.clear();
    for (const node of this.#nodes) if (!without.includes(node)) this.#held.delete(node);
  }

  #beginOwnRun(log: string, without: readonly string[]): void {
    const held = new Map([...this.#held].filter(([node]) => !this.#isRunning(node)));
    const down = this.#nodes.filter((node) => !this.#isRunning(node));
    for (const node of this.#lent) held.delete(node);
    this.#own.set(log, { held, down, without });
  }

  #judgeCommand(id: string, action: string): void {
    const own = this.#own.get(id.split("/")[0] ?? "");
    if (!own) return;
    const node = findSubject(id);
    if (!this.#nodes.includes(node)) return;
    const hasCrashed = own.down.includes(node) && this.#ranIn.get(node) === this.#countBoots(node);
    const why = own.held.get(node) ?? (hasCrashed ? "its host has not rebooted" : null);
    if (why !== null) this.#stage.witness.fault(`unwanted: autostart ran ${action} on ${node}, although ${why}`);
    const loss = findLoss(this.#stage, node, action, own.without);
    if (loss !== null) this.#stage.witness.fault(`harm: autostart ran ${action} on ${node}, although ${loss}`);
  }

  /** A server that has started by itself in a stopped cluster, and has never come up, says nothing of what is wanted. */
  #staysHeld = (node: string): boolean =>
    this.#unreturned.has(node) ||
    (this.#held.get(node) === STOPPED_BY_PERSON &&
      this.#nodes.filter(this.#isRunning).length === 1 &&
      this.#nodes.length > 1);

  #isRunning = (node: string): boolean => this.#stage.world.isRunning?.(node) ?? false;
  #countBoots = (node: string): number => this.#stage.hosts.get(this.#stage.scene.hosts[node] ?? "")?.boots ?? 0;
}
