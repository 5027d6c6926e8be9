/**
 * Finds the neighbours of a run: the other clusters that it may hurt. Records their baselines (their state before the job took anything
 * down), and collects what the run's decisions need to compare with those.
 */
import type { Clock } from "../../../shared/clock.ts";
import { type Cluster, type ClusterNode, findNode } from "../../../shared/cluster/cluster.ts";
import { describeVerb, type Verb } from "../../../shared/verbs.ts";
import { agentPresence } from "../../cluster/observations/agent-presence.ts";
import {
  freshObservations,
  latestObservations,
  type ObservationStore,
} from "../../cluster/observations/observation-store.ts";
import type { NeighbourBaseline } from "../../cluster/plan/neighbour-types.ts";
import { nodeStateNow } from "../../cluster/plan/node-states.ts";
import type { ClusterRecord, PlanOptions } from "../../cluster/plan/plan-types.ts";
import { allNeedsOf } from "../../cluster/related/needs.ts";
import { maxObservationAge } from "../../cluster/run/base/deadlines.ts";
import type { Effect, NeighbourReport } from "../../cluster/run/base/decision.ts";
import { NEIGHBOUR_DOWN } from "../../cluster/run/model/losses.ts";
import type { Run } from "../../cluster/run/model/run.ts";
import { mayWaitForNeighbours } from "../../cluster/run/preconditions/neighbours-precondition.ts";
import {
  findLosses,
  isMeantDownWhole,
  listStateProbes,
  type Neighbour,
  recordBaseline,
} from "../../health/neighbour-losses.ts";
import type { ClusterRegistry } from "../../store/cluster-registry.ts";
import { type Job, listRuns } from "../../store/jobs/job.ts";
import { findJob } from "../../store/jobs/job-projection.ts";
import { readDesiredState, type StoredState } from "../../store/projection.ts";
import { type ProbeScheduler, USUAL } from "../agents/probe-scheduler.ts";
import { awaitWithin } from "../await-within.ts";
import type { Planner } from "../planning/planner.ts";
import { needsAmong } from "../planning/related-clusters.ts";
import { findOpenRun } from "../run-registry.ts";

/** How many hosts are probed before each step, beginning with the hosts of the last commands. The others report at each heartbeat. */
const NEAR_HOSTS = 64;
/** How long to wait for probes, in real time. After that, a baseline is made of the newest observations. */
const BASELINE_WITHIN_MS = 3_000;

export interface NeighbourSources {
  readonly store: { readonly state: StoredState };
  readonly clusters: Pick<ClusterRegistry, "known" | "listOn">;
  readonly readClusterRecord: (cluster: string) => ClusterRecord;
  readonly observations: ObservationStore;
  readonly probeScheduler: ProbeScheduler;
  readonly clock: Clock;
  readonly realTime: Clock;
  readonly speed: number;
}

interface NewRun {
  readonly cluster: Cluster;
  readonly verb: Verb;
  readonly options: PlanOptions;
  readonly jobId: string | undefined;
}

export class Neighbours {
  readonly #sources: NeighbourSources;

  constructor(sources: NeighbourSources) {
    this.#sources = sources;
  }

