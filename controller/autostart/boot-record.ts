/**
 * Which nodes of a cluster should be running, and in which boot of its host each last ran. Folded from CLUSTER.boots, and from the runs and
 * orders that take nodes out of autostart's hands. Event shapes never change. Pure.
 */
import { isStanding } from "../approvals/approval.ts";
import { numberOf } from "../journal/chain.ts";
import type { Order } from "../orders/order.ts";
import { halfOf } from "../plan/drain/roll-halves.ts";
import type { PlannedNode, Refusal } from "../plan/plan-types.ts";
import type { Run } from "../run/model/run.ts";
import type { IssuedCommand, RunEvent } from "../run/model/run-events.ts";
import { UPS_ACTOR, type UpsEvent, type UpsState } from "../ups/ups-state.ts";

export const bootsLog = (cluster: string): string => `${cluster}.boots`;
/** `who` of the orders that autostart creates. No user can have this name. */
export const AUTOSTART_ACTOR = "Muster (autostart)";
/** In place of a boot id: the UPS or autostart has stopped the node, which is owed a start whether its host reboots or not. */
export const STOPPED_BY_UPS = "";

interface HostBoot {
  readonly host: string;
  readonly boot: string;
}

export type BootEventBody =
  /**
   * `up`: nodes that were seen up. `down`: those that stay down from now on. `stable`: those whose tries no longer count.
   * `afterRun`: the number of the newest run then.
   */
  | {
      readonly type: "nodes-seen";
      readonly up: Readonly<Record<string, HostBoot>>;
      readonly down: readonly string[];
      readonly stable: readonly string[];
      readonly afterRun: number;
    }
  /** An order follows. `boots`: by node that it includes. `due`: those of them that it must bring back. */
  | {
      readonly type: "autostart-tried";
      readonly boots: Readonly<Record<string, HostBoot>>;
      readonly due: readonly string[];
    }
  /** Autostart was turned off, or the journal has lost the runs up to `lostRun`. */
  | { readonly type: "nodes-forgotten"; readonly lostRun?: number };

export type BootEvent = { readonly atMs: number; readonly ignorable: true } & BootEventBody;
type Try = Extract<BootEvent, { type: "autostart-tried" }>;

interface Tries {
  /** The boot of the last try, and the number of tries in it. */
  readonly boot: string;
  readonly count: number;
  /** How many of them were starts of this node, and whether the last one was. The others ended before its turn. */
  readonly starts: number;
  readonly isStart: boolean;
  /** The number of boots in a row with such a start. */
  readonly boots: number;
  readonly atMs: number;
}

export interface WantedNode extends HostBoot {
  readonly tries?: Tries;
}

export interface BootRecord {
  /** A node that is missing here is never started. */
  readonly nodes: Readonly<Record<string, WantedNode>>;
  readonly tried: Try | null;
  /** It began after the loss of this run. */
  readonly lostRun?: number;
}

export type BootRecords = Map<string, BootRecord>;

export const NO_BOOT_RECORD: BootRecord = { nodes: {}, tried: null };

/** `newestRun`: the number of the cluster's newest run. */
export function applyBootEvent(records: BootRecords, cluster: string, event: BootEvent, newestRun: number): void {
  if (event.type === "nodes-forgotten") {
    const { lostRun } = event;
    return void (lostRun === undefined
      ? records.delete(cluster)
      : records.set(cluster, { ...NO_BOOT_RECORD, lostRun }));
  }
  const record = records.get(cluster) ?? NO_BOOT_RECORD;
  const nodes = { ...record.nodes };
  if (event.type === "autostart-tried") {
    // A person's run may have been written first.
    if (!records.has(cluster)) return;
    for (const name of event.due) {
      const [known, now] = [nodes[name], event.boots[name]];
      if (known && now) nodes[name] = { ...known, tries: countTry(known.tries, now.boot, event.atMs) };
    }
    return void records.set(cluster, { ...record, nodes, tried: event });
  }
  for (const [name, seen] of event.afterRun < newestRun ? [] : Object.entries(event.up)) {
    const tries = event.stable.includes(name) ? undefined : nodes[name]?.tries;
    nodes[name] = { ...seen, ...(tries && { tries }) };
  }
  records.set(cluster, { ...record, nodes: omit(nodes, event.down) });
}

export const countTry = (before: Tries | undefined, boot: string, atMs: number): Tries =>
  before?.boot === boot
    ? { ...before, count: before.count + 1, isStart: false, atMs }
    : { boot, count: 1, starts: 0, isStart: false, boots: before?.boots ?? 0, atMs };

/** The pauses that say nothing about the cluster. */
const INTERRUPTIONS = ["asked", "resume-gap", "journal-behind"];

