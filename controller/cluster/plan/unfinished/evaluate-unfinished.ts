/** What unfinished changes and running commands mean for a plan. Drains and trials have rules of their own. Pure. */

import { findNode } from "../../../../shared/cluster/cluster.ts";
import { listNames } from "../../../../shared/document/nearest.ts";
import { nameTask } from "../../../../shared/tasks.ts";
import { toSentence } from "../../../../shared/text.ts";
import { takesDown } from "../checks/stop-checks.ts";
import { isRollHalf } from "../drain/roll-halves.ts";
import { isHostStep, readStepOrigin } from "../origin.ts";
import { isStartAction } from "../phases/turns.ts";
import type { PlannedBinding, PlannedNode, PlannedPhase, PlanRequest, Refusal } from "../plan-types.ts";
import { isChange } from "../rollout/trials.ts";
import { findRequestedJob, findRequestedTool, isTaskNode, listRequestedTasks } from "../tasks/requested-tasks.ts";
import { listPhaseNodes } from "../tasks/task-phases.ts";
import type { RequestedTask } from "../tasks/task-types.ts";
import { getsTaskFirst } from "./changed-nodes.ts";
import { isUnresolved, listAttempts } from "./changes.ts";
import { describeUnfinished } from "./describe-unfinished.ts";
import { evaluateRivalry } from "./evaluate-rivalry.ts";
import { findHostDrain, isAcceptable, isAttended, listUnfinished, type Unfinished } from "./unfinished.ts";

export const TASK_UNFINISHED = "task-unfinished";
export const HOST_BUSY = "host-busy";

export function evaluateUnfinished(
  request: PlanRequest,
  nodes: readonly PlannedNode[],
  phases: readonly PlannedPhase[],
  bindings: Readonly<Record<string, PlannedBinding>>,
): { readonly refused: Refusal[]; readonly warnings: string[] } {
  const { options } = request;
  const started = listStartedNodes(request, nodes, phases);
  const changed = listChangedNodes(request, phases);
  const refused = listUnfinished(request, { effect: "blocksChange" }).flatMap((one) => {
    const own = one.nodes.filter((node) => started.has(node));
    if (one.kind === "command")
      return refuseBusyHost(
        request,
        one,
        own.length > 0,
        one.nodes.some((node) => changed.has(node)),
      );
    if (own.length === 0) return [];
    if (one.kind === "failed-check") return refuseByLastCheck(request, one);
    if (one.kind === "half-changed") return refuseHalfChanged(request, one, own);
    return one.kind === "half-patched" ? refuseHalfPatched(request, one, own) : [];
  });
  refused.push(...evaluateRivalry(request, started, bindings));
  const tool = findRequestedTool(request);
  if (tool) refused.push(...refuseToolBesideLeftOut(request, tool));
  const others = listUnfinished(request).filter(
    ({ job }) => job !== (options.undo || options.resumes) && !isAttended(request, job),
  );
  const mentioned = refused.length > 0 ? [] : others.filter((one) => one.kind === "command" || isAcceptable(one));
  return { refused, warnings: mentioned.map((one) => toSentence(describeUnfinished(one), [])) };
}

/** Lists the nodes that the plan changes, even where the product needs no command: a task, or the work on a drained host, still follows. */
function listChangedNodes(request: PlanRequest, phases: readonly PlannedPhase[]): Set<string> {
  const { verb, options } = request;
  const named = isRollHalf(verb) ? (options.nodes ?? []) : [];
  if (isChange(verb, options)) return new Set([...listPhaseNodes(phases), ...named]);
  const runsTask = verb === "start" && Boolean(options.after || (options.resumes && options.whileDown));
  const ofTasks = runsTask ? [...listPhaseNodes(phases)].filter((node) => isTaskNode(options, node)) : [];
  return new Set([...ofTasks, ...named]);
}

/** Lists the nodes that the plan starts, including those that a drain or the stop of a restart takes down for another run to start. */
function listStartedNodes(
  { definition, verb, options }: PlanRequest,
  nodes: readonly PlannedNode[],
  phases: readonly PlannedPhase[],
): Set<string> {
  const up = new Set(nodes.flatMap(({ node, isNow }) => (isNow === "up" ? node : [])));
  const started = phases.flatMap((phase) => {
    if (takesDown(definition, phase)) return isChange(verb, options) && verb !== "quiesce" ? phase.nodes : [];
    return isStartAction(definition, phase.action, phase.until) ? phase.nodes.filter((node) => !up.has(node)) : [];
  });
  return new Set(started);
}

