/** Looks up jobs, and which run or job occupies a cluster. A job that ended long ago is read from its log. Changes nothing. */

import type { Clock } from "../../../shared/clock.ts";
import { findNode } from "../../../shared/cluster/cluster.ts";
import { MusterError } from "../../../shared/errors.ts";
import type { Verb } from "../../../shared/verbs.ts";
import type { FleetIdentity } from "../../access/fleet-identity.ts";
import { decodeEvent } from "../../cluster/codec/stored-events.ts";
import { agentPresence } from "../../cluster/observations/agent-presence.ts";
import {
  describeOutdatedAgent,
  latestObservations,
  type ObservationStore,
} from "../../cluster/observations/observation-store.ts";
import { readStateForStop } from "../../cluster/plan/node-states.ts";
import type { Run } from "../../cluster/run/model/run.ts";
import type { ParentJob } from "../../cluster/run/model/run-events.ts";
import { numberNext } from "../../journal/chain.ts";
import type { Journal } from "../../journal/journal-api.ts";
import { findOpenRun, type RunRegistry } from "../../runtime/run-registry.ts";
import type { ClusterRegistry } from "../../store/cluster-registry.ts";
import { findChangeSinceTry } from "../../store/desired-state/boot-record.ts";
import { listStoppedBy, selectStartable } from "../../store/desired-state/desired-state.ts";
import { evolveJob, type HostCommand, isPower, isWanted, type Job, listRuns, recordRun } from "../../store/jobs/job.ts";
import { isJobId, JOB_LOG, type JobEvent } from "../../store/jobs/job-events.ts";
import { findJob, type JobIndex } from "../../store/jobs/job-projection.ts";
import {
  type Claimant,
  findJobRefusal,
  findRefusal,
  findUndoRefusal,
  type OpenWork,
} from "../../store/jobs/occupancy.ts";
import { listSwitches, readJobNumber, traceHost } from "../../store/jobs/past-jobs.ts";
import { isKnown } from "../../store/known-events.ts";
import { readDesiredState, type StoredState } from "../../store/projection.ts";
import { type PolicyKind, type Situation, selectPolicy } from "./policy.ts";

export interface JobRegistryDependencies {
  readonly kinds: readonly PolicyKind[];
  readonly store: { readonly state: StoredState };
  readonly journal: Pick<Journal, "readForDisplay" | "peek">;
  readonly runs: Pick<RunRegistry, "readOfJob" | "last">;
  readonly clusters: Pick<ClusterRegistry, "known">;
  readonly observations: ObservationStore;
  readonly clock: Pick<Clock, "now" | "wall">;
  /** The fleet's members. Null or left out if the installation has none. */
  readonly fleet?: Pick<FleetIdentity, "rightsOfActor"> | null;
}

export class JobRegistry implements OpenWork {
  readonly #dependencies: JobRegistryDependencies;
  /** The old job that was read last. It is kept because a screen asks for the same job several times. */
  #lastRead: Job | undefined;
  readonly #watchedSinceMs = new WeakMap<HostCommand, number>();

  constructor(dependencies: JobRegistryDependencies) {
    this.#dependencies = dependencies;
  }

