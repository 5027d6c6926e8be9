/** What a job is asked to do, which options fit that, and which kind of job takes it. Pure. */

import type { Cluster } from "../../../shared/cluster/cluster.ts";
import { MusterError } from "../../../shared/errors.ts";
import { findJobNeed, type JobNeed } from "../../../shared/job-need.ts";
import { LIMITS } from "../../../shared/limits.ts";
import { changesHosts, isHonoured, listLackingFlags, type Verb } from "../../../shared/verbs.ts";
import {
  extendStepOrigin,
  isHostStep,
  isHurried,
  isRestartStep,
  isUnattendedRequest,
} from "../../cluster/plan/origin.ts";
import type { PlanOptions } from "../../cluster/plan/plan-types.ts";
import { validateTaskOptions } from "../../cluster/plan/tasks/requested-tasks.ts";
import { CLUSTER_VERBS } from "./job-events.ts";

export interface JobScope {
  readonly verb: Verb;
  readonly clusters: readonly string[];
  readonly options: PlanOptions;
}

export const hasDeadline = ({ withinMs }: PlanOptions): boolean => withinMs !== undefined;
export const needsJob = ({ verb, clusters, options }: JobScope): boolean =>
  findJobNeed({ ...options, verb, clusters, hasDeadline: hasDeadline(options) }) !== null;
export const switchesPower = ({ powerOff, powerOn }: PlanOptions): boolean => powerOff === true || powerOn === true;

export type RequestedWork = Pick<JobScope, "verb" | "options">;

/** The part of a kind of job that every reader of the table of kinds needs. The whole is in controller/jobs/engine/kind.ts. */
export interface ScopedKind {
  /** Whether a request, or the job that was made from it, is of this kind. No two kinds take the same request. */
  readonly takes: (request: RequestedWork) => boolean;
  /**
   * Adds the hosts and clusters that a request affects without naming them. Resolving twice changes nothing. Throws bad-input, not-found.
   */
  readonly resolveScope?: <T extends JobScope>(request: T, fleet: readonly { readonly cluster: Cluster }[]) => T;
  /** The job's options as they apply to a run of one of its clusters. */
  readonly selectRunOptions: (request: RequestedWork, cluster: Cluster, nodes?: readonly string[]) => PlanOptions;
}

/** Finds the kind of job that takes a request. Undefined for a request that only a single run can carry out. */
export const findKind = <Kind extends ScopedKind>(kinds: readonly Kind[], request: RequestedWork): Kind | undefined =>
  kinds.find((kind) => kind.takes(request));

/** Returns the kind of job that takes a request. Throws bad-input if there is none. */
export function getKind<Kind extends ScopedKind>(kinds: readonly Kind[], request: RequestedWork): Kind {
  const kind = findKind(kinds, request);
  if (kind) return kind;
  throw new MusterError(
    "bad-input",
    `${request.verb} is for one cluster at a time; a job of several runs is one of: ${CLUSTER_VERBS.join(", ")}`,
  );
}

/** Validates a request, and adds what it affects without naming it. Throws bad-input, not-found. */
export function resolveScope<T extends JobScope>(
  kinds: readonly ScopedKind[],
  request: T,
  fleet: readonly { readonly cluster: Cluster }[],
): T {
  mustFitJob(request, fleet);
  return findKind(kinds, request)?.resolveScope?.(request, fleet) ?? request;
}

/** Throws bad-input if the request's options do not fit a job with its verb. */
export function mustFitJob(request: JobScope, fleet: readonly { readonly cluster: Cluster }[]): void {
  const { verb, options } = request;
  mustFitVerb(verb, options);
  if (options.manual || options.step)
    throw new MusterError(
      "bad-input",
      "--manual and --step are for a run of one cluster, without power, a deadline or a window: run the clusters one by one",
    );
  const isPowerOffMisplaced = options.powerOff && !isHonoured("powerOff", verb);
  const isPowerOnMisplaced = options.powerOn && !isHonoured("powerOn", verb);
  if (isPowerOffMisplaced || isPowerOnMisplaced)
    throw new MusterError("bad-input", `--power-off is for stop and --power-on for start; this is a ${verb}`);
  if (options.byGroup && !isHonoured("byGroup", verb))
    throw new MusterError("bad-input", `--by-group is for a roll or a patch; this is a ${verb}`);
  const omittedCluster =
    options.wholeSite &&
    switchesPower(options) &&
    fleet.find(({ cluster }) => !request.clusters.includes(cluster.name));
  if (omittedCluster)
    throw new MusterError("bad-input", `the whole site includes ${omittedCluster.cluster.name}: ask again with --all`);
  if (options.keepOn?.length && !options.powerOff) throw new MusterError("bad-input", "--keep-on needs --power-off");
  const needsSingleCluster = (options.byTask || options.undo) && !changesHosts(verb);
  if (needsSingleCluster && request.clusters.length > 1)
    throw new MusterError("bad-input", "--by-task and --undo are for one cluster at a time");
  validateDeadline(verb, options);
}

