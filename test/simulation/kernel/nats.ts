/**
 * NATS with JetStream as it really behaves: creating the first message of a subject is a safe compare-and-set, acknowledged data is not on
 * disk yet, and nothing is answered without a majority. One server or three: with three, only a power loss of two loses the tail.
 */
import type { StoredMessage } from "../../../shared/bus/bus.ts";
import type { Observation } from "../../../shared/state/observation.ts";
import type { AgentBeat } from "../../../shared/wire/codecs.ts";
import type { Dice } from "./dice.ts";

export interface Hearer {
  readonly host: string;
  readonly observed: (observation: Observation) => void;
  readonly beat: (beat: AgentBeat) => void;
}

/** A subscriber to one subject, whether a stream stores it or not. */
export interface Listener {
  readonly host: string;
  readonly subject: string;
  /** Receives nothing once its process is dead. */
  readonly alive: () => boolean;
  readonly hear: (bytes: Uint8Array) => void;
}

interface Stream {
  readonly perSubject: boolean;
  messages: StoredMessage[];
  readonly bySubject: Map<string, StoredMessage>;
  last: number;
}

export class SimNats {
  /** Its name in the network. */
  readonly host = "nats";
  /** Whether clients reach a server. */
  available = true;
  /** Whether the streams have a leader. Without one they answer nothing, but subscribers still receive messages. */
  led = true;
  /** How often a tail was lost. */
  losses = 0;
  readonly hearers = new Set<Hearer>();
  readonly listeners = new Set<Listener>();
  /** Called in each process when clients that may have lost their connection have one again. */
  readonly reconnectHandlers = new Map<() => void, () => boolean>();
  readonly observations = new Map<string, Observation>();
  readonly beats = new Map<string, AgentBeat>();
  readonly #streams = new Map<string, Stream>();
  #stored = 0;

  ensure(name: string, perSubject: boolean): void {
    if (!this.#streams.has(name)) this.#streams.set(name, { perSubject, messages: [], bySubject: new Map(), last: 0 });
  }

  /** The subscribers of this subject. */
  listening(subject: string): Listener[] {
    for (const listener of this.listeners) if (!listener.alive()) this.listeners.delete(listener);
    return [...this.listeners].filter((listener) => listener.subject === subject);
  }

  connectedAgain(): void {
    for (const [handler, alive] of this.reconnectHandlers)
      if (alive()) handler();
      else this.reconnectHandlers.delete(handler);
  }

  create(stream: string, subject: string, bytes: Uint8Array): "created" | "exists" {
    const held = this.#of(stream);
    if (held.bySubject.has(subject)) return "exists";
    this.put(stream, subject, bytes);
    return "created";
  }

  put(stream: string, subject: string, bytes: Uint8Array): void {
    const held = this.#of(stream);
    held.last += 1;
    this.#stored += 1;
    const message = { subject, bytes, sequence: held.last, storedAt: String(this.#stored) };
    held.bySubject.set(subject, message);
    if (!held.perSubject) held.messages.push(message);
  }

  last(stream: string, subject: string): StoredMessage | null {
    const held = this.#of(stream);
    if (!subject.includes("*") && !subject.endsWith(">")) return held.bySubject.get(subject) ?? null;
    return held.messages.findLast((message) => under(subject, message.subject)) ?? null;
  }

  all(stream: string, subject: string): StoredMessage[] {
    return this.#of(stream).messages.filter((message) => under(subject, message.subject));
  }

  /** A majority lost power before all data was on disk: this many messages at the end are lost. Returns their subjects. */
  loseTail(stream: string, count: number): string[] {
    const held = this.#of(stream);
    this.losses += 1;
    const gone = held.messages.splice(Math.max(1, held.messages.length - count));
    for (const { subject } of gone) held.bySubject.delete(subject);
    held.last = held.messages.at(-1)?.sequence ?? 0;
    return gone.map(({ subject }) => subject);
  }

  /** The content of the last-per-subject stream may be lost as well. */
  loseStates(dice: Dice): void {
    for (const key of this.observations.keys()) if (dice.chance(0.5)) this.observations.delete(key);
    for (const key of this.beats.keys()) if (dice.chance(0.5)) this.beats.delete(key);
  }

  #of(name: string): Stream {
    const stream = this.#streams.get(name);
    if (!stream) throw new TypeError(`no stream ${name}`);
    return stream;
  }
}

/** Muster uses wildcards only at the end. */
const under = (filter: string, subject: string) => subject.startsWith(filter.replace(/[*>]$/, ""));
