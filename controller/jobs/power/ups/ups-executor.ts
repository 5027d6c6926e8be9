/** Carries out the decisions about the UPS: writes their events, and starts and aborts their jobs. */

import type { Clock } from "../../../../shared/clock.ts";
import type { ClusterNode } from "../../../../shared/cluster/cluster.ts";
import { parseUpsServer } from "../../../../shared/config/ups.ts";
import { listManagers } from "../../../../shared/definition/coordinator.ts";
import { MusterError } from "../../../../shared/errors.ts";
import type { Logger } from "../../../../shared/log.ts";
import { describeError } from "../../../../shared/text.ts";
import type { Ups } from "../../../../shared/wire/generated/muster/controller/v1/Ups.ts";
import { agentPresence } from "../../../cluster/observations/agent-presence.ts";
import {
  findObservedBoot,
  latestObservations,
  type ObservationStore,
} from "../../../cluster/observations/observation-store.ts";
import { type PowerBlocker, warnOfBlockers } from "../../../cluster/plan/hosts-down/host-power.ts";
import { clusterState, readStateForStop } from "../../../cluster/plan/node-states.ts";
import type { ClusterRecord } from "../../../cluster/plan/plan-types.ts";
import { LEADERLESS } from "../../../cluster/plan/run-options.ts";
import { findHostDrain, findStartBlocker } from "../../../cluster/plan/unfinished/unfinished.ts";
import { arrangeCluster, hasLeftCluster, isNeededAtStart } from "../../../cluster/plan/walk/members.ts";
import { allNeedsOf, needsOf } from "../../../cluster/related/needs.ts";
import type { RunSummary } from "../../../cluster/run/earlier/summarize-run.ts";
import { toAttention } from "../../../health/problem.ts";
import type { Agents } from "../../../runtime/agents/agents.ts";
import type { PowerSetup } from "../../../runtime/agents/power-devices.ts";
import type { Leadership } from "../../../runtime/leadership.ts";
import { checkHostPower } from "../../../runtime/planning/check-host-power.ts";
import type { Planner } from "../../../runtime/planning/planner.ts";
import type { RunRegistry } from "../../../runtime/run-registry.ts";
import type { ClusterRegistry } from "../../../store/cluster-registry.ts";
import { findStoppingWork, readIntent } from "../../../store/desired-state/desired-state.ts";
import type { EventStore } from "../../../store/event-store.ts";
import type { Job } from "../../../store/jobs/job.ts";
import { isByUps, listOpenUpsJobs } from "../../../store/jobs/occupancy.ts";
import { isResolved } from "../../../store/jobs/steps.ts";
import { readDesiredState } from "../../../store/projection.ts";
import { describeMissingUps, isArmed, UPS_ACTOR, UPS_LOG, type UpsEventBody } from "../../../store/ups-state.ts";
import { estimateStop } from "../../clusters/estimate-stop.ts";
import type { JobApi } from "../../engine/job-api.ts";
import type { JobRegistry } from "../../engine/job-registry.ts";
import type { UpsApi, UpsSetup } from "../../engine/services.ts";
import { startUnattended } from "../start-unattended.ts";
import { decideUps, type UpsAction } from "./decide-ups.ts";
import { type DescribedSite, describeUps } from "./describe-ups.ts";
import { findAutostartBlocker } from "./evaluate-battery.ts";
import { NutClient } from "./nut-client.ts";
import { POLL_MS, UpsMonitor } from "./ups-monitor.ts";
import { listMissingUpsProblems, listUpsProblems } from "./ups-problems.ts";
import type { ClusterView } from "./ups-site.ts";

/** How long to wait for probes before earlier observations are used. A host that hangs must not use up the battery. */
const PROBE_WITHIN_MS = 3_000;
/** The pause after a failed turn of the main loop, such as one that could not create a job. */
const AGAIN_MS = 5_000;

