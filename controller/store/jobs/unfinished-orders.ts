/** Which ended orders stay in memory beyond the newest, because the advice for their clusters still depends on them. Pure. */

import { changesHosts } from "../../../shared/verbs.ts";
import type { DrainRecord, Facts } from "../../cluster/plan/plan-types.ts";
import { isUnresolved, listApplied } from "../../cluster/plan/unfinished/changes.ts";
import { nameJob } from "../../cluster/run/model/evolve-changes.ts";
import type { HostChanges } from "./host-changes.ts";
import type { Order } from "./order.ts";
import { readOrderNumber } from "./past-orders.ts";

/** A job that was resumed more often keeps its first order and its newest ones. */
const ORDERS_OF_A_JOB = 20;

export interface JobRecords extends Pick<HostChanges, "patches"> {
  readonly facts: ReadonlyMap<string, Facts>;
  readonly drained: ReadonlyMap<string, DrainRecord>;
  /** By cluster. */
  readonly files: ReadonlyMap<string, unknown>;
  readonly orders: {
    /** In the order of their ends. */
    readonly ended: ReadonlyMap<string, Order>;
    readonly newestOf: ReadonlyMap<string, readonly number[]>;
  };
}

const findJob = (order: Order): string => nameJob({ ...order, order: null });

/** The result grows with the fleet, and not with its history. */
export function listOrdersInUse(records: JobRecords): Set<Order> {
  const { ended, newestOf } = records.orders;
  const listClusters = ({ clusters }: Order): string[] => clusters.filter((name) => records.files.has(name));
  const isNewestOf = (order: Order, cluster: string): boolean =>
    newestOf.get(cluster)?.[0] === readOrderNumber(order.id);
  const leavesWork = (order: Order): boolean =>
    listClusters(order).some(
      (cluster) =>
        (isNewestOf(order, cluster) && needsSequel(order)) || hasUnfinishedTask(records.facts.get(cluster), order),
    ) ||
    (listClusters(order).length > 0 && holdsHost(records, order));
  const kept = [...Map.groupBy(ended.values(), findJob).values()]
    .filter((orders) => orders.some(leavesWork))
    .flatMap((orders) => [...orders.slice(0, 1), ...orders.slice(-ORDERS_OF_A_JOB)]);
  // Without its cluster's newest order, an older one would be taken for the latest work there.
  const clusters = new Set(kept.flatMap(listClusters));
  const newest = [...ended.values()].filter((order) =>
    order.clusters.some((cluster) => clusters.has(cluster) && isNewestOf(order, cluster)),
  );
  return new Set([...kept, ...newest]);
}

/** It can be resumed, or the next start has to switch hosts on. */
const needsSequel = ({ life, steps }: Order): boolean =>
  (life.is === "ended" && life.how !== "done") || steps.some(({ verb }) => verb === "power-off");

function hasUnfinishedTask(facts: Facts | undefined, order: Order): boolean {
  const changes = facts?.changes ?? [];
  const job = findJob(order);
  const applied = listApplied(changes, job);
  const isPending = changes.some((change) => change.job === job && change.pending.length > 0);
  return applied.some(({ attempt }) => isPending || isUnresolved(attempt));
}

/** A patch has left the host drained, or half patched. */
const holdsHost = ({ patches, drained }: JobRecords, { id, verb, options }: Order): boolean =>
  changesHosts(verb) &&
  (options.hosts ?? []).some((host) => patches.get(host)?.job === id || drained.get(host)?.by === id);
