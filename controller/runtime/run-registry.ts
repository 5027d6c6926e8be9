/**
 * Looks up the runs of the journal for the API. What a run is doing now is known only to the controller that executes it. A run that has
 * ended is read from its log on request.
 */

import { suggestCluster } from "../../shared/cluster/suggest-cluster.ts";
import type { Definition } from "../../shared/definition/schema.ts";
import { MusterError } from "../../shared/errors.ts";
import { LIMITS } from "../../shared/limits.ts";
import { readNodeCommand } from "../../shared/node-command.ts";
import type { AvailableDefinitions } from "../../shared/products/available-definitions.ts";
import { parseTaskAction } from "../../shared/tasks.ts";
import type { ClusterRuns } from "../../shared/wire/generated/muster/state/v1/ClusterRuns.ts";
import { decodeEvent } from "../cluster/codec/stored-events.ts";
import type { ObservationStore } from "../cluster/observations/observation-store.ts";
import { select } from "../cluster/plan/phases/select.ts";
import type { ClusterRecord } from "../cluster/plan/plan-types.ts";
import { listAttempts } from "../cluster/plan/unfinished/changes.ts";
import { addLostTask, doubtUnfinishedJobs, type LostTask } from "../cluster/plan/unfinished/update-changes.ts";
import {
  compareNewestFirst,
  type ListEntry,
  listEntryOf,
  type RunSearch,
  type RunSummary,
  summarizeRun,
} from "../cluster/run/earlier/summarize-run.ts";
import { fold } from "../cluster/run/model/evolve-run.ts";
import type { Run } from "../cluster/run/model/run.ts";
import type { RunEvent } from "../cluster/run/model/run-events.ts";
import { numberNext, numberOf } from "../journal/chain.ts";
import type { Journal } from "../journal/journal-api.ts";
import type { ClusterRegistry, KnownCluster } from "../store/cluster-registry.ts";
import type { EventStore } from "../store/event-store.ts";
import { isJobId } from "../store/jobs/job-events.ts";
import { findRunSummary, type StoredState } from "../store/projection.ts";
import type { ExecutorRegistry } from "./execution/executor-registry.ts";
import { ListEntries } from "./list-entries.ts";
import type { RunRecord } from "./run-requests.ts";

export interface RunRegistryDependencies {
  readonly store: EventStore;
  readonly journal: Pick<Journal, "readForDisplay" | "peek" | "peekLast">;
  readonly executors: ExecutorRegistry;
  readonly clusters: ClusterRegistry;
  readonly definitions: ReadonlyMap<string, Definition>;
  readonly held: AvailableDefinitions;
  readonly speed: number;
  /** Address of the leader, if another controller leads and is known. */
  readonly leader: () => string | null;
}

/** A run that a list has come to. It has a summary unless only its list entry was read. */
interface FoundRun {
  readonly entry: ListEntry;
  readonly summary?: RunSummary;
}

/** Finds where a run belongs among runs that are sorted newest first. */
function findPlace(sorted: readonly FoundRun[], { entry }: FoundRun): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (compareNewestFirst((sorted[middle] as FoundRun).entry, entry) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}

export class RunRegistry {
  readonly listEntries: ListEntries;
  readonly #dependencies: RunRegistryDependencies;

  constructor(dependencies: RunRegistryDependencies) {
    this.#dependencies = dependencies;
    this.listEntries = new ListEntries(dependencies.journal);
  }

