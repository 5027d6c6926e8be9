/** Resolves the safeguards that limit the harm of a bad change: the cluster file's `rollout`, overridden by the request. Pure. */

import type { Cluster, ClusterNode } from "../../../../shared/cluster/cluster.ts";
import { LONGEST_SOAK_MS, NO_SITE_CHECKS } from "../../../../shared/cluster/rollout.ts";
import type { Definition } from "../../../../shared/definition/schema.ts";
import { listNames } from "../../../../shared/document/nearest.ts";
import { readDuration } from "../../../../shared/duration-text.ts";
import { MusterError } from "../../../../shared/errors.ts";
import { hasTasks } from "../../../../shared/tasks.ts";
import { PATCH_JOB } from "../drain/drained-nodes.ts";
import { isRollHalf } from "../drain/roll-halves.ts";
import { type ClusterSnapshot, goalOf } from "../node-states.ts";
import { readStepOrigin } from "../origin.ts";
import { readRelease } from "../pending-restart.ts";
import type { PlanOptions, PlanRequest } from "../plan-types.ts";
import { probesOn } from "../required-probes.ts";
import { listLastReleases } from "../unfinished/version-changes.ts";
import type { PlannedRollout, Trials } from "./rollout-types.ts";
import { isChange, isWaivedBy, listOpenTrials } from "./trials.ts";

interface RolloutSettings extends Pick<PlannedRollout, "soakMs" | "checks"> {
  readonly canary: boolean;
}

/**
 * Resolves the canary, soak and site checks of a request. A command that is typed again without its flags keeps the safeguards of the open
 * `trials`. Throws MusterError("bad-input").
 */
export function resolveRollout(
  { rollout }: Cluster,
  options: Partial<PlanOptions>,
  trials: Trials = {},
): RolloutSettings {
  const open = Object.entries(trials).flatMap(([node, trial]) =>
    isWaivedBy(options.overrides ?? [], node) ? [] : trial,
  );
  if (options.canary && options.noCanary) throw new MusterError("bad-input", "ask either for a canary or for none");
  const checks = options.siteChecks?.length ? options.siteChecks : (rollout?.checks ?? []);
  return {
    canary: !options.noCanary && (options.canary || rollout?.canary || open.length > 0),
    soakMs: options.soak ? parseSoak(options.soak) : Math.max(rollout?.soak ?? 0, ...open.map(({ soakMs }) => soakMs)),
    checks: [...new Set(checks)].filter((name) => name !== NO_SITE_CHECKS),
  };
}

function parseSoak(text: string): number {
  const ms = text === "0" ? 0 : readDuration(text)?.ms;
  if (ms !== undefined && ms <= LONGEST_SOAK_MS) return ms;
  throw new MusterError(
    "bad-input",
    `the soak is ${JSON.stringify(text.slice(0, 40))}; write a duration of at most 24h, such as 2m, or 0s for none`,
  );
}

/** Builds a plan's `rollout`, or returns undefined if it needs none. The canary is not included: it is planned as a roll of its own. */
export function planRollout(request: PlanRequest, snapshot: ClusterSnapshot): PlannedRollout | undefined {
  const { cluster, options, verb } = request;
  const trials = listOpenTrials(request);
  const settings = resolveRollout(cluster, options, trials);
  const isOfPatch = options.job === PATCH_JOB;
  const hasTurns = verb === "roll" || (isOfPatch && isRollHalf(verb));
  const soakMs = hasTurns ? settings.soakMs : 0;
  const checks = hasTurns || isChange(verb, options) ? settings.checks : [];
  const isTrial = hasTurns && (soakMs > 0 || settings.canary || hasTasks(options) || Object.keys(trials).length > 0);
  const planned = { soakMs, checks, ...(isTrial && { isTrial }) };
  if (!isOfPatch && !hasTasks(options)) return isTrial || checks.length > 0 ? planned : undefined;
  // The last recorded release stands in for that of a node that an earlier job has left down.
  const last = new Map(Object.entries(listLastReleases(request.clusterRecord.versionChanges)));
  const found = listGuardedNodes(request).flatMap((node) => {
    const release = readRelease(snapshot, node) ?? last.get(node.name);
    return release ? [[node.name, release] as const] : [];
  });
  // The releases from the job's earlier runs win, because a repeated stop may find a server that the new package has started.
  return { ...planned, releases: { ...Object.fromEntries(found), ...readStepOrigin(options)?.earlierTurns?.releases } };
}

function listGuardedNodes({ cluster, options, verb }: PlanRequest): readonly ClusterNode[] {
  if (options.job !== PATCH_JOB) return cluster.nodes;
  return verb === "drain" || verb === "stop" ? listOwnNodes(cluster, options) : [];
}

const listOwnNodes = ({ nodes }: Cluster, options: PlanOptions | null): ClusterNode[] =>
  nodes.filter(({ name }) => !options?.nodes?.length || options.nodes.includes(name));

/** The notes about a rollout that the plan's phases do not show. */
export function describeRollout(rollout: PlannedRollout | undefined): string[] {
  const notes: string[] = [];
  if (rollout?.isTrial && rollout.soakMs === 0)
    notes.push("If a node does not come back healthy, Muster changes no other node until it does.");
  if (rollout?.checks.length)
    notes.push(
      `These site checks must pass before a node goes down, and throughout a soak: ${rollout.checks.join(", ")}.`,
    );
  return notes;
}

/** The unit probes whose main process tells one start of a node's server from the next. */
export function listInstanceUnits(definition: Definition, node: ClusterNode): string[] {
  const stopped = definition.conditions[goalOf(definition, "stop") ?? ""];
  return (stopped ? probesOn(definition, node, stopped) : []).filter(
    (probe) => "unit" in (definition.probes[probe] ?? {}),
  );
}

/** Warns of nodes whose version is unknown. The rule `version-changed` compares with what a node ran before, so it cannot check them. */
export function warnOfUnknownVersions(request: PlanRequest, rollout: PlannedRollout | undefined): string[] {
  const { definition, options, probing } = request;
  const { releases } = rollout ?? {};
  const isGuarded = options.job === PATCH_JOB || definition.running?.upgradedBy !== undefined;
  if (!releases || !isGuarded || probing === "none" || !definition.running?.version || options.byTask) return [];
  const unknown = listOwnNodes({ ...request.cluster, nodes: listGuardedNodes(request) }, options).flatMap(({ name }) =>
    Object.hasOwn(releases, name) || options.without.includes(name) ? [] : name,
  );
  return unknown.length > 0
    ? [
        `Not checked: version-changed on ${listNames(unknown)}: the version is unknown, so a change of it goes unnoticed`,
      ]
    : [];
}

export function warnOfUnseenCrashes(
  { cluster, definition }: PlanRequest,
  rollout: PlannedRollout | undefined,
): string[] {
  if (
    !rollout?.isTrial ||
    definition.instance ||
    cluster.nodes.every((node) => listInstanceUnits(definition, node).length > 0)
  )
    return [];
  return [
    `A crash between two probes goes unnoticed: the definition of ${definition.title} has no unit probe and no \`instance\`.`,
  ];
}
