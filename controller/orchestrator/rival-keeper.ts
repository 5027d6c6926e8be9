/** Holds the units of the stopped nodes that are on record as rival leaders, so that no boot starts them, and lets a person close that record. */

import { nameBootHold } from "../../shared/boot-holds.ts";
import type { Clock } from "../../shared/clock.ts";
import { findNode, nodeNamed } from "../../shared/cluster/cluster.ts";
import { MusterError } from "../../shared/errors.ts";
import type { Logger } from "../../shared/log.ts";
import { readNodeCommand } from "../../shared/node-command.ts";
import type { Agents } from "../agents/agents.ts";
import { nodeMessage } from "../agents/node-message.ts";
import { latestObservations, type ObservationStore } from "../observations/observation-store.ts";
import { listRivalWriters, TWO_LEADERS } from "../plan/checks/two-leaders.ts";
import { describeUnfinished } from "../plan/unfinished/describe-unfinished.ts";
import { findRecordedNode } from "../plan/unfinished/rivalry.ts";
import { type ClosedChange, findRivalry } from "../plan/unfinished/unfinished.ts";
import { isOverridden } from "../run/model/is-overridden.ts";
import type { ClusterRegistry } from "../store/cluster-registry.ts";
import type { EventStore } from "../store/event-store.ts";
import { factsLog } from "../store/projection.ts";
import type { OrderRegistry } from "./orders/order-registry.ts";
import { findOpenRun } from "./run-registry.ts";

/** Some hosts can hold no unit, and each attempt writes to the log. */
const ASK_AGAIN_MS = 60_000;

/** It belongs to no run. */
const nameHold = (cluster: string, node: string): string => nameBootHold(`${cluster}.0`, node, TWO_LEADERS);

interface RivalKeeperDependencies {
  readonly orderRegistry: Pick<OrderRegistry, "readSituation">;
  readonly store: EventStore;
  readonly clusters: ClusterRegistry;
  readonly agents: Agents;
  readonly observations: ObservationStore;
  readonly clock: Clock;
  readonly log: Logger;
  readonly announce: () => void;
}

export class RivalKeeper {
  readonly #dependencies: RivalKeeperDependencies;
  /** By hold that no heartbeat has confirmed yet: when its agent was asked. */
  readonly #askedMs = new Map<string, number>();

  constructor(dependencies: RivalKeeperDependencies) {
    this.#dependencies = dependencies;
  }

  /** Returns at once. An agent refuses to hold a unit that runs. */
  placeHolds(): void {
    const { store, clusters, observations, orderRegistry, agents, clock, log } = this.#dependencies;
    for (const { cluster, definition } of clusters.known.values()) {
      const facts = store.state.facts.get(cluster.name);
      for (const name of (facts && findRivalry({ cluster, facts })?.nodes) ?? []) {
        const node = nodeNamed(cluster, name);
        const id = nameHold(cluster.name, name);
        const { holds = [], observeOnly } = observations.agents.get(node.host)?.heartbeat ?? {};
        const isDue = !observeOnly && !holds.includes(id) && this.isHoldNeeded(id, node.host);
        if (!isDue || orderRegistry.readSituation().observeNode(cluster.name, name) !== "stopped") {
          this.#askedMs.delete(id);
          continue;
        }
        if (clock.now() - (this.#askedMs.get(id) ?? Number.NEGATIVE_INFINITY) < ASK_AGAIN_MS) continue;
        this.#askedMs.set(id, clock.now());
        agents
          .holdUnits(node.host, id, nodeMessage(cluster, definition, node))
          .catch((err: unknown) =>
            log.warn({ id, err }, "cannot hold the unit of a rival leader; a boot may start it"),
          );
      }
    }
  }

  /** A rival that has left the cluster file stays held. A renamed one keeps its hold until it has one that its start can lift. */
  isHoldNeeded(id: string, host: string): boolean {
    const { store, clusters, observations } = this.#dependencies;
    const { cluster: name, node: held } = readNodeCommand(id);
    // Nobody could close the record of a cluster that was removed.
    if (store.state.removed.has(name)) return false;
    const cluster = clusters.known.get(name)?.cluster;
    const run = findOpenRun(store.state, name);
    const isRenamed = cluster && findNode(cluster, held)?.host !== host;
    const { holds = [] } = observations.agents.get(host)?.heartbeat ?? {};
    return (store.state.facts.get(name)?.rivalry?.rivals.flat() ?? []).some((rival) => {
      const node = (cluster && findRecordedNode(cluster, rival)) ?? rival;
      if (node.host !== host || (run && isOverridden(run, TWO_LEADERS, node.name))) return false;
      return node.name === held || (isRenamed && !holds.includes(nameHold(name, node.name)));
    });
  }

  /** Throws not-found, wrong-run-state. */
  async accept(name: string, who: string, reason: string): Promise<ClosedChange> {
    const { store, clusters, observations, clock, announce } = this.#dependencies;
    const { cluster, definition } = clusters.get(name);
    const facts = store.state.facts.get(name);
    const one = facts && findRivalry({ cluster, facts });
    const readObservation = latestObservations(observations, name, clock.now(), definition);
    if (listRivalWriters({ cluster, definition, readObservation, baseline: facts?.baseline ?? {} }).length > 0)
      throw new MusterError("wrong-run-state", `two nodes of ${name} still take writes; stop one of them first`);
    if (!one) throw new MusterError("not-found", `${name} has no two leaders on record`);
    await store.write(factsLog(name), { type: "rivals-accepted", atMs: clock.wall(), ignorable: true, who, reason });
    announce();
    return { job: one.job, kind: one.kind, nodes: one.nodes, message: describeUnfinished(one) };
  }
}