interface UpsExecutorDependencies {
  readonly ups?: UpsSetup | undefined;
  readonly store: EventStore;
  readonly leadership: Leadership;
  readonly clusters: ClusterRegistry;
  readonly runs: RunRegistry;
  readonly jobs: JobApi;
  readonly jobRegistry: JobRegistry;
  readonly planner: Planner;
  readonly agents: Agents;
  readonly power: PowerSetup;
  readonly observations: ObservationStore;
  readonly readClusterRecord: (cluster: string) => ClusterRecord;
  readonly natsUnavailableSince: () => number | null;
  /** The clock of `observations`. */
  readonly clock: Clock;
  /** Real time, as a battery needs it. */
  readonly realTime: Clock;
  readonly log: Logger;
  readonly signal: AbortSignal;
  readonly announce: () => void;
}

export class UpsExecutor implements UpsApi {
  readonly #dependencies: UpsExecutorDependencies;
  readonly #monitor: UpsMonitor | undefined;
  /** Why the last turn of the main loop failed; empty if it did not. */
  #failure = "";
  /** When the power source last changed or the main loop began, by `realTime`. */
  #changedAt = 0;

  constructor(dependencies: UpsExecutorDependencies) {
    this.#dependencies = dependencies;
    const { ups, realTime, store } = dependencies;
    this.#monitor =
      ups &&
      new UpsMonitor(
        { config: ups.config, port: ups.port ?? new NutClient(ups.config) },
        realTime,
        () => store.state.ups,
      );
  }

  describe(): Ups {
    const site = this.#readSite();
    const { ups } = this.#dependencies.store.state;
    const problems = site ? listUpsProblems(site) : listMissingUpsProblems(ups);
    const described = site ? describeUps(site) : describeMissingUps(ups);
    return { ...described, alarms: problems.map((problem) => toAttention(problem)) };
  }

  /** What autostart waits for before it starts this cluster; null if nothing. */
  findStartBlocker(cluster: string): string | null {
    const site = this.#listNames().includes(cluster) ? this.#readSite() : null;
    return site && findAutostartBlocker(site, site.state);
  }

  async arm(who: string, reason: string): Promise<void> {
    this.#dependencies.leadership.mustLead();
    const site = this.#readSite();
    if (!site) throw new MusterError("ups-not-ready", "this controller has no `ups` in controller.yaml");
    const [problem = site.power.problem] = this.#listUnknownClusters();
    if (problem) throw new MusterError("ups-not-ready", problem);
    if (site.power.reading?.source === "forced" && !isArmed(site.state))
      throw new MusterError("ups-not-ready", "NUT has set forced shutdown; if that is left from a test, restart upsd");
    await this.#write({ type: "ups-armed", who, reason, settings: site.config });
  }

  async disarm(who: string, reason: string): Promise<void> {
    const { leadership, store } = this.#dependencies;
    leadership.mustLead();
    // Writes nothing if the UPS was never armed: the first such event keeps older controllers from leading.
    if (store.state.ups.arming) await this.#write({ type: "ups-disarmed", who, reason });
  }

  /** Polls the UPS until the controller stops. Call it on standbys too, once the journal is read. */
  watch = async (): Promise<void> => await this.#monitor?.watch(this.#dependencies.log, this.#dependencies.signal);

