/** Asks the hosts what the tasks of a request would run. Changes nothing. */

import { formatTaskAction, hasTasks } from "../../../shared/tasks.ts";
import { describeError } from "../../../shared/text.ts";
import { readStepOrigin } from "../../cluster/plan/origin.ts";
import type { Plan } from "../../cluster/plan/plan-types.ts";
import { addTasks, listCandidates } from "../../cluster/plan/tasks/add-tasks.ts";
import { listRequestedTasks, type TaskRequest } from "../../cluster/plan/tasks/requested-tasks.ts";
import type { TaskAnswer } from "../../cluster/plan/tasks/task-types.ts";
import { readHistory } from "../../cluster/run/earlier/estimate-run.ts";
import { nameWorks } from "../../cluster/run/earlier/phase-times.ts";
import type { RunSummary } from "../../cluster/run/earlier/summarize-run.ts";
import type { Agents } from "../agents/agents.ts";

export async function planTasks(
  agents: Pick<Agents, "describe">,
  request: TaskRequest,
  plan: Plan,
  earlier: readonly RunSummary[],
): Promise<Plan> {
  if (!hasTasks(request.options)) return plan;
  const wanted = listRequestedTasks(request);
  // The record keeps the digest of each undo. An agent answers for only four actions in one call.
  const undos = wanted.map(({ name }) => formatTaskAction({ name, isUndo: true }));
  const calls = request.options.undo ? [undos] : [wanted.map(formatTaskAction), undos];
  const { cluster, options } = request;
  // A task that runs once holds the units of all nodes.
  const mayBeOnce = options.undo || readStepOrigin(options)?.taskJob?.approved.some(({ isOnce }) => isOnce);
  const holding = mayBeOnce ? cluster.nodes.filter(({ name }) => !options.without.includes(name)) : [];
  const hosts = new Set(
    [...wanted.flatMap((task) => listCandidates(request, task)), ...holding].map(({ host }) => host),
  );
  const describe = (host: string, tasks: string[]): Promise<readonly TaskAnswer[]> =>
    agents.describe(host, false, { tasks, cluster: plan.cluster }).then(
      (agent) => agent.tasks,
      (error: unknown) => tasks.map((action) => ({ action, problem: describeError(error) })),
    );
  const askHost = async (host: string): Promise<TaskAnswer[]> =>
    (await Promise.all(calls.map((tasks) => describe(host, tasks)))).flat();
  const answers = new Map(await Promise.all([...hosts].map(async (host) => [host, await askHost(host)] as const)));
  return addTasks(
    request,
    plan,
    (host, action) =>
      answers.get(host)?.find((one) => one.action === action) ?? { problem: "its agent did not describe it" },
    (phase) => nameWorks(plan, [phase]).map(readHistory(earlier))[0] ?? null,
  );
}
