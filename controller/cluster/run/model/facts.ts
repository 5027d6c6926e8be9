/**
 * What is remembered about a cluster beyond a run, folded from the logs: who was bound, what stops found, and debts.
 * Pure.
 */

import { findNode } from "../../../../shared/cluster/cluster.ts";
import type { ListedMember } from "../../observations/layout/read-layout.ts";
import { halfOf } from "../../plan/drain/roll-halves.ts";
import { findTask } from "../../plan/phase-kinds.ts";
import type { BindingFact, Facts } from "../../plan/plan-types.ts";
import type { Release } from "../../plan/rollout/rollout-types.ts";
import type { TaskChanges } from "../../plan/unfinished/changes.ts";
import type { Hold, HoldChanges } from "../../plan/unfinished/holds.ts";
import type { RecordedNode, Sides } from "../../plan/unfinished/rivalry.ts";
import {
  acceptJob,
  addLostTask,
  doubtUnfinishedJobs,
  endAttempt,
  type LostTask,
} from "../../plan/unfinished/update-changes.ts";
import { closeVersionChanges, openVersionChanges } from "../../plan/unfinished/version-changes.ts";
import { evolveChanges, judgeEnding, nameJob } from "./evolve-changes.ts";
import { listLastingTrials } from "./evolve-trials.ts";
import { trackMissedBootstraps } from "./missed-bootstraps.ts";
import { trackRanWithout, updateRanWithout } from "./ran-without.ts";
import { listReturnedNodes } from "./returned-nodes.ts";
import { expectsReadableCopies, type Run } from "./run.ts";
import type { Ended, RunEvent } from "./run-events.ts";

/** Events of CLUSTER.facts. */
export type FactEvent =
  /** An observation outside a run showed the bound node. */
  | {
      readonly type: "fact-seen";
      readonly atMs: number;
      readonly binding: string;
      readonly node: string;
      readonly identity: string | null;
      readonly detail: string;
    }

  /** A command has ended after its run or order. */
  | {
      readonly type: "command-settled";
      readonly atMs: number;
      readonly ignorable: true;
      readonly id: string;
      readonly ended: Ended;
    }
  /** A person takes what this job has left as it is. `hosts`: those that it has left half patched. */
  | {
      readonly type: "change-accepted";
      readonly atMs: number;
      readonly ignorable: true;
      readonly job: string;
      readonly hosts: readonly string[];
      /** Those that had failed their checks after the change. They stay marked, so their next start checks them again. */
      readonly failedNodes?: readonly string[];
      readonly who: string;
      readonly reason: string;
    }
  /** Agents have reported new holds, or holds have ended without a person. */
  | ({ readonly type: "holds-compared"; readonly atMs: number; readonly ignorable: true } & HoldChanges)
  /** A person has ended holds. The tasks of their nodes stay on record. Version 0.6 wrote no `ended`. */
  | {
      readonly type: "holds-lifted";
      readonly atMs: number;
      readonly ignorable: true;
      readonly run: string;
      readonly nodes: readonly string[];
      readonly ended?: readonly Hold[];
      readonly who: string;
      readonly reason: string;
    }
  | {
      readonly type: "lost-tasks-found";
      readonly atMs: number;
      readonly ignorable: true;
      readonly tasks: readonly LostTask[];
      /** Further runs were lost, whose tasks no host lists. */
      readonly hasForgottenRuns?: true;
    }
  /** The members that the product lists and the cluster file lacks. A stopped product lists none, and they may still run. */
  | {
      readonly type: "members-compared";
      readonly atMs: number;
      readonly ignorable: true;
      readonly undeclared: readonly ListedMember[];
    }
  /** Silent nodes that the product has begun to list as down, or lists as running again. */
  | {
      readonly type: "absences-listed";
      readonly atMs: number;
      readonly ignorable: true;
      readonly gone: readonly string[];
      readonly back: readonly string[];
    }
  /** What nodes run after a task or a patch. */
  | {
      readonly type: "releases-seen";
      readonly atMs: number;
      readonly ignorable: true;
      readonly releases: Readonly<Record<string, Release>>;
    }
  /** Nodes that a job has changed are up, although no run has brought them back. */
  | {
      readonly type: "changed-nodes-seen";
      readonly atMs: number;
      readonly ignorable: true;
      readonly nodes: readonly string[];
    }
  /** The goal of the action that caused this debt no longer holds, as with a detached node that has rejoined by itself. */
  | {
      readonly type: "debt-doubted";
      readonly atMs: number;
      readonly ignorable: true;
      readonly node: string;
      readonly what: string;
      readonly action: string;
    }
  /** `rivals-seen`: two groups take writes. `rivals-changed`: one does. Once no rival is left, the record ends. */
  | ({
      readonly type: "rivals-seen" | "rivals-changed";
      readonly atMs: number;
      readonly ignorable: true;
    } & Sides<RecordedNode>)
  /** A person closes the record of two leaders. */
  | {
      readonly type: "rivals-accepted";
      readonly atMs: number;
      readonly ignorable: true;
      readonly who: string;
      readonly reason: string;
    }
  /** A candidate has been up since the stop that confirmed the binding. */
  | { readonly type: "fact-doubted"; readonly atMs: number; readonly binding: string; readonly node: string };