  /** Lists the open runs and the last that have ended, newest first. A `cluster` of null means all clusters. */
  all(cluster: string | null): readonly RunSummary[] {
    const ended = [...this.#dependencies.store.state.ended.values()];
    return [...this.allOpen().map(summarizeRun), ...ended]
      .filter((run) => cluster === null || run.cluster === cluster)
      .toSorted(compareNewestFirst);
  }

  /** The open or last run of a cluster. */
  last = (cluster: string): RunSummary | null =>
    findRunSummary(this.#dependencies.store.state, `${cluster}.${this.#newest(cluster)}`);

  /** Lists at most `max` runs, newest first. Runs that are no longer in memory are read from the journal. */
  async list(cluster: string | null, max: number, search?: RunSearch): Promise<readonly RunSummary[]> {
    const named = cluster === null ? [...this.#dependencies.store.state.newest.keys()] : [cluster];
    const clusters = search ? named.filter(search.hasCluster) : named;
    const listed: RunSummary[] = [];
    const firsts = await Promise.all(clusters.map((name) => this.#before(name, this.#newest(name) + 1)));
    // The newest run of each cluster that was not looked at yet. The newest of all comes first.
    const next = firsts.filter((one) => one !== null).sort((a, b) => compareNewestFirst(a.entry, b.entry));
    for (let found = next.shift(); found; found = next.shift()) {
      const { entry } = found;
      if (search && entry.startedAtMs < search.sinceMs) break;
      const run = (search?.matches(entry) ?? true) && (found.summary ?? (await this.#readSummary(entry.id)));
      if (run) listed.push(run);
      if (listed.length === max) break;
      const { series, number } = numberOf(entry.id);
      const older = await this.#before(series, number ?? 0);
      if (older) next.splice(findPlace(next, older), 0, older);
    }
    return listed;
  }

  /**
   * Reads the runs of a job in one cluster from the journal, oldest first. The job's log does not name them, so they are searched among the
   * runs that began between the stream positions `first` and `last`.
   */
  async readOfJob(jobId: string, cluster: string, first: number, last: number): Promise<RunSummary[]> {
    const peek = (n: number) => this.#dependencies.journal.peek(`${cluster}.${n}`, 1);
    let [low, high] = [0, this.#newest(cluster) + 1];
    while (high - low > 1) {
      const middle = Math.floor((low + high) / 2);
      if (((await peek(this.#skipGap(cluster, middle)))?.sequence ?? 0) > last) high = middle;
      else low = middle;
    }
    const runs: RunSummary[] = [];
    // Goes back from the first run after `last`, which may have been about to start when the job was aborted.
    for (let n = high; n > 0; n = this.#skipGap(cluster, n - 1)) {
      const { sequence = first, event } = (await peek(n)) ?? {};
      if (sequence < first) break;
      const run =
        (decodeEvent(event) as Partial<Run> | undefined)?.parentJob?.id === jobId &&
        (await this.#readRun(`${cluster}.${n}`));
      if (run) runs.unshift(summarizeRun(run));
    }
    return runs;
  }

  /** Returns the run number `n`, or the last one before it if a restore or a loss has skipped `n`. */
  #skipGap(cluster: string, n: number): number {
    for (const [id, before] of this.#dependencies.store.state.follows) {
      const { series, number } = numberOf(id);
      if (series === cluster && before < n && n < (number ?? 0)) return before;
    }
    return n;
  }

  /** Returns a run by its id, or a cluster's open or last run by the cluster's name. Throws MusterError("not-found"). */
  async get(name: string): Promise<RunRecord> {
    const { store, clusters, executors } = this.#dependencies;
    const id = this.clusterOf(name) === name ? `${name}.${this.#newest(name)}` : name;
    const open = executors.of(id)?.run ?? store.state.runs.get(id);
    const known = open ?? (executors.lastEnded?.id === id ? executors.lastEnded : null);
    const run = known ?? (this.clusterOf(id) === null ? null : await this.#readRun(id));
    if (run) return this.#record(run);
    if (isJobId(name))
      throw new MusterError(
        "not-found",
        `${name} is the id of a job, not of a run. Use muster why ${name}, /v1/orders/${name} or the RPC GetOrder, which list its runs`,
      );
    const hint = clusters.known.has(name)
      ? `${name} has no runs yet`
      : `there is no run or cluster "${name}"${suggestCluster(name, clusters.all())}`;
    throw new MusterError("not-found", hint);
  }

  /** The cluster of a run, by the run's id or the cluster's name. Null if there is no such run. */
  clusterOf(name: string): string | null {
    const { series, number } = numberOf(name);
    if (this.#newest(name) > 0) return name;
    return number !== null && number > 0 && number <= this.#newest(series) ? series : null;
  }

  /** Lists the open runs with what they are doing now. A cluster has at most one; null means all clusters. */
  open(cluster: string | null): readonly RunRecord[] {
    return this.allOpen()
      .filter((run) => cluster === null || run.cluster.name === cluster)
      .map((run) => this.#record(run));
  }

  allOpen(): readonly Run[] {
    return [...this.#dependencies.store.state.runs.values()];
  }

  /** The open run of a cluster, which has at most one. */
  openOf(cluster: string): Run | null {
    return findOpenRun(this.#dependencies.store.state, cluster);
  }

  /** Names a cluster's next run: `wh.12` if the last run of `wh` was `wh.11`. `used` is the highest run number that hosts know. */
  nextId = (cluster: string, used = 0): ReturnType<typeof numberNext> =>
    numberNext(cluster, this.#newest(cluster), Math.max(used, this.#dependencies.store.state.restored?.skipTo ?? 0));

  #newest = (cluster: string): number => this.#dependencies.store.state.newest.get(cluster) ?? 0;

  /** Finds the cluster's newest run with a number below `number`. */
  async #before(cluster: string, number: number): Promise<FoundRun | null> {
    for (let n = this.#dependencies.store.state.follows.get(`${cluster}.${number}`) ?? number - 1; n > 0; n -= 1) {
      const id = `${cluster}.${n}`;
      const known = findRunSummary(this.#dependencies.store.state, id);
      const entry = known ? null : await this.listEntries.read(cluster, n);
      if (entry) return { entry };
      const summary = known ?? (await this.#readSummary(id));
      if (summary) return { entry: listEntryOf(summary), summary };
    }
    return null;
  }

  async #readSummary(id: string): Promise<RunSummary | null> {
    const run = await this.#readRun(id);
    return run && summarizeRun(run);
  }

  async #readRun(id: string): Promise<Run | null> {
    return fold((await this.#dependencies.journal.readForDisplay(id)).map(decodeEvent) as RunEvent[]);
  }

  #record(run: Run): RunRecord {
    const { executors, definitions, held, speed } = this.#dependencies;
    const executor = executors.of(run.id);
    const { product } = run.cluster;
    const definition = executor?.definition ?? held.find(product, run.digest) ?? definitions.get(product);
    if (!definition) throw new MusterError("unknown-product", `${product} of run ${run.id} is not installed here`);
    const sentence =
      executor?.sentence ?? (run.status.is === "ended" ? run.status.verdict : this.#drivenElsewhere(run));
    const { versionChanges } = this.#dependencies.store.state.clusterRecords.get(run.cluster.name) ?? {};
    return { run: executor?.run ?? run, sentence, definition, speed, movedAt: executor?.movedAt, versionChanges };
  }

  #drivenElsewhere({ id }: Run): string {
    const leader = this.#dependencies.leader();
    if (leader === null) return "No known controller is executing it.";
    return `Another controller drives it, and says what it waits for: muster why ${id} --controller ${leader}`;
  }
}

export const findOpenRun = ({ runs }: StoredState, cluster: string): Run | null =>
  runs.values().find((run) => run.cluster.name === cluster) ?? null;

/**
 * Adds to a cluster record the lost runs: those that the hosts' ledgers know and the journal does not, because NATS lost them or the
 * journal comes from a backup. Their numbers must not be used again, and what they switched off must still be restored. `journal.newest` is
 * the number of the cluster's newest run in the journal. A host is believed only about its own nodes. Pure.
 */
export function addLostRuns(
  clusterRecord: ClusterRecord,
  { cluster, definition }: Pick<KnownCluster, "cluster" | "definition">,
  journal: {
    readonly id: string;
    readonly newest: number;
    /** A restore skipped the numbers up to this one. */
    readonly skipTo?: number;
    /** A restore ended the newest run, so the journal may lack its last commands. */
    readonly isCutOff?: boolean;
  },
  agents: ObservationStore["agents"],
): ClusterRecord {
  let last = journal.newest;
  const debts = [...clusterRecord.debts];
  const lostTasks: LostTask[] = [];
  const reports: ClusterRuns[] = [];
  for (const { name, host } of cluster.nodes) {
    const heartbeat = agents.get(host)?.heartbeat;
    const runs = heartbeat?.journal === journal.id && heartbeat.runs.find((one) => one.cluster === cluster.name);
    // The other hosts would refuse to close a run that is further ahead.
    if (!runs || runs.newest >= Math.max(journal.newest, journal.skipTo ?? 0) + LIMITS.runsAhead) continue;
    last = Math.max(last, runs.newest);
    reports.push(runs);
    // A hold outlasts the ledger's record of its task.
    const held = heartbeat.holds.map(readNodeCommand).filter((one) => one.cluster === cluster.name);
    const ofHolds = held.map(({ number, node, action }) => ({ run: number, node, action, atMs: heartbeat.atMs }));
    for (const { run, node, action, atMs } of [...runs.started, ...ofHolds]) {
      const isLost = run > journal.newest || (run === journal.newest && journal.isCutOff);
      const task = isLost && node === name && parseTaskAction(action);
      if (task) lostTasks.push({ ...task, run: `${cluster.name}.${run}`, node, host, atMs });
      const owes = isLost && node === name && definition.actions[action]?.owes;
      if (!owes) continue;
      const isNew = (owed: string): boolean => !debts.some((debt) => debt.node === owed && debt.what === owes.what);
      const debt = { what: owes.what, was: "", paidBy: owes.paidBy, run: `${cluster.name}.${run}`, atMs };
      const subjects = new Set(listSubjects({ cluster, definition }, node, action).filter(isNew));
      debts.push(...[...subjects].map((owed) => ({ node: owed, ...debt })));
    }
  }
  const doubted = hasForgottenRun(reports, journal, clusterRecord) ? doubtChanges(clusterRecord) : clusterRecord;
  const known =
    lostTasks.length === 0
      ? doubted
      : { ...doubted, lostTasks, changes: lostTasks.reduce(addLostTask, doubted.changes ?? []) };
  if (last === journal.newest && debts.length === clusterRecord.debts.length) return known;
  const unconfirmed = Object.values(clusterRecord.bindings).map(
    (recorded) => [recorded.binding, { ...recorded, standing: "seen" }] as const,
  );
  return { ...known, bindings: Object.fromEntries(unconfirmed), debts, lastLostRun: last };
}

const omitAttempt = (command: string): string => command.slice(0, command.lastIndexOf("/"));

const doubtChanges = (clusterRecord: ClusterRecord): ClusterRecord => ({
  ...clusterRecord,
  ...(clusterRecord.changes && { changes: doubtUnfinishedJobs(clusterRecord.changes) }),
  hasForgottenRuns: true,
});

/** Whether a lost run may have had tasks that no host lists any more. A host reports the tasks of only its newest closed run. */
function hasForgottenRun(
  reports: readonly ClusterRuns[],
  journal: { readonly newest: number; readonly isCutOff?: boolean },
  { changes }: ClusterRecord,
): boolean {
  const first = journal.newest + (journal.isCutOff ? 0 : 1);
  const last = reports.reduce((max, { newest }) => Math.max(max, newest), 0);
  if (last < first) return false;
  const listed = new Set(reports.flatMap(({ started }) => started.map(({ run }) => run)));
  const onRecord = new Map(listAttempts(changes).map(({ attempt }) => [omitAttempt(attempt.command), attempt]));
  const isOnRecord = (id: string): boolean => {
    const known = onRecord.get(omitAttempt(id));
    return known !== undefined && readNodeCommand(known.command).attempt >= readNodeCommand(id).attempt;
  };
  if (reports.every(({ newest, tasks }) => newest < last || tasks.every(isOnRecord))) listed.add(last);
  return [...listed].filter((run) => run >= first).length <= last - first;
}

/**
 * Lists the nodes that an action may have affected. An agent reports only the node that ran a command; if that node acted for another
 * (`via`), it may have been any node to which the action applies.
 */
function listSubjects(
  { cluster, definition }: Pick<KnownCluster, "cluster" | "definition">,
  node: string,
  action: string,
): string[] {
  if (!definition.actions[action]?.via) return [node];
  const phases = Object.keys(definition.procedures).flatMap((verb) => {
    const procedure = definition.procedures[verb];
    return procedure && "phases" in procedure ? procedure.phases : [];
  });
  return phases.flatMap((phase) => (phase.do === action ? select(cluster, phase.on, {}).map(({ name }) => name) : []));
}
