/** Keeps one delivery going for each open host command of the journal, also for those of an earlier leader. */
import type { Clock } from "../../../shared/clock.ts";
import { MusterError } from "../../../shared/errors.ts";
import type { Logger } from "../../../shared/log.ts";
import type { Agents } from "../../agents/agents.ts";
import type { HostCommand, Order } from "../../orders/order.ts";
import type { OrderEventBody } from "../../orders/order-events.ts";
import { followHostCommand } from "./follow-host-command.ts";

export interface HostCommandDependencies {
  readonly agents: Agents;
  /** Real time, even in a rehearsal. */
  readonly technical: Clock;
  readonly log: Logger;
  readonly signal: AbortSignal;
  readonly onLost: (reason: unknown) => void;
}

export class HostCommandRunner {
  readonly #dependencies: HostCommandDependencies;
  readonly #following = new Map<string, AbortController>();

  constructor(dependencies: HostCommandDependencies) {
    this.#dependencies = dependencies;
  }

  /** Does nothing if the command is followed already. After a failure, the next call begins again. */
  follow(command: HostCommand, maySend: () => boolean, record: (end: OrderEventBody) => Promise<void>): void {
    const { agents, technical: clock, log, onLost } = this.#dependencies;
    const { id, host } = command;
    if (this.#following.has(id)) return;
    const over = new AbortController();
    this.#following.set(id, over);
    const signal = AbortSignal.any([over.signal, this.#dependencies.signal]);
    followHostCommand({ agents, host, id, signal, clock, onAway: () => undefined }, command, maySend)
      .then((end) => end && record(end))
      .catch((err: unknown) => {
        if (err instanceof MusterError && (err.code === "stale-epoch" || err.code === "other-journal")) onLost(err);
        else log.error({ cmd: id, err }, "cannot follow a command");
      })
      .finally(() => this.#following.delete(id));
  }

  /** The order has ended: its agents start none of its commands any more, and may forget those that have ended. */
  close({ id, commands }: Order): void {
    const { agents, log } = this.#dependencies;
    const issued = [...(commands?.values() ?? [])];
    for (const command of issued) this.#following.get(command.id)?.abort();
    for (const host of new Set(issued.map((command) => command.host)))
      agents.closeRun(host, id).catch((err: unknown) => log.warn({ host, order: id, err }, "cannot close an order"));
  }
}
