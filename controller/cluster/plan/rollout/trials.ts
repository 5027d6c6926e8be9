/** Lists a cluster's failed and unfinished trials, and refuses plans that would change other nodes before those trials pass. Pure. */
import { formatVerb } from "../../../../shared/advice/format-request.ts";
import { findNode, listNodesOn } from "../../../../shared/cluster/cluster.ts";
import { describeVerb, type Verb } from "../../../../shared/verbs.ts";
import { beginsOutage, isHostStep, isUnattendedRequest } from "../origin.ts";
import { issuesCommands } from "../phase-kinds.ts";
import type { PlannedPhase, PlanOptions, PlanRequest, Refusal } from "../plan-types.ts";
import { findHostDrain, listTrials } from "../unfinished/unfinished.ts";
import type { Trial, Trials } from "./rollout-types.ts";

export const TRIAL_FAILED = "trial-failed";

type TrialRequest = Pick<PlanRequest, "cluster" | "verb" | "options" | "clusterRecord">;

export const isOpen = (trial: Trial | undefined): boolean => trial?.is === "failed" || trial?.is === "on-trial";

/**
 * Whether a request counts as a change for trials. The stop of a restart or of a patch does. A plain stop, a start and whatever the UPS or
 * autostart does do not.
 */
export const isChange = (verb: Verb, options: Partial<PlanOptions> | null): boolean =>
  !isUnattendedRequest(options) && (describeVerb(verb).isChange || (verb === "stop" && beginsOutage(options)));

/** The failed and the unfinished trials. Their nodes must pass before any other goes down. */
export function listOpenTrials({ cluster, verb, options, clusterRecord }: TrialRequest): Trials {
  if (!isChange(verb, options) && verb !== "return") return {};
  // An undo takes the failed change away from every node that it restarts.
  if (verb === "restart" && options.undo && !options.canary) return {};
  return listTrials({ cluster, clusterRecord });
}

export const isWaivedBy = (words: readonly string[], node: string): boolean =>
  words.includes(TRIAL_FAILED) || words.includes(`${TRIAL_FAILED}:${node}`);

export const listNodesOnTrial = (request: TrialRequest): string[] =>
  Object.keys(listOpenTrials(request)).filter((node) => !isWaivedBy(request.options.overrides, node));

export const describeTrial = (node: string, trial: Trial): string =>
  trial.is === "failed"
    ? `${node} failed its trial in ${trial.run}: ${trial.reason}`
    : `${trial.run} ended before ${node} had passed its trial`;

const formatNewTrial = (cluster: string, nodes: readonly string[]): string => formatVerb("roll", cluster, { nodes });

/** Refuses a plan that acts on another node before those with an open trial have had their turn. */
export function refuseOpenTrials(request: TrialRequest, phases: readonly PlannedPhase[]): Refusal[] {
  const { verb, cluster, options } = request;
  const open = verb === "return" ? {} : listOpenTrials(request);
  if (Object.keys(open).length === 0) return [];
  const listBeside = (node: string): string[] =>
    isHostStep(options) ? listNodesOn(cluster, findNode(cluster, node)?.host ?? "").map(({ name }) => name) : [node];
  // A host's nodes go down together, and a resumed patch has begun them together.
  const isDue = (node: string): boolean =>
    (options.resumes ? listBeside(node) : [node]).some((one) => Object.hasOwn(open, one));
  const first = phases.findIndex((phase) => issuesCommands(phase) && !phase.nodes.every(isDue));
  const before = phases
    .slice(0, first)
    .filter(({ turn }) => verb === "roll" && turn !== undefined && turn !== phases[first]?.turn);
  const tried = new Set(
    before.flatMap(({ nodes, already }) => [...nodes, ...already]).filter((node) => listBeside(node).every(isDue)),
  );
  return Object.entries(open)
    .filter(([node]) => isWaivedBy(options.overrides, node) || (first >= 0 && !tried.has(node)))
    .map(([node, trial]) => refuseTrial(cluster.name, open, node, trial));
}

/**
 * Refuses a patch if a node on trial is on a host that is patched in another cluster's outage (`outageHosts`). Those hosts go in the order
 * of that cluster's start, so the node cannot go first.
 */
export function refuseTrialsInOutage(request: TrialRequest, outageHosts: readonly string[]): Refusal[] {
  const { cluster } = request;
  const open = listOpenTrials(request);
  const inOutage = cluster.nodes.filter(({ host }) => outageHosts.includes(host));
  if (inOutage.every(({ name }) => Object.hasOwn(open, name))) return [];
  // A resumed patch begins with the host that it has left drained.
  const late = inOutage.filter(
    ({ name, host }) => listNodesOnTrial(request).includes(name) && !findHostDrain(request, host),
  );
  return late.flatMap(({ name }) => (open[name] ? refuseTrial(cluster.name, open, name, open[name]) : []));
}

const refuseTrial = (cluster: string, open: Trials, node: string, trial: Trial): Refusal => ({
  rule: TRIAL_FAILED,
  message: describeTrial(node, trial),
  passesWhen: `it has passed a new trial (${formatNewTrial(cluster, Object.keys(open))})`,
  override: `${TRIAL_FAILED}:${node}`,
  risk: "lets a change that may be bad reach the other nodes",
});
