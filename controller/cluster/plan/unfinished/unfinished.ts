/** The one answer to "what is unfinished here?". Plans, autostart, the UPS, orders, the status and power verdicts all ask it. Pure. */

import { type Cluster, findNode, listNodesOn } from "../../../../shared/cluster/cluster.ts";
import { memoizeLast } from "../../../../shared/memoize-last.ts";
import type { Debt } from "../debt.ts";
import type { DrainedHost, Facts } from "../plan-types.ts";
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
  /** A run or order that has the cluster. */
  "open-work": { readonly work: OpenJob };
  command: { readonly command: RunningCommand };
  /** A task was not seen to succeed while servers were down. */
  "half-changed": NodeChange;
  "half-patched": { readonly patch: PatchChange };
  /** A task or a patch has ended, and its node then failed the checks before its start. */
  "failed-check": { readonly node: string; readonly finding: NonNullable<ChangedNode["finding"]> };
  /** A task has reached only some nodes of a cluster that was stopped for it. */
  "mixed-outage": { readonly change: TaskChange };
  /** A task is not on all nodes, or has failed on one that kept running. */
  incomplete: { readonly change: TaskChange };
  drain: { readonly drain: DrainedHost };
  trial: { readonly node: string; readonly trial: Trial };
  debt: { readonly debt: Debt };
  /** Nodes have taken writes apart from each other. It concerns the rivals. */
  "two-leaders": Sides<string> & Pick<Rivalry, "atMs">;
}
export type UnfinishedKind = keyof Details;

/** `nodes`: those that it concerns. `job`: the run or order that has begun it. */
export type Unfinished<Kind extends UnfinishedKind = UnfinishedKind> = {
  [One in Kind]: { readonly kind: One; readonly job: string; readonly nodes: readonly string[] } & Details[One];
}[Kind];

/** What a person's acceptance has closed. */
export interface ClosedChange {
  readonly job: string;
  readonly kind: string;
  readonly nodes: readonly string[];
  readonly message: string;
}

interface Effects {
  /** Neither autostart nor the UPS starts its nodes. */
  readonly holdsStart: boolean;
  /** A person's plan that would start or restart its nodes is refused. */
  readonly holdsChange: boolean;
  readonly forbidsPowerOff: boolean;
  /** Once no run or order attends to it. */
  readonly raisesAlarm: boolean;
}

// biome-ignore format: a table
const EFFECTS: Readonly<Record<UnfinishedKind, Effects>> = {
  "open-work":    { holdsStart: false, holdsChange: false, forbidsPowerOff: true,  raisesAlarm: false },
  command:        { holdsStart: false, holdsChange: true,  forbidsPowerOff: true,  raisesAlarm: true },
  "half-changed": { holdsStart: true,  holdsChange: true,  forbidsPowerOff: false, raisesAlarm: true },
  "half-patched": { holdsStart: true,  holdsChange: true,  forbidsPowerOff: false, raisesAlarm: true },
  "failed-check": { holdsStart: true,  holdsChange: true,  forbidsPowerOff: false, raisesAlarm: true },
  "mixed-outage": { holdsStart: true,  holdsChange: false, forbidsPowerOff: false, raisesAlarm: false },
  incomplete:     { holdsStart: false, holdsChange: false, forbidsPowerOff: false, raisesAlarm: true },
  drain:          { holdsStart: true,  holdsChange: true,  forbidsPowerOff: false, raisesAlarm: true },
  trial:          { holdsStart: false, holdsChange: true,  forbidsPowerOff: false, raisesAlarm: true },
  debt:           { holdsStart: false, holdsChange: false, forbidsPowerOff: false, raisesAlarm: true },
  "two-leaders":  { holdsStart: true,  holdsChange: true,  forbidsPowerOff: false, raisesAlarm: true },
};

export interface ClusterFacts {
  readonly cluster: Cluster;
  readonly facts: Facts;
}

interface Question<Kind extends UnfinishedKind> {
  readonly kind?: Kind;
  readonly effect?: keyof Effects;
  readonly node?: string;
  readonly host?: string;
}

export function listUnfinished<Kind extends UnfinishedKind = UnfinishedKind>(
  { cluster, facts }: ClusterFacts,
  { kind, effect, node, host }: Question<Kind> = {},
): Unfinished<Kind>[] {
  const { all, byNode } = indexUnfinished(facts, cluster);
  const named = host === undefined ? node && [node] : nameNodesOn(cluster, host);
  const found = named ? [...new Set(named.flatMap((name) => byNode.get(name) ?? []))] : all;
  const isOfKind = (one: Unfinished): one is Unfinished & Unfinished<Kind> => (kind ?? one.kind) === one.kind;
  return found.filter(isOfKind).filter((one) => !effect || EFFECTS[one.kind][effect]);
}

