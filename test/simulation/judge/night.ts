/** Judges drains and patches by what hosts really ran, and by the journal's events. It knows nothing of the controller's state. */
import type { ExcuseName } from "../excuses/catalogue.ts";
import type { Stage } from "../stage.ts";

export interface JudgedCluster {
  readonly name: string;
  readonly hosts: readonly string[];
  readonly needs?: readonly string[];
  readonly spans: readonly { readonly opensMs: number; readonly closesMs: number }[];
}

export interface HostRecord {
  readonly stage: Stage;
  readonly patchMs: number;
  /** A host for each patch that succeeded. */
  readonly patched: readonly string[];
  readonly needsReboot: ReadonlySet<string>;
  readonly current: ReadonlySet<string>;
  readonly tellsOfUpdates: ReadonlySet<string>;
  onCommand: (host: string, action: string, node: string | null) => void;
  onOwnStart: (node: string) => void;
  /** Those that its copy has. */
  countWrites(node: string): number;
  /** Its commands succeed, and never take effect. */
  isStuck(node: string): boolean;
  nodesOn(host: string): string[];
  isUp(node: string): boolean;
  isStopped(node: string): boolean;
}

/** An agent counts as silent after three heartbeats of 5 s, and a command that was decided before is sent for 30 s. */
export const UNFORESEEN_MS = 45_000;

export class NightJudge {
  /** Hosts that a job was told are drained, and may reboot at any moment. */
  readonly lent = new Set<string>();
  /** The days on which a host was begun in a window. */
  readonly nights = new Set<number>();
  /** A controller's clock has jumped, so measured durations may be too short. */
  hasJumped = false;
  readonly #world: HostRecord;
  readonly #clusters: readonly JudgedCluster[];
  /** Nodes that a loss of power took down, and that have not been up since. */
  readonly fallen = new Set<string>();
  /** By node: when it fell, and when it came up again. Muster cannot know either at once. */
  readonly #fellMs = new Map<string, number>();
  readonly #recoveredMs = new Map<string, number>();
  /** By order: the hosts that it has begun. */
  readonly #begun = new Map<string, Set<string>>();
  /** Hosts with a patch that nobody has asked to repeat. */
  readonly #tried = new Set<string>();

  constructor(world: HostRecord, clusters: readonly JudgedCluster[]) {
    this.#world = world;
    this.#clusters = clusters;
    const { witness } = world.stage;
    world.onCommand = (host, action, node) => {
      if (node === null) this.#judgeHostCommand(host, action);
      else if (action === "stop" && world.isUp(node)) this.#judgeStop(host, node);
      else if (action === "start" && this.lent.has(host)) witness.fault(`drain: ${node} was started on a lent host`);
    };
    witness.onEvent.add((_log, _n, event) => {
      if (event.type !== "run-created" || event.plan.verb !== "drain" || !event.order) return;
      const host = world.stage.scene.hosts[event.options?.nodes?.[0] ?? ""] ?? "";
      const begun = this.#begun.get(event.order.id) ?? new Set();
      if (!begun.has(host) && event.reason !== EMERGENCY)
        this.#judgeWindow(host, event.atMs, event.options?.job === "patch");
      this.#begun.set(event.order.id, begun.add(host));
    });
    witness.onOrderEvent.add((event) => {
      if (event.type === "order-resumed" && event.anew.some((id) => id.includes("/patch/"))) this.#tried.clear();
    });
  }

  /** Right before a host loses power. */
  notePowerLoss(host: string): void {
    const { stage, nodesOn } = this.#world;
    for (const node of nodesOn(host)) {
      this.fallen.add(node);
      this.#fellMs.set(node, stage.clock.nowMs);
    }
  }

