/**
 * Records what really happened, independent of Muster: the stream's messages, what each controller received, and what each host started.
 * Checks, while it happens, what docs/internals/architecture.md promises.
 */

import { decodeEvent } from "../../../controller/cluster/codec/stored-events.ts";
import type { UnstampedEvent } from "../../../controller/cluster/run/base/decision.ts";
import type { RunEvent } from "../../../controller/cluster/run/model/run-events.ts";
import { parseSubject } from "../../../controller/journal/journal-entry.ts";
import type { JobEvent } from "../../../controller/store/jobs/job-events.ts";
import type { UpsEvent } from "../../../controller/store/ups-state.ts";
import type { Observation, Yield } from "../../../shared/state/observation.ts";
import type { FenceInput } from "../../../shared/wire/generated/muster/agent/v1/Fence.ts";
import type { ExcuseName, GrantedExcuse } from "../excuses/catalogue.ts";
import type { Grounds } from "../excuses/excuse.ts";
import type { SimClock } from "../kernel/clock.ts";
import type { ProductModel, ProductScene } from "../products/model.ts";
import { describeEvent } from "./describe-event.ts";
import { type Log, LogBook } from "./log-book.ts";
import { findSubject, listEvidence, reliedOn } from "./relied.ts";
import { restoreName, restoreNames } from "./renamed-nodes.ts";
import { type Decided, ProbeHistory } from "./surprises.ts";
import { Waivers } from "./waivers.ts";

export interface Start {
  readonly atMs: number;
  readonly host: string;
  readonly id: string;
  readonly epoch: number;
}

export interface WitnessPorts {
  readonly clock: SimClock;
  readonly model: ProductModel;
  readonly scene: ProductScene;
  readonly lookBegan: WeakMap<Yield, number>;
  /** Used for `--trace`. */
  readonly tell: (line: string) => void;
}

/**
 * An observation is valid for 30 s. A command that was decided on it must be sent within another 30 s; a call takes up to 5 s, and a
 * message may be 5 s late.
 */
const LOOK_GOOD_MS = 72_000;
const OBSERVATION_GOOD_MS = 30_000;
const REMEMBERED = 4;
/** Nobody notices sooner that a command has left the screen. */
const REACTION_MS = 1_000;
/** A log with more events than this, or than that for each node, never stops growing. */
const ENDLESS_EVENTS = 3_000;
const ENDLESS_EVENTS_PER_NODE = 20;
/** A pause counts once it is also on the controller's disk; without an acknowledgement from NATS, it is written repeatedly. */
const PAUSE_WRITTEN_MS = 10_000;

export class Witness {
  readonly faults: string[] = [];
  readonly excuses: GrantedExcuse[] = [];
  readonly starts: Start[] = [];
  readonly waivers = new Waivers();
  readonly logs: LogBook;
  restoredMs: number | null = null;
  /** Called when a controller takes over, or restores an event. */
  onRecovery: (controller: string, recovery: "takeover" | "repair") => void = () => undefined;
  /** Called when a run's event is in the stream for the first time, before its writer knows. */
  readonly onEvent = new Set<(log: string, n: number, event: RunEvent) => void>();
  readonly onJobEvent = new Set<(event: JobEvent, log: string) => void>();
  readonly onUpsEvent = new Set<(event: UpsEvent) => void>();
  /** Every text that was stored in the log of an order, and the commands that they issued. */
  readonly #ofJobs = new Map<string, string>();
  readonly #hostCommands = new Set<string>();
  readonly #cutOff = new Set<string>();
  readonly #ports: WitnessPorts;
  readonly #heardMs = new Map<string, number>();
  readonly #probes = new ProbeHistory();
  readonly #started = new Map<string, Start>();
  /** The newest observations that were received, newest first, by controller process, node and probe. */
  readonly #heard = new Map<string, readonly Observation[]>();
  /** Highest epoch that a host has accepted. */
  readonly #answered = new Map<string, number>();
  /** The fence of the request that is being handled, by id. */
  readonly #taken = new Map<string, FenceInput>();
  /** When a command was last sent, by id, and whether its sender was writing a pause. */
  readonly #sent = new Map<string, { readonly atMs: number; readonly isPausing: boolean }>();
  readonly #decided = new Map<string, Decided>();
  /** By node: the decision behind the last command that began on it, or for it. */
  readonly #acted = new Map<string, Decided | undefined>();
  readonly #epochs = new Map<number, string>();
  /** By host and epoch: the controller whose call it accepted. */
  readonly #obeyed = new Map<string, string>();
  /** By epoch: the controllers whose calls any host has accepted. */
  readonly #called = new Map<number, Set<string>>();

