/** What an order is asked to do: which hosts and clusters that affects, which options fit, and what its plan consists of. Pure. */

import { hash } from "node:crypto";
import type { Cluster } from "../../../shared/cluster/cluster.ts";
import { resolveNodeName } from "../../../shared/cluster/names.ts";
import { suggestCluster } from "../../../shared/cluster/suggest-cluster.ts";
import { listNames } from "../../../shared/document/nearest.ts";
import { MusterError } from "../../../shared/errors.ts";
import { LIMITS } from "../../../shared/limits.ts";
import type { OrderNeed } from "../../../shared/order-need.ts";
import { findOrderNeed } from "../../../shared/order-need.ts";
import { hasTasks, omitTasks } from "../../../shared/tasks.ts";
import { isHonoured, listLackingFlags, type Verb } from "../../../shared/verbs.ts";
import { PATCH_JOB } from "../../cluster/plan/drain/drained-nodes.ts";
import type { Plan, PlanOptions } from "../../cluster/plan/plan-types.ts";
import { validateTaskOptions } from "../../cluster/plan/tasks/wanted-tasks.ts";
import { isHurried } from "../../cluster/plan/urgency.ts";
import type { Estimate } from "../../cluster/run/earlier/estimate-run.ts";
import type { Deadline, OrderVerb, PlannedStep } from "../../store/jobs/order-events.ts";
import { isHostOrder } from "../../store/jobs/order-events.ts";
import type { Forecast } from "../clusters/estimate-stop.ts";

export interface OrderScope {
  readonly verb: Verb;
  readonly clusters: readonly string[];
  readonly options: PlanOptions;
}

export interface PlannedOrder {
  /** Digest of the steps and all plans: the same id means the same work. */
  readonly id: string;
  readonly verb: OrderVerb;
  readonly steps: readonly PlannedStep[];
  /** One per cluster, in the order in which the steps begin. */
  readonly plans: readonly Plan[];
  readonly warnings: readonly string[];
  /** A window is closed now, so some step would wait. */
  readonly waitsForWindow?: boolean;
  /** Missing with a deadline, which has its forecast, and in a plan made from files. */
  readonly estimate?: Estimate;
  /** With a deadline: what is shown of it, and what the order records. */
  readonly forecast?: Forecast;
  readonly deadline?: Omit<Deadline, "atMs">;
}

/** The id of a planned order, from all that decides what it does. */
export const digestPlan = (...decisive: readonly unknown[]): string =>
  hash("sha256", JSON.stringify(decisive)).slice(0, 8);

export const hasDeadline = ({ withinMs }: PlanOptions): boolean => withinMs !== undefined;
export const needsOrder = ({ verb, clusters, options }: OrderScope): boolean =>
  findOrderNeed({ ...options, verb, clusters, hasDeadline: hasDeadline(options) }) !== null;
export const switchesPower = ({ powerOff, powerOn }: PlanOptions): boolean => powerOff === true || powerOn === true;

/**
 * Fills in `options.hosts`, and replaces `clusters` by all that have a node there: roles, approvals and locks apply to each.
 * Resolving twice changes nothing. Other orders are returned as they are. Throws bad-input, not-found.
 */
export function resolveScope<T extends OrderScope>(request: T, fleet: readonly { readonly cluster: Cluster }[]): T {
  const { verb, options } = request;
  mustFitOrder(request, fleet);
  if (!isHostOrder(verb)) return request;
  const known = fleet.map(({ cluster }) => cluster);
  const named = request.clusters.map((name) => {
    const cluster = known.find((one) => one.name === name);
    if (!cluster)
      throw new MusterError(
        "not-found",
        `there is no usable cluster "${name}"${suggestCluster(name, fleet)}; see: muster status`,
      );
    return cluster;
  });
  const given = options.hosts ?? [];
  if (options.nodes?.length) throw new MusterError("bad-input", `${verb} takes whole hosts: use --hosts, not --nodes`);
  if (given.length === 0 && verb !== "patch") throw new MusterError("bad-input", `name the host to ${verb}`);
  const available = new Set(listHosts(named.length > 0 ? named : known));
  const unknown = given.find((host) => !available.has(host));
  if (unknown !== undefined)
    throw new MusterError("not-found", `no node is on a host "${unknown}"; hosts: ${listNames([...available])}`);
  const wanted = given.length > 0 ? given : listHosts(named);
  const leftOut = known
    .filter((cluster) => options.without.length > 0 && listNodesOn(cluster, wanted).length > 0)
    .flatMap((cluster) => findNodes(cluster, options.without).map(({ host }) => host));
  const hosts = new Set(wanted.filter((host) => !leftOut.includes(host)));
  if (hosts.size === 0)
    throw new MusterError("bad-input", `no host to ${verb}: name a cluster, or apply its file first`);
  if (hosts.size > LIMITS.hostsPerOrder)
    throw new MusterError(
      "bad-input",
      `${hosts.size} hosts are more than ${LIMITS.hostsPerOrder}: name fewer clusters`,
    );
  const affected = known.filter(({ nodes }) => nodes.some(({ host }) => hosts.has(host)));
  const clusters = affected.map(({ name }) => name).sort();
  const stranger =
    options.outage?.find((name) => !clusters.includes(name)) ??
    [...options.without, ...(options.leader ? [options.leader] : [])].find((name) =>
      affected.every((cluster) => findNodes(cluster, [name]).length === 0),
    );
  if (stranger !== undefined)
    throw new MusterError(
      "bad-input",
      `"${stranger}" is not part of this ${verb}, which affects ${listNames(clusters)}`,
    );
  // A cluster that only shares these hosts is drained, but gets no task.
  const hasNeighbours = named.length > 0 && clusters.some((name) => !request.clusters.includes(name));
  const ofTasks = hasNeighbours && hasTasks(options) && !options.undo && { taskClusters: request.clusters };
  return {
    ...request,
    clusters,
    options: { ...ofTasks, ...options, hosts: [...hosts], ...(options.undo && { reboot: "never" }) },
  };
}

