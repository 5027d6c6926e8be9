/** Lets a person end the holds on systemd units, and words what that person is told. */

import { formatSteering } from "../../../shared/advice/format-request.ts";
import { isBootHold } from "../../../shared/boot-holds.ts";
import { listNames } from "../../../shared/document/nearest.ts";
import { MusterError } from "../../../shared/errors.ts";
import { readNodeCommand } from "../../../shared/node-command.ts";
import { parseTaskAction } from "../../../shared/tasks.ts";
import { capitalize } from "../../../shared/text.ts";
import type { ClusterRecord } from "../../cluster/plan/plan-types.ts";
import { listAttempts, type OpenJob } from "../../cluster/plan/unfinished/changes.ts";
import { describeUnfinished } from "../../cluster/plan/unfinished/describe-unfinished.ts";
import type { HoldsChoice } from "../../cluster/plan/unfinished/holds.ts";
import { type ClosedChange, findStartBlocker, listUnfinished } from "../../cluster/plan/unfinished/unfinished.ts";
import { listSome } from "../../health/cluster-view.ts";
import { type FoundHold, isOfRival } from "./evaluate-holds.ts";
import type { HoldKeeper } from "./hold-keeper.ts";

/** A request gives this in place of a root job's id, to mean all holds of a cluster. */
export const HOLDS = "holds";

const COST = "a boot may start them in any order, and without Muster's checks";

interface EndingDependencies {
  readonly holds: HoldKeeper;
  readonly readClusterRecord: (cluster: string) => ClusterRecord;
}

interface Person {
  readonly who: string;
  readonly reason: string;
}

const nameNodes = (holds: readonly FoundHold[]): string[] => [
  ...new Set(holds.map(({ hold, owner }) => (owner ?? hold).node.name)),
];

function listOpenWork(holds: readonly FoundHold[], clusterRecord: ClusterRecord): OpenJob[] {
  const cluster = holds.find(({ owner }) => owner)?.owner?.known.cluster;
  return cluster ? listUnfinished({ cluster, clusterRecord }, { kind: "open-work" }).map(({ work }) => work) : [];
}

/**
 * Ends all holds of a cluster. Refuses while a job is open, or something unfinished forbids the start of a held node. Throws not-found,
 * wrong-run-state.
 */
export async function endHolds(dependencies: EndingDependencies, cluster: string, by: Person): Promise<ClosedChange[]> {
  const clusterRecord = dependencies.readClusterRecord(cluster);
  const holds = dependencies.holds.list(cluster);
  if (holds.length === 0) throw new MusterError("not-found", `no unit of ${cluster} is held`);
  const [open] = listOpenWork(holds, clusterRecord);
  if (open) throw new MusterError("wrong-run-state", `${open.id} is still open; finish or abort that first`);
  for (const { owner } of holds) {
    const unfinished = owner && findStartBlocker({ cluster: owner.known.cluster, clusterRecord }, owner.node.name);
    if (unfinished)
      throw new MusterError("wrong-run-state", `${describeUnfinished(unfinished)}; finish, undo or accept that first`);
  }
  return [await endAndDescribe(dependencies, cluster, HOLDS, holds, by)];
}

/**
 * Ends the holds that a run has placed on nodes that no cluster file has. The rest of its job may still be unfinished. Returns an empty
 * list if there are no such holds.
 */
export async function endOrphanedHolds(
  dependencies: EndingDependencies,
  cluster: string,
  run: string,
  by: Person,
): Promise<ClosedChange[]> {
  const holds = dependencies.holds
    .list(cluster)
    .filter(({ hold, owner }) => !owner && readNodeCommand(hold.id).run === run);
  return holds.length === 0 ? [] : [await endAndDescribe(dependencies, cluster, run, holds, by)];
}

/** Ends the holds of a job's tasks after a person has accepted the job, except on nodes whose start something else still forbids. */
export async function endTaskHolds(
  dependencies: EndingDependencies,
  cluster: string,
  jobId: string,
  by: Person,
): Promise<void> {
  const clusterRecord = dependencies.readClusterRecord(cluster);
  const attempts = listAttempts(clusterRecord.changes).filter(({ change }) => change.job === jobId);
  const runs = new Set([jobId, ...attempts.map(({ attempt }) => readNodeCommand(attempt.command).run)]);
  const tasks = new Set(attempts.map(({ change }) => change.task));
  const holds = dependencies.holds.list(cluster).filter(({ hold, owner }) => {
    const { run, action } = readNodeCommand(hold.id);
    const isOfJob = !isBootHold(hold.id) && (runs.has(run) || tasks.has(parseTaskAction(action)?.name ?? ""));
    return isOfJob && owner && !findStartBlocker({ cluster: owner.known.cluster, clusterRecord }, owner.node.name);
  });
  const isAtWork = listOpenWork(holds, clusterRecord).some((open) => open.job !== jobId && !open.isIdle);
  if (!isAtWork) await dependencies.holds.end(cluster, holds, { run: jobId, ...by });
}

/** Throws units-held if a cluster that is to be removed has holds, and the person has not chosen what becomes of them. */
export function mustChooseForHolds({ holds }: EndingDependencies, cluster: string, choice: HoldsChoice): void {
  const held = nameNodes(holds.list(cluster));
  if (held.length > 0 && choice === "")
    throw new MusterError("units-held", `Muster holds the units of ${listSome(held)}. Without that, ${COST}`);
}

/** Lifts or keeps the holds of a cluster after its removal, as the person has chosen. Returns sentences for that person. */
export async function applyHoldsChoice(
  dependencies: EndingDependencies,
  cluster: string,
  choice: HoldsChoice,
  by: Person,
): Promise<string[]> {
  const holds = dependencies.holds.list(cluster);
  if (holds.length === 0) return [];
  if (choice === "lift") return [capitalize((await endAndDescribe(dependencies, cluster, HOLDS, holds, by)).message)];
  const accept = formatSteering({ do: "accept-change", target: cluster, job: HOLDS });
  return [
    `The units of ${listSome(nameNodes(holds))} stay held, so neither a boot nor systemctl starts them. To end that, apply a file with these nodes and start them, or: ${accept}`,
  ];
}

async function endAndDescribe(
  { holds: keeper }: EndingDependencies,
  cluster: string,
  jobId: string,
  holds: readonly FoundHold[],
  by: Person,
): Promise<ClosedChange> {
  const nodes = nameNodes(holds);
  const ofTasks = nameNodes(holds.filter(({ hold, owner }) => !owner && !isBootHold(hold.id)));
  const rivals = nameNodes(holds.filter(({ hold }) => isOfRival(hold)));
  const waiting = await keeper.end(cluster, holds, { run: jobId, ...by });
  const sentences = [
    `the holds on the units of ${listSome(nodes)} have ended, so ${COST}`,
    ...(ofTasks.length > 0 ? [`A task may be half done on ${listNames(ofTasks)}`] : []),
    ...(rivals.length > 0 ? [`${listNames(rivals)} may take writes as a second leader`] : []),
    ...(waiting.length > 0 ? [`The units on ${listSome(waiting)} stay held until the agents there answer`] : []),
  ];
  return { job: jobId, kind: ofTasks.length > 0 ? "half-changed" : "hold", nodes, message: sentences.join(". ") };
}
