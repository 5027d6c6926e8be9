/** Carries out the decisions of autostart: records which nodes run, and creates a job to start those whose hosts have rebooted. */

import type { Clock } from "../../../../shared/clock.ts";
import type { Logger } from "../../../../shared/log.ts";
import { describeError } from "../../../../shared/text.ts";
import { agentPresence } from "../../../cluster/observations/agent-presence.ts";
import type { ObservationReader } from "../../../cluster/observations/observation-reader.ts";
import {
  latestObservations,
  type ObservationStore,
  observationKey,
} from "../../../cluster/observations/observation-store.ts";
import { startsLeaderFirst } from "../../../cluster/plan/drain/drained-nodes.ts";
import { type ClusterSnapshot, nodeStateNow } from "../../../cluster/plan/node-states.ts";
import type { ClusterRecord, PlanOptions, Refusal } from "../../../cluster/plan/plan-types.ts";
import { findHostDrain, findStartBlocker } from "../../../cluster/plan/unfinished/unfinished.ts";
import { AUTOSTART_ACTOR } from "../../../cluster/run/model/run.ts";
import { WINDOW_RULE } from "../../../cluster/windows/window-rule.ts";
import { readServing } from "../../../health/neighbour-losses.ts";
import type { ExecutorRegistry } from "../../../runtime/execution/executor-registry.ts";
import { assignNodes, type NodeAssignmentDependencies } from "../../../runtime/node-assignment.ts";
import type { Planner } from "../../../runtime/planning/planner.ts";
import type { KnownCluster } from "../../../store/cluster-registry.ts";
import { bootsLog } from "../../../store/desired-state/boot-record.ts";
import {
  type BootEventBody,
  isWatched,
  START_OWED,
  selectStartable,
} from "../../../store/desired-state/desired-state.ts";
import type { EventStore } from "../../../store/event-store.ts";
import { INTERRUPTED_RULE, type Job } from "../../../store/jobs/job.ts";
import { readDesiredState } from "../../../store/projection.ts";
import { refuse } from "../../engine/begin-step.ts";
import type { JobApi } from "../../engine/job-api.ts";
import type { AutostartApi } from "../../engine/services.ts";
import { startUnattended } from "../start-unattended.ts";
import type { UpsExecutor } from "../ups/ups-executor.ts";
import type { AutostartView, NodeView } from "./autostart-view.ts";
import {
  type AutostartDecision,
  decideAutostart,
  decideRecord,
  listAllowances,
  listDoubtedHosts,
  recordsItsNodes,
  STOPPED_FOR_MS,
  type StartRequest,
} from "./decide-autostart.ts";
import { type Interruption, mayRelease, mayYield } from "./interrupt-work.ts";
import { chooseLeaderlessStop } from "./leaderless-stop.ts";

const TURN_MS = 1_000;
/** A node is evaluated when an observation of it changes, and after this time, because observations age. */
const EVALUATE_AGAIN_MS = 10_000;
/** A refused plan is made again when a node changes, and after this time (doubled each try), as mounting a volume changes no node. */
const PLAN_AGAIN_MS = 2_000;
const LONGEST_PLAN_AGAIN_MS = 60_000;
/** After this time a job gives up a refused or paused start, which frees the cluster for a person. A running start goes on. */
const START_WITHIN_MS = 30_000;
/** The limit on starts in a row that only put servers back into a proxy. After that, the alarm about those servers stays. */
const MAX_PROXY_RETRIES = 3;

interface AutostartDependencies extends NodeAssignmentDependencies {
  readonly store: EventStore;
  readonly jobs: JobApi;
  readonly executors: Pick<ExecutorRegistry, "of">;
  readonly planner: Planner;
  readonly ups: Pick<UpsExecutor, "findStartBlocker">;
  readonly observations: ObservationStore;
  readonly readClusterRecord: (cluster: string) => ClusterRecord;
  /** The clock of `observations`. */
  readonly clock: Clock;
  /** Real time, even in a rehearsal. */
  readonly realTime: Clock;
  readonly log: Logger;
  readonly signal: AbortSignal;
  readonly announce: () => void;
}

