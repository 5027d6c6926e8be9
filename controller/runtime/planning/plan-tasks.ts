/** Asks the hosts what the tasks of a request would run. Changes nothing. */

import { formatTaskAction, hasTasks } from "../../../shared/tasks.ts";
import { describeError } from "../../../shared/text.ts";
import { readStepOrigin } from "../../cluster/plan/origin.ts";
import type { Plan, PlannedPhase } from "../../cluster/plan/plan-types.ts";
import { addTasks, listCandidates } from "../../cluster/plan/tasks/add-tasks.ts";
import { listRequestedTasks, type TaskRequest } from "../../cluster/plan/tasks/requested-tasks.ts";
import type { RequestedTask, TaskAnswer } from "../../cluster/plan/tasks/task-types.ts";
import { readHistory } from "../../cluster/run/earlier/estimate-run.ts";
import { nameWorks } from "../../cluster/run/earlier/phase-times.ts";
import type { RunSummary } from "../../cluster/run/earlier/summarize-run.ts";
import type { Agents } from "../agents/agents.ts";

/** Adds the requested tasks to a plan. The `earlier` runs provide the estimates of how long the tasks take. */
export async function planTasks(
  agents: Pick<Agents, "describe">,
  request: TaskRequest,
  plan: Plan,
  earlier: readonly RunSummary[],
): Promise<Plan> {
  if (!hasTasks(request.options)) return plan;
  const requested = listRequestedTasks(request);
  // The undo of each task is always asked for, because the cluster record keeps its digest. Tasks and undos go in
  // separate calls, because an agent answers for only four actions in one call.
  const undoActions = requested.map(({ name }) => formatTaskAction({ name, isUndo: true }));
  const actionsByCall = request.options.undo ? [undoActions] : [requested.map(formatTaskAction), undoActions];
  const hosts = listHostsToAsk(request, requested);
  const describe = (host: string, tasks: string[]): Promise<readonly TaskAnswer[]> =>
    agents.describe(host, false, { tasks, cluster: plan.cluster }).then(
      (agent) => agent.tasks,
      (error: unknown) => tasks.map((action) => ({ action, problem: describeError(error) })),
    );
  const askHost = async (host: string): Promise<TaskAnswer[]> =>
    (await Promise.all(actionsByCall.map((tasks) => describe(host, tasks)))).flat();
  const answers = new Map(await Promise.all([...hosts].map(async (host) => [host, await askHost(host)] as const)));
  return addTasks(
    request,
    plan,
    (host, action) =>
      answers.get(host)?.find((one) => one.action === action) ?? { problem: "its agent did not describe it" },
    (phase) => estimateDuration(plan, phase, earlier),
  );
}

/** Lists the hosts on which a task may run, and those on which a unit may be held during a task. */
function listHostsToAsk(request: TaskRequest, tasks: readonly RequestedTask[]): Set<string> {
  const { cluster, options } = request;
  // A task that runs only once for the whole cluster holds the units of all nodes.
  const mayRunOnce = options.undo || readStepOrigin(options)?.taskJob?.approved.some(({ isOnce }) => isOnce);
  const heldNodes = mayRunOnce ? cluster.nodes.filter(({ name }) => !options.without.includes(name)) : [];
  const candidates = tasks.flatMap((task) => listCandidates(request, task));
  return new Set([...candidates, ...heldNodes].map(({ host }) => host));
}

/** Returns the milliseconds that earlier runs took for the same work, or null if none has done it. */
const estimateDuration = (plan: Plan, phase: PlannedPhase, earlier: readonly RunSummary[]): number | null =>
  nameWorks(plan, [phase]).map(readHistory(earlier))[0] ?? null;
