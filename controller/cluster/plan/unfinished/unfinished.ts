/** Lists what is unfinished in a cluster. Plans, autostart, the UPS, jobs, the status and power verdicts all get that answer here. Pure. */

import { type Cluster, findNode, listNodesOn } from "../../../../shared/cluster/cluster.ts";
import { memoizeLast } from "../../../../shared/memoize-last.ts";
import type { Debt } from "../debt.ts";
import type { ClusterRecord, DrainedHost } from "../plan-types.ts";
import type { Trial, Trials } from "../rollout/rollout-types.ts";
import {
  type ChangedNode,
  findAttempt,
  isUnresolved,
  listApplied,
  listAttempts,
  type NodeChange,
  type OpenJob,
  type PatchChange,
  type RunningCommand,
  type TaskChange,
  type TaskChanges,
} from "./changes.ts";
import { nameSides, type Rivalry, type Sides } from "./rivalry.ts";

interface Details {
  /** A run or job that is working on the cluster. */
  "open-work": { readonly work: OpenJob };
  command: { readonly command: RunningCommand };
  /** A task was not seen to succeed while servers were down. */
  "half-changed": NodeChange;
  "half-patched": { readonly patch: PatchChange };
  /** A task or a patch has ended, and its node then failed the checks before its start. */
  "failed-check": { readonly node: string; readonly finding: NonNullable<ChangedNode["finding"]> };
  /** A task has reached only some nodes of a cluster that was stopped for it. */
  "mixed-outage": { readonly change: TaskChange };
  /** A task has not run on all nodes, or has failed on one that kept running. */
  incomplete: { readonly change: TaskChange };
  drain: { readonly drain: DrainedHost };
  trial: { readonly node: string; readonly trial: Trial };
  debt: { readonly debt: Debt };
  /** Groups of nodes have taken writes independently of each other. The entry's `nodes` are the rivals. */
  "two-leaders": Sides<string> & Pick<Rivalry, "atMs">;
}
export type UnfinishedKind = keyof Details;

/** One piece of unfinished work. `nodes` are the nodes that it concerns, and `job` is the run or root job that began it. */
export type Unfinished<Kind extends UnfinishedKind = UnfinishedKind> = {
  [One in Kind]: { readonly kind: One; readonly job: string; readonly nodes: readonly string[] } & Details[One];
}[Kind];

/** Unfinished work that a person has closed by accepting it. */
export interface ClosedChange {
  readonly job: string;
  readonly kind: string;
  readonly nodes: readonly string[];
  readonly message: string;
}

interface Effects {
  /** Neither autostart nor the UPS starts the nodes that the work concerns. */
  readonly blocksStart: boolean;
  /** A person's plan that would start or restart those nodes is refused. */
  readonly blocksChange: boolean;
  readonly forbidsPowerOff: boolean;
  /** The work raises an alarm once no run or job attends to it. */
  readonly raisesAlarm: boolean;
}

// biome-ignore format: a table
const EFFECTS: Readonly<Record<UnfinishedKind, Effects>> = {
  "open-work":    { blocksStart: false, blocksChange: false, forbidsPowerOff: true,  raisesAlarm: false },
  command:        { blocksStart: false, blocksChange: true,  forbidsPowerOff: true,  raisesAlarm: true },
  "half-changed": { blocksStart: true,  blocksChange: true,  forbidsPowerOff: false, raisesAlarm: true },
  "half-patched": { blocksStart: true,  blocksChange: true,  forbidsPowerOff: false, raisesAlarm: true },
  "failed-check": { blocksStart: true,  blocksChange: true,  forbidsPowerOff: false, raisesAlarm: true },
  "mixed-outage": { blocksStart: true,  blocksChange: false, forbidsPowerOff: false, raisesAlarm: false },
  incomplete:     { blocksStart: false, blocksChange: false, forbidsPowerOff: false, raisesAlarm: true },
  drain:          { blocksStart: true,  blocksChange: true,  forbidsPowerOff: false, raisesAlarm: true },
  trial:          { blocksStart: false, blocksChange: true,  forbidsPowerOff: false, raisesAlarm: true },
  debt:           { blocksStart: false, blocksChange: false, forbidsPowerOff: false, raisesAlarm: true },
  "two-leaders":  { blocksStart: true,  blocksChange: true,  forbidsPowerOff: false, raisesAlarm: true },
};

