/**
 * An in-memory orchestrator for tests of the API: no journal, no bus, no agents. Its observations are those that probes would yield.
 */

import type { OrchestratorApi } from "../../../controller/api/orchestrator-api.ts";
import {
  emptyObservations,
  type ObservationStore,
  recordHeartbeat,
  recordObservation,
} from "../../../controller/cluster/observations/observation-store.ts";
import { plan } from "../../../controller/cluster/plan/create-plan.ts";
import {
  type ClusterRecord,
  EMPTY_CLUSTER_RECORD,
  type Plan,
  type PlanOptions,
} from "../../../controller/cluster/plan/plan-types.ts";
import { listEntryOf, type RunSearch, summarizeRun } from "../../../controller/cluster/run/earlier/summarize-run.ts";
import { evolve, fold } from "../../../controller/cluster/run/model/evolve-run.ts";
import type { Run } from "../../../controller/cluster/run/model/run.ts";
import type { RunEvent, RunEventBody } from "../../../controller/cluster/run/model/run-events.ts";
import { type OperatorRequest, validateRequest } from "../../../controller/cluster/run/operator-request.ts";
import type { JobApi } from "../../../controller/jobs/engine/job-api.ts";
import { JOB_KINDS } from "../../../controller/jobs/kinds.ts";
import { Durations } from "../../../controller/journal/append-times.ts";
import type { StoredEvent } from "../../../controller/journal/journal-entry.ts";
import type { ApprovalApi } from "../../../controller/runtime/approvals.ts";
import type { HostDeadRequest, RunRecord, StartRunRequest } from "../../../controller/runtime/run-requests.ts";
import { declareHostDead } from "../../../controller/server/orchestrator.ts";
import type { KnownCluster } from "../../../controller/store/cluster-registry.ts";
import { NO_DESIRED_STATE } from "../../../controller/store/desired-state/desired-state.ts";
import { refuseByRun } from "../../../controller/store/jobs/occupancy.ts";
import { applyMuteEvent, type Mute } from "../../../controller/store/mutes.ts";
import { applyNotified, type Notified } from "../../../controller/store/notified.ts";
import type { RunResults } from "../../../controller/store/run-results.ts";
import { describeMissingUps, NO_UPS_STATE } from "../../../controller/store/ups-state.ts";
import type { Cluster } from "../../../shared/cluster/cluster.ts";
import { readCluster } from "../../../shared/cluster/load-cluster.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { MusterError } from "../../../shared/errors.ts";
import { readVerb } from "../../../shared/verbs.ts";
import { VERSION } from "../../../shared/version.ts";
import { atscale, clusterOf, sightOf, Unseen, upWorld, type World } from "../../support/atscale-sight.ts";

/** Monotonic and wall time of all tests here. */
export const NOW = 1_000_000;
export const WALL = Date.UTC(2026, 9, 14, 22, 10);
/** With fractions, like performance.now(): the wire has none. */
const AGE_MS = 1800.25;

export interface FleetSpec {
  readonly cluster?: string;
  readonly ageMs?: number;
  readonly retained?: boolean;
  /** Hosts with live agents; by default those of every node. */
  readonly agents?: readonly string[];
  readonly agentAgeMs?: number;
  readonly beat?: Partial<Parameters<typeof recordHeartbeat>[1]["heartbeat"]>;
}

/** Stores the results of probes. An Unseen is a probe that yielded unknown. */
export function fleetOf(
  world: World,
  spec: FleetSpec = {},
  observations: ObservationStore = emptyObservations(),
): ObservationStore {
  const { ageMs = AGE_MS, retained = false, agents = Object.keys(world), agentAgeMs = 900, beat = {} } = spec;
  let sequence = 0;
  for (const [node, probes] of Object.entries(world)) {
    for (const [probe, value] of Object.entries(probes)) {
      sequence += 1;
      recordObservation(observations, {
        observation: {
          ...{
            cluster: spec.cluster ?? "bi-prod",
            node,
            host: node,
            probe,
            token: 1,
            asker: "",
            boot: "b",
            start: "s",
            sequence,
            atMs: WALL,
            tookMs: 5,
          },
          digest: atscale.digest,
          yields: value instanceof Unseen ? { result: "unknown", reason: value.reason } : { result: "seen", value },
        },
        receivedAt: NOW - ageMs,
        retained,
      });
    }
  }
  for (const host of agents) {
    const life = { boot: "b", start: "s", sequence: 9, atMs: WALL, journal: "j", epoch: 1 };
    const about = {
      version: VERSION,
      address: `${host}:7420`,
      nodes: [],
      degraded: "",
      earlier: [],
      digests: { atscale: atscale.digest },
    };
    recordHeartbeat(observations, {
      heartbeat: {
        host,
        beatMs: 30_000,
        pulseMs: 0,
        observeOnly: false,
        hostAddress: "",
        holds: [],
        brokenHolds: [],
        inventory: null,
        tasks: null,
        runs: [],
        ...life,
        ...about,
        ...beat,
      },
      receivedAt: NOW - agentAgeMs,
      retained,
    });
  }
  return observations;
}