  /** Aborts the UPS's open stops if mains is back, so that none goes on after a reboot. Call it before jobs continue. */
  async takeOver(): Promise<void> {
    const stops = listOpenUpsJobs(this.#dependencies.jobs.all()).filter(({ verb }) => verb === "stop");
    if (stops.length === 0) return;
    await this.#monitor?.polled;
    if (this.#monitor?.view.reading?.source !== "mains") return;
    for (const { id } of stops) await this.#carryOut({ do: "abort", job: id, reason: "mains power is back" });
  }

  /** Carries out the decisions about the UPS until the controller stops. Never rejects. */
  async runMainLoop(): Promise<void> {
    const { realTime, signal, log } = this.#dependencies;
    this.#changedAt = realTime.now();
    while (this.#monitor && !signal.aborted) {
      try {
        await this.#carryOutDecisions();
        this.#failure = "";
      } catch (error) {
        this.#failure = describeError(error);
        if (!signal.aborted) log.error({ err: error }, "cannot act on the state of the UPS; trying again");
      }
      await realTime.sleep(this.#failure ? AGAIN_MS : POLL_MS, signal).catch(() => undefined);
    }
  }

  /** Carries out decisions until none is left. After probing nodes or checking hosts, it decides again before it writes an event. */
  async #carryOutDecisions(): Promise<void> {
    const { planner, realTime } = this.#dependencies;
    let hasProbed = false;
    let blockers: readonly PowerBlocker[] | null = null;
    for (let action = this.#decide(); action; action = this.#decide()) {
      const event = action.do === "append" ? action.event : null;
      if (event && event.type !== "ups-power-changed" && !hasProbed) {
        // The event records which nodes run, so they are probed first.
        const probing = Promise.allSettled(this.#listNames().map((name) => planner.observeNodes(name)));
        await Promise.race([probing, realTime.sleep(PROBE_WITHIN_MS)]);
        hasProbed = true;
      } else if (event?.type !== "ups-stop-ended") await this.#carryOut(action);
      else if (blockers === null) blockers = await this.#checkHosts(event.stopped ?? []);
      else if (blockers.length === 0) await this.#write(event);
      else {
        const verdict = `${event.verdict}. ${warnOfBlockers(blockers)}`;
        await this.#write({ ...event, powerObstacles: blockers, verdict });
      }
    }
  }

  /** Lists why hosts must not lose power. The stop's report already names unstopped clusters, and the nodes of silent hosts. */
  #checkHosts(stopped: readonly string[]): Promise<PowerBlocker[]> {
    const { clusters, observations, clock, jobRegistry } = this.#dependencies;
    const names = this.#listNames();
    const hosts = new Set(
      names.flatMap((name) => clusters.known.get(name)?.cluster.nodes.map(({ host }) => host) ?? []),
    );
    const isOn = (host: string): boolean => {
      const presence = agentPresence(observations, host, clock.now());
      const switched = jobRegistry.traceHost(host)?.switched;
      if (presence.is !== "present") return false;
      const isShuttingDown = switched?.action === "power-off" && switched.boot === presence.lastSeen.heartbeat.boot;
      return !isShuttingDown;
    };
    return checkHostPower(this.#dependencies, {
      hosts: [...hosts].filter(isOn),
      wholeClusters: names,
      findState: (cluster) => {
        if (stopped.includes(cluster)) return "stopped";
        return names.includes(cluster) ? "to-be-stopped" : undefined;
      },
      withinMs: PROBE_WITHIN_MS,
    });
  }

  #decide(): UpsAction | null {
    const { leadership, store, signal } = this.#dependencies;
    const { outage, power } = store.state.ups;
    const isAllOnMains = !outage && [power, this.#monitor?.view.reading].every((one) => !one || one.source === "mains");
    const site = !isAllOnMains && !signal.aborted && leadership.mayIssue() ? this.#readSite() : null;
    return site && decideUps(site);
  }

  async #carryOut(action: UpsAction): Promise<void> {
    const { jobs, store, ups } = this.#dependencies;
    if (action.do === "append") return await this.#write(action.event);
    if (action.do === "abort") {
      await jobs.request(action.job, { do: "abort", who: UPS_ACTOR, reason: action.reason });
      return;
    }
    const { do: verb, clusters, without, overrides, withinMs, lastLeader, reason } = action;
    const power =
      ups?.config.powerOff &&
      (verb === "stop" ? { powerOff: true, keepOn: this.#listKeptOn(clusters) } : { powerOn: true });
    await startUnattended(jobs, {
      ...{ verb, clusters, reason, who: UPS_ACTOR },
      options: {
        overrides,
        without,
        withinMs,
        ...(lastLeader ? { leader: lastLeader, set: { [LEADERLESS]: true } } : power),
      },
      approval: { is: "armed", who: store.state.ups.arming?.who ?? "" },
    });
  }

  /** Lists the hosts to leave on: that of upsd, which must switch the UPS, and any that the start would not power on again. */
  #listKeptOn(names: readonly string[]): string[] {
    const { clusters, store, power, ups } = this.#dependencies;
    const { outage, power: lastPower } = store.state.ups;
    const upsd = parseUpsServer(ups?.config.server ?? "").host.toLowerCase();
    const nodes = names.flatMap((name) => {
      const { without = [] } = outage?.clusters.find(({ cluster }) => cluster === name) ?? {};
      return clusters.get(name).cluster.nodes.map((node) => ({ ...node, staysDown: without.includes(node.name) }));
    });
    return [...Map.groupBy(nodes, ({ host }) => host)].flatMap(([host, hostNodes]) => {
      const staysOff = !power.devices.programOf(host) || hostNodes.every(({ staysDown }) => staysDown);
      const runsUpsd = `${upsd}.`.startsWith(`${host.toLowerCase()}.`) || host.toLowerCase().startsWith(`${upsd}.`);
      // In a forced shutdown the power goes anyway, so only the host of upsd is left on.
      return runsUpsd || (staysOff && lastPower?.source !== "forced") ? host : [];
    });
  }

  async #write(event: UpsEventBody): Promise<void> {
    const { store, clock, realTime, log, announce } = this.#dependencies;
    if (event.type === "ups-power-changed") this.#changedAt = realTime.now();
    await store.write(UPS_LOG, { atMs: clock.wall(), ...event });
    log.warn({ event }, event.type);
    announce();
  }