/** Throws bad-input. */
function mustFitOrder(request: OrderScope, fleet: readonly { readonly cluster: Cluster }[]): void {
  const { verb, options } = request;
  mustFitVerb(verb, options);
  if (options.manual || options.step)
    throw new MusterError(
      "bad-input",
      "--manual and --step are for a run of one cluster, without power, a deadline or a window: run the clusters one by one",
    );
  if ((options.powerOff && verb !== "stop") || (options.powerOn && verb !== "start"))
    throw new MusterError("bad-input", `--power-off is for stop and --power-on for start; this is a ${verb}`);
  if (options.byGroup && !isHonoured("byGroup", verb))
    throw new MusterError("bad-input", `--by-group is for a roll or a patch; this is a ${verb}`);
  const unnamed =
    options.wholeSite &&
    switchesPower(options) &&
    fleet.find(({ cluster }) => !request.clusters.includes(cluster.name));
  if (unnamed)
    throw new MusterError("bad-input", `the whole site includes ${unnamed.cluster.name}: ask again with --all`);
  if (options.keepOn?.length && !options.powerOff) throw new MusterError("bad-input", "--keep-on needs --power-off");
  if ((options.byTask || options.undo) && verb !== "patch" && request.clusters.length > 1)
    throw new MusterError("bad-input", "--by-task and --undo are for one cluster at a time");
  validateDeadline(verb, options);
}

/** Throws bad-input. */
function validateDeadline(verb: Verb, { withinMs, unattended, inWindow }: PlanOptions): void {
  if (withinMs === undefined || unattended) return;
  if (verb !== "stop") throw new MusterError("bad-input", `--within is for stop, not for ${verb}`);
  if (inWindow) throw new MusterError("bad-input", "--within acts now and --in-window waits; give one of them");
  if (withinMs > LIMITS.withinSeconds * 1000)
    throw new MusterError("bad-input", `--within is at most ${LIMITS.withinSeconds / 3600}h`);
}

const USE_AN_ORDER = "start one with this cluster: StartOrder, or POST /v1/orders";
const ONLY_AN_ORDER: Partial<Record<OrderNeed, string>> = {
  power: "a single run switches no power; use PlanOrder or /v1/orders, also for one cluster",
  deadline: `a single run has no deadline; ${USE_AN_ORDER}`,
  window: `a single run never waits for a window; ${USE_AN_ORDER}`,
};

/** A host's verb passes, because a definition may have a procedure of that name. Throws bad-input. */
export function mustFitRun(verb: Verb, options: PlanOptions): void {
  const need = findOrderNeed({ ...options, verb, hasDeadline: hasDeadline(options) });
  if (options.manual && options.step)
    throw new MusterError(
      "bad-input",
      "with --manual you run the commands, and with --step Muster does; give one of them",
    );
  if (need && ONLY_AN_ORDER[need]) throw new MusterError("bad-input", ONLY_AN_ORDER[need]);
  mustFitVerb(verb, options);
}