interface NodeState extends Pick<NodeView, "boot" | "isNow"> {
  /** The inputs from which the state was evaluated, and when that was. */
  readonly inputs: string;
  readonly atMs: number;
  /** When the node was first seen in this state, and when it was last observed. */
  readonly firstMs: number;
  readonly observedMs: number;
}

interface NextRun {
  readonly verb: "stop" | "start";
  readonly options: PlanOptions;
  readonly refused: readonly Refusal[];
  readonly isStopAhead?: boolean;
}

/** What only this controller knows of a cluster. The next leader finds it out again. Times are monotonic. */
interface Memory {
  readonly states: Map<string, NodeState>;
  /** The last refused plan. `nodes` counts the nodes that it included, and `nodeStates` has the states of all nodes at that time. */
  refusal: {
    readonly refused: readonly Refusal[];
    readonly isStopAhead: boolean;
    readonly nodes: number;
    readonly nodeStates: string;
    readonly atMs: number;
    readonly againMs: number;
  } | null;
  stuckSinceMs: number | null;
  probedAtMs: number;
  /** The number of starts in a row that had no node to bring back. */
  idleStarts: number;
  /** The start that is being planned or whose job is being created. */
  attempt: { readonly without: readonly string[]; isCreatingJob: boolean } | null;
  said: string;
}

export class AutostartExecutor implements AutostartApi {
  readonly #dependencies: AutostartDependencies;
  readonly #memories = new Map<string, Memory>();

  constructor(dependencies: AutostartDependencies) {
    this.#dependencies = dependencies;
  }