  #listNames(): string[] {
    const { store, ups } = this.#dependencies;
    return [...store.state.files.keys()].filter((name) => ups?.config.clusters?.includes(name) ?? true);
  }

  #listUnknownClusters(): string[] {
    const { store, ups } = this.#dependencies;
    const unknown = ups?.config.clusters?.filter((name) => !store.state.files.has(name)) ?? [];
    return unknown.map((name) => `ups.clusters names "${name}", and there is no such cluster`);
  }

  #readSite(): DescribedSite | null {
    const { ups, store, clusters, runs, jobs, natsUnavailableSince, realTime } = this.#dependencies;
    if (!ups || !this.#monitor) return null;
    const names = this.#listNames();
    const byCluster = Map.groupBy(runs.all(null), ({ cluster }) => cluster);
    // Sorts newest first by run number, not by time: a clock that was without power may have jumped.
    const listRuns = (name: string) =>
      (byCluster.get(name) ?? []).toSorted((a, b) => b.id.length - a.id.length || (a.id < b.id ? 1 : -1));
    const known = names.flatMap((name) => clusters.known.get(name) ?? []);
    const { fullMs, shortestMs, unmeasured } = estimateStop(known, listRuns, ups.config.powerOff);
    return {
      config: ups.config,
      power: this.#monitor.view,
      state: store.state.ups,
      stopMs: fullMs ?? shortestMs,
      unmeasured,
      clusters: names.map((name) => this.#viewCluster(name, listRuns(name))),
      jobs: jobs.all(),
      unchangedMs: realTime.now() - this.#changedAt,
      hindrances: [
        ...this.#listUnknownClusters(),
        ...names.flatMap((name) => (clusters.known.has(name) ? [] : `${name} is invalid, so it cannot be stopped`)),
        ...(natsUnavailableSince() === null ? [] : ["NATS is unreachable, so nothing can be stopped or started"]),
        ...(this.#failure ? [this.#failure] : []),
      ],
    };
  }

  #viewCluster(name: string, runs: readonly RunSummary[]): ClusterView {
    const occupant = this.#dependencies.jobs.findOccupant(name);
    // The open stop of a paused restart or patch does not make "stopped" the desired state of the cluster.
    const hasOpenRun = runs[0]?.parentJob?.id === occupant?.job.id && runs[0]?.status.is !== "ended";
    const isJobActive = occupant && (occupant.job.status.is === "running" || hasOpenRun) && !occupant.rests;
    const work = [isJobActive && { ...occupant.job, byUps: isByUps(occupant.job) }, runs[0]].filter((one) => !!one);
    const { requirements = {}, options = {} } = this.#dependencies.clusters.known.get(name)?.definition ?? {};
    // These rules cannot be overridden for a node, but an override of the whole rule allows some nodes to be missing.
    const allowances = Object.entries(requirements).flatMap(([rule, { allBut, overridable }]) =>
      allBut && !overridable ? rule : [],
    );
    const openWork = work.find((one) => !one.byUps && one.status.is !== "ended");
    const openPatch = openWork && "steps" in openWork && openWork.verb === "patch" ? openWork : null;
    // A patch that has stopped its whole cluster may start it again at any moment, so it counts as a restart.
    const intent = openPatch && hasStartAhead(openPatch, name) ? "restart" : (openWork?.verb ?? null);
    let nodes: ClusterView["nodes"] | undefined;
    const viewNodes = () => (nodes ??= this.#viewNodes(name, runs[0]));
    const listNeeds = () => this.#listNeeds(name);
    const isStopped = (other: string) => clusterState(this.#viewNodes(other, undefined)) === "stopped";
    const [bound] = Object.values(this.#dependencies.store.state.clusterRecords.get(name)?.bindings ?? {});
    return {
      ...{ name, runs, intent, allowances, lastLeader: options[LEADERLESS]?.perRun ? bound?.node : undefined },
      sinceRunMs: Math.abs(this.#dependencies.clock.wall() - (runs[0]?.lastAtMs ?? 0)),
      get needs() {
        return listNeeds();
      },
      get missingNeeds() {
        return listNeeds().filter(isStopped);
      },
      // A getter, because only an outage needs the nodes, and computing them would slow every status.
      get nodes() {
        return viewNodes();
      },
    };
  }

  #listNeeds(name: string): string[] {
    const needs = needsOf([...this.#dependencies.clusters.known.values()].map(({ cluster }) => cluster));
    return [...allNeedsOf(needs, name)];
  }

  #viewNodes(name: string, last: RunSummary | undefined): ClusterView["nodes"] {
    const { clusters, observations, clock, readClusterRecord, jobRegistry, store } = this.#dependencies;
    const known = clusters.known.get(name);
    if (!known) return [];
    const { cluster, definition } = known;
    const recorded = { ...known, clusterRecord: readClusterRecord(name) };
    const { baseline } = recorded.clusterRecord;
    const readObservation = latestObservations(observations, name, clock.now(), definition);
    // A node of a silent agent counts as unknown, although its last observation may still be young enough to be shown.
    const isLost = (node: ClusterNode) => {
      const { is } = agentPresence(observations, node.host, clock.now());
      return is === "silent" || (is !== "present" && last?.stop?.unverified.includes(node.name));
    };
    const hasBootedSinceRun = ({ name: node, host }: ClusterNode): boolean => {
      const presence = agentPresence(observations, host, clock.now());
      const boot = findObservedBoot(observations, name, node);
      if (presence.is === "never-seen" || !boot || last?.status.is !== "ended") return false;
      // Either a heartbeat or an observation may be the first to show the new boot.
      if (boot.id !== presence.lastSeen.heartbeat.boot) return true;
      return presence.is === "present" && clock.now() - boot.sinceMs < clock.wall() - last.status.atMs;
    };
    const managers = listManagers({ cluster, definition });
    const order = arrangeCluster({ cluster, definition });
    return cluster.nodes.map((node) => {
      const isNow = isLost(node)
        ? "unknown"
        : readStateForStop({ cluster, definition, readObservation, baseline }, node);
      const startBlocker = findStartBlocker(recorded, node.name);
      return {
        node: node.name,
        isNow,
        isDrained: findHostDrain(recorded, node.host) !== undefined,
        ...(startBlocker && { startBlocker }),
        isDownForWork: findStoppingWork(readIntent(readDesiredState(store.state, name), node.name)) !== undefined,
        isNeeded:
          managers.includes(node) || (isNeededAtStart(order, node) && !hasLeftCluster(recorded, order, node.name)),
        // A getter, because it reads the open jobs and only the report of a stop needs it.
        get isBooting() {
          if (isNow === "unknown" && hasBootedSinceRun(node)) return true;
          const command = jobRegistry.traceHost(node.host)?.switched;
          if (command?.action !== "power-on" || command.startedAtMs < (last?.startedAtMs ?? 0)) return false;
          return isNow === "unknown" || command.status.is === "running";
        },
      };
    });
  }
}

const hasStartAhead = ({ steps }: Pick<Job, "steps">, name: string): boolean =>
  steps.some((step) => step.verb === "start" && step.cluster === name && !isResolved(step));