/** A stop that ignored `hosts` would take the whole cluster. Throws bad-input. */
function mustFitVerb(verb: Verb, options: PlanOptions): void {
  const { hosts, reboot, outage, parallel } = options;
  validateTaskOptions(verb, options);
  const [lacking] = listLackingFlags(verb, options);
  // The steps of a job carry its options, and a stop with a deadline goes ahead with a warning.
  if (lacking && !options.ofHost && !options.ofRestart && !options.resumes && !isHurried(options))
    throw new MusterError("bad-input", `${lacking} has no effect on a ${verb}, so nothing was done; leave it out`);
  if (options.keepOn?.length && verb !== "stop") throw new MusterError("bad-input", "--keep-on needs --power-off");
  if (verb !== "patch" && (reboot || outage?.length || (hosts?.length && !isHostOrder(verb))))
    throw new MusterError("bad-input", `the options hosts, reboot and outage are for patch, not for ${verb}`);
  if (parallel && !isHonoured("parallel", verb) && !options.ofHost && !options.ofRestart)
    throw new MusterError("bad-input", `--parallel is for patch and restart, not for ${verb}`);
}

/** The order's options as they apply to a run of one of its clusters. */
export function selectRunOptions(
  { verb, options }: Pick<OrderScope, "verb" | "options">,
  cluster: Cluster,
  nodes?: readonly string[],
): PlanOptions {
  if (!isHostOrder(verb))
    return { ...omitPower(options, cluster), ...(nodes && { nodes }), ...(verb === "restart" && { ofRestart: true }) };
  const { hosts = [], reboot, outage, parallel, taskClusters, ...shared } = options;
  const own = taskClusters && !taskClusters.includes(cluster.name) ? omitTasks(shared) : shared;
  return {
    ...own,
    ofHost: true,
    ...(parallel && hasTasks(own) && outage?.includes(cluster.name) && { parallel }),
    ...(verb === "patch" && { job: PATCH_JOB }),
    ...(verb === "patch" && reboot !== "never" && { rebooted: nodes?.length ? nodes : listNodesOn(cluster, hosts) }),
    ...(verb === "drain" && { warnsOfBoot: true }),
    without: findNodes(cluster, options.without).map(({ name }) => name),
    leader: findNodes(cluster, options.leader ? [options.leader] : [])[0]?.name ?? null,
    nodes: nodes ?? [],
  };
}

/**
 * The clusters whose present state refuses nothing that needs them, because the order stops or starts them first. A resumed patch also returns
 * the hosts that it has left drained.
 */
export const listHandledClusters = ({ verb, clusters, options }: OrderScope): readonly string[] =>
  verb === "patch" && !options.resumes ? (options.outage ?? []) : clusters;

/** The order switches power and holds the units; its runs only warn of what the next boot would not bring back. */
export function omitPower(
  { powerOff, powerOn: _on, keepOn: _kept, wholeSite: _all, ...options }: PlanOptions,
  cluster?: Cluster,
): PlanOptions {
  if (!powerOff) return options;
  const { holdAutostart, ...set } = options.set ?? {};
  const isOfOrder = holdAutostart !== undefined && !(cluster && "holdAutostart" in cluster.options);
  return { ...options, ...(isOfOrder && { set }), warnsOfBoot: true };
}

/** Whether a power-off holds the cluster's units. A definition with an option of that name keeps them from starting by itself. */
export const holdsAutostart = ({ set }: PlanOptions, { options }: Cluster): boolean =>
  set?.holdAutostart === true && !("holdAutostart" in options);

/** These clusters, and all that share a host with them other than those `spared`. */
export function listNeighbours(
  names: readonly string[],
  spared: readonly string[],
  fleet: readonly { readonly cluster: Cluster }[],
): string[] {
  const known = fleet.map(({ cluster }) => cluster);
  const hosts = listHosts(known.filter(({ name }) => names.includes(name))).filter((host) => !spared.includes(host));
  return [...new Set([...names, ...known.flatMap((one) => (listNodesOn(one, hosts).length > 0 ? one.name : []))])];
}

const listHosts = (clusters: readonly Cluster[]): string[] =>
  clusters.flatMap(({ nodes }) => nodes.map(({ host }) => host));

export const listNodesOn = ({ nodes }: Cluster, hosts: readonly string[]): string[] =>
  nodes.filter(({ host }) => hosts.includes(host)).map(({ name }) => name);

function findNodes(cluster: Cluster, typed: readonly string[]): Cluster["nodes"] {
  const names = new Set(typed.map((name) => resolveNodeName(cluster, name)));
  return cluster.nodes.filter(({ name }) => names.has(name));
}

/** The hosts that a patch takes in the outage of a cluster. */
export function listOutageHosts(
  { verb, options }: OrderScope,
  clusters: readonly { readonly cluster: Cluster }[],
): string[] {
  const stopped = clusters.filter(({ cluster }) => verb === "patch" && options.outage?.includes(cluster.name));
  return options.hosts?.filter((host) => stopped.some(({ cluster }) => listNodesOn(cluster, [host]).length > 0)) ?? [];
}