/** Throws bad-input if the deadline is too long, or does not fit the verb or the other options. */
function validateDeadline(verb: Verb, options: PlanOptions): void {
  const { withinMs, inWindow } = options;
  if (withinMs === undefined || isUnattendedRequest(options)) return;
  if (!isHonoured("withinSeconds", verb)) throw new MusterError("bad-input", `--within is for stop, not for ${verb}`);
  if (inWindow)
    throw new MusterError(
      "bad-input",
      `--within acts now and ${options.at ? "--at" : "--in-window"} waits; give one of them`,
    );
  if (withinMs > LIMITS.withinSeconds * 1000)
    throw new MusterError("bad-input", `--within is at most ${LIMITS.withinSeconds / 3600}h`);
}

const USE_A_JOB = "start one with this cluster: StartOrder, or POST /v1/orders";
const ONLY_A_JOB: Partial<Record<JobNeed, string>> = {
  power: "a single run switches no power; use PlanOrder or /v1/orders, also for one cluster",
  deadline: `a single run has no deadline; ${USE_A_JOB}`,
  window: `a single run never waits for a window or a time; ${USE_A_JOB}`,
};

/**
 * Throws bad-input if the options do not fit a single run. It accepts a verb for hosts, such as drain, because a definition may have
 * a procedure of that name.
 */
export function mustFitRun(verb: Verb, options: PlanOptions): void {
  const need = findJobNeed({ ...options, verb, hasDeadline: hasDeadline(options) });
  if (options.manual && options.step)
    throw new MusterError(
      "bad-input",
      "with --manual you run the commands, and with --step Muster does; give one of them",
    );
  if (need && ONLY_A_JOB[need]) throw new MusterError("bad-input", ONLY_A_JOB[need]);
  mustFitVerb(verb, options);
}

/** Throws bad-input for options that the verb would ignore: a stop that ignored `hosts` would take the whole cluster. */
function mustFitVerb(verb: Verb, options: PlanOptions): void {
  const { hosts, reboot, outage, parallel } = options;
  validateTaskOptions(verb, options);
  const [unsupportedFlag] = listLackingFlags(verb, options);
  const isJobStep = isHostStep(options) || isRestartStep(options);
  // The steps of a job carry its options, and a stop with a deadline goes ahead with a warning.
  const toleratesUnsupportedFlag = isJobStep || options.resumes || isHurried(options);
  if (unsupportedFlag && !toleratesUnsupportedFlag)
    throw new MusterError(
      "bad-input",
      `${unsupportedFlag} has no effect on a ${verb}, so nothing was done; leave it out`,
    );
  if (options.keepOn?.length && !isHonoured("keepOn", verb))
    throw new MusterError("bad-input", "--keep-on needs --power-off");
  const hasMisplacedPatchOption = Boolean(reboot || outage?.length) && !isHonoured("reboot", verb);
  if (hasMisplacedPatchOption || (hosts?.length && !isHonoured("hosts", verb)))
    throw new MusterError("bad-input", `the options hosts, reboot and outage are for patch, not for ${verb}`);
  if (parallel && !isHonoured("parallel", verb) && !isJobStep)
    throw new MusterError("bad-input", `--parallel is for patch and restart, not for ${verb}`);
}

/**
 * Removes the power options for a run of a job. The job switches power and holds the units; its runs only warn of what the next boot would
 * not bring back.
 */
export function omitPower(
  { powerOff, powerOn: _on, keepOn: _kept, wholeSite: _all, ...options }: PlanOptions,
  cluster?: Cluster,
): PlanOptions {
  if (!powerOff) return options;
  const { holdAutostart, ...set } = options.set ?? {};
  // `holdAutostart` is passed on to the run only if the cluster has an option of that name.
  const isHoldForJobOnly = holdAutostart !== undefined && !(cluster && "holdAutostart" in cluster.options);
  return extendStepOrigin({ ...options, ...(isHoldForJobOnly && { set }) }, { warnsOfBoot: true });
}

/** Lists the named clusters, and all clusters that share a host with them. The hosts in `spared` do not count. */
export function listNeighbours(
  names: readonly string[],
  spared: readonly string[],
  fleet: readonly { readonly cluster: Cluster }[],
): string[] {
  const known = fleet.map(({ cluster }) => cluster);
  const hosts = listHosts(known.filter(({ name }) => names.includes(name))).filter((host) => !spared.includes(host));
  return [...new Set([...names, ...known.flatMap((one) => (listNodesOn(one, hosts).length > 0 ? one.name : []))])];
}

export const listHosts = (clusters: readonly Cluster[]): string[] =>
  clusters.flatMap(({ nodes }) => nodes.map(({ host }) => host));

export const listNodesOn = ({ nodes }: Cluster, hosts: readonly string[]): string[] =>
  nodes.filter(({ host }) => hosts.includes(host)).map(({ name }) => name);
