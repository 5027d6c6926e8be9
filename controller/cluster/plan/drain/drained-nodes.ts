/** What drained hosts mean for a plan: which nodes count as down, what is refused, and what a person should know. Pure. */
import { formatVerb } from "../../../../shared/advice/format-request.ts";
import type { ClusterNode } from "../../../../shared/cluster/cluster.ts";
import type { Definition } from "../../../../shared/definition/schema.ts";
import { memoizeLast } from "../../../../shared/memoize-last.ts";
import { isVerbAmong } from "../../../../shared/verbs.ts";
import { type ClusterSnapshot, nodeStateNow } from "../node-states.ts";
import { isDeadlineStep } from "../origin.ts";
import { issuesCommands } from "../phase-kinds.ts";
import { bindingOf } from "../phases/select.ts";
import type { DrainedHost, PlannedNode, PlannedPhase, PlanRequest, Refusal } from "../plan-types.ts";
import { findRequestedTool } from "../tasks/requested-tasks.ts";
import { findHostDrain } from "../unfinished/unfinished.ts";
import { canDrain, isRollHalf } from "./roll-halves.ts";

/** The job name with which `muster patch` drains hosts. While a patch is open, it keeps others out; afterwards anybody may take over. */
export const PATCH_JOB = "patch";

type DrainRequest = Pick<PlanRequest, "cluster" | "verb" | "options" | "clusterRecord">;

const listNamed = ({ cluster, options }: DrainRequest): ClusterNode[] =>
  cluster.nodes.filter(({ name }) => options.nodes?.includes(name));

/**
 * Finds the host's drain, as it counts for this request. The undo or resume of a patch takes back those of its hosts that a patch has left
 * drained, so their drains do not count.
 */
function findDrain(request: DrainRequest, host: string): DrainedHost | undefined {
  const { options, verb } = request;
  const drain = findHostDrain(request, host);
  const takesBack = (options.undo || options.resumes) && verb === "roll" && options.job === PATCH_JOB;
  if (!takesBack || drain?.job !== PATCH_JOB) return drain;
  const isNamed = !options.nodes?.length || listNamed(request).some((node) => node.host === host);
  return isNamed ? undefined : drain;
}

/** Lists the drained nodes that the undo or resume of a patch takes back. They have their turns first. */
export const listTakenBack = (request: PlanRequest): string[] =>
  request.cluster.nodes.flatMap(({ name, host }) =>
    findHostDrain(request, host) && !findDrain(request, host) ? name : [],
  );

/** The nodes that count as down whatever is observed. Stops, starts and returns go by observations alone. Every turn asks for them. */
export const listDrainedNodes = memoizeLast((request: PlanRequest): readonly string[] => {
  const { cluster, verb, options } = request;
  if (isVerbAmong(verb, ["stop", "start", "restart", "return"])) return [];
  const own = verb === "drain" ? (options.nodes ?? []) : [];
  return cluster.nodes.flatMap(({ name, host }) => {
    const drain = findDrain(request, host);
    return drain && !own.includes(name) && !hasPatchReturned(request, drain) ? name : [];
  });
});

/** The drained nodes that a stop or restart leaves out. Its run pauses if one of them is seen up. */
export function listDrainedLeftOut(request: PlanRequest): string[] {
  const { cluster, verb, options } = request;
  if (!isVerbAmong(verb, ["stop", "restart"]) || isDeadlineStep(options) || options.job === PATCH_JOB) return [];
  return cluster.nodes.flatMap(({ name, host }) =>
    options.without.includes(name) && findHostDrain(request, host) ? name : [],
  );
}

/** Whether the patch is done with the host, which stays drained only for other, stopped clusters, such as one in the patch's outage. */
export function hasPatchReturned(
  { cluster, options }: DrainRequest,
  { job: jobId, verb, clusters }: DrainedHost,
): boolean {
  if (options.job !== PATCH_JOB || jobId !== PATCH_JOB || verb !== "return") return false;
  return Object.entries(clusters).every(([name, { stopped }]) => name !== cluster.name && stopped);
}

/** Whether a drain finds its nodes stopped, or a return belongs to a cluster that is meant to be stopped. */
export function staysStopped(request: PlanRequest, snapshot: ClusterSnapshot): boolean {
  const { verb, cluster, options } = request;
  if (!isRollHalf(verb)) return false;
  const isStopped = (node: ClusterNode) => nodeStateNow(snapshot, node).isNow === "stopped";
  const named = listNamed(request);
  if (verb === "drain") return named.every(isStopped);
  const wasRunning = named.some(({ host }) => findHostDrain(request, host)?.clusters[cluster.name]?.stopped === false);
  const isUnavailable = (node: ClusterNode) =>
    !named.includes(node) && (options.without.includes(node.name) || findHostDrain(request, node.host) !== undefined);
  // A product without a roll can only be started as a whole.
  return (
    !(wasRunning && canDrain(request.definition)) &&
    cluster.nodes.every((node) => isStopped(node) || isUnavailable(node))
  );
}