  describe(name: string): AutostartDecision | null {
    const known = this.#dependencies.clusters.known.get(name);
    return known?.cluster.autostart ? decideAutostart(this.#view(known)) : null;
  }

  /** Acts until the controller stops. Never rejects. */
  async runMainLoop(): Promise<void> {
    const { clusters, leadership, realTime, signal, log } = this.#dependencies;
    while (!signal.aborted) {
      for (const name of this.#memories.keys())
        if (!clusters.known.get(name)?.cluster.autostart) this.#memories.delete(name);
      for (const known of clusters.all()) {
        if (signal.aborted || !leadership.mayIssue()) break;
        const cluster = known.cluster.name;
        if (known.cluster.autostart || isWatched(readDesiredState(this.#dependencies.store.state, cluster)))
          await this.#turn(cluster).catch((err: unknown) =>
            log.error({ cluster, err }, "autostart failed; trying again"),
          );
      }
      await realTime.sleep(TURN_MS, signal).catch(() => undefined);
    }
  }

  async #turn(name: string): Promise<void> {
    const { clusters, clock, log, announce } = this.#dependencies;
    const known = clusters.known.get(name);
    if (!known) return;
    if (!known.cluster.autostart) return await this.#write(name, { type: "nodes-forgotten" });
    const [view, memory] = [this.#view(known), this.#remember(name)];
    const change = decideRecord(view);
    if (change) return await this.#write(name, change);
    if (clock.now() - memory.probedAtMs >= STOPPED_FOR_MS)
      for (const host of new Set(listDoubtedHosts(view))) {
        memory.probedAtMs = clock.now();
        assignNodes(this.#dependencies, name, { host });
      }
    const { state, sentence, due, isStuck, start, interruption } = decideAutostart(view);
    memory.stuckSinceMs = isStuck ? (memory.stuckSinceMs ?? clock.now()) : null;
    if (!start) memory.refusal = null;
    if (view.run?.status.is === "running" && !view.run.isUnattended) memory.idleStarts = 0;
    // The sentence of a refusal contains ages, which keep changing, so only its rules are compared.
    const said = JSON.stringify([
      state,
      due,
      view.refused.map(({ rule }) => rule),
      view.refused.length > 0 || sentence,
    ]);
    if (said !== memory.said) {
      log[state === "ready" ? "info" : "warn"]({ cluster: name, autostart: state }, sentence);
      memory.said = said;
      announce();
    }
    if (interruption) return await this.#interrupt(name, interruption);
    const { refusal, attempt } = memory;
    const isResting = refusal?.nodeStates === describeNodeStates(view) && clock.now() - refusal.atMs < refusal.againMs;
    // A host has returned that the plan under way leaves out.
    const isOutdated =
      attempt?.isCreatingJob === false && attempt.without.some((node) => !start?.without.includes(node));
    const needsPlan = !attempt || isOutdated;
    // Not awaited: a plan may take a minute, and other clusters go on.
    if (start && needsPlan && !isResting) void this.#start(name, start, describeNodeStates(view));
  }

  async #interrupt(name: string, step: Interruption): Promise<void> {
    const { jobs, executors } = this.#dependencies;
    const who = AUTOSTART_ACTOR;
    if (step.do === "release") {
      const hosts = Object.fromEntries(step.nodes.map(({ node, host }) => [node, host]));
      await this.#write(name, { type: "nodes-released", job: step.id, hosts });
    } else if (step.do === "abort-run") await executors.of(step.id)?.ask({ do: "abort", who, reason: step.reason });
    else await jobs.request(step.id, { do: "pause", who, reason: step.reason, rule: INTERRUPTED_RULE });
  }

  /** Plans a start, and creates its job only if the plan passes, because a job keeps people from the cluster. Never rejects. */
  async #start(name: string, start: StartRequest, nodeStates: string): Promise<void> {
    const { clock, clusters } = this.#dependencies;
    const memory = this.#remember(name);
    const attempt = { without: start.without, isCreatingJob: false };
    memory.attempt = attempt;
    // The refusal of a plan with fewer nodes says nothing about this one.
    const nodes = (clusters.known.get(name)?.cluster.nodes.length ?? 0) - start.without.length;
    if (memory.refusal && memory.refusal.nodes < nodes) memory.refusal = null;
    let refused: readonly Refusal[];
    let isStopAhead = false;
    try {
      const { verb, options, ...planned } = await this.#plan(name, start);
      ({ refused, isStopAhead = false } = planned);
      attempt.isCreatingJob = refused.length === 0 && memory.attempt === attempt;
      if (attempt.isCreatingJob) await this.#startJob(name, start, verb, options);
    } catch (error) {
      refused = [refuse("plan-failed", describeError(error), "the start can be planned")];
    }
    if (memory.attempt !== attempt) return;
    const before = memory.refusal?.nodeStates === nodeStates ? memory.refusal.againMs : 0;
    const againMs = Math.min(Math.max(PLAN_AGAIN_MS, 2 * before), LONGEST_PLAN_AGAIN_MS);
    memory.refusal =
      refused.length > 0 ? { refused, isStopAhead, nodes, nodeStates, atMs: clock.now(), againMs } : null;
    memory.attempt = null;
  }

  /** Plans the next run towards this start: the start itself, or first a stop of the nodes that run without a leader. */
  async #plan(name: string, start: StartRequest): Promise<NextRun> {
    const { planner, clusters, readClusterRecord, store } = this.#dependencies;
    const recorded = { ...clusters.get(name), clusterRecord: readClusterRecord(name) };
    const startable = selectStartable(readDesiredState(store.state, name));
    // A node on a drained host is only included if its job has released it.
    const released = Object.entries(startable.nodes).filter(
      ([node, { host }]) => findHostDrain(recorded, host) && !start.without.includes(node),
    );
    const plain = { overrides: released.map(([node]) => `host-drained:${node}`), without: start.without, leader: null };
    const plan = await planner.plan(name, "start", { ...plain, origin: { is: "unattended", isShown: true } });
    const known = clusters.get(name);
    const view = this.#view(known);
    const stop = chooseLeaderlessStop(view, known.definition, plan);
    if (stop) {
      // The plan overrides windows, as its job will: no window blocks a stop that a start needs.
      const { refused } = await planner.plan(name, "stop", { ...stop, overrides: [WINDOW_RULE] });
      return { verb: "stop", options: stop, refused: refused.length > 0 ? [...plan.refused, ...refused] : [] };
    }
    const overrides = [...plain.overrides, ...listAllowances(view, known.definition, plan)];
    const refused = plan.refused.filter(({ override }) => !overrides.includes(override ?? ""));
    const later = { ...view, stuckForMs: Number.POSITIVE_INFINITY };
    const isStopAhead = chooseLeaderlessStop(later, known.definition, plan) !== null;
    return { verb: "start", options: { ...plain, overrides }, refused, isStopAhead };
  }

  /** Creates the job, but only if autostart still decides on the same start after what the plan has just observed. */
  async #startJob(name: string, planned: StartRequest, verb: "stop" | "start", options: PlanOptions): Promise<void> {
    const { clusters, leadership, store, jobs } = this.#dependencies;
    const known = clusters.get(name);
    if (!known.cluster.autostart || !leadership.mayIssue()) return;
    const view = this.#view(known);
    const { start } = decideAutostart(view);
    if (!start || JSON.stringify(start) !== JSON.stringify(planned)) return;
    const { due, without } = start;
    const reason = verb === "stop" ? `${start.reason}, and other nodes run without a leader` : start.reason;
    const boots = view.nodes.flatMap(({ node, host, boot }) =>
      boot !== null && view.record.nodes[node] && !without.includes(node) ? [[node, { host, boot }] as const] : [],
    );
    const memory = this.#remember(name);
    memory.idleStarts = due.length === 0 ? memory.idleStarts + 1 : 0;
    await this.#write(name, { type: "autostart-tried", boots: Object.fromEntries(boots), due });
    await startUnattended(jobs, {
      ...{ verb, clusters: [name], who: AUTOSTART_ACTOR, reason },
      options: { ...options, withinMs: START_WITHIN_MS },
      approval: { is: "autostart", who: store.state.files.get(name)?.who ?? "" },
    });
  }

  async #write(name: string, event: BootEventBody): Promise<void> {
    const { store, clock, announce } = this.#dependencies;
    await store.write(bootsLog(name), { atMs: clock.wall(), ignorable: true, ...event });
    announce();
  }

