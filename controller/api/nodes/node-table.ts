/**
 * The one table of node states, from which the status, lists, metrics and alarms read. A loop keeps it current, so that nobody who reads a
 * large fleet evaluates a node. Decisions never read it.
 */
import { randomBytes } from "node:crypto";
import type { Logger } from "pino";
import type { Clock } from "../../../shared/clock.ts";
import { systemClock } from "../../../shared/clock.ts";
import type { Cluster } from "../../../shared/cluster/cluster.ts";
import { isLarge } from "../../../shared/cluster/cluster.ts";
import { memoizeLast } from "../../../shared/memoize-last.ts";
import { visitInSlices } from "../../../shared/slices.ts";
import { latestObservations } from "../../cluster/observations/observation-store.ts";
import type { ClusterSnapshot } from "../../cluster/plan/node-states.ts";
import { findLeader } from "../../health/availability.ts";
import type { Starting } from "../../health/cluster-view.ts";
import { timeRivals } from "../../runtime/planning/time-rivals.ts";
import type { KnownCluster } from "../../store/cluster-registry.ts";
import { readBindings } from "../messages/bindings-message.ts";
import { findStartingNodes } from "../messages/starting-nodes.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";
import { createEntry, type NodeEntry, updateEntry } from "./node-entry.ts";

/** Between two passes over all nodes. */
const REST_MS = 1_000;
/** In a large fleet, a cluster in which no node has changed is searched for starts, rivals and its leader only this often. */
const CALM_CLUSTER_EVERY_MS = 5_000;

interface ClusterEntries {
  readonly known: KnownCluster;
  /** In the order of the cluster file. */
  readonly entries: readonly NodeEntry[];
  readonly byName: readonly NodeEntry[];
  starting: ReadonlyMap<string, Starting>;
  /** Since when two nodes have been seen to take writes apart from each other. */
  rivalsSince?: number | undefined;
  leader: string | null;
  /** The states of its nodes when those three were last found. */
  summarized?: { readonly states: readonly NodeEntry["state"][]; readonly at: number };
}

type UpdateListener = (known: KnownCluster) => void;

const tables = new WeakMap<OrchestratorApi, NodeTable>();

export function getNodeTable(orchestrator: OrchestratorApi): NodeTable {
  const table = tables.get(orchestrator) ?? new NodeTable(orchestrator);
  tables.set(orchestrator, table);
  return table;
}

export function takeSnapshot(
  orchestrator: OrchestratorApi,
  { cluster, definition }: KnownCluster,
  time: number,
): ClusterSnapshot {
  const [open] = orchestrator.openRuns(cluster.name);
  const readObservation = latestObservations(orchestrator.observations, cluster.name, time, definition);
  const baseline = mergeBaselines(
    cluster,
    orchestrator.readClusterRecord(cluster.name).baseline,
    open?.run.plan.baseline,
  );
  return { cluster, definition, readObservation, baseline };
}

type Baselines = ClusterSnapshot["baseline"];
const mergeBaselines = memoizeLast(
  (_: Cluster, stored: Baselines, planned: Baselines | undefined): Baselines => ({ ...stored, ...planned }),
);

export const compareText = (a: string, b: string): number => Number(a > b) - Number(a < b);

const createId = (): string => randomBytes(6).toString("hex");

const isCalm = ({ entries, starting, rivalsSince, summarized }: ClusterEntries, now: number): boolean =>
  summarized !== undefined &&
  now - summarized.at < CALM_CLUSTER_EVERY_MS &&
  starting.size === 0 &&
  rivalsSince === undefined &&
  entries.every(({ state }, index) => state === summarized.states[index]);

class NodeTable {
  /** Revisions can be compared only under one id. It changes with the cluster files. */
  id = createId();
  revision = 0;
  readonly #orchestrator: OrchestratorApi;
  readonly #clusters = new Map<string, ClusterEntries>();
  #clock: Clock = systemClock;
  #isKeptCurrent = false;
  #size = 0;

  constructor(orchestrator: OrchestratorApi) {
    this.#orchestrator = orchestrator;
  }

  /** Otherwise each reader brings its clusters up to date, which costs little. */
  get isUpdatedInBackground(): boolean {
    return this.#isKeptCurrent && this.isLarge;
  }