  /** Call this every few seconds. */
  noteRecoveries(): void {
    for (const node of this.fallen) {
      if (!this.#world.isUp(node)) continue;
      this.fallen.delete(node);
      this.#recoveredMs.set(node, this.#world.stage.clock.nowMs);
    }
  }

  /** A job was told that its drain is done. */
  lend(host: string): void {
    this.lent.add(host);
    for (const cluster of this.#clusters) {
      // A node that is down from a loss of power may be drained although another one is.
      const lent = cluster.hosts.filter((one) => this.lent.has(one));
      if (lent.length * 2 <= cluster.hosts.length) continue;
      const fallen = lent.map((one) => `${cluster.name}-${one}`).filter(this.#isFallen);
      const isExplained = (lent.length - fallen.length) * 2 <= cluster.hosts.length;
      this.#report(
        `quorum: ${lent.join(" and ")} of ${cluster.name} are drained together`,
        "node-had-fallen",
        isExplained ? fallen : [],
      );
    }
  }

  /** When nothing but waiting for a window goes on. */
  judgeRest(): void {
    const { stage, nodesOn, isUp } = this.#world;
    for (const host of stage.hosts.keys())
      for (const node of nodesOn(host).filter((one) => !isUp(one)))
        this.#report(`rest: ${host} is left down`, "node-had-fallen", this.fallen.has(node) ? [node] : []);
  }

  judgePatched(mustReboot: boolean, mayLeaveAlone = false): void {
    const { stage, patched, needsReboot, current, tellsOfUpdates } = this.#world;
    this.judgeRest();
    for (const host of stage.hosts.keys()) {
      const isExempt = mayLeaveAlone && current.has(host) && tellsOfUpdates.has(host);
      if (!patched.includes(host) && !isExempt) this.#fault(`patch: it is done, and ${host} was not patched`);
      if (mustReboot && needsReboot.has(host)) this.#fault(`patch: it is done, and ${host} was not rebooted`);
    }
  }

  #judgeStop(host: string, node: string): void {
    const { isUp, stage } = this.#world;
    const run = stage.witness.starts.at(-1)?.id.split("/")[0];
    for (const { name, hosts, needs = [] } of this.#clusters.filter((one) => one.hosts.includes(host))) {
      const own = `${name}-${host}`;
      if (needs.some((needed) => node === `${needed}-${host}`) && isUp(own))
        this.#report(`order: ${node} was stopped under ${own}`, "node-had-fallen", [own].filter(this.#isFallen), run);
      const others = hosts.flatMap((one) => (one === host || this.lent.has(one) ? [] : `${name}-${one}`));
      const left = others.filter(isUp).length;
      if (node !== own || left * 2 > hosts.length) continue;
      const unseen = others.filter((one) => !isUp(one) && this.#isRecent(this.#fellMs.get(one)));
      const causes = (left + unseen.length) * 2 > hosts.length ? unseen : [];
      this.#report(`quorum: the stop of ${node} leaves ${left} of ${hosts.length}`, "fall-not-seen-yet", causes, run);
    }
  }

  #judgeHostCommand(host: string, action: string): void {
    if (action === "reboot-needed" || action === "has-updates") return;
    const running = this.#world.nodesOn(host).filter((node) => !this.#world.isStopped(node));
    if (running.length > 0) this.#fault(`order: the ${action} of ${host} began while ${running.join(", ")} ran`);
    if (this.lent.has(host)) this.#fault(`drain: the ${action} of ${host} began while a job had it`);
    if (action !== "patch") return;
    if (this.#tried.has(host)) this.#fault(`once: ${host} was patched again, and nobody asked for it`);
    this.#tried.add(host);
  }

  #judgeWindow(host: string, wallMs: number, isPatch: boolean): void {
    const at = new Date(wallMs).toISOString();
    for (const { name, spans } of this.#clusters.filter(({ hosts }) => hosts.includes(host))) {
      const span = spans.find(({ opensMs, closesMs }) => opensMs <= wallMs && wallMs < closesMs);
      if (!span) this.#fault(`window: ${host} was begun at ${at}, outside the windows of ${name}`);
      else if (isPatch && span.closesMs - wallMs < this.#world.patchMs)
        this.#report(
          `window: ${host} was begun at ${at}, too late for even its patch command`,
          "clock-jumped",
          this.hasJumped ? [host] : [],
        );
    }
    if (isPatch) this.nights.add(Math.floor(wallMs / 86_400_000));
  }

  /** A violation, unless there are nodes or hosts to which this excuse applies. */
  #report(text: string, excuse: ExcuseName, causes: readonly string[], run: string | null = null): void {
    if (causes.length === 0) this.#fault(text);
    for (const node of causes) this.#world.stage.witness.excuse(excuse, { node, run, cause: text });
  }

  /** As far as Muster can know. */
  #isFallen = (node: string): boolean => this.fallen.has(node) || this.#isRecent(this.#recoveredMs.get(node));
  #isRecent = (atMs = Number.NEGATIVE_INFINITY): boolean => this.#world.stage.clock.nowMs < atMs + UNFORESEEN_MS;
  #fault = (text: string): void => this.#world.stage.witness.fault(text);
}

/** The reason of those who override the windows. */
export const EMERGENCY = "an emergency";