  #remember(name: string): Memory {
    const memory = this.#memories.get(name) ?? {
      ...{ states: new Map(), refusal: null, stuckSinceMs: null, idleStarts: 0 },
      ...{ probedAtMs: Number.NEGATIVE_INFINITY, attempt: null, said: "" },
    };
    this.#memories.set(name, memory);
    return memory;
  }

  #view(known: KnownCluster): AutostartView {
    const { store, runs, jobs, ups, readClusterRecord, clock } = this.#dependencies;
    const { name, needs } = known.cluster;
    const { refusal, stuckSinceMs, idleStarts } = this.#remember(name);
    const [run, occupant, own] = [runs.last(name), jobs.findOccupant(name), readClusterRecord(name)];
    const hasYielded = occupant?.job.status.is === "paused" && mayYield(occupant.job);
    const job = occupant && !occupant.rests && !hasYielded ? occupant.job : null;
    const isPaused = (one: Job): boolean => one.status.is === "paused" && one.clusters.includes(name) && mayYield(one);
    const personsJob = job && mayYield(job) ? job : ([...store.state.jobs.open.values()].findLast(isPaused) ?? null);
    const intents = readDesiredState(store.state, name);
    const isComing = (needed: string) => ["starting", "waiting"].includes(this.describe(needed)?.state ?? "");
    const { outage } = store.state.ups;
    const [record, lastLostRun] = [selectStartable(intents), own.lastLostRun ?? 0];
    const snapshot = this.#takeSnapshot(known, run, own);
    const nodes = this.#viewNodes(snapshot, { run, record, personsJob }, own);
    return {
      cluster: name,
      intents,
      record,
      personsJob,
      ranWithout: own.ranWithout ?? [],
      nodes,
      get hasLostService() {
        return readServing(snapshot, nodes).is === "no";
      },
      run,
      hasDebts: own.debts.some((debt) => debt.run === run?.id),
      owesProxy: idleStarts < MAX_PROXY_RETRIES && this.#owesPresentProxy(known, own),
      job: job && { id: job.id, isOwn: job.approval?.is === "autostart" && job.status.is === "running" },
      get power() {
        return ups.findStartBlocker(name);
      },
      isPowerFailing:
        outage !== null && outage.phase !== "starting" && outage.clusters.some(({ cluster }) => cluster === name),
      lostRun: lastLostRun > (record.lostRun ?? 0) ? lastLostRun : null,
      get awaited() {
        return needs.filter((needed) => runs.openOf(needed)?.status.is === "running" || isComing(needed));
      },
      refused: refusal?.refused ?? [],
      isStopAhead: refusal?.isStopAhead ?? false,
      stuckForMs: stuckSinceMs === null ? 0 : clock.now() - stuckSinceMs,
      wallMs: clock.wall(),
    };
  }

  #owesPresentProxy({ cluster }: KnownCluster, { debts }: ClusterRecord): boolean {
    const { observations, clock } = this.#dependencies;
    const owed = cluster.proxies?.filter(({ name }) => debts.some(({ proxy }) => proxy?.name === name)) ?? [];
    return owed.some(({ host }) => agentPresence(observations, host, clock.now()).is === "present");
  }

  /** Returns the observations that count: those of each host's present boot. */
  #takeSnapshot(
    { cluster, definition }: KnownCluster,
    run: AutostartView["run"],
    { baseline }: ClusterRecord,
  ): ClusterSnapshot {
    const { observations, clock } = this.#dependencies;
    const filter = { watermark: selectWatermark(run), digest: definition.digest };
    const latest = latestObservations(observations, cluster.name, clock.now(), filter);
    const readObservation: ObservationReader = (node, probe) => {
      const seen = observations.observations.get(observationKey(cluster.name, node, probe))?.observation;
      const isOld = seen && seen.boot !== observations.agents.get(seen.host)?.heartbeat.boot;
      return isOld ? { seen: false, why: "stale", reason: `${seen.host} has rebooted` } : latest(node, probe);
    };
    return { cluster, definition, readObservation, baseline };
  }

  #viewNodes(
    snapshot: ClusterSnapshot,
    { run, record, personsJob }: Pick<AutostartView, "run" | "record" | "personsJob">,
    clusterRecord: ClusterRecord,
  ): NodeView[] {
    const { cluster, definition } = snapshot;
    const { observations, clock } = this.#dependencies;
    const [now, { states }] = [clock.now(), this.#remember(cluster.name)];
    const watermark = selectWatermark(run);
    return cluster.nodes.map((declared) => {
      const { name: node, host } = declared;
      const presence = agentPresence(observations, host, now);
      const boot = presence.is === "present" ? presence.lastSeen.heartbeat.boot : null;
      const inputs = `${boot} ${watermark} ${definition.digest} ${observations.nodes.get(`${cluster.name}/${node}`)?.changes}`;
      let state = states.get(node);
      if (state?.inputs !== inputs || now - state.atMs >= EVALUATE_AGAIN_MS) {
        const seen = boot === null ? null : nodeStateNow(snapshot, declared);
        const isNow = seen?.isNow ?? "unknown";
        const firstMs = state?.boot === boot && state.isNow === isNow ? state.firstMs : now;
        state = { boot, isNow, inputs, atMs: now, firstMs, observedMs: now - (seen?.ageMs ?? now - firstMs) };
        states.set(node, state);
      }
      const { isNow, firstMs, observedMs } = state;
      const roles = declared.roles.filter((role) => (definition.roles[role]?.min ?? 0) > 0);
      const drain = findHostDrain({ cluster, clusterRecord }, host);
      const hold = findStartBlocker({ cluster, clusterRecord }, node);
      const isHalfChanged = hold !== undefined && isNow !== "up";
      const isReleasable = !isHalfChanged && personsJob !== null && mayRelease(personsJob, cluster.name, host, drain);
      const isDrained = drain !== undefined && !(isReleasable && record.nodes[node]?.boot === START_OWED);
      return {
        node,
        host,
        roles,
        boot,
        isNow,
        isDrained: isDrained || isHalfChanged,
        ...(hold && { hold }),
        isSpared: boot === null && clusterRecord.ranWithout?.includes(node) === true && !startsLeaderFirst(definition),
        isReleasable,
        isReturning: drain?.verb === "return",
        sinceMs: now - firstMs,
        seenForMs: observedMs - firstMs,
      };
    });
  }
}

/** Returns the watermark that observations must carry: what was seen before a run took nodes down must not show them up. */
function selectWatermark(run: AutostartView["run"]): number {
  if (!run || run.verb === "start") return 0;
  const endsUp = run.status.is === "ended" ? run.verb !== "stop" && run.status.how === "done" : recordsItsNodes(run);
  return endsUp ? 0 : run.watermark;
}

const describeNodeStates = ({ nodes, run }: AutostartView): string =>
  JSON.stringify([run?.id, nodes.map(({ boot, isNow }) => [boot, isNow])]);