  get isLarge(): boolean {
    return isLarge({ nodes: { length: this.#size } });
  }

  findEntries(cluster: string): ClusterEntries | undefined {
    return this.#clusters.get(cluster);
  }

  read(known: KnownCluster): ClusterEntries {
    const cluster = this.#open(known);
    if (!this.isUpdatedInBackground) this.update(known);
    return cluster;
  }

  update(known: KnownCluster): void {
    for (const step of this.#listSteps(known)) step();
  }

  /** By name. */
  readAll(): ClusterEntries[] {
    const all = this.#openAll().map((known) => this.read(known));
    return all.sort((a, b) => compareText(a.known.cluster.name, b.known.cluster.name));
  }

  /**
   * Updates the table until the signal aborts. Never rejects. In a large fleet, `onUpdated` is called for a cluster when one of its nodes
   * has changed, and otherwise every few seconds.
   */
  async keepCurrent(clock: Clock, log: Logger, signal: AbortSignal, onUpdated?: UpdateListener): Promise<void> {
    [this.#clock, this.#isKeptCurrent] = [clock, true];
    while (!signal.aborted) {
      const steps = this.#openAll()
        .values()
        .flatMap(({ cluster }) => {
          // A file may have been applied since this pass began.
          const known = this.#clusters.get(cluster.name)?.known;
          return known ? this.#listSteps(known, onUpdated) : [];
        });
      let failure: unknown;
      // A fault in one cluster must not leave the later ones with old states.
      const attempt = (step: () => void): void => {
        try {
          step();
        } catch (error) {
          failure = error;
        }
      };
      const err = await visitInSlices(clock, steps, attempt).then(
        () => failure,
        (error: unknown) => error,
      );
      if (err) log.error({ err }, "cannot evaluate some nodes; trying again");
      await clock.sleep(REST_MS, signal).catch(() => undefined);
    }
  }

  *#listSteps(known: KnownCluster, onUpdated?: UpdateListener): Generator<() => void> {
    const cluster = this.#open(known);
    const { observations } = this.#orchestrator;
    const look = () => {
      const now = this.#orchestrator.now();
      return { now, wallMs: this.#clock.wall(), snapshot: takeSnapshot(this.#orchestrator, known, now) };
    };
    let instant = look();
    for (const entry of cluster.entries)
      yield () => {
        if (this.#orchestrator.now() - instant.now > REST_MS) instant = look();
        if (updateEntry(entry, instant.snapshot, observations, instant)) entry.revision = ++this.revision;
      };
    yield () => {
      if (this.isLarge && isCalm(cluster, instant.now)) return;
      const states = cluster.entries.map(({ state }) => state);
      cluster.summarized = { states, at: instant.now };
      cluster.starting = findStartingNodes(instant.snapshot, states, observations, instant.now);
      cluster.rivalsSince = timeRivals(known, instant.snapshot, instant.now);
      const leader = findLeader(instant.snapshot, readBindings(instant.snapshot));
      for (const entry of leader === cluster.leader ? [] : cluster.entries)
        if (entry.node.name === leader || entry.node.name === cluster.leader) entry.revision = ++this.revision;
      cluster.leader = leader;
      // A file may have been applied since these steps began.
      if (this.isLarge && this.#clusters.get(known.cluster.name) === cluster) onUpdated?.(known);
    };
  }

  #openAll(): readonly KnownCluster[] {
    const all = this.#orchestrator.clusters();
    const names = new Set(all.map((known) => this.#open(known).known.cluster.name));
    for (const [name, { entries }] of this.#clusters) {
      if (names.has(name)) continue;
      this.#clusters.delete(name);
      this.#size -= entries.length;
      this.id = createId();
    }
    return all;
  }

  #open(known: KnownCluster): ClusterEntries {
    const { cluster, definition } = known;
    const before = this.#clusters.get(cluster.name);
    if (before?.known.cluster === cluster && before.known.definition === definition) return before;
    const earlier = new Map(before?.entries.map((entry) => [entry.node.name, entry]));
    const entries = cluster.nodes.map((node) => createEntry(node, earlier.get(node.name), this.#clock.wall()));
    const byName = entries.toSorted((a, b) => compareText(a.node.name, b.node.name));
    const opened = { known, entries, byName, starting: before?.starting ?? new Map(), leader: before?.leader ?? null };
    this.#clusters.set(cluster.name, opened);
    this.#size += entries.length - earlier.size;
    this.id = createId();
    return opened;
  }
}
