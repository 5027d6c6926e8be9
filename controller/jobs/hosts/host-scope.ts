/** What a drain, return or patch affects: the hosts, the clusters on them, and the options of its runs. Pure. */
import type { Cluster } from "../../../shared/cluster/cluster.ts";
import { resolveNodeName } from "../../../shared/cluster/names.ts";
import { suggestCluster } from "../../../shared/cluster/suggest-cluster.ts";
import { listNames } from "../../../shared/document/nearest.ts";
import { MusterError } from "../../../shared/errors.ts";
import { LIMITS } from "../../../shared/limits.ts";
import { hasTasks, omitTasks } from "../../../shared/tasks.ts";
import { changesHosts } from "../../../shared/verbs.ts";
import type { Origin } from "../../cluster/plan/origin.ts";
import type { PlanOptions } from "../../cluster/plan/plan-types.ts";
import { type Needs, sortDependentsFirst } from "../../cluster/related/needs.ts";
import { type JobScope, listHosts, listNodesOn } from "../../store/jobs/scope.ts";

/**
 * Resolves the hosts of a request into `options.hosts`, and replaces `clusters` by all clusters that have a node there, because roles,
 * approvals and locks apply to each of them. Throws bad-input, not-found.
 */
export function resolveHosts<T extends JobScope>(request: T, fleet: readonly { readonly cluster: Cluster }[]): T {
  const { verb, options } = request;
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
  if (given.length === 0 && !changesHosts(verb)) throw new MusterError("bad-input", `name the host to ${verb}`);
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
  if (hosts.size > LIMITS.hostsPerJob)
    throw new MusterError("bad-input", `${hosts.size} hosts are more than ${LIMITS.hostsPerJob}: name fewer clusters`);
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

/** The job's options as they apply to a run of one of its clusters. The last argument is what the kind of job adds. */
export function selectHostRunOptions(
  options: PlanOptions,
  cluster: Cluster,
  nodes: readonly string[] | undefined,
  { origin, ...ofKind }: Pick<PlanOptions, "job"> & { readonly origin: Origin },
): PlanOptions {
  const { hosts: _hosts, reboot: _reboot, outage, parallel, taskClusters, ...shared } = options;
  const own = taskClusters && !taskClusters.includes(cluster.name) ? omitTasks(shared) : shared;
  return {
    ...own,
    origin,
    ...(parallel && hasTasks(own) && outage?.includes(cluster.name) && { parallel }),
    ...ofKind,
    without: findNodes(cluster, options.without).map(({ name }) => name),
    leader: findNodes(cluster, options.leader ? [options.leader] : [])[0]?.name ?? null,
    nodes: nodes ?? [],
  };
}

function findNodes(cluster: Cluster, typed: readonly string[]): Cluster["nodes"] {
  const names = new Set(typed.map((name) => resolveNodeName(cluster, name)));
  return cluster.nodes.filter(({ name }) => names.has(name));
}

/** Sorts clusters so that each comes before those that it needs. Throws needs-cycle. */
export function sortClusters(clusters: readonly Cluster[], needs: Needs): Cluster[] {
  const byName = new Map(clusters.map((cluster) => [cluster.name, cluster]));
  return sortDependentsFirst([...byName.keys()], needs).flatMap((name) => byName.get(name) ?? []);
}
