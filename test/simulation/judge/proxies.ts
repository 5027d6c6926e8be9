/** Judges what the clients of proxies suffer, at the moment when it happens. */
import type { ExcuseName } from "../excuses/catalogue.ts";
import type { Mishap, ProxyWorld } from "../proxies/proxy-world.ts";
import type { Stage } from "../stage.ts";

const SAMPLE_MS = 250;
/** Undisturbed for so long, Muster must have ended a pause: it waits 10 s for the leader's command, and 3 s for a proxy. */
const ENOUGH_MS = 15_000;
/** A balancer's own checks find the leader within this time. */
const CHECKED_MS = 9_000;
/** From the last probe of the leader, through the route and its check, to the end of the resume. */
const RESUMED_WITHIN_MS = 500;

export class ProxyJudge {
  readonly #stage: Stage;
  readonly #proxies: ProxyWorld;
  /** "RUN RULE:PROXY" for each rule that a person has accepted. */
  readonly #accepted = new Set<string>();
  /** The last moments at which the pool was paused, and at which a fault was in effect during that pause. */
  #pausedMs = Number.NEGATIVE_INFINITY;
  #hinderedMs = Number.NEGATIVE_INFINITY;
  #beganMs = 0;

  /** The latest run is manual, or has a deadline. */
  #isUnused = false;

  constructor(stage: Stage, proxies: ProxyWorld) {
    const { witness } = stage;
    this.#stage = stage;
    this.#proxies = proxies;
    witness.onEvent.add((log, _n, event) => {
      if (event.type === "run-created" && event.cluster.name === stage.scene.cluster) {
        const { manual, withinMs, origin } = event.options ?? {};
        this.#isUnused = Boolean(manual || withinMs !== undefined || origin?.is === "deadline-step");
      }
      if (event.type === "resumed") for (const rule of event.accept) this.#accepted.add(`${log} ${rule}`);
    });
    proxies.onPause = () => {
      this.#hinderedMs = Number.NEGATIVE_INFINITY;
      this.#beganMs = stage.clock.nowMs;
      this.#watchPause();
    };
    proxies.onMishap = (mishap) => {
      const command = witness.starts.at(-1)?.id;
      const run = command?.split("/")[0] ?? null;
      const isWaived = mishap.kind !== "timer" && this.#accepted.has(`${run} proxy-unusable:${mishap.proxy}`);
      const name = isWaived ? "proxy-waived" : this.#explain(mishap, command ?? "");
      if (name) witness.excuse(name, { node: mishap.proxy, run, cause: mishap.text });
      else witness.fault(`proxies: ${mishap.text}`);
    };
  }

  #explain({ kind, text }: Mishap, command: string): ExcuseName | null {
    const isOfStop = / was (stopped|interrupted) /.test(text);
    const { clock, witness } = this.#stage;
    const undisturbedMs = clock.nowMs - this.#hinderedMs;
    if (this.#isUnused && isOfStop) return "proxies-not-used";
    switch (kind) {
      case "timer":
        return undisturbedMs < ENOUGH_MS ? "pause-ran-out" : null;
      case "misrouted":
        return undisturbedMs < CHECKED_MS || this.#hasLeadMovedUnseen(command) ? "resumed-without-route" : null;
      case "unpaused":
        return (witness.findSentMs(command) ?? clock.nowMs) <= this.#pausedMs ? "arrived-after-pause" : null;
      case "just-fallen":
        return "fell-before-return";
      case "unseen":
        return "proxy-changed-unseen";
      case "early":
      case "harm":
        return null;
    }
  }

  /** A pause that fails ends itself on the proxy's host, whatever has happened since it began. */
  #hasLeadMovedUnseen(command: string): boolean {
    const { clock, world } = this.#stage;
    const sinceMs = clock.nowMs - (world.leadMovedMs ?? Number.NEGATIVE_INFINITY);
    return command.includes("/pause/") || sinceMs < RESUMED_WITHIN_MS;
  }

  #watchPause(): void {
    const { clock } = this.#stage;
    if (!this.#proxies.isPaused) return;
    this.#pausedMs = clock.nowMs;
    // A restored controller continues no run.
    const wasRestored = (this.#stage.witness.restoredMs ?? -1) >= this.#beganMs;
    if (wasRestored || this.#isCutOff() || this.#lacksLeader()) this.#hinderedMs = clock.nowMs;
    clock.after(SAMPLE_MS, () => this.#watchPause());
  }

  /** Whether no controller can now see the nodes, write its journal and reach the proxies. */
  #isCutOff(): boolean {
    const { leader, nats, network, hosts, clock, world } = this.#stage;
    if (!leader || !nats.available || !nats.led || clock.nowMs <= network.troubledUntilMs) return true;
    const writer = this.#proxies.findLeader();
    if (writer && world.hasStormFault?.(writer, "probes-denied")) return true;
    return [...hosts.values()].some(({ name, process, units, disk }) => {
      const isSilent = world.hasStormFault?.(name, "silent");
      const isParted = !network.joined(name, "nats") || !network.joined(name, leader.name);
      return isSilent || isParted || !process.alive || process.frozen || units.away || disk.failing;
    });
  }

  /** Whether the next leader is overdue: a node hangs, or none leads because the run was halted or hindered, or a task or a late command goes on. */
  #lacksLeader(): boolean {
    const { witness, world, scene } = this.#stage;
    if (!world.hasStormFault) return false;
    const nodes = Object.keys(scene.hosts);
    if (nodes.some((node) => world.hasStormFault?.(node, "never-reaches"))) return true;
    const run = witness.logs.all().findLast(({ name, isOpen }) => isOpen && name.startsWith(`${scene.cluster}.`));
    const isHalted = !run || run.pausedMs !== null || run.events().some(({ type }) => type === "abort-asked");
    const wasHindered = Number.isFinite(this.#hinderedMs);
    const last = run?.events().findLast(({ type }) => type === "command-issued" || type === "command-ended");
    const runsTask = last?.type === "command-issued" && /\/(task|undo)\./.test(last.id);
    const isOverdue =
      last?.type === "command-issued" && world.hasStormFault(last.node, "commands-return-late") === true;
    // A task of an outage waits until every node is seen stopped.
    const hasTasks = run?.events().some((event) => event.type === "run-created" && event.plan.tasks) === true;
    const awaitsUnseen = hasTasks && nodes.some((node) => world.hasStormFault?.(node, "probes-denied"));
    const isHeldUp = isHalted || wasHindered || runsTask || isOverdue || awaitsUnseen;
    return this.#proxies.findLeader() === undefined && isHeldUp;
  }
}
