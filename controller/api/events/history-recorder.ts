/** Looks at the fleet every few seconds while this controller leads, and records what has changed. A standby only reads the history. */
import { hash, randomBytes } from "node:crypto";
import { type Clock, trySleep } from "../../../shared/clock.ts";
import type { AttentionInput } from "../../../shared/wire/generated/muster/controller/v1/Attention.ts";
import { nameResult } from "../../../shared/wire/shown-states.ts";
import { agentPresence } from "../../cluster/observations/agent-presence.ts";
import { isNameShared, type ReceivedHeartbeat } from "../../cluster/observations/observation-store.ts";
import type { RunSummary } from "../../cluster/run/earlier/summarize-run.ts";
import { EventTracker } from "../../health/history/event-tracker.ts";
import type { FleetView, ViewedCluster, ViewedJob, ViewedProblem } from "../../health/history/fleet-view.ts";
import type { ProblemCode } from "../../health/problems.ts";
import type { History } from "../../runtime/history/history.ts";
import type { Job } from "../../store/jobs/job.ts";
import { evaluateJobResult } from "../../store/jobs/results.ts";
import { stateOf } from "../messages/run-message.ts";
import { statusView } from "../messages/status-message.ts";
import { getNodeTable } from "../nodes/node-table.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";

/** Between two looks, the recorder rests 200 times as long as a look took, within these bounds. */
const REST_FACTOR = 200;
const MIN_REST_MS = 2_000;
const MAX_REST_MS = 15_000;
/** The agents of a rehearsal connect in real time, so its graces shrink no more than this. */
const MAX_SPEED = 10;
/** Eight digits of the hash of a boot id tell two boots apart, and keep the marks of a large fleet small. */
const BOOT_CHARACTERS = 8;
const STORE_FILLING: ProblemCode = "store-filling";

export class HistoryRecorder {
  readonly #orchestrator: OrchestratorApi;
  readonly #history: History;
  readonly #clock: Clock;
  /** By the orchestrator's clock. Null on a standby. */
  #leadsSince: number | null = null;
  #tracker: EventTracker | null = null;
  #jobs: { readonly summary: string; readonly list: readonly ViewedJob[] } | null = null;
  #lookMs = 0;

  /** `clock`: real time, even in a rehearsal. */
  constructor(orchestrator: OrchestratorApi, history: History, clock: Clock) {
    this.#orchestrator = orchestrator;
    this.#history = history;
    this.#clock = clock;
  }

  /** Call this once the controller leads and has its clusters. */
  lead(): void {
    this.#leadsSince = this.#orchestrator.now();
  }