export function applyFact(facts: Facts, event: FactEvent): Facts {
  switch (event.type) {
    case "fact-seen": {
      const { binding, node, identity, detail, atMs } = event;
      return withBinding(facts, { binding, node, identity, detail, atMs, standing: "seen", run: null });
    }
    case "members-compared":
      return { ...facts, undeclared: event.undeclared };
    case "absences-listed":
      return updateRanWithout(facts, event.gone, event.back);
    case "releases-seen":
      return { ...facts, versionChanges: closeVersionChanges(facts.versionChanges ?? [], event.releases) };
    case "changed-nodes-seen": {
      const left = Object.entries(facts.changedNodes ?? {}).filter(([node]) => !event.nodes.includes(node));
      return { ...facts, changedNodes: Object.fromEntries(left) };
    }
    case "command-settled":
      return updateChanges(facts, (changes) => endAttempt(changes, event.id, judgeEnding(event.ended)));
    case "change-accepted":
      return updateChanges(closeFindings(facts, event.failedNodes), (changes) =>
        acceptJob(changes, event.job, event.who),
      );
    case "lost-tasks-found":
      return updateChanges(facts, (changes) =>
        event.tasks.reduce(addLostTask, event.hasForgottenRuns ? doubtUnfinishedJobs(changes) : changes),
      );
    case "rivals-seen":
    case "rivals-changed": {
      const { type, atMs, rivals, kept } = event;
      // A person may have closed the record while this change was being written.
      if (rivals.length === 0 || (type === "rivals-changed" && !facts.rivalry)) return omitRivalry(facts);
      return { ...facts, rivalry: { atMs: facts.rivalry?.atMs ?? atMs, rivals, kept } };
    }
    case "rivals-accepted":
      return omitRivalry(facts);
    case "holds-compared":
    case "holds-lifted":
      return facts;
    case "debt-doubted": {
      const debts = facts.debts.map((debt) =>
        debt.node === event.node && debt.what === event.what ? { ...debt, unconfirmed: event.action } : debt,
      );
      return { ...facts, debts };
    }
    case "fact-doubted": {
      const known = facts.bindings[event.binding];
      return known ? withBinding(facts, { ...known, standing: "seen" }) : facts;
    }
  }
}

const omitRivalry = ({ rivalry: _, ...facts }: Facts): Facts => facts;

export function updateChanges(facts: Facts, update: (changes: TaskChanges) => TaskChanges): Facts {
  const changes = update(facts.changes ?? []);
  return changes.length === 0 || changes === facts.changes ? facts : { ...facts, changes };
}

