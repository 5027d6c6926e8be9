/** The offers that take a job back or close it: its undo, its reversal, or accepting what it has left. Pure. */

import { formatSteering } from "../../../shared/advice/format-request.ts";
import { capitalize } from "../../../shared/text.ts";
import type { Verb } from "../../../shared/verbs.ts";
import type { Refusal } from "../../cluster/plan/plan-types.ts";
import { listUndoRequests } from "../../cluster/plan/tasks/choose-undo.ts";
import { listUndoable } from "../../cluster/plan/unfinished/changes.ts";
import { describeUnfinished } from "../../cluster/plan/unfinished/describe-unfinished.ts";
import { UNFIT_RULES } from "../../cluster/plan/unfinished/job-fit.ts";
import { isUnfinishedChange, listUnfinished } from "../../cluster/plan/unfinished/unfinished.ts";
import { keepRestrictions } from "./bring-back.ts";
import {
  type ClusterNow,
  type FleetState,
  findRootJobId,
  isDone,
  NO_OPTIONS,
  readOptions,
  readState,
  type Work,
} from "./fleet-state.ts";
import type { NextStep, Offer, RequestCheck, Stage } from "./next-step.ts";

/**
 * Offers the undo of the root job whose id is `job`. One command undoes it in all its clusters, so the other clusters must allow that too.
 */
export function offerUndo(fleet: FleetState, now: ClusterNow, job: string, check: RequestCheck): Offer {
  const listUndos = (one: ClusterNow): Stage[] =>
    listUndoable(one.clusterRecord.changes, job).length > 0
      ? listUndoRequests(one, job).map((undo) => ({ ...undo, clusters: [one.cluster.name] }))
      : [];
  const names = fleet.jobs.find(({ id }) => id === job)?.clusters ?? [];
  const others = names.flatMap((name) => (name === now.cluster.name ? [] : (fleet.readCluster(name) ?? [])));
  const hasWorkToUndo = listUnfinished(now).some((one) => isUnfinishedChange(one) || one.kind === "failed-check");
  const isAllowed = (undos: readonly Stage[]): boolean =>
    undos.length === 0 || undos.some((undo) => check(undo).length === 0);
  const isPossible = hasWorkToUndo && others.map(listUndos).every(isAllowed);
  return {
    requests: isPossible ? listUndos(now) : [],
    describe: () => `Undoes the tasks of ${job} instead`,
    steering: { do: "undo", target: job },
    risk: "Going back to an older release can lose data",
  };
}

const REVERSALS = new Map<Verb, Verb>([
  ["stop", "start"],
  ["start", "stop"],
  ["drain", "return"],
]);

export function offerReversal(now: ClusterNow, latest: Work | undefined): Offer {
  const verb =
    latest && !isDone(latest) && findRootJobId(latest) === latest.id ? REVERSALS.get(latest.verb) : undefined;
  const given = readOptions(latest);
  const subject =
    verb === "return"
      ? { clusters: [], options: { ...NO_OPTIONS, hosts: given.hosts ?? [], job: given.job ?? "" } }
      : { clusters: [now.cluster.name], options: keepRestrictions(given) };
  return { requests: verb ? [{ verb, ...subject }] : [], describe: () => `Reverses the ${latest?.verb} instead` };
}

/**
 * Advises closing by hand a change that no command can finish: its job has nothing left, no longer fits, would take down another cluster,
 * or waits for the very nodes that it blocks. `refused` has the refusals of the first request. While a node is unknown, starting or
 * stopping, such a refusal may yet pass.
 */
export function offerAcceptance(now: ClusterNow, refused: readonly Refusal[]): NextStep | undefined {
  const changes = listUnfinished(now).filter(isUnfinishedChange);
  const isAtRest = now.nodes.every(({ isNow }) => isNow !== "unknown" && isNow !== "moving");
  const willNeverPass = ({ rule, isPermanent }: Refusal) =>
    [...UNFIT_RULES, "needed-by"].includes(rule) || (isPermanent && isAtRest);
  const isHopeless = refused.length === 0 || refused.some(willNeverPass);
  const blocking = changes.find(
    ({ kind, nodes }) => kind !== "incomplete" && nodes.some((node) => readState(now, node) !== "up"),
  );
  const change = isHopeless ? changes[0] : isAtRest ? blocking : undefined;
  if (!change) return undefined;
  const why = refused[0]
    ? ` It cannot go on: ${refused[0].message.replace(/\.$/, "")}. That passes when ${refused[0].passesWhen}.`
    : "";
  return {
    command: formatSteering({ do: "accept-change", target: now.cluster.name, job: change.job }),
    says: `${capitalize(describeUnfinished(change))}.${why} Finish or undo that by hand first; this command then closes it`,
    needs: "repair",
    risk: "Its nodes may then be started on whatever was left",
  };
}
