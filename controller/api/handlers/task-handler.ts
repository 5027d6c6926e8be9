/** Lists the tasks that hosts offer and what became of them, and lets a person accept an unfinished change. */

import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { OfferedTask } from "../../../shared/wire/generated/muster/agent/v1/OfferedTask.ts";
import type { TaskInfoInput } from "../../../shared/wire/generated/muster/controller/v1/TaskInfo.ts";
import type { TaskListInput } from "../../../shared/wire/generated/muster/controller/v1/TaskList.ts";
import type { TaskOnNodeInput } from "../../../shared/wire/generated/muster/controller/v1/TaskOnNode.ts";
import type { UnfinishedChangeInput } from "../../../shared/wire/generated/muster/controller/v1/UnfinishedChange.ts";
import { agentPresence } from "../../cluster/observations/agent-presence.ts";
import { findLastAttempts, type NodeChange } from "../../cluster/plan/unfinished/changes.ts";
import { describeAttempt, describeUnfinished } from "../../cluster/plan/unfinished/describe-unfinished.ts";
import {
  isAcceptable,
  isAttended,
  listUnfinished,
  type RecordedCluster,
  type Unfinished,
} from "../../cluster/plan/unfinished/unfinished.ts";
import type { Answers } from "../context.ts";
import { type ApiContext, leading, requireFields } from "../context.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";

export function taskCalls({ orchestrator }: ApiContext): Pick<Answers, "ListTasks" | "AcceptChange"> {
  return {
    ListTasks: ({ cluster }) => leading(orchestrator, () => listTasks(orchestrator, cluster)),
    AcceptChange: ({ cluster, job, who, reason }) =>
      leading(orchestrator, async () => {
        requireFields({ cluster, job, who, reason });
        const accepted = await orchestrator.acceptChange(cluster, job, who, reason);
        return { accepted: accepted.map((one) => ({ ...one, cluster, nodes: [...one.nodes] })) };
      }),
  };
}

async function listTasks(orchestrator: OrchestratorApi, name: string): Promise<TaskListInput> {
  const clusters = name === "" ? orchestrator.clusters() : [orchestrator.cluster(name)];
  const hosts = [...new Set(clusters.flatMap(({ cluster }) => cluster.nodes.map(({ host }) => host)))];
  const heard = hosts.filter(
    (host) => agentPresence(orchestrator.observations, host, orchestrator.now()).is === "present",
  );
  const offers = await orchestrator.listOfferedTasks(heard);
  const records = clusters.map(({ cluster }) => ({
    cluster,
    clusterRecord: orchestrator.readClusterRecord(cluster.name),
  }));
  return {
    tasks: records.flatMap((known) => describeTasks(known, offers)),
    unfinished: records.flatMap((known) =>
      listUnfinished(known)
        .filter((one) => isAcceptable(one) && !isAttended(known, one.job))
        .map((one) => describeChange(known.cluster.name, one)),
    ),
    unanswered: hosts.filter((host) => !offers.has(host)),
  };
}

const describeChange = (cluster: string, one: Unfinished): UnfinishedChangeInput => ({
  cluster,
  job: one.job,
  kind: one.kind,
  nodes: [...one.nodes],
  message: describeUnfinished(one),
});

/** Those that a host offers to this cluster, and those that have run in it. */
function describeTasks(
  { cluster, clusterRecord }: RecordedCluster,
  offers: ReadonlyMap<string, readonly OfferedTask[]>,
): TaskInfoInput[] {
  const listOffered = (host: string): OfferedTask[] | undefined =>
    offers.get(host)?.filter(({ clusters }) => clusters.length === 0 || clusters.includes(cluster.name));
  const byName = Map.groupBy(
    cluster.nodes.flatMap(({ host }) => listOffered(host) ?? []),
    ({ name }) => name,
  );
  const names = new Set([...byName.keys(), ...(clusterRecord.changes ?? []).map(({ task }) => task)]);
  return [...names].sort().map((name) => {
    const offered = byName.get(name) ?? [];
    const last = findLastAttempts(clusterRecord.changes, name);
    const nodes = cluster.nodes.map(({ name: node, host }): TaskOnNodeInput => {
      const isOffered = listOffered(host)?.some((task) => task.name === name);
      return {
        node,
        offered: isOffered === undefined ? "unknown" : isOffered ? "yes" : "no",
        ...describeLastAttempt(last.get(node)),
      };
    });
    return {
      cluster: cluster.name,
      name: sanitize(name),
      description: sanitize(offered.find(({ description }) => description)?.description ?? ""),
      once: offered.some(({ once }) => once),
      hasUndo: offered.length > 0 && offered.every(({ hasUndo }) => hasUndo),
      nodes,
    };
  });
}

function describeLastAttempt(last: NodeChange | undefined): TaskOnNodeInput {
  if (!last) return { result: "never", says: "never run" };
  const { command, result, isUndo, atMs, versionBefore } = last.attempt;
  const [run = ""] = command.split("/");
  return { job: last.change.job, run, result, isUndo, atMs, versionBefore, says: describeAttempt(last.attempt) };
}