/** `run`: its state after the event. */
export function learnFromRun(known: Facts, run: Run, event: RunEvent): Facts {
  const owing = known.debts === run.debts ? known : { ...known, debts: run.debts };
  const changed = updateChanges(trackMissedBootstraps(owing, run, event), (changes) =>
    evolveChanges(changes, run, event),
  );
  const facts = trackRanWithout(trackTrials(trackLimits(trackChangedNodes(changed, run), run, event), run), run, event);
  // Such a stop is part of a recovery: the cluster is meant to run, and what it finds running is less than what must come back.
  if (run.approval?.is === "autostart" && run.plan.verb === "stop") return facts;
  switch (event.type) {
    case "run-created":
      return recordBaseline(recordUndeclared(recordReadable(facts, run), run), run);
    case "command-issued":
    case "command-shown": {
      const { phase, node } = event.type === "command-shown" ? event.command : event;
      return noteCommand(noteReleases(facts, run, phase, node), run, phase, node);
    }
    case "turns-replanned":
    case "phase-began": {
      if (!event.bound || ("seen" in event.bound && !event.bound.seen)) return facts;
      const { binding, node, identity, detail } = event.bound;
      return withBinding(facts, { binding, node, identity, detail, atMs: event.atMs, standing: "seen", run: run.id });
    }
    case "phase-ended": {
      if (facts.takenDown && hasStartedFirst(run, event.phase)) return { ...facts, isFirstBack: true };
      // At once, since a restart or an aborted stop never confirms it.
      const binding = run.phases[event.phase]?.plan.remembers ?? "";
      const last = run.remembered[binding];
      if (!last) return facts;
      if (!event.copies) return recordReadable(facts, run);
      return withBinding(facts, { binding, ...last, standing: "seen", run: run.id });
    }
    case "step-seen": {
      if (!event.keeps) return facts;
      const kept = { ...facts.baseline[event.node], ...event.keeps };
      return { ...facts, baseline: { ...facts.baseline, [event.node]: kept } };
    }
    case "run-ended":
      if (event.how !== "done" || halfOf(run)) return facts;
      return run.phases.at(-1)?.plan.part === "stop" ? confirm(facts, run) : setTakenDown(facts, false);
    default:
      return facts;
  }
}

function closeFindings(facts: Facts, nodes: readonly string[] | undefined): Facts {
  if (!nodes) return facts;
  const marks = Object.entries(facts.changedNodes ?? {}).map(([node, known]) => {
    const { finding: _, ...mark } = known;
    return [node, nodes.includes(node) ? { ...mark, isAccepted: true } : known];
  });
  return { ...facts, changedNodes: Object.fromEntries(marks) };
}

const trackChangedNodes = (facts: Facts, { changedNodes }: Run): Facts =>
  changedNodes && changedNodes !== facts.changedNodes ? { ...facts, changedNodes } : facts;

const trackTrials = (facts: Facts, run: Run): Facts =>
  run.plan.rollout?.isTrial || run.plan.trials ? { ...facts, trials: listLastingTrials(run) } : facts;

/** From its first command on, a node may come back in another version. A task that runs once may change every node. */
function noteReleases(facts: Facts, run: Run, phase: number, node: string): Facts {
  const { releases = {} } = run.plan.rollout ?? {};
  const [known, job] = [facts.versionChanges ?? [], nameJob(run)];
  const reached = findTask(run.phases[phase]?.plan)?.isOnce ? releases : releases[node] && { [node]: releases[node] };
  if (!reached || Object.keys(reached).length === 0) return facts;
  return { ...facts, versionChanges: openVersionChanges(known, job, reached) };
}

function noteCommand(facts: Facts, run: Run, phase: number, node: string): Facts {
  const { kind, part } = run.phases[phase]?.plan ?? {};
  if (kind === "task") return facts;
  return part === "stop" ? setTakenDown(facts, true) : doubtBoundNodes(facts, run, node);
}