  get #index(): JobIndex {
    return this.#dependencies.store.state.jobs;
  }

  get openJobs(): readonly Job[] {
    return [...this.#index.open.values()].reverse();
  }

  findOpenRun = (cluster: string): Run | null => findOpenRun(this.#dependencies.store.state, cluster);

  /** Lists the open jobs, those that ended last, and those whose work is unfinished, newest first. */
  all = (): readonly Job[] =>
    [...this.#index.open.values(), ...this.#index.ended.values()].sort(
      (a, b) => readJobNumber(b.id) - readJobNumber(a.id),
    );

  /** Finds a job among those that `all` lists. */
  find = (id: string): Job | undefined => findJob(this.#index, id);

  /** Reads any job, with its runs. Throws not-found, bus-away. */
  async read(id: string): Promise<Job> {
    const known = this.find(id) ?? (this.#lastRead?.id === id ? this.#lastRead : undefined);
    if (known) return known;
    const { journal, runs } = this.#dependencies;
    const isOld = isJobId(id) && readJobNumber(id) <= this.#index.forgotten;
    const events = isOld ? await journal.readForDisplay(id) : [];
    let job = foldJob(events);
    if (!job) throw new MusterError("not-found", `there is no job "${id}"`);
    const [first, last] = await Promise.all([journal.peek(id, 1), journal.peek(id, events.length)]);
    for (const cluster of job.clusters)
      job = (await runs.readOfJob(id, cluster, first?.sequence ?? 0, last?.sequence ?? 0)).reduce(recordRun, job);
    if (listRuns(job).every(({ status }) => status.is === "ended")) this.#lastRead = job;
    return job;
  }

  /** Lists the open and the newest jobs of a cluster, or of all if null, newest first. Jobs read from the journal lack their runs. */
  async list(cluster: string | null): Promise<Job[]> {
    const { newest, newestOf } = this.#index;
    const open = this.openJobs.filter(({ clusters }) => cluster === null || clusters.includes(cluster));
    const numbers = new Set([
      ...(cluster === null ? newest : (newestOf.get(cluster) ?? [])),
      ...open.map(({ id }) => readJobNumber(id)),
    ]);
    const ids = [...numbers].sort((a, b) => b - a).map((number) => `${JOB_LOG}.${number}`);
    const jobs = ids.map(async (id) => this.find(id) ?? foldJob(await this.#dependencies.journal.readForDisplay(id)));
    return (await Promise.all(jobs)).filter((job) => job !== null);
  }

  findIdByKey = (key: string): string | undefined => this.#index.keys.get(key);

  nextId = (): ReturnType<typeof numberNext> =>
    numberNext(JOB_LOG, this.#index.newest[0] ?? 0, this.#dependencies.store.state.restored?.skipTo ?? 0);

  /** What the jobs have last done to a host. */
  traceHost = (host: string): ReturnType<typeof traceHost> => traceHost(this.#index, this.openJobs, host);

  listSwitches = (): ReturnType<typeof listSwitches> => listSwitches(this.#index, this.openJobs);

  /** Lists the hosts on which a job has run a command, or whose power a job has switched. */
  listTracedHosts = (): string[] => [
    ...new Set([
      ...this.#index.hosts.keys(),
      ...this.openJobs.flatMap(({ steps }) => steps.filter(isPower).map(({ host }) => host)),
    ]),
  ];

  readSituation(isBeginning: Situation["isBeginning"] = () => false): Situation {
    const { kinds, store, clusters, observations, clock, fleet } = this.#dependencies;
    return {
      kinds,
      wallMs: clock.wall(),
      countWatchedMs: (command) => {
        const sinceMs = this.#watchedSinceMs.get(command) ?? clock.now();
        this.#watchedSinceMs.set(command, sinceMs);
        return clock.now() - sinceMs;
      },
      clusters: clusters.known,
      openJobs: this.openJobs,
      past: this.#index,
      findOpenRun: this.findOpenRun,
      isBeginning,
      rightsOf: fleet?.rightsOfActor ?? null,
      findLastRun: (cluster) => this.#dependencies.runs.last(cluster),
      observeNode: (name, nodeName) => {
        const known = clusters.known.get(name);
        const node = known && findNode(known.cluster, nodeName);
        if (!known || !node) return "unknown";
        const { cluster, definition } = known;
        const readObservation = latestObservations(observations, name, clock.now(), definition);
        const isNow = readStateForStop({ cluster, definition, readObservation, baseline: {} }, node);
        return isNow === "stopped" || isNow === "unknown" ? isNow : "running";
      },
      isShutdownForced: store.state.ups.power?.source === "forced",
      isStoppedOnPurpose: (cluster) => Boolean(store.state.clusterRecords.get(cluster)?.isStoppedOnPurpose),
      findAutostartChange: (name) => {
        if (!clusters.known.get(name)?.cluster.autostart) return "autostart is off";
        if (store.state.ups.outage?.clusters.some(({ cluster }) => cluster === name)) return "the power has failed";
        const record = selectStartable(readDesiredState(store.state, name));
        return findChangeSinceTry(record, (host) => observations.agents.get(host)?.heartbeat.boot);
      },
      findBoot: (host) => observations.agents.get(host)?.heartbeat.boot,
      // An outdated agent gets no command, so a job must treat its host like a silent one.
      findPresence: (host) =>
        describeOutdatedAgent(observations, host) ? "silent" : agentPresence(observations, host, clock.now()).is,
    };
  }

  /** The nodes that the job has taken down, also those that the cluster file no longer has. */
  listStoppedNodes = (jobId: string, cluster: string): string[] =>
    listStoppedBy(readDesiredState(this.#dependencies.store.state, cluster), jobId);

  /** Throws run-open or in-order. */
  mustBeFree(cluster: string, claimant: Claimant): void {
    const refusal = findRefusal(this, cluster, claimant);
    if (refusal) throw refusal;
  }

  /** Throws run-open or in-order. */
  mustAdmitJob(cluster: string, verb: Verb): void {
    const refusal = findJobRefusal(this, cluster, verb);
    if (refusal) throw refusal;
  }

  /** Throws in-order. */
  mustAdmitUndo(jobId: string | undefined): void {
    const refusal = findUndoRefusal(this, jobId);
    if (refusal) throw refusal;
  }

  /** Whether the job still runs, and has neither skipped the step nor given it up. */
  wants({ id, step }: ParentJob): boolean {
    const { status, steps } = this.find(id) ?? {};
    return status?.is === "running" && steps?.[step] !== undefined && isWanted(steps[step]);
  }

  /** Why the step must not begin now, such as a window that has closed; null if it may. */
  findWaitReason({ id, step }: ParentJob): string | null {
    const job = this.find(id);
    return job ? selectPolicy(this.#dependencies.kinds, job).findWaitReason(job, step, this.readSituation()) : null;
  }

  /** Throws wrong-run-state if the step must no longer begin. Call it right before a run is journalled, because planning takes time. */
  mustStillWant(step: ParentJob): void {
    const why = this.wants(step)
      ? this.findWaitReason(step)
      : `${step.id} has paused, has ended or goes on without that step`;
    if (why !== null) throw new MusterError("wrong-run-state", why);
  }
}

const foldJob = (events: readonly unknown[]): Job | null =>
  (events.map(decodeEvent).filter(isKnown) as JobEvent[]).reduce<Job | null>(evolveJob, null);