export const findHostDrain = (known: ClusterFacts, host: string): DrainedHost | undefined =>
  listUnfinished(known, { kind: "drain", host })[0]?.drain;

export const listHostDrains = (known: ClusterFacts): DrainedHost[] =>
  listUnfinished(known, { kind: "drain" }).map(({ drain }) => drain);

export const findRivalry = (known: ClusterFacts): Unfinished<"two-leaders"> | undefined =>
  known.facts.rivalry && listUnfinished(known, { kind: "two-leaders" })[0];

export const listTrials = (known: ClusterFacts): Trials =>
  Object.fromEntries(listUnfinished(known, { kind: "trial" }).map(({ node, trial }) => [node, trial]));

/** The change that keeps Muster from starting the node by itself. A drain does not count, because its order can release it. */
export const findStartHold = (known: ClusterFacts, node: string): Unfinished | undefined =>
  listUnfinished(known, { effect: "holdsStart", node }).find(({ kind }) => kind !== "drain");

export const isUnfinishedChange = (
  one: Unfinished,
): one is Unfinished<"half-changed" | "half-patched" | "incomplete"> =>
  one.kind === "half-changed" || one.kind === "half-patched" || one.kind === "incomplete";

/** Whether a person can close it as it is. */
export const isAcceptable = (one: Unfinished): boolean =>
  isUnfinishedChange(one) || one.kind === "failed-check" || one.kind === "two-leaders";

/** Whether an open run or order is still doing or undoing this job. */
export const isAttended = (known: ClusterFacts, job: string): boolean =>
  listUnfinished(known, { kind: "open-work" }).some((one) => one.job === job || one.work.id === job);

/** As if this run or order had ended. */
export const omitOpenWork = (facts: Facts, id: string): Facts => ({
  ...facts,
  openJobs: facts.openJobs?.filter((work) => work.id !== id) ?? [],
});

const nameNodesOn = (cluster: Cluster, host: string): string[] => listNodesOn(cluster, host).map(({ name }) => name);

const indexUnfinished = memoizeLast((facts: Facts, cluster: Cluster) => {
  // What concerns only nodes that have left the cluster file holds nothing. A debt is still owed, and a rival still has its writes.
  const all = collectUnfinished(facts, cluster)
    .map((one) => ({ ...one, nodes: one.nodes.filter((node) => findNode(cluster, node)) }))
    .filter(({ kind, nodes }) => nodes.length > 0 || kind === "debt" || kind === "two-leaders");
  const byNode = new Map<string, Unfinished[]>();
  for (const one of all) for (const node of one.nodes) byNode.set(node, [...(byNode.get(node) ?? []), one]);
  return { all, byNode };
});

function collectUnfinished(facts: Facts, cluster: Cluster): Unfinished[] {
  const { openJobs = [], commands = [], changes = [], patches = [], drained, trials = {}, debts } = facts;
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
    ...changes.flatMap((change) => judgeChange(change, changes, everyNode)),
    ...patches.map(
      (patch): Unfinished => ({ kind: "half-patched", job: patch.job, nodes: nameNodesOn(cluster, patch.host), patch }),
    ),
    ...Object.entries(facts.changedNodes ?? {}).flatMap(([node, { job, finding }]): Unfinished[] =>
      finding ? [{ kind: "failed-check", job, nodes: [node], node, finding }] : [],
    ),
    ...[...(drained?.values() ?? [])].map(
      (drain): Unfinished => ({ kind: "drain", job: drain.by, nodes: nameNodesOn(cluster, drain.host), drain }),
    ),
    ...Object.entries(trials).map(
      ([node, trial]): Unfinished => ({ kind: "trial", job: trial.run, nodes: [node], node, trial }),
    ),
    ...debts.map((debt): Unfinished => ({ kind: "debt", job: debt.run, nodes: [debt.node], debt })),
    ...(facts.rivalry ? [judgeRivals(facts.rivalry, cluster)] : []),
  ];
}

/** No job has begun it, so a person closes it by the name of its kind. */
function judgeRivals(rivalry: Rivalry, cluster: Cluster): Unfinished {
  const sides = nameSides(cluster, rivalry);
  return { kind: "two-leaders", job: "two-leaders", nodes: sides.rivals.flat(), atMs: rivalry.atMs, ...sides };
}

const listUnresolvedAttempts = memoizeLast((change: TaskChange): NodeChange[] =>
  listAttempts([change]).filter(({ attempt }) => isUnresolved(attempt)),
);

function judgeChange(change: TaskChange, changes: TaskChanges, everyNode: readonly string[]): Unfinished[] {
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
