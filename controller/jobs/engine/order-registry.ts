/** The orders of the journal, and which run or order has a cluster. An order that ended long ago is read from its log. Changes nothing. */

import type { Clock } from "../../../shared/clock.ts";
import { findNode } from "../../../shared/cluster/cluster.ts";
import { MusterError } from "../../../shared/errors.ts";
import type { Verb } from "../../../shared/verbs.ts";
import type { FleetIdentity } from "../../access/fleet-identity.ts";
import { rightsOfActor } from "../../access/members.ts";
import { decodeEvent } from "../../cluster/codec/stored-events.ts";
import { agentPresence } from "../../cluster/observations/agent-presence.ts";
import {
  describeOutdatedAgent,
  latestObservations,
  type ObservationStore,
} from "../../cluster/observations/observation-store.ts";
import { readStateForStop } from "../../cluster/plan/node-states.ts";
import type { Run } from "../../cluster/run/model/run.ts";
import type { OfOrder } from "../../cluster/run/model/run-events.ts";
import { numberNext } from "../../journal/chain.ts";
import type { Journal } from "../../journal/journal-api.ts";
import { findOpenRun, type RunRegistry } from "../../runtime/run-registry.ts";
import type { ClusterRegistry } from "../../store/cluster-registry.ts";
import { findChangeSinceTry } from "../../store/desired-state/boot-record.ts";
import { listHeldBy, selectStartable } from "../../store/desired-state/wanted-record.ts";
import {
  findOrderRefusal,
  findRefusal,
  findUndoRefusal,
  type OpenWork,
  type Wanting,
} from "../../store/jobs/occupancy.ts";
import {
  evolveOrder,
  type HostCommand,
  isPower,
  isWanted,
  listRuns,
  type Order,
  recordRun,
} from "../../store/jobs/order.ts";
import { isOrderId, ORDER, type OrderEvent } from "../../store/jobs/order-events.ts";
import { findOrder, type StoredOrders } from "../../store/jobs/order-projection.ts";
import { listSwitches, readOrderNumber, traceHost } from "../../store/jobs/past-orders.ts";
import { isKnown } from "../../store/known-events.ts";
import { readWanted, type StoredState } from "../../store/projection.ts";
import { type PolicyKind, type Situation, selectPolicy } from "./policy.ts";

export interface OrderRegistryDependencies {
  readonly kinds: readonly PolicyKind[];
  readonly store: { readonly state: StoredState };
  readonly journal: Pick<Journal, "readForDisplay" | "peek">;
  readonly runs: Pick<RunRegistry, "readOfOrder" | "last">;
  readonly clusters: Pick<ClusterRegistry, "known">;
  readonly observations: ObservationStore;
  readonly clock: Pick<Clock, "now" | "wall">;
  /** Null or left out where there are no members. */
  readonly fleet?: Pick<FleetIdentity, "members"> | null;
}

export class OrderRegistry implements OpenWork {
  readonly #dependencies: OrderRegistryDependencies;
  /** A screen asks for the same order several times. */
  #lastRead: Order | undefined;
  readonly #watchedSinceMs = new WeakMap<HostCommand, number>();

  constructor(dependencies: OrderRegistryDependencies) {
    this.#dependencies = dependencies;
  }