export interface RecordedCluster {
  readonly cluster: Cluster;
  readonly clusterRecord: ClusterRecord;
}

interface Question<Kind extends UnfinishedKind> {
  readonly kind?: Kind;
  readonly effect?: keyof Effects;
  readonly node?: string;
  readonly host?: string;
}

export function listUnfinished<Kind extends UnfinishedKind = UnfinishedKind>(
  { cluster, clusterRecord }: RecordedCluster,
  { kind, effect, node, host }: Question<Kind> = {},
): Unfinished<Kind>[] {
  const { all, byNode } = indexUnfinished(clusterRecord, cluster);
  const named = host === undefined ? node && [node] : nameNodesOn(cluster, host);
  const found = named ? [...new Set(named.flatMap((name) => byNode.get(name) ?? []))] : all;
  const isOfKind = (one: Unfinished): one is Unfinished & Unfinished<Kind> => (kind ?? one.kind) === one.kind;
  return found.filter(isOfKind).filter((one) => !effect || EFFECTS[one.kind][effect]);
}

export const findHostDrain = (known: RecordedCluster, host: string): DrainedHost | undefined =>
  listUnfinished(known, { kind: "drain", host })[0]?.drain;

export const listHostDrains = (known: RecordedCluster): DrainedHost[] =>
  listUnfinished(known, { kind: "drain" }).map(({ drain }) => drain);

export const findRivalry = (known: RecordedCluster): Unfinished<"two-leaders"> | undefined =>
  known.clusterRecord.rivalry && listUnfinished(known, { kind: "two-leaders" })[0];

export const listTrials = (known: RecordedCluster): Trials =>
  Object.fromEntries(listUnfinished(known, { kind: "trial" }).map(({ node, trial }) => [node, trial]));

/** The change that keeps Muster from starting the node by itself. A drain does not count, because its job can release it. */
export const findStartBlocker = (known: RecordedCluster, node: string): Unfinished | undefined =>
  listUnfinished(known, { effect: "blocksStart", node }).find(({ kind }) => kind !== "drain");

export const isUnfinishedChange = (
  one: Unfinished,
): one is Unfinished<"half-changed" | "half-patched" | "incomplete"> =>
  one.kind === "half-changed" || one.kind === "half-patched" || one.kind === "incomplete";

/** Whether a person can close this unfinished work by accepting it as it is. */
export const isAcceptable = (one: Unfinished): boolean =>
  isUnfinishedChange(one) || one.kind === "failed-check" || one.kind === "two-leaders";

/** Whether an open run or job is still doing or undoing the work of `job`. */
export const isAttended = (known: RecordedCluster, job: string): boolean =>
  listUnfinished(known, { kind: "open-work" }).some((one) => one.job === job || one.work.id === job);

/** Returns the cluster record as if this run or job had ended. */
export const omitOpenWork = (clusterRecord: ClusterRecord, id: string): ClusterRecord => ({
  ...clusterRecord,
  openJobs: clusterRecord.openJobs?.filter((work) => work.id !== id) ?? [],
});

const nameNodesOn = (cluster: Cluster, host: string): string[] => listNodesOn(cluster, host).map(({ name }) => name);

const indexUnfinished = memoizeLast((clusterRecord: ClusterRecord, cluster: Cluster) => {
  // Work that concerns only nodes that have left the cluster file blocks nothing. Debts and rivals stay listed: a debt must still be
  // restored, and a rival still has its writes.
  const all = collectUnfinished(clusterRecord, cluster)
    .map((one) => ({ ...one, nodes: one.nodes.filter((node) => findNode(cluster, node)) }))
    .filter(({ kind, nodes }) => nodes.length > 0 || kind === "debt" || kind === "two-leaders");
  const byNode = new Map<string, Unfinished[]>();
  for (const one of all) for (const node of one.nodes) byNode.set(node, [...(byNode.get(node) ?? []), one]);
  return { all, byNode };
});