  /** Until the signal aborts. Never rejects. */
  async keepCurrent(signal: AbortSignal): Promise<void> {
    const findRestMs = (): number => Math.min(Math.max(REST_FACTOR * this.#lookMs, MIN_REST_MS), MAX_REST_MS);
    do await this.#history.attempt(() => this.#turn());
    while (await trySleep(this.#clock, findRestMs(), signal));
  }

  async #turn(): Promise<void> {
    const [orchestrator, history] = [this.#orchestrator, this.#history];
    // Without NATS every agent seems silent.
    if (this.#leadsSince === null || !orchestrator.leading().leads || orchestrator.natsUnavailableSince() !== null) {
      await history.follow();
      return;
    }
    const epoch = orchestrator.epoch();
    if (!this.#tracker) {
      this.#tracker = new EventTracker(await history.takeOver(epoch), randomBytes(6).toString("hex"));
      history.add({ events: [this.#tracker.noteTakeover(orchestrator.name, this.#clock.wall())], marks: [] });
    }
    const beganAt = this.#clock.now();
    const view = this.#viewFleet(this.#leadsSince);
    history.add(this.#tracker.update(view));
    this.#lookMs = this.#clock.now() - beganAt;
    await history.flush(
      epoch,
      view.problems.some(({ reason }) => reason === STORE_FILLING),
    );
  }

  #viewFleet(leadsSince: number): FleetView {
    const orchestrator = this.#orchestrator;
    const [wallMs, now] = [this.#clock.wall(), orchestrator.now()];
    const { agents, listeningSince, speed } = orchestrator.observations;
    const status = statusView(orchestrator, "", wallMs, { summary: true });
    const shown = new Map(status.clusters?.map((one) => [one.name, one]));
    const clusters = new Map<string, ViewedCluster>();
    for (const { known, entries } of getNodeTable(orchestrator).readAll()) {
      const nodes = entries.map(({ node: { name, host }, state }) => ({
        ...{ name, host, isUnknown: state.isNow === "unknown" },
        isSilent: agentPresence(orchestrator.observations, host, now).is !== "present",
        version: state.isNow === "up" ? state.restart.version : "",
      }));
      const { health, run, order: jobId, orderSentence } = shown.get(known.cluster.name) ?? {};
      const isInJob = Boolean(run || (jobId && !orderSentence));
      clusters.set(known.cluster.name, {
        leader: health?.leader ?? "",
        serving: health?.serving ?? "unknown",
        isInJob,
        nodes,
      });
    }
    return {
      wallMs,
      watchedMs: (now - Math.max(leadsSince, listeningSince)) * Math.min(1, MAX_SPEED / speed),
      problems: [...(status.attention ?? []), ...(status.muted ?? [])].map(viewProblem),
      clusters,
      boots: new Map(agents.entries().map(([host, agent]) => [host, readBoot(agent, now)])),
      jobs: this.#listJobs(),
      isRemoved: (cluster) => orchestrator.isRemovedCluster(cluster),
    };
  }

  /** Listing the runs of a large fleet costs more than all else here, so it waits until one has begun, paused or ended. */
  #listJobs(): readonly ViewedJob[] {
    const orchestrator = this.#orchestrator;
    const [fleet, jobs] = [orchestrator.clusters(), orchestrator.jobs.all()];
    const summary = JSON.stringify([
      [...orchestrator.openRuns(null).map(({ run }) => run), ...jobs].map(({ id, status }) => [id, status.is]),
      fleet.map(({ cluster }) => orchestrator.results(cluster.name)),
    ]);
    if (this.#jobs?.summary === summary) return this.#jobs.list;
    const list = [
      ...orchestrator
        .runs(null)
        .flatMap((run) => (run.parentJob ? [] : viewJob(run, [run.cluster], run.unverified ?? []))),
      ...jobs.map((job) => viewJob(job, job.clusters, evaluateJobResult(job, fleet).unverified)),
    ];
    this.#jobs = { summary, list };
    return list;
  }
}

function viewProblem(problem: AttentionInput): ViewedProblem {
  const { cluster = "", reason = "", name = "", severity = "", subjects = [], message = "", sinceMs, mute } = problem;
  return {
    ...{ cluster, reason, name, severity, subjects, message, sinceMs: Number(sinceMs ?? 0) },
    mute: mute
      ? {
          who: mute.who ?? "",
          reason: mute.reason ?? "",
          atMs: Number(mute.atMs ?? 0),
          untilMs: Number(mute.untilMs ?? 0),
        }
      : null,
  };
}

/** Empty if the heartbeat is old, may be a late one from before the reboot, or may be of another host with the same name. */
const readBoot = (agent: ReceivedHeartbeat, now: number): string =>
  agent.retained || agent.other?.isNewer || isNameShared(agent, now) ? "" : shortenBoot(agent.heartbeat.boot);

const shortenBoot = (id: string): string => id && hash("sha256", id).slice(0, BOOT_CHARACTERS);

function viewJob(job: RunSummary | Job, clusters: readonly string[], unverified: readonly string[]): ViewedJob {
  const { id, verb, who, reason, ticket, status, startedAtMs } = job;
  return {
    ...{ id, verb, who, reason, ticket, clusters, startedMs: startedAtMs },
    state: nameResult({ state: stateOf(job), unverified }),
    verdict: status.is === "ended" ? status.verdict : "",
    endedMs: status.is === "ended" ? status.atMs : null,
  };
}