  get #orders(): StoredOrders {
    return this.#dependencies.store.state.orders;
  }

  get openOrders(): readonly Order[] {
    return [...this.#orders.open.values()].reverse();
  }

  findOpenRun = (cluster: string): Run | null => findOpenRun(this.#dependencies.store.state, cluster);

  /** The open orders, the last that have ended, and those of unfinished jobs, newest first. */
  all = (): readonly Order[] =>
    [...this.#orders.open.values(), ...this.#orders.ended.values()].sort(
      (a, b) => readOrderNumber(b.id) - readOrderNumber(a.id),
    );

  /** Only among `all`. */
  find = (id: string): Order | undefined => findOrder(this.#orders, id);

  /** Any order, with its runs. Throws not-found, bus-away. */
  async read(id: string): Promise<Order> {
    const known = this.find(id) ?? (this.#lastRead?.id === id ? this.#lastRead : undefined);
    if (known) return known;
    const { journal, runs } = this.#dependencies;
    const isOld = isOrderId(id) && readOrderNumber(id) <= this.#orders.forgotten;
    const events = isOld ? await journal.readForDisplay(id) : [];
    let order = foldOrder(events);
    if (!order) throw new MusterError("not-found", `there is no job "${id}"`);
    const [first, last] = await Promise.all([journal.peek(id, 1), journal.peek(id, events.length)]);
    for (const cluster of order.clusters)
      order = (await runs.readOfOrder(id, cluster, first?.sequence ?? 0, last?.sequence ?? 0)).reduce(recordRun, order);
    if (listRuns(order).every(({ life }) => life.is === "ended")) this.#lastRead = order;
    return order;
  }

  /** The open orders of a cluster, or of all, and its newest ones. Newest first. Those that are read from the journal lack their runs. */
  async list(cluster: string | null): Promise<Order[]> {
    const { newest, newestOf } = this.#orders;
    const open = this.openOrders.filter(({ clusters }) => cluster === null || clusters.includes(cluster));
    const numbers = new Set([
      ...(cluster === null ? newest : (newestOf.get(cluster) ?? [])),
      ...open.map(({ id }) => readOrderNumber(id)),
    ]);
    const ids = [...numbers].sort((a, b) => b - a).map((number) => `${ORDER}.${number}`);
    const orders = ids.map(
      async (id) => this.find(id) ?? foldOrder(await this.#dependencies.journal.readForDisplay(id)),
    );
    return (await Promise.all(orders)).filter((order) => order !== null);
  }

  findIdByKey = (key: string): string | undefined => this.#orders.keys.get(key);

  nextId = (): ReturnType<typeof numberNext> =>
    numberNext(ORDER, this.#orders.newest[0] ?? 0, this.#dependencies.store.state.restored?.skipTo ?? 0);

  /** What the orders have last done to a host. */
  traceHost = (host: string): ReturnType<typeof traceHost> => traceHost(this.#orders, this.openOrders, host);

  listSwitches = (): ReturnType<typeof listSwitches> => listSwitches(this.#orders, this.openOrders);

  /** Those that an order has run a command on, or powered. */
  listTracedHosts = (): string[] => [
    ...new Set([
      ...this.#orders.hosts.keys(),
      ...this.openOrders.flatMap(({ steps }) => steps.filter(isPower).map(({ host }) => host)),
    ]),
  ];

  readSituation(isBeginning: Situation["isBeginning"] = () => false): Situation {
    const { kinds, store, clusters, observations, clock, fleet } = this.#dependencies;
    return {
      kinds,
      wallMs: clock.wall(),
      countWatchedMs: (command) => {
        const sinceMs = this.#watchedSinceMs.get(command) ?? clock.now();
        this.#watchedSinceMs.set(command, sinceMs);
        return clock.now() - sinceMs;
      },
      clusters: clusters.known,
      openOrders: this.openOrders,
      past: this.#orders,
      findOpenRun: this.findOpenRun,
      isBeginning,
      rightsOf: fleet ? (who) => rightsOfActor(fleet.members.all, who) : null,
      findLastRun: (cluster) => this.#dependencies.runs.last(cluster),
      observeNode: (name, nodeName) => {
        const known = clusters.known.get(name);
        const node = known && findNode(known.cluster, nodeName);
        if (!known || !node) return "unknown";
        const { cluster, definition } = known;
        const readObservation = latestObservations(observations, name, clock.now(), definition);
        const isNow = readStateForStop({ cluster, definition, readObservation, baseline: {} }, node);
        return isNow === "stopped" || isNow === "unknown" ? isNow : "running";
      },
      isShutdownForced: store.state.ups.power?.source === "forced",
      isTakenDown: (cluster) => Boolean(store.state.facts.get(cluster)?.takenDown),
      findAutostartChange: (name) => {
        if (!clusters.known.get(name)?.cluster.autostart) return "autostart is off";
        if (store.state.ups.outage?.clusters.some(({ cluster }) => cluster === name)) return "the power has failed";
        const record = selectStartable(readWanted(store.state, name));
        return findChangeSinceTry(record, (host) => observations.agents.get(host)?.heartbeat.boot);
      },
      findBoot: (host) => observations.agents.get(host)?.heartbeat.boot,
      // An outdated agent gets no command, so a job must treat its host like a silent one.
      findPresence: (host) =>
        describeOutdatedAgent(observations, host) ? "silent" : agentPresence(observations, host, clock.now()).is,
    };
  }

  /** The nodes that the order has taken down, also those that the cluster file no longer has. */
  listHeldNodes = (order: string, cluster: string): string[] =>
    listHeldBy(readWanted(this.#dependencies.store.state, cluster), order);

  /** Throws run-open or in-order. */
  mustBeFree(cluster: string, wanting: Wanting): void {
    const refusal = findRefusal(this, cluster, wanting);
    if (refusal) throw refusal;
  }

  /** Throws run-open or in-order. */
  mustAdmitOrder(cluster: string, verb: Verb): void {
    const refusal = findOrderRefusal(this, cluster, verb);
    if (refusal) throw refusal;
  }

  /** Throws in-order. */
  mustAdmitUndo(job: string | undefined): void {
    const refusal = findUndoRefusal(this, job);
    if (refusal) throw refusal;
  }

  /** Whether the order still runs, and has neither skipped the step nor given it up. */
  wants({ id, step }: OfOrder): boolean {
    const { life, steps } = this.find(id) ?? {};
    return life?.is === "running" && steps?.[step] !== undefined && isWanted(steps[step]);
  }

  /** Why the step must not begin now, such as a window that has closed; null if it may. */
  findHold({ id, step }: OfOrder): string | null {
    const order = this.find(id);
    return order ? selectPolicy(this.#dependencies.kinds, order).findHold(order, step, this.readSituation()) : null;
  }

  /** Right before a run is journalled, because planning takes time. Throws wrong-run-state. */
  mustStillWant(step: OfOrder): void {
    const why = this.wants(step)
      ? this.findHold(step)
      : `${step.id} has paused, has ended or goes on without that step`;
    if (why !== null) throw new MusterError("wrong-run-state", why);
  }
}

const foldOrder = (events: readonly unknown[]): Order | null =>
  (events.map(decodeEvent).filter(isKnown) as OrderEvent[]).reduce<Order | null>(evolveOrder, null);