  constructor(ports: WitnessPorts) {
    this.#ports = ports;
    this.logs = new LogBook(ports.clock);
  }

  fault(text: string): void {
    this.faults.push(`${Math.round(this.#ports.clock.nowMs)} ${text}`);
    this.#ports.tell(`VIOLATION ${text}`);
  }

  /** Called in place of `fault`, once a judge has found the cause of that one violation. It covers nothing else. */
  excuse(name: ExcuseName, { node, run, cause }: Grounds): void {
    if (this.excuses.some((one) => one.name === name && one.node === node && one.run === run)) return;
    this.excuses.push({ name, node, run, cause });
    this.#ports.tell(`EXCUSED ${name} for ${node}${run === null ? "" : ` in ${run}`}: ${cause}`);
  }

  /** A restore ends every open run, whatever its commands do. */
  noteRestore(): void {
    this.restoredMs = this.#ports.clock.nowMs;
    for (const log of this.logs.all()) if (log.isOpen) this.#cutOff.add(log.name);
  }

  /** A controller believes that it leads. */
  leads(life: string, epoch: number): void {
    this.#ports.tell(`${life} leads with epoch ${epoch}`);
    this.onRecovery(nameOf(life), "takeover");
    const before = this.#epochs.get(epoch);
    const again = before !== undefined && before !== life && nameOf(before) === nameOf(life);
    // If the stream lost a claim before any agent was called with it, nobody knows of it.
    if (again && this.#called.get(epoch)?.has(nameOf(life)))
      this.fault(`epoch ${epoch} is held by ${life} after ${before}`);
    this.#epochs.set(epoch, life);
  }

  heard(life: string, observation: Observation): void {
    const node = restoreName(observation.node);
    const key = `${life} ${node} ${observation.probe}`;
    this.#heardMs.set(key, this.#ports.clock.nowMs);
    const before = this.#heard.get(key) ?? [];
    const [newest] = before;
    // A late or repeated one contains nothing new.
    if (newest?.start === observation.start && newest.sequence >= observation.sequence) return;
    this.#heard.set(key, [observation, ...before].slice(0, REMEMBERED));
    const beganMs = this.#ports.lookBegan.get(observation.yields);
    if (beganMs !== undefined) this.#probes.add(life, node, beganMs, this.#ports.clock.nowMs);
  }

  /** A controller has decided to write this event. Writing may take long, so the age of its observations is judged now. */
  decided(life: string, run: string, written: UnstampedEvent): void {
    const event = restoreNames(written);
    const { model, scene, clock } = this.#ports;
    if (event.type === "command-issued")
      this.#decided.set(event.id, this.#probes.describeDecision(life, clock.nowMs, this.logs.of(run).resultMs));
    for (const { node, probes, any } of reliedOn(model, scene, this.logs.of(run), event)) {
      const old = probes.filter(
        (probe) => clock.nowMs - (this.#heardMs.get(`${life} ${node} ${probe}`) ?? 0) > OBSERVATION_GOOD_MS,
      );
      if (old.length > 0 && (!any || old.length === probes.length))
        this.fault(`order: ${run} ${event.type} of ${node}: ${old.join(", ")} is older than 30 s`);
    }
  }

  /** A controller sends a command, possibly again. */
  sent(id: string, isPausing = false): void {
    this.#sent.set(restoreName(id), { atMs: this.#ports.clock.nowMs, isPausing });
  }

  /** A person types a command, which Muster stands by for as long as it shows it. */
  typed(shown: string): void {
    const id = restoreName(shown);
    const log = this.logs.all().find(({ name }) => id.startsWith(`${name}/`));
    const performed = log?.performed;
    // Its effect is in the stream, but the screen cannot know that before the write is acknowledged.
    const isInFlight = performed?.id === id && this.#ports.clock.nowMs - performed.atMs <= REACTION_MS;
    const resultMs = isInFlight ? performed.resultBeforeMs : (log?.resultMs ?? 0);
    this.#noteAction(id, { atMs: this.#ports.clock.nowMs, resultMs, wasProbed: () => true });
  }

  findOpenRun = (): Log | undefined => this.logs.all().findLast(({ isOpen }) => isOpen);
  findSentMs = (id: string): number | undefined => this.#sent.get(id)?.atMs;
  findDecision = (node: string): Decided | null => this.#acted.get(node) ?? null;

  #noteAction(id: string, decided: Decided | undefined): void {
    for (const node of [findSubject(id), id.split("/")[2] ?? ""]) this.#acted.set(node, decided);
  }

  taken(_host: string, fence: FenceInput, id: string | null): void {
    if (id !== null) this.#taken.set(restoreName(id), fence);
  }

  answered(host: string, { epoch, controller }: FenceInput): void {
    // A lost claim is detected at the next heartbeat, and another controller may have made it meanwhile: what counts is that no host
    // follows both.
    const key = `${host} ${epoch}`;
    const other = this.#obeyed.get(key);
    if (other !== undefined && other !== controller)
      this.fault(`epoch ${epoch} was answered for ${controller} after ${other} on ${host}`);
    this.#obeyed.set(key, controller ?? "");
    const called = this.#called.get(Number(epoch)) ?? new Set();
    this.#called.set(Number(epoch), called.add(controller ?? ""));
    this.#answered.set(host, Math.max(Number(epoch ?? 0), this.#answered.get(host) ?? 0));
  }

  /** The stream stored a message of the journal for the first time. */
  created(life: string, subject: string, bytes: Uint8Array): void {
    const place = parseSubject(subject);
    if (subject.startsWith("muster.lease.")) this.onRecovery(nameOf(life), "takeover");
    if (!place) return;
    if (/\.(facts|inventory|approvals)$/.test(place.log)) return;
    const body = Buffer.from(bytes).toString();
    if (place.log.endsWith(".boots"))
      return void this.#ports.tell(`${place.log} ${JSON.stringify(JSON.parse(body).event)}`);
    if (place.log.startsWith("order.") || place.log === "_fleet.ups") {
      this.#takeJobEvent(`${place.log}.${place.n}`, body);
      return;
    }
    const typed = decodeEvent(JSON.parse(restoreName(body)).event) as RunEvent;
    // No node's state decides it.
    if (typed.type === "proxy-command-issued") this.#hostCommands.add(typed.id);
    const log = this.logs.of(place.log);
    const isNew = log.take(place.n, typed, body, life);
    this.#ports.tell(`${isNew ? "" : "(again) "}${place.log}.${place.n} ${describeEvent(typed)} by ${life}`);
    if (!isNew) this.onRecovery(nameOf(life), "repair");
    const nodes = Object.keys(this.#ports.scene.hosts).length;
    if (place.n > Math.max(ENDLESS_EVENTS, nodes * ENDLESS_EVENTS_PER_NODE)) {
      this.fault(`liveness: ${place.log} has ${place.n} events, the last ${describeEvent(typed)}`);
      throw new Error("written without end");
    }
    if (isNew && !log.isBehindGap && !log.isOrphan(place.n)) this.#judgeEvent(log, typed, life);
    log.settle();
    if (isNew) this.waivers.takeEvent(place.log, typed, this.#ports.clock.nowMs);
    if (isNew) for (const handler of this.onEvent) handler(place.log, place.n, typed);
  }

  #takeJobEvent(place: string, body: string): void {
    if (this.#ofJobs.has(body)) return;
    const log = place.slice(0, place.lastIndexOf("."));
    this.#ofJobs.set(body, log);
    const stored = JSON.parse(restoreName(body)).event;
    const event = decodeEvent(stored) as JobEvent | UpsEvent;
    this.#ports.tell(`${place} ${JSON.stringify({ ...stored, steps: undefined, atMs: undefined })}`);
    if (event.type === "host-command-issued") this.#hostCommands.add(event.id);
    // A power device, not the host, carries out the others.
    if (event.type === "host-command-ended" && !/power-on|hard-off/.test(event.id))
      this.#judgeOutcome(event.id, event.ended.outcome);
    if (isOfUps(event)) for (const handler of this.onUpsEvent) handler(event);
    else for (const handler of this.onJobEvent) handler(event, log);
  }

  /** The logs of orders that once had an event which is not among these. */
  listDamagedJobs(bodies: ReadonlySet<string>): string[] {
    return [...this.#ofJobs].flatMap(([body, log]) => (bodies.has(body) ? [] : log));
  }

  /** A host started a command. */
  started(host: string, unit: string): void {
    const id = restoreName(unit);
    const { clock, tell } = this.#ports;
    const fence = this.#taken.get(id);
    const epoch = Number(fence?.epoch ?? 0);
    const start: Start = { atMs: clock.nowMs, host, id, epoch };
    tell(`START ${id} on ${host} (epoch ${epoch})`);
    if (this.#started.has(id)) this.fault(`once: ${id} was started twice on ${host}`);
    if (epoch < (this.#answered.get(host) ?? 0))
      this.fault(
        `fence: ${id} was started for epoch ${epoch}, and ${host} had answered epoch ${this.#answered.get(host)}`,
      );
    if (fence?.journal === FOREIGN_JOURNAL) this.fault(`fence: ${id} was started for another journal`);
    this.#started.set(id, start);
    this.starts.push(start);
    this.#noteAction(id, this.#decided.get(id));
    if (!this.#hostCommands.has(id)) this.#judgeStart(start);
  }

  #judgeStart({ id, host, atMs }: Start): void {
    const [run = ""] = id.split("/");
    const node = findSubject(id);
    const log = this.logs.of(run);
    const issued = log.issued.get(id);
    if (!issued) {
      // Its event may have been lost with the stream's tail: then it was there before.
      if (!log.ever.has(id)) this.fault(`journal: ${id} was started on ${host} and never journalled`);
      return;
    }
    if (log.ended.has(id))
      this.fault(`outcome: ${id} was started after its outcome was journalled (${log.ended.get(id)})`);
    this.#judgeSending(log, id, issued.atMs);
    const action = id.split("/")[3] ?? "";
    if (this.#ports.model.definition.actions[action]?.owes && !log.debts.has(node))
      this.fault(`debt: ${id} was started before what it switches off was written down`);
    const { model, scene } = this.#ports;
    const observed = log.restsOnRequirements(Number(id.split("/")[1])) ? Object.keys(scene.hosts) : [node];
    const looks = observed.flatMap((one) =>
      listEvidence(model, scene, one, goalOf(log, id)).flatMap(
        (probe) => this.#heard.get(`${issued.life} ${one} ${probe}`)?.[0] ?? [],
      ),
    );
    const began = Math.max(...looks.flatMap((look) => this.#ports.lookBegan.get(look.yields) ?? []));
    if (!Number.isFinite(began) || atMs - began <= OBSERVATION_GOOD_MS) return;
    const cause = `${id} was started on a look that began ${atMs - began} ms before`;
    if (atMs - began > LOOK_GOOD_MS) this.fault(`order: ${cause}`);
    else this.excuse("slow-delivery", { node, run, cause });
  }

  /** A call that was sent in time may be delayed in the network: until its caller has settled it, it may still start. */
  #judgeSending({ name: run, pausedMs }: Log, id: string, issuedMs: number): void {
    const { atMs, isPausing } = this.#sent.get(id) ?? { atMs: this.#ports.clock.nowMs, isPausing: false };
    const waitedMs = atMs - (this.#decided.get(id)?.atMs ?? atMs);
    if (waitedMs > OBSERVATION_GOOD_MS) this.fault(`order: ${id} was sent ${waitedMs} ms after its decision`);
    if (pausedMs === null || atMs <= pausedMs || issuedMs > pausedMs) return;
    const cause = `${id} was sent ${atMs - pausedMs} ms after the pause`;
    if (isPausing && atMs - pausedMs <= PAUSE_WRITTEN_MS)
      this.excuse("pause-being-written", { node: findSubject(id), run, cause });
    else this.fault(`pause: ${cause}`);
  }

  #judgeEvent(log: Log, event: RunEvent, life: string): void {
    this.#judgeLife(log, event, life);
    for (const { node, probes, any } of reliedOn(this.#ports.model, this.#ports.scene, log, event)) {
      const wrong = probes.flatMap((probe) => {
        const why = this.#whyNoneOf(log, this.#heard.get(`${life} ${node} ${probe}`) ?? [], event);
        return why === null ? [] : [`${probe} ${why}`];
      });
      if (any && wrong.length < probes.length) continue;
      for (const why of wrong) this.fault(`order: ${log.name} ${event.type} of ${node}: ${why}`);
    }
  }

  /**
   * Between the decision and its event, the controller may have received another observation, such as one without a token that NATS held:
   * an earlier one counts too.
   */
  #whyNoneOf(log: Log, looks: readonly Observation[], event: RunEvent): string | null {
    const whys = looks.map((look) => this.#whyNot(log, look, event.type !== "command-issued"));
    if (whys.includes(null)) return null;
    return whys[0] ?? "was never heard by this controller";
  }

  /** Why this observation must not be used; null if it may. Does not know the run's own minimum token. */
  #whyNot(log: Log, look: Observation, mustBeSeen: boolean): string | null {
    if (mustBeSeen && look.yields.result !== "seen") return `yielded nothing: ${look.yields.reason}`;
    if (look.token < log.floor) return `carries token ${look.token}, the results ahead ${log.floor}`;
    const began = this.#ports.lookBegan.get(look.yields);
    if (began !== undefined && began < log.resultMs) return `began at ${began}, before the result of ${log.resultMs}`;
    return null;
  }

  #judgeLife(log: Log, event: RunEvent, life: string): void {
    if (event.type === "run-created") {
      const others = this.logs.all().filter((one) => one !== log && one.name.startsWith(`${event.cluster.name}.`));
      const open = others.filter((one) => one.isOpen);
      const before = others.toSorted((a, b) => a.createdMs - b.createdMs).at(-1);
      const owed = new Set(event.owed?.map(({ node }) => node));
      for (const node of before?.debts ?? [])
        if (!owed.has(node)) this.fault(`debt: ${log.name} forgets what ${node} is owed since ${before?.name}`);
      for (const one of open) this.fault(`one run: ${log.name} began while ${one.name} was open`);
    }
    if (event.type === "proxy-command-ended") this.#judgeOutcome(event.id, event.ended.outcome);
    if (event.type === "phase-ended" || event.type === "run-ended") this.#judgeSettled(log, event);
    if (event.type !== "command-issued") {
      if (event.type === "command-ended") this.#judgeOutcome(event.id, event.ended.outcome);
      return;
    }
    if (log.issued.has(event.id)) this.fault(`once: ${event.id} was journalled twice`);
    if (log.pausedMs !== null) this.fault(`pause: ${event.id} was issued while paused`);
    const ahead = log.phasesAhead(event.phase, life);
    const unfinished = log.mayFollow(event.phase, event.node) ? ahead.filter((i) => i !== event.phase - 1) : ahead;
    if (unfinished.length > 0)
      this.fault(`order: ${event.id} was issued before phase ${unfinished.join(", ")} had ended`);
  }

  /** The following phase may have started before this one ends; all earlier ones are over. */
  #judgeSettled(log: Log, event: Extract<RunEvent, { type: "phase-ended" | "run-ended" }>): void {
    if (this.#cutOff.has(log.name)) return;
    // A stop with a deadline takes the cluster from a run whose commands go on.
    if (event.type === "run-ended" && log.events().some((one) => "leavesCommands" in one)) return;
    const last = event.type === "phase-ended" ? event.phase : Number.POSITIVE_INFINITY;
    for (const [id, { event: issued }] of log.issued) {
      if (log.ended.has(id) || ("phase" in issued && issued.phase > last)) continue;
      this.fault(`settle: ${log.name} went on (${event.type}) before the outcome of ${id} was known`);
    }
  }

  /** An outcome is never guessed. */
  #judgeOutcome(id: string, outcome: string): void {
    if ((outcome === "void" || outcome === "refused") && this.#started.has(id))
      this.fault(`outcome: ${id} is said to be ${outcome}, and it was started`);
    if ((outcome !== "exited" && outcome !== "signalled") || this.#started.has(id)) return;
    const cause = `outcome: ${id} is said to have ${outcome}, and it was never started`;
    const [run = "", , node = "", action] = id.split("/");
    // A new boot id is the result of a reboot, also if a crash came between its record and its start.
    if (action === "reboot" && this.#taken.has(id)) this.excuse("command-interrupted", { node, run, cause });
    else this.fault(cause);
  }
}

const isOfUps = (event: JobEvent | UpsEvent): event is UpsEvent => event.type.startsWith("ups-");

/** `m1-2` is a process of m1. */
const nameOf = (life: string) => life.split("-")[0] ?? life;

/** The journal of the foreign controller that calls now and then. */
export const FOREIGN_JOURNAL = "another-journal";

/** The condition that the command's phase must reach. */
function goalOf(log: Log, id: string): string {
  const phase = Number(id.split("/")[1]);
  return log.untilOf(phase) ?? "stopped";
}