export function planned(
  verb: string,
  world: World = upWorld(),
  options: Partial<PlanOptions> = {},
  cluster = clusterOf(),
): Plan {
  return plan({
    ...{
      cluster,
      definition: atscale,
      verb: readVerb(verb),
      readObservation: sightOf(world),
      probing: "live",
      clusterRecord: EMPTY_CLUSTER_RECORD,
    },
    options: { overrides: [], without: [], leader: null, ...options },
  });
}

/** A run of that plan with a second between its events; it began a minute ago. */
export function runOf(
  made: Plan,
  events: readonly RunEventBody[],
  id = "bi-prod.42",
  cluster: Cluster = clusterOf(),
): Run {
  const began = {
    type: "run-created",
    run: id,
    cluster,
    clusterText: "",
    digest: atscale.digest,
    plan: made,
  } as const;
  const asked = { who: "ann", reason: "patching", ticket: "OPS-7", onPause: "ask", epoch: 1, token: 1 } as const;
  const log: RunEvent[] = [{ ...began, ...asked }, ...events].map((event, i) => ({
    ...event,
    atMs: WALL - 60_000 + i * 1000,
  }));
  const run = fold(log);
  if (!run) throw new TypeError("no run");
  return run;
}

export const record = (run: Run, sentence = "Waiting for bi-04 to be stopped."): RunRecord => ({
  run,
  sentence,
  definition: atscale,
});

const unexpected = () => {
  throw new Error("the test does not expect an order");
};
export const noJobs: JobApi = {
  ...{ all: () => [], findOccupant: () => null, whyRefused: () => "", isBeginning: () => false },
  ...{
    find: () => undefined,
    listSwitches: () => new Map(),
    read: unexpected,
    list: async () => [],
    plan: unexpected,
    start: unexpected,
    request: unexpected,
  },
};

export const noApprovals: ApprovalApi = {
  ...{ all: () => [], get: unexpected, ask: unexpected, approve: unexpected, decline: unexpected },
};

export class FakeOffice implements OrchestratorApi {
  readonly name = "ctl-1";
  observations: ObservationStore = emptyObservations();
  known: KnownCluster[] = [
    { cluster: clusterOf(), definition: atscale, text: "", version: 1, warning: "", behind: [] },
  ];
  records: RunRecord[] = [];
  remembered: ClusterRecord = EMPTY_CLUSTER_RECORD;
  lead: ReturnType<OrchestratorApi["leading"]> = { leads: true };
  trouble = "";
  /** The observations that `plan` uses. */
  world: World = upWorld();
  readonly handlers = new Set<() => void>();
  readonly started: StartRunRequest[] = [];

  now = () => NOW;
  epoch = () => 7;
  leading = () => this.lead;
  awaitRenewal = async () => {};
  degraded = () => this.trouble;
  collecting = () => false;
  unavailableSince: number | null = null;
  redundancy: OrchestratorApi["redundancy"] = () => null;
  listMovingRuns = () => [];
  natsUnavailableSince = () => this.unavailableSince;
  local = false;
  busIsLocal = () => this.local;
  clusters = () => this.known;
  listMissingClusters = () => new Map<string, Set<string>>();
  listUnusable = () => [];
  products = (): readonly Definition[] => [atscale];
  readClusterRecord = (_cluster: string): ClusterRecord => this.remembered;
  desiredState = NO_DESIRED_STATE;
  readDesiredState = (_cluster: string) => this.desiredState;
  observeNodes: OrchestratorApi["observeNodes"] = async () => [];
  acceptChange: OrchestratorApi["acceptChange"] = async () => [];
  listOfferedTasks: OrchestratorApi["listOfferedTasks"] = async () => new Map();
  drainedHosts: OrchestratorApi["drainedHosts"] = () => this.remembered.drained ?? new Map();

  jobs: JobApi = noJobs;
  approvals: ApprovalApi = noApprovals;
  autostart: OrchestratorApi["autostart"] = { describe: () => null };
  readonly kinds = JOB_KINDS;
  ups: OrchestratorApi["ups"] = {
    describe: () => describeMissingUps(NO_UPS_STATE),
    arm: async () => {},
    disarm: async () => {},
  };

  cluster(name: string): KnownCluster {
    const found = this.known.find((known) => known.cluster.name === name);
    if (!found) throw new MusterError("not-found", `there is no cluster "${name}"`);
    return found;
  }

  previewApply(file: string, text: string): ReturnType<OrchestratorApi["previewApply"]> {
    const { cluster, definition } = readCluster(file, text, new Map([["atscale", atscale]]));
    const known = { cluster, definition, text, version: 2, warning: "", behind: [] };
    return { known, changed: true, storedText: this.known[0]?.text };
  }

  async apply(file: string, text: string): Promise<{ known: KnownCluster; changed: boolean }> {
    const { known } = this.previewApply(file, text);
    this.known = [known];
    return { known, changed: true };
  }