const recordUndeclared = (facts: Facts, { plan: { undeclared } }: Run): Facts =>
  undeclared ? { ...facts, undeclared } : facts;

function recordReadable(facts: Facts, run: Run): Facts {
  const planned = Object.keys(run.plan.bindings);
  const others = facts.readableBindings?.filter((name) => !planned.includes(name)) ?? [];
  const readableBindings = [...others, ...planned.filter((name) => expectsReadableCopies(run, name))];
  return facts.readableBindings || readableBindings.length > 0 ? { ...facts, readableBindings } : facts;
}

function recordBaseline(facts: Facts, run: Run): Facts {
  if (halfOf(run) === "drain") {
    // The return must bring back what ran before the drain.
    const own = Object.entries(run.plan.baseline).filter(([node]) => run.options?.nodes?.includes(node));
    return { ...facts, baseline: { ...facts.baseline, ...Object.fromEntries(own) } };
  }
  return run.plan.phases.some((phase) => phase.part === "stop") ? { ...facts, baseline: run.plan.baseline } : facts;
}

const setTakenDown = ({ isFirstBack: _, ...facts }: Facts, takenDown: boolean): Facts => ({ ...facts, takenDown });

/** Whether this phase has started a bound node, and has seen it at its goal. */
function hasStartedFirst({ phases }: Run, index: number): boolean {
  const phase = phases[index];
  if (!phase) return false;
  const { part, kind, remembers, on } = phase.plan;
  if (part !== "start" || kind !== "action" || remembers || on === "all" || on.is === undefined) return false;
  return [...phase.steps.values()].some(({ is }) => is === "seen");
}

/** A node's limits are kept from the run that may stop it until a run has brought it back and compared them. */
function trackLimits(facts: Facts, run: Run, event: RunEvent): Facts {
  const { limits } = run.plan;
  if (!limits) return facts;
  if (event.type === "run-created") return { ...facts, limits: { ...facts.limits, ...limits } };
  if (event.type !== "run-ended" || event.how !== "done") return facts;
  const compared = new Set(listReturnedNodes(run).flatMap(({ name }) => (Object.hasOwn(limits, name) ? [name] : [])));
  const waiting = Object.entries(facts.limits ?? {}).filter(([node]) => !compared.has(node));
  return { ...facts, limits: Object.fromEntries(waiting) };
}

/** The stop has finished: confirms the bindings that it last observed. */
function confirm(facts: Facts, run: Run): Facts {
  // A node that was not seen stopped may have taken over.
  if (run.manual?.disagreements.length) return facts;
  return Object.entries(run.remembered).reduce((known, [binding, last]) => {
    return withBinding(known, { binding, ...last, standing: "confirmed-at-stop", run: run.id });
  }, facts);
}

/** A node was started: if it is a candidate, a binding confirmed by a stop is out of date. */
function doubtBoundNodes(facts: Facts, run: Run, node: string): Facts {
  return Object.values(facts.bindings).reduce((known, fact) => {
    const isCandidate =
      Object.entries(run.plan.bindings).some(([name]) => name === fact.binding) && holdsRole(run, fact, node);
    return isCandidate && fact.standing === "confirmed-at-stop"
      ? withBinding(known, { ...fact, standing: "seen" })
      : known;
  }, facts);
}

/** Whether the node shares a role with the remembered one. */
function holdsRole(run: Run, fact: BindingFact, name: string): boolean {
  const boundNode = findNode(run.cluster, fact.node);
  const node = findNode(run.cluster, name);
  return node?.roles.some((role) => boundNode?.roles.includes(role)) ?? false;
}

const withBinding = (facts: Facts, fact: BindingFact): Facts => ({
  ...facts,
  bindings: { ...facts.bindings, [fact.binding]: fact },
});
