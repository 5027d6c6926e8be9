/**
 * Runs requested, watched and periodic probes of this host and sends the observations. An observation carries the highest token that was known
 * before its probe started.
 */
import { type Clock, systemClock } from "../../shared/clock.ts";
import { withoutSecrets } from "../../shared/parsers/without-secrets.ts";
import { askerOf, type Observation, type RawOutput } from "../../shared/state/observation.ts";
import type { ProbeReceipt, ProbeRequest, ProbeService } from "../api/api-types.ts";
import type { NodeRef } from "../node-ref.ts";
import type { ProbeAnswer } from "../probes/probe-answer.ts";
import type { ProbePace } from "../probes/probe-pace.ts";
import { ProbeWatches } from "../watch/probe-watches.ts";
import type { Heartbeat } from "./heartbeat.ts";
import type { KnownNodes } from "./known-nodes.ts";
import { type ProbeJob, ProbeQueue } from "./probe-queue.ts";
import type { AgentInstance } from "./report-types.ts";

export interface ObserverDependencies {
  readonly host: string;
  readonly instance: AgentInstance;
  /** Wall time for people, in milliseconds since 1970. */
  readonly wall: () => number;
  /** Real time, even in a rehearsal. The system clock, unless a simulation replaces it. */
  readonly clock?: Clock;
  readonly paceOf: (node: NodeRef, probe: string) => ProbePace;
  /** Runs one probe; must not reject. `onBeat`: periodic, nobody requested it. */
  readonly probe: (
    node: NodeRef,
    probe: string,
    signal: AbortSignal,
    onBeat: boolean,
    forStart: boolean,
    raw: boolean,
  ) => Promise<ProbeAnswer>;
  /** The probes that apply to a node. */
  readonly probesOf: (node: NodeRef) => readonly string[];
  /** Whether a probe also runs periodically; all do if left out. */
  readonly onBeat?: (node: NodeRef, probe: string) => boolean;
  /** Lets no earlier result of another probe serve the next probes of this node. */
  readonly forget?: (node: NodeRef) => void;
  /** Called before the probes of a new token, which must not use what was read of the host before it. */
  readonly onToken?: () => void;
  readonly runsCommand: (node: NodeRef, probe: string) => boolean;
  /** Digest of the definition that this node is probed with; empty if this host has none of its product. */
  readonly digestOf: (node: NodeRef) => string;
  readonly send: (observation: Observation) => void;
  readonly nodes: Pick<KnownNodes, "learn" | "all">;
  readonly heartbeat: Pick<Heartbeat, "requestInterval">;
}

export class Observer implements ProbeService {
  readonly #dependencies: ObserverDependencies;
  readonly #queue: ProbeQueue;
  readonly #watches: ProbeWatches;
  readonly #ended = new AbortController();
  #asked = { token: 0, journal: "", asker: "" };
  #sequence = 0;

  constructor(dependencies: ObserverDependencies) {
    this.#dependencies = dependencies;
    this.#queue = new ProbeQueue({
      run: (job, asked) => this.#probe(job, !asked && !job.repeated),
      runsCommand: (job) => dependencies.runsCommand(job.node, job.probe),
    });
    this.#watches = new ProbeWatches({
      clock: dependencies.clock ?? systemClock,
      paceOf: dependencies.paceOf,
      repeat: (target) => this.#queue.beat({ ...target, raw: false, repeated: true }),
    });
  }

  /** Returns once the token is recorded; the probes follow. Within one journal, a lower token does not replace a higher one. */
  request(request: ProbeRequest): ProbeReceipt {
    const { token, asker } = request;
    const before = this.#asked.asker;
    if (token > this.#asked.token || asker.journal !== this.#asked.journal) {
      this.#asked = { token, journal: asker.journal, asker: askerOf(asker.journal, asker.controller) };
      this.#dependencies.onToken?.();
    }
    if (this.#asked.asker !== before) this.#watches.endAll();
    const kept = request.once ? [] : request.looks.map((probed) => probed.node);
    this.#dependencies.nodes.learn(kept, request.beatMs, request.forget);
    this.#dependencies.heartbeat.requestInterval(request.beatMs);
    for (const { node, probes } of request.looks) {
      if (request.light) {
        this.#renew(node);
        continue;
      }
      const names = probes.length > 0 ? probes : this.#dependencies.probesOf(node);
      for (const probe of names)
        this.#queue.request({ node, probe, raw: request.raw, forStart: request.forStart === true });
    }
    if (request.watch && !this.#ended.signal.aborted) this.#watches.replace(request.watch);
    return { ...this.#dependencies.instance, token: this.#asked.token };
  }

  /** Probes a node now, because something of it has changed: CLUSTER/NODE. Nobody requested it, so resting probes rest. */
  look(name: string): void {
    const node = this.#dependencies.nodes.all().find((known) => `${known.cluster}/${known.node}` === name);
    if (node) this.#renew(node);
  }

  #renew(node: NodeRef): void {
    const { probesOf, onBeat = () => true, forget } = this.#dependencies;
    forget?.(node);
    for (const probe of probesOf(node)) if (onBeat(node, probe)) this.#queue.renew({ node, probe, raw: false });
  }

  /** Probes everything known, except what is being probed already. */
  beat(): void {
    const { nodes, probesOf, onBeat = () => true } = this.#dependencies;
    for (const node of nodes.all())
      for (const probe of probesOf(node)) if (onBeat(node, probe)) this.#queue.beat({ node, probe, raw: false });
  }

  /** The next sequence number of this instance; observations and heartbeats share the counter. */
  count(): number {
    this.#sequence += 1;
    return this.#sequence;
  }

  /** Aborts running probes; their results are not sent. */
  async stop(): Promise<void> {
    this.#ended.abort();
    this.#watches.endAll();
    await this.#queue.stop();
  }

  async #probe(job: ProbeJob, onBeat: boolean): Promise<void> {
    const { node, probe, raw, forStart = false } = job;
    const { host, instance, wall, digestOf, send, clock = systemClock } = this.#dependencies;
    const { cluster, node: name } = node;
    const { token, asker } = this.#asked;
    const sequence = this.count();
    const digest = digestOf(node);
    const atMs = wall();
    const beganMs = clock.now();
    const answer = await this.#dependencies.probe(node, probe, this.#ended.signal, onBeat, forStart, raw);
    if (this.#ended.signal.aborted) return;
    const tookMs = Math.round(clock.now() - beganMs);
    if (!this.#watches.record(job, { beganMs, tookMs, token, yields: answer.yields })) return;
    const printed = raw ? rawOf(answer) : undefined;
    send({
      cluster,
      node: name,
      host,
      probe,
      token,
      asker,
      ...instance,
      sequence,
      atMs,
      tookMs,
      digest,
      yields: answer.yields,
      ...(printed ? { raw: printed } : {}),
    });
  }
}

/** Captures need raw output. A probe that runs no command (ports, http, processes) publishes its value as JSON instead. */
function rawOf({ raw, yields }: ProbeAnswer): RawOutput | undefined {
  if (raw) return { ...raw, stdout: withoutSecrets(raw.stdout), stderr: withoutSecrets(raw.stderr) };
  if (yields.result === "unknown") return undefined;
  return { exit: 0, stdout: JSON.stringify(yields.value), stderr: "" };
}