function collectUnfinished(clusterRecord: ClusterRecord, cluster: Cluster): Unfinished[] {
  const { openJobs = [], commands = [], changes = [], patches = [], drained, trials = {}, debts } = clusterRecord;
  const everyNode = cluster.nodes.map(({ name }) => name);
  const listReached = ({ id, host, target }: RunningCommand): readonly string[] => {
    if (!target) return nameNodesOn(cluster, host);
    const isOfCluster = changes.some(
      (change) => change.scope === "cluster" && findAttempt(change, target.node)?.command === id,
    );
    return isOfCluster ? everyNode : [target.node];
  };
  return [
    ...openJobs.map((work): Unfinished => ({ kind: "open-work", job: work.job, nodes: everyNode, work })),
    ...commands.map(
      (command): Unfinished => ({ kind: "command", job: command.job, nodes: listReached(command), command }),
    ),
    ...changes.flatMap((change) => evaluateChange(change, changes, everyNode)),
    ...patches.map(
      (patch): Unfinished => ({ kind: "half-patched", job: patch.job, nodes: nameNodesOn(cluster, patch.host), patch }),
    ),
    ...Object.entries(clusterRecord.changedNodes ?? {}).flatMap(([node, { job, finding }]): Unfinished[] =>
      finding ? [{ kind: "failed-check", job, nodes: [node], node, finding }] : [],
    ),
    ...[...(drained?.values() ?? [])].map(
      (drain): Unfinished => ({ kind: "drain", job: drain.by, nodes: nameNodesOn(cluster, drain.host), drain }),
    ),
    ...Object.entries(trials).map(
      ([node, trial]): Unfinished => ({ kind: "trial", job: trial.run, nodes: [node], node, trial }),
    ),
    ...debts.map((debt): Unfinished => ({ kind: "debt", job: debt.run, nodes: [debt.node], debt })),
    ...(clusterRecord.rivalry ? [evaluateRivals(clusterRecord.rivalry, cluster)] : []),
  ];
}

/** The entry for two leaders. No job has caused it, so the name of its kind serves as the job id by which a person closes it. */
function evaluateRivals(rivalry: Rivalry, cluster: Cluster): Unfinished {
  const sides = nameSides(cluster, rivalry);
  return { kind: "two-leaders", job: "two-leaders", nodes: sides.rivals.flat(), atMs: rivalry.atMs, ...sides };
}

const listUnresolvedAttempts = memoizeLast((change: TaskChange): NodeChange[] =>
  listAttempts([change]).filter(({ attempt }) => isUnresolved(attempt)),
);

function evaluateChange(change: TaskChange, changes: TaskChanges, everyNode: readonly string[]): Unfinished[] {
  const { job, scope, during } = change;
  const unresolved = listUnresolvedAttempts(change);
  if (unresolved.length + change.pending.length === 0 || listApplied(changes, job).length === 0) return [];
  const { down = [], running = [] } = Object.groupBy(unresolved, ({ attempt }) =>
    attempt.wasDown ? "down" : "running",
  );
  const found = down.map(
    (one): Unfinished => ({ kind: "half-changed", job, nodes: scope === "cluster" ? everyNode : [one.node], ...one }),
  );
  const pending = change.pending.filter((node) => everyNode.includes(node));
  const lacking = new Set([...running.map(({ node }) => node), ...pending]);
  for (const { node } of down) lacking.delete(node);
  if (lacking.size > 0) found.push({ kind: "incomplete", job, nodes: [...lacking], change });
  if (during === "outage" && pending.length > 0 && listApplied([change], job).length > 0)
    found.push({ kind: "mixed-outage", job, nodes: everyNode, change });
  return found;
}
