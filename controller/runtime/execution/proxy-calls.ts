/** Carries out what a run decides about its proxies: their probes and commands. */

import type { ProxyTarget } from "../../cluster/plan/proxies/proxy-target.ts";
import type { Effect, UnstampedEvent } from "../../cluster/run/base/decision.ts";
import type { Run } from "../../cluster/run/model/run.ts";
import { resolveCommand, sendCommand } from "../agents/command-delivery.ts";
import { nodeMessage } from "../agents/node-message.ts";
import type { ProbeScheduler } from "../agents/probe-scheduler.ts";
import type { CommandDeliveries } from "./command-deliveries.ts";

/** The mode for probes of a proxy. A proxy is not a node of its host, so the agent neither remembers it nor probes it at heartbeats. */
export const FOR_PROXY = { raw: false, once: true } as const;
/** A proxy's command is sent only within this real time after its decision: a late pause would block clients for nothing. */
export const SENT_WITHIN_MS = 3_000;

export class ProxyCalls {
  readonly targets: readonly ProxyTarget[];
  readonly #scheduler: ProbeScheduler;
  readonly #deliveries: CommandDeliveries;

  constructor(targets: readonly ProxyTarget[], scheduler: ProbeScheduler, deliveries: CommandDeliveries) {
    this.targets = targets;
    this.#scheduler = scheduler;
    this.#deliveries = deliveries;
  }

  /**
   * Sends the probes of proxies that the effects ask for, and asks for the outcomes of their open commands. Returns the milliseconds until
   * the next probe is due.
   */
  request(effects: readonly Effect[]): number {
    const dueMs = this.targets.map(({ proxy: { name, host }, cluster, definition }) => {
      const own = effects.filter((effect) => "proxy" in effect && effect.proxy === name);
      for (const effect of own)
        if (effect.do === "settle-proxy") this.#deliveries.deliver(effect.id, host, resolveCommand);
      const asked = own.filter((effect) => effect.do === "probe-proxy");
      const probes = [...new Set(asked.flatMap((effect) => effect.probes))];
      const watermark = Math.max(...asked.map((effect) => effect.watermark));
      const wanted = asked.length > 0 ? [{ node: name, probes, watermark }] : [];
      this.#scheduler.watch(cluster, definition, wanted);
      return this.#scheduler.request(cluster, definition, wanted, 0, FOR_PROXY);
    });
    return Math.min(...dueMs);
  }

  send(issued: Extract<UnstampedEvent, { type: "proxy-command-issued" }>, maySend: () => boolean): void {
    const { id, proxy, action, parameters } = issued;
    const target = this.targets.find((one) => one.proxy.name === proxy);
    if (!target) throw new TypeError(`unknown proxy ${proxy}`);
    const command = { node: nodeMessage(target.cluster, target.definition, target.node), action, parameters };
    this.#deliveries.deliver(id, target.proxy.host, (delivery) => sendCommand(delivery, command, maySend));
  }
}

export const isProxyCommand = ({ proxies }: Run, id: string): boolean =>
  proxies?.commands.some((command) => command.id === id) === true;
