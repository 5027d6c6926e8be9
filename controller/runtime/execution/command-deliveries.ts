/** The commands of one run that are being delivered to agents, and the results that came back. */

import type { Clock } from "../../../shared/clock.ts";
import { trace } from "../../../shared/trace.ts";
import type { Agents } from "../agents/agents.ts";
import type { Outcome, resolveCommand } from "../agents/command-delivery.ts";

export interface CommandDeliveriesDependencies {
  readonly agents: Agents;
  /** Real time, even in a rehearsal. */
  readonly callClock: Clock;
  /** Called when the agent has answered for a command. */
  readonly onAnswer: (id: string) => void;
  /** Called whenever a delivery ends, or reports whether its agent can be reached. */
  readonly onChange: () => void;
}

export interface CommandResult extends Outcome {
  readonly id: string;
}

interface Delivery {
  readonly stop: AbortController;
  readonly over: Promise<void>;
}

export class CommandDeliveries {
  /** Set when a delivery has failed for good: this controller may do nothing more. */
  failure: unknown = null;
  readonly #dependencies: CommandDeliveriesDependencies;
  readonly #open = new Map<string, Delivery>();
  readonly #results: CommandResult[] = [];
  readonly #unavailable = new Map<string, string>();

  constructor(dependencies: CommandDeliveriesDependencies) {
    this.#dependencies = dependencies;
  }

  /** Begins to deliver a command by running `work`. Does nothing if this command is being delivered already. */
  deliver(
    id: string,
    host: string,
    work: (delivery: Parameters<typeof resolveCommand>[0]) => Promise<Outcome | null>,
  ): void {
    if (this.#open.has(id)) return;
    const { agents, callClock, onAnswer, onChange } = this.#dependencies;
    const onUnavailable = (reason: string | null) => {
      if (reason === null) {
        this.#unavailable.delete(id);
        onAnswer(id);
      } else this.#unavailable.set(id, `${host}: ${reason}`);
      onChange();
    };
    const stop = new AbortController();
    const delivered = work({ agents, clock: callClock, host, id, signal: stop.signal, onUnavailable }).then(
      (outcome) => {
        if (!outcome) return;
        trace({ at: "command-over", id });
        this.#results.push({ id, ended: outcome.ended, tail: outcome.tail });
      },
      (error: unknown) => {
        this.failure = error;
      },
    );
    this.#open.set(id, { stop, over: delivered.finally(() => this.#finished(id)) });
  }

  /** The results since the last call. */
  takeResults(): readonly CommandResult[] {
    return this.#results.splice(0);
  }

  /** For people: which agents cannot be reached now, and why. Empty if all can. */
  hindrances(): string {
    return [...this.#unavailable.values()].map((reason) => ` Cannot be asked now: ${reason}.`).join("");
  }

  /** Stops the delivery of every command that is not in `commands`. */
  keepOnly(commands: ReadonlyMap<string, unknown>): void {
    for (const [id, { stop }] of this.#open) if (!commands.has(id)) stop.abort();
  }

  stopAll(reason: unknown): void {
    for (const { stop } of this.#open.values()) stop.abort(reason);
  }

  /** Resolves when the deliveries that are open now have ended. */
  async ended(): Promise<void> {
    await Promise.allSettled([...this.#open.values()].map(({ over }) => over));
  }

  #finished(id: string): void {
    this.#open.delete(id);
    this.#unavailable.delete(id);
    this.#dependencies.onChange();
  }
}
