/** The candidates that take a job back or close it: its undo, its reversal, or accepting what it has left. Pure. */

import { formatSteering } from "../../shared/advice/format-request.ts";
import { capitalize } from "../../shared/text.ts";
import type { Verb } from "../../shared/verbs.ts";
import type { PlanOptions } from "../plan/plan-types.ts";
import { listUndoRequests } from "../plan/tasks/choose-undo.ts";
import { listUndoable } from "../plan/unfinished/changes.ts";
import { describeUnfinished } from "../plan/unfinished/describe-unfinished.ts";
import { isUnfinishedChange, listUnfinished, type Unfinished } from "../plan/unfinished/unfinished.ts";
import { keepRestrictions, NO_OPTIONS } from "./bring-back.ts";
import {
  type ClusterNow,
  type FleetState,
  findJob,
  findJobOf,
  isDone,
  isOrder,
  readState,
  type Work,
} from "./fleet-state.ts";
import type { Candidate, Judge, NextStep } from "./next-step.ts";
import { listResumeStages } from "./resume-job.ts";

export const readOptions = (work: Work | undefined): PlanOptions =>
  (work && (isOrder(work) ? work.options : work.left?.options)) ?? NO_OPTIONS;

export function offerUndo(now: ClusterNow, job: string, isUnfinished: boolean): Candidate {
  const isPossible = isUnfinished && listUndoable(now.facts.changes, job).length > 0;
  return {
    requests: isPossible ? listUndoRequests(now, job).map((one) => ({ ...one, clusters: [now.cluster.name] })) : [],
    describe: () => `Undoes the tasks of ${job} instead`,
    steering: { do: "undo", target: job },
    risk: "Going back to an older release can lose data",
  };
}

/** One command undoes the job in all its clusters. */
export function canUndoElsewhere(fleet: FleetState, now: ClusterNow, job: string, judge: Judge): boolean {
  const names = fleet.orders.find(({ id }) => id === job)?.clusters ?? [];
  const others = names.flatMap((name) => (name === now.cluster.name ? [] : (fleet.readCluster(name) ?? [])));
  return others
    .map((other) => offerUndo(other, job, true))
    .every((undo) => undo.requests.length === 0 || undo.requests.some((request) => judge(request).length === 0));
}

const REVERSALS = new Map<Verb, Verb>([
  ["stop", "start"],
  ["start", "stop"],
  ["drain", "return"],
]);

export function offerReversal(now: ClusterNow, latest: Work | undefined): Candidate {
  const verb = latest && !isDone(latest) && findJob(latest) === latest.id ? REVERSALS.get(latest.verb) : undefined;
  const given = readOptions(latest);
  const subject =
    verb === "return"
      ? { clusters: [], options: { ...NO_OPTIONS, hosts: given.hosts ?? [], job: given.job ?? "" } }
      : { clusters: [now.cluster.name], options: keepRestrictions(given) };
  return { requests: verb ? [{ verb, ...subject }] : [], describe: () => `Reverses the ${latest?.verb} instead` };
}

/** For a change whose job can no longer be continued. */
export function offerAcceptance(now: ClusterNow, change: Unfinished | undefined): NextStep | undefined {
  return (
    change && {
      command: formatSteering({ do: "accept-change", target: now.cluster.name, job: change.job }),
      says: `${capitalize(describeUnfinished(change))}. Finish or undo that by hand first; this command then closes it`,
      needs: "repair",
      risk: "Its nodes may then be started on whatever was left",
    }
  );
}

/** A change that no command can finish, and that stands in the way of the best step. */
export function findStrandedChange(
  fleet: FleetState,
  now: ClusterNow,
  best: NextStep | undefined,
  judge: Judge,
): Unfinished | undefined {
  const changes = listUnfinished(now).filter(isUnfinishedChange);
  // A task that only a host's ledger knows may well have succeeded, so a person checks it instead of repeating it.
  const lost = changes.find((one) => one.kind === "half-changed" && one.attempt.command.endsWith("/"));
  if (lost && findJobOf(fleet, lost.job) === best?.request?.options.resumes) return lost;
  const refused = best?.request && best.needs === "repair" ? judge(best.request) : [];
  const rules = refused.map(({ rule }) => rule);
  // A cluster that can spare no node may have begun a roll of nodes that were stopped then.
  const resumed = changes.find(({ job }) => job === best?.request?.options.resumes);
  if (resumed && refused.some(({ isPermanent }) => isPermanent) && isWholeAndUp(now)) return resumed;
  // An undo under a newer change may never fit again, since that need not have an undo.
  if (!best || rules[0] === "newer-change") return changes[0];
  // A task for the whole cluster may run again only once that is whole, and no node starts until it has.
  const states = new Set(now.nodes.map(({ isNow }) => isNow));
  const isHalfUp = states.size > 1 && states.has("stopped") && !states.has("unknown") && !states.has("moving");
  const ofCluster = changes.find((one) => one.kind === "half-changed" && one.change.scope === "cluster");
  const isRepeated = best.request?.options.byTask || (ofCluster && best.request?.options.before);
  const isTooFewUp = isHalfUp && rules.some((rule) => Object.hasOwn(now.definition.rules, rule));
  if (isRepeated && isTooFewUp) return ofCluster;
  // Likewise the outage of a patch, once the others run again without the nodes of a half patched host.
  const halfPatched = changes.find(({ kind, job }) => kind === "half-patched" && job === best.request?.options.resumes);
  const isHeldDown = halfPatched?.nodes.some((node) => readState(now, node) === "stopped");
  if (isHeldDown && isTooFewUp && best.request?.options.outage?.includes(now.cluster.name)) return halfPatched;
  const halfDone = changes.filter(({ kind }) => kind === "half-changed");
  // A start repeats a task only on a stopped node, and a node that is partly up can be no canary.
  const started = halfDone.find(({ nodes }) => nodes.some((node) => readState(now, node) === "partial"));
  if (!rules.includes("task-unfinished"))
    return rules.includes("trial-failed") || rules.includes("no-canary") ? started : undefined;
  // Such as a job that the journal has lost.
  return started ?? halfDone.find(({ job }) => listResumeStages(fleet, now, findJobOf(fleet, job)).length === 0);
}

const isWholeAndUp = ({ nodes, facts }: ClusterNow): boolean =>
  !facts.undeclared?.length && nodes.every(({ isNow }) => isNow === "up");