  /** Probes the neighbours of a run that is about to begin, and returns the baselines that its job does not have yet. */
  async recordBaselines(
    planner: Pick<Planner, "probe">,
    run: NewRun,
    nextToken: () => number,
  ): Promise<NeighbourBaseline[]> {
    if (!mayWaitForNeighbours(run.verb, run.options)) return [];
    const { observations, clock, realTime } = this.#sources;
    const job = this.#findJob(run.jobId);
    const kept = new Set(listBaselines(job).map(({ cluster }) => cluster));
    const names = this.#listNames(run.cluster, job, run.options.overrides).filter((name) => !kept.has(name));
    if (names.length === 0) return [];
    const read = ({ cluster, definition }: Neighbour) =>
      latestObservations(observations, cluster.name, clock.now(), definition);
    const near = new Set(listHosts(this.#read(names)).slice(0, NEAR_HOSTS));
    // A node may have gone down since its last heartbeat, and that would count against the job.
    const rounds = this.#read(names).map((neighbour) => {
      const { cluster, definition, clusterRecord } = neighbour;
      const snapshot = { cluster, definition, readObservation: read(neighbour), baseline: clusterRecord.baseline };
      const nodes = cluster.nodes.filter(
        (node) =>
          near.has(node.host) &&
          agentPresence(observations, node.host, clock.now()).is !== "silent" &&
          nodeStateNow(snapshot, node).isNow !== "stopped",
      );
      const listProbes = (node: ClusterNode): string[] =>
        listStateProbes(definition, node).filter(
          (probe) => definition.probes[probe]?.on?.some((role) => node.roles.includes(role)) ?? true,
        );
      return planner.probe(cluster, definition, { mode: USUAL, beatMs: 0, nodes, listProbes });
    });
    await awaitWithin(Promise.allSettled(rounds), BASELINE_WITHIN_MS, realTime).catch(() => null);
    return this.#read(names).flatMap((neighbour) => {
      const baseline = recordBaseline(neighbour, read(neighbour), run.jobId);
      return baseline ? { ...baseline, atMs: clock.wall(), token: nextToken() } : [];
    });
  }

  /**
   * Compares the run's neighbours with their baselines. Observations need a token of at least `watermark`; if it is null, the newest ones
   * are enough.
   */
  inspect = (run: Run, watermark: number | null): NeighbourReport => {
    const { observations, clock, speed, clusters } = this.#sources;
    const job = this.#findJob(run.parentJob?.id);
    const baselines = new Map(
      [...listBaselines(job, run.startedAtMs), ...(run.plan.neighbourBaselines ?? [])].map((one) => [one.cluster, one]),
    );
    if (baselines.size === 0) return { losses: [], probeRequests: [], isComplete: true };
    const needs = needsAmong(clusters.known);
    const names = this.#listNames(run.cluster, job, run.plan.overrides ?? []);
    const neighbours = this.#read(names.filter((name) => baselines.has(name)));
    const acted = [...run.issued]
      .sort(([, a], [, b]) => b.atMs - a.atMs)
      .flatMap(([node]) => findNode(run.cluster, node)?.host ?? []);
    const near = new Set([...new Set([...acted.slice(0, NEAR_HOSTS), ...listHosts(neighbours)])].slice(0, NEAR_HOSTS));
    const found = neighbours.flatMap((neighbour) => {
      const { cluster, definition } = neighbour;
      const before = baselines.get(cluster.name);
      // Skips a neighbour that needs a cluster that was stopped on purpose: whoever stopped that cluster has been told what it costs.
      const needed = this.#read([...allNeedsOf(needs, cluster.name)]);
      if (!before || needed.some((one) => isMeantDownWhole(one, before.atMs))) return [];
      const now = clock.now();
      const readLatest = latestObservations(observations, cluster.name, now, definition);
      const demand = { watermark: watermark ?? 0, maxAgeMs: maxObservationAge(speed), now, digest: definition.digest };
      const readFresh = watermark === null ? readLatest : freshObservations(observations, cluster.name, demand);
      return {
        cluster: cluster.name,
        ...findLosses(neighbour, before, { readLatest, readFresh, isNear: (host) => near.has(host) }),
      };
    });
    return {
      losses: found.flatMap(({ losses }) => losses),
      probeRequests: found.flatMap(({ cluster, probeRequests }) =>
        probeRequests.map((request) => ({
          do: "probe-neighbour" as const,
          cluster,
          ...request,
          watermark: watermark ?? 0,
        })),
      ),
      isComplete: found.every(({ isComplete }) => isComplete),
    };
  };

  /** Sends the probes of neighbours that the effects ask for. Returns the milliseconds until the next probe is due. */
  request(effects: readonly Effect[]): number {
    const wanted = Map.groupBy(
      effects.filter((effect) => effect.do === "probe-neighbour"),
      ({ cluster }) => cluster,
    );
    const dueMs = this.#read([...wanted.keys()]).map(({ cluster, definition }) =>
      this.#sources.probeScheduler.request(cluster, definition, wanted.get(cluster.name) ?? [], 0),
    );
    return Math.min(...dueMs);
  }

  #findJob = (id: string | undefined): Job | undefined =>
    id === undefined ? undefined : findJob(this.#sources.store.state.jobs, id);

  /**
   * Names the neighbours of `own`: the clusters on its hosts, those that need one of these, and the other clusters of a roll. Leaves out
   * those that an override waives.
   */
  #listNames(own: Cluster, job: Job | undefined, overrides: readonly string[]): string[] {
    const { clusters } = this.#sources;
    const onHosts = new Set([own.name, ...own.nodes.flatMap(({ host }) => clusters.listOn(host))]);
    const needs = needsAmong(clusters.known);
    const dependents = [...needs.keys()].filter((name) => [...allNeedsOf(needs, name)].some((one) => onHosts.has(one)));
    const ofJob = job && describeVerb(job.verb).takes === "nodes" ? job.clusters : [];
    const names = new Set([...onHosts, ...dependents, ...ofJob]);
    const isWaived = (name: string): boolean =>
      overrides.includes(NEIGHBOUR_DOWN) || overrides.includes(`${NEIGHBOUR_DOWN}:${name}`);
    return [...names].filter((name) => name !== own.name && !isWaived(name));
  }

  #read(names: readonly string[]): Neighbour[] {
    const { clusters, store, readClusterRecord } = this.#sources;
    return names.flatMap((name) => {
      const known = clusters.known.get(name);
      if (!known) return [];
      const open = findOpenRun(store.state, name);
      // An open run reads these observations too, so they must be made with its options.
      const cluster = open?.cluster ?? known.cluster;
      return {
        cluster,
        definition: known.definition,
        clusterRecord: readClusterRecord(name),
        desiredState: readDesiredState(store.state, name),
        open,
      };
    });
  }
}

const listHosts = (neighbours: readonly Neighbour[]): string[] => [
  ...new Set(neighbours.flatMap(({ cluster }) => cluster.nodes.map(({ host }) => host))),
];

/**
 * Lists the baselines of a job's runs that were still valid at `atMs`, the oldest first. Once a person has answered a neighbour's loss, the
 * job goes on from the state that it finds next. That gives no new baseline if the neighbour is wholly down.
 */
function listBaselines(job: Job | undefined, atMs = Number.POSITIVE_INFINITY): NeighbourBaseline[] {
  const runs = job ? listRuns(job) : [];
  const answers = runs.filter(({ answeredClusters, lastAtMs }) => answeredClusters?.length && lastAtMs <= atMs);
  const isAnswered = ({ cluster, token }: NeighbourBaseline): boolean =>
    answers.some(({ answeredClusters, watermark }) => token < watermark && answeredClusters?.includes(cluster));
  return runs
    .flatMap(({ neighbourBaselines = [] }) => neighbourBaselines)
    .filter((baseline) => !isAnswered(baseline))
    .sort((a, b) => a.token - b.token);
}