  factsOfHosts: Awaited<ReturnType<OrchestratorApi["hostFacts"]>> = new Map();
  listExpiring = () => [];
  isRemoved = (_host: string) => false;
  isRemovedCluster = () => false;
  removeCluster = async (name: string) => {
    this.cluster(name);
    return [];
  };
  listHeldNodes = () => [];
  listHoldFaults = () => [];
  beginBackup = async () => ({ takenMs: 0, journal: "j", epoch: 1, clusters: [], open: [], heads: new Map() });
  hostFacts = async () => this.factsOfHosts;
  readonly refreshed: string[] = [];
  refresh = async (cluster: string) => void this.refreshed.push(cluster);
  async plan(cluster: string, verb: string, options: PlanOptions): Promise<Plan> {
    return planned(verb, this.world, options, this.cluster(cluster).cluster);
  }

  captured: Awaited<ReturnType<OrchestratorApi["capture"]>> = [];
  found: Awaited<ReturnType<OrchestratorApi["discover"]>> = { clusters: [], unmanaged: [], others: [] };
  okToStop: OrchestratorApi["okToStop"] = async () => ({ ok: true, reasons: [], notes: [], clusters: [] });
  capture = async () => this.captured;
  discover = async () => this.found;

  async start(request: StartRunRequest): Promise<{ run: RunRecord | null; plan: Plan }> {
    this.started.push(request);
    const made = await this.plan(request.cluster, request.verb, request.options);
    if (made.refused.length > 0) return { run: null, plan: made };
    const run = record(
      runOf(made, [], `${request.cluster}.42`, this.cluster(request.cluster).cluster),
      "Beginning Roll call.",
    );
    this.records = [run, ...this.records];
    return { run, plan: made };
  }

  occupied(cluster: string): MusterError | null {
    const [open] = this.openRuns(cluster);
    return open ? refuseByRun(open.run) : null;
  }

  openRuns = (cluster: string | null) =>
    this.records.filter(({ run }) => run.status.is !== "ended" && (cluster === null || run.cluster.name === cluster));
  runs = (cluster: string | null) =>
    this.records.map(({ run }) => summarizeRun(run)).filter((run) => cluster === null || run.cluster === cluster);
  listRuns = async (cluster: string | null, most: number, search?: RunSearch) =>
    this.runs(cluster)
      .filter((run) => search?.matches(listEntryOf(run)) ?? true)
      .slice(0, most);
  readJobListEntry = async () => null;
  endedRuns: RunResults = {};
  results = () => this.endedRuns;
  readonly #mutes = new Map<string, readonly Mute[]>();
  mutes = () => this.#mutes;
  recordMute: OrchestratorApi["recordMute"] = async (cluster, event) => {
    this.#mutes.set(cluster, applyMuteEvent(this.#mutes.get(cluster) ?? [], event));
  };
  told: readonly Notified[] = [];
  listNotifiedClusters = () => ["bi-prod"];
  notified = () => this.told;
  async recordNotified(_: string, told: Parameters<OrchestratorApi["recordNotified"]>[1]): Promise<void> {
    this.told = applyNotified(this.told, { type: "notified", ignorable: true, atMs: WALL, ...told });
  }
  readonly appended = new Durations();
  appendTimes = () => this.appended.counts;
  clusterOf = (name: string) =>
    this.records.find(({ run }) => run.id === name || run.cluster.name === name)?.run.cluster.name ?? null;

  async run(name: string): Promise<RunRecord> {
    const found = this.records.find(({ run }) => run.id === name || run.cluster.name === name);
    if (!found) throw new MusterError("not-found", `there is no run "${name}"`);
    return found;
  }

  /** By run or order. */
  readonly logs = new Map<string, readonly unknown[]>();
  events = async (log: string, after = 0) => (this.logs.get(log) ?? []).slice(after);
  journalled: readonly StoredEvent[] = [];
  async *stored(cluster: string | null): AsyncIterable<StoredEvent> {
    yield* this.journalled.filter(({ log }) => cluster === null || log.startsWith(`${cluster}.`));
  }

  async request(name: string, ask: OperatorRequest): Promise<RunRecord> {
    const { run, sentence, definition } = await this.run(name);
    const draft = validateRequest(run, ask, definition);
    if (draft) this.happen(run.id, { ...draft, token: 2 } as RunEventBody, sentence);
    return await this.run(run.id);
  }

  /** The real class, with agents that never answer. */
  hostDead(request: HostDeadRequest): Promise<readonly RunRecord[]> {
    const away = new MusterError("agent-away", "nobody answers");
    return declareHostDead(this, { describe: () => Promise.reject(away) }, request);
  }

  onChange(handler: () => void): () => void {
    this.handlers.add(handler);
    return () => this.handlers.delete(handler);
  }

  /** Reports an event of a run to all listeners. */
  happen(id: string, event: RunEventBody, sentence = ""): void {
    this.records = this.records.map((known) =>
      known.run.id === id
        ? { ...known, run: evolve(known.run, { ...event, atMs: WALL } as RunEvent), sentence }
        : known,
    );
    this.change();
  }

  change(): void {
    for (const handler of [...this.handlers]) handler();
  }
}