/** Whether the first node to start decides which data survives. */
export const startsLeaderFirst = ({ procedures: { start } }: Definition): boolean =>
  start !== undefined && "phases" in start && start.phases.some(({ on }) => bindingOf(on) !== null);

export function drainRefusals(
  request: PlanRequest,
  nodes: readonly PlannedNode[],
  phases: readonly PlannedPhase[],
): Refusal[] {
  const acted = new Set(phases.flatMap((phase) => (issuesCommands(phase) && phase.part !== "stop" ? phase.nodes : [])));
  if (request.verb === "quiesce") return [];
  // A patch is planned as a roll, which must pass the same check as the drains that it stands for.
  const ofPatch = request.verb === "roll" && request.options.job === PATCH_JOB ? refuseOtherJobs(request) : [];
  if (!isRollHalf(request.verb)) return [...refuseStarts(request, acted), ...ofPatch];
  const starts = request.verb === "return" && request.probing !== "none" && acted.size > 0;
  return [...refuseOtherJobs(request), ...(starts ? refuseLoneStart(request, nodes) : [])];
}

export function warnOfDrains(request: PlanRequest, snapshot: ClusterSnapshot): string[] {
  const { cluster, verb } = request;
  const returning = verb === "return" ? listDrains(request, listNamed(request)) : [];
  const warnings = listDrains(request, cluster.nodes).map((drain) =>
    returning.includes(drain)
      ? `${describeDrain(drain)}. Return it only when all work there has ended.`
      : `${describeDrain(drain)}. It counts as down until: ${returnCommand(drain)}`,
  );
  if (verb !== "return" || !staysStopped(request, snapshot)) return warnings;
  return [...warnings, `${cluster.name} is stopped and stays so. To start it: ${formatVerb("start", cluster.name)}`];
}

export const describeDrain = ({ host, who, job: jobId, reason }: DrainedHost): string =>
  `${host} was drained by ${who}${jobId && ` for the job ${jobId}`}${reason && ` (${reason})`}`;

export const returnCommand = ({ host, job: jobId }: Pick<DrainedHost, "host" | "job">): string =>
  formatVerb("return", [], { hosts: [host], job: jobId === PATCH_JOB ? "" : jobId });

const listDrains = (request: DrainRequest, nodes: readonly ClusterNode[]): DrainedHost[] => [
  ...new Set(nodes.flatMap(({ host }) => findDrain(request, host) ?? [])),
];

/** Refuses to start nodes on drained hosts. Leaving such a node out silently could start an older copy first, so a person chooses. */
function refuseStarts(request: PlanRequest, acted: ReadonlySet<string>): Refusal[] {
  // A task that restarts the nodes itself (`--by-task`) starts every node, whatever the plan leaves out.
  const tool = findRequestedTool(request);
  return request.cluster.nodes.flatMap(({ name, host }) => {
    const drain = (tool || acted.has(name)) && findDrain(request, host);
    if (!drain) return [];
    return {
      rule: "host-drained",
      message: `${name} would be started, but ${describeDrain(drain)}`,
      passesWhen: `the host has returned${tool ? "" : `, or the node is left out: --without ${name}`}`,
      override: `host-drained:${name}`,
      risk: "starts it on a host that may be patched or rebooted at any moment",
    };
  });
}

/** Refuses hosts that another job has drained. Otherwise the first job to finish would return a host that the second is about to reboot. */
export function refuseOtherJobs(request: DrainRequest): Refusal[] {
  return listDrains(request, listNamed(request))
    .filter(({ job: jobId }) => jobId !== PATCH_JOB && jobId !== (request.options.job ?? ""))
    .map((drain) => ({
      rule: "drained-by-other",
      message: describeDrain(drain),
      passesWhen: `that work has ended with: ${returnCommand(drain)}`,
      override: "drained-by-other",
      risk: "takes the host from a job that may still patch or reboot it",
    }));
}

/** Refuses a return if no cluster runs for the node to join. A drained node has an old copy, and only a start may choose who goes first. */
function refuseLoneStart(request: PlanRequest, nodes: readonly PlannedNode[]): Refusal[] {
  const { cluster, definition, options } = request;
  // A boot may have started a node on another drained host, which is no cluster to join.
  const isDrained = (host: string): boolean => findHostDrain(request, host)?.clusters[cluster.name]?.down === true;
  const others = nodes.filter(({ node, host }) => !options.nodes?.includes(node) && !isDrained(host));
  const joinable = startsLeaderFirst(definition) ? ["up"] : ["up", "partial", "moving", "unknown"];
  if (nodes.length === 1 || nodes.some(({ isNow }) => isNow === "up")) return [];
  if (others.some(({ isNow }) => joinable.includes(isNow))) return [];
  return [
    {
      rule: "cluster-down",
      message: `no node of ${cluster.name} is seen up, and a node that starts alone may lack the last writes`,
      passesWhen: `the cluster was started in its own order: ${formatVerb("start", cluster.name, { overrides: ["host-drained"] })}`,
      override: null,
    },
  ];
}