/** A try becomes a start of a node with its first command, or when the run fails on that node or as a whole. */
function countStarts(record: BootRecord, event: RunEvent): BootRecord {
  if (event.type !== "command-issued" && (event.type !== "paused" || INTERRUPTIONS.includes(event.rule))) return record;
  const nodes = { ...record.nodes };
  for (const name of record.tried?.due.filter((one) => event.node === null || event.node === one) ?? []) {
    const known = nodes[name];
    if (!known?.tries || known.tries.isStart) continue;
    const { starts, boots } = known.tries;
    const tries = { ...known.tries, starts: starts + 1, isStart: true, boots: starts === 0 ? boots + 1 : boots };
    nodes[name] = { ...known, tries };
  }
  return { ...record, nodes };
}

/** Whoever stops, starts or leaves out a node has decided about it. It counts again once it is seen up. `run`: its state after the event. */
export function learnBoots(records: BootRecords, run: Run, event: RunEvent): void {
  const { name } = run.cluster;
  const record = records.get(name);
  if (!record) return;
  const isOwn = isStanding(run.approval);
  const isWhole = ["stop", "start", "restart"].includes(run.plan.verb);
  const release = (nodes: readonly string[]): void => {
    const tried = record.tried && { ...record.tried, boots: omit(record.tried.boots, nodes) };
    records.set(name, { nodes: omit(record.nodes, nodes), tried });
  };
  if (event.type === "skipped") release([event.node]);
  else if (event.type === "abort-asked") {
    if (isWhole && event.who !== AUTOSTART_ACTOR && event.who !== UPS_ACTOR) records.delete(name);
  } else if (run.approval?.is === "autostart") {
    if (event.type !== "command-issued" || run.plan.verb !== "stop")
      return void records.set(name, countStarts(record, event));
    const known = record.nodes[event.node];
    if (known)
      records.set(name, { ...record, nodes: { ...record.nodes, [event.node]: { ...known, boot: STOPPED_BY_UPS } } });
  } else if (event.type === "run-created" && isOwn && run.plan.verb === "stop") {
    const owed = Object.entries(record.nodes).map(([node, { host }]) => [node, { host, boot: STOPPED_BY_UPS }]);
    records.set(name, { nodes: Object.fromEntries(owed), tried: null });
  } else if (isOwn) return;
  else if (event.type === "run-created" && isWhole) records.delete(name);
  else if (event.type === "run-created" && halfOf(run)) release(run.options?.nodes ?? []);
  else if (event.type === "command-issued" && run.plan.verb !== "start") release([findSubject(event)]);
  else if (event.type === "command-shown" && run.plan.verb !== "start") release([findSubject(event.command)]);
}

/** A remedy runs on another node, which stays up. */
const findSubject = ({ node, remedy }: IssuedCommand): string => remedy?.node ?? node;

/** A person who aborts an unattended start takes its clusters. The UPS aborts one only for a stop. */
export function learnFromAbort(
  records: BootRecords,
  { verb, options, clusters, approval }: Order,
  { outage }: UpsState,
): void {
  if ((verb !== "start" && approval?.is !== "autostart") || !options.unattended || outage?.phase === "stopping") return;
  for (const cluster of clusters) records.delete(cluster);
}

/** What the UPS would not start stays down. `before`: its state before the event. */
export function learnFromUps(records: BootRecords, event: UpsEvent, before: UpsState): void {
  if (event.type === "ups-disarmed") for (const { cluster } of before.outage?.clusters ?? []) records.delete(cluster);
  if (event.type !== "ups-stop-decided") return;
  for (const { cluster, was } of event.clusters) if (was === "stopping") records.delete(cluster);
}

/** Why the order of the last try must not go on; null if it may. `findBoot`: of a host, if its agent has been heard. */
export function findChangeSinceTry(
  { nodes, tried }: BootRecord,
  findBoot: (host: string) => string | undefined,
): string | null {
  if (!tried) return "the cluster is no longer autostart's to start";
  for (const [node, { host, boot }] of Object.entries(tried.boots)) {
    if (!Object.hasOwn(nodes, node)) return `${node} was stopped meanwhile`;
    if ((findBoot(host) ?? boot) !== boot) return `${host} has rebooted meanwhile`;
  }
  return null;
}

/** A node may stop between the try and the plan of its run, and a person may have stopped it. */
export function refuseStoppedSinceTry({ tried }: BootRecord, nodes: readonly PlannedNode[]): Refusal[] {
  return nodes
    .filter(({ node, isNow }) => isNow === "stopped" && tried?.boots[node] && !tried.due.includes(node))
    .map(({ node }) => ({
      rule: "stopped-meanwhile",
      message: `${node} has stopped without a reboot`,
      passesWhen: "autostart has chosen its nodes again",
      override: null,
    }));
}

export const readRunNumber = (run: { readonly id: string } | null): number => numberOf(run?.id ?? "").number ?? 0;

const omit = <Value>(all: Readonly<Record<string, Value>>, names: readonly string[]): Record<string, Value> =>
  Object.fromEntries(Object.entries(all).filter(([name]) => !names.includes(name)));