function refuseBusyHost(
  request: PlanRequest,
  one: Unfinished<"command">,
  starts: boolean,
  changes: boolean,
): Refusal[] {
  const { host, boot, action } = one.command;
  // A host that was told to reboot may go down at any moment, so it cannot count as returned.
  const isInTheWay =
    boot === undefined ? changes || (starts && action === "patch") : changes && request.verb === "return";
  if (!isInTheWay) return [];
  return [
    {
      rule: HOST_BUSY,
      message: describeUnfinished(one),
      passesWhen: boot === undefined ? "that command has ended" : "the host has rebooted",
      override: `${HOST_BUSY}:${host}`,
      risk: "acts on nodes that the command may still change or take down",
    },
  ];
}

/** Repeats the refusal from a node's last check, for advice, which cannot run checks. A real run repeats the checks before the start. */
function refuseByLastCheck(request: PlanRequest, { node, finding }: Unfinished<"failed-check">): Refusal[] {
  return request.probing === "live" || getsTaskFirst(request, node) ? [] : [finding];
}

function refuseHalfChanged(
  request: PlanRequest,
  one: Unfinished<"half-changed">,
  started: readonly string[],
): Refusal[] {
  const { change, attempt, node, job } = one;
  const { verb, options } = request;
  const isRepair = ({ name, moment, isUndo }: RequestedTask): boolean =>
    name === change.task && (isUndo ? options.undo === job && attempt.hasUndo : moment !== "after");
  const runsTasks = isChange(verb, options) || (verb === "start" && options.resumes && isTaskNode(options, node));
  if (runsTasks && listRequestedTasks(request).some(isRepair)) return [];
  return [
    {
      rule: TASK_UNFINISHED,
      message: `${listNames(started)} would be started, but ${describeUnfinished(one)}`,
      passesWhen: `that task has succeeded there${attempt.hasUndo ? ", or is undone" : ""}`,
      // The overrides of a job were given before its own task failed.
      override:
        readStepOrigin(options)?.taskJob && findRequestedJob(options) === job ? null : `${TASK_UNFINISHED}:${node}`,
      risk: "starts the server on whatever the task has left, so finish or undo it by hand first",
    },
  ];
}

/**
 * Refuses a vendor's tool (`--by-task`) while a task may be half done on a node that the plan leaves out. The tool knows neither
 * `--without` nor the cluster file, so it also starts such nodes.
 */
function refuseToolBesideLeftOut({ cluster, clusterRecord, options }: PlanRequest, tool: RequestedTask): Refusal[] {
  return listAttempts(clusterRecord.changes ?? [])
    .filter(
      ({ change, node }) => change.scope === "node" && (options.without.includes(node) || !findNode(cluster, node)),
    )
    .filter(({ attempt }) => attempt.wasDown && isUnresolved(attempt))
    .map(({ change, node }) => ({
      rule: TASK_UNFINISHED,
      message: `the ${nameTask(tool)} may start ${node} although this plan leaves it out, and the task ${change.task} of ${change.job} may be half done there`,
      passesWhen: `that task is finished on ${node}`,
      override: findNode(cluster, node) ? `${TASK_UNFINISHED}:${node}` : TASK_UNFINISHED,
      risk: "lets the tool start the server on whatever the task has left, unless the node is gone for good",
    }));
}

/**
 * Refuses to start nodes on a host whose patch may be half done. A step of a host's job and a drained host are exempt: whoever returns,
 * patches or starts a drained host has named it, and the plan warns of the patch.
 */
function refuseHalfPatched(
  request: PlanRequest,
  one: Unfinished<"half-patched">,
  started: readonly string[],
): Refusal[] {
  const { host } = one.patch;
  if (isHostStep(request.options) || findHostDrain(request, host)) return [];
  return [
    {
      rule: "patch-unfinished",
      message: `${listNames(started)} would be started, but ${describeUnfinished(one)}`,
      passesWhen: `a patch of ${host} has succeeded`,
      override: `patch-unfinished:${host}`,
      risk: "starts the server on whatever the patch has left, so repair the packages by hand first",
    },
  ];
}
