/**
 * Records what becomes of a change after its run or job: the late result of a command, a task that the journal has lost, or a person's
 * acceptance.
 */

import type { Clock } from "../../shared/clock.ts";
import { listNames } from "../../shared/document/nearest.ts";
import { MusterError } from "../../shared/errors.ts";
import type { Logger } from "../../shared/log.ts";
import { agentPresence } from "../cluster/observations/agent-presence.ts";
import type { ObservationStore } from "../cluster/observations/observation-store.ts";
import { TWO_LEADERS } from "../cluster/plan/checks/two-leaders.ts";
import type { ClusterRecord } from "../cluster/plan/plan-types.ts";
import { listAttempts, type RunningCommand } from "../cluster/plan/unfinished/changes.ts";
import { describeUnfinished } from "../cluster/plan/unfinished/describe-unfinished.ts";
import { type ClosedChange, isAcceptable, isAttended, listUnfinished } from "../cluster/plan/unfinished/unfinished.ts";
import type { ClusterRecordEvent } from "../cluster/run/model/cluster-record.ts";
import type { Run } from "../cluster/run/model/run.ts";
import { numberOf } from "../journal/chain.ts";
import type { ClusterRegistry } from "../store/cluster-registry.ts";
import type { EventStore } from "../store/event-store.ts";
import { listOpenCommands } from "../store/jobs/job.ts";
import { JOB_LOG } from "../store/jobs/job-events.ts";
import { mayCloseJob } from "../store/jobs/occupancy.ts";
import { clusterRecordLog } from "../store/projection.ts";
import { acceptRivalry } from "./accept-rivalry.ts";
import type { Agents } from "./agents/agents.ts";
import { endedOf } from "./agents/command-delivery.ts";
import { endHolds, endOrphanedHolds, endTaskHolds, HOLDS } from "./holds/end-holds.ts";
import type { HoldKeeper } from "./holds/hold-keeper.ts";

interface ChangeKeeperDependencies {
  readonly holds: HoldKeeper;
  readonly store: EventStore;
  readonly clusters: ClusterRegistry;
  readonly agents: Agents;
  readonly observations: ObservationStore;
  readonly readClusterRecord: (cluster: string) => ClusterRecord;
  readonly clock: Clock;
  readonly log: Logger;
  readonly mayIssue: () => boolean;
  readonly announce: () => void;
}

export class ChangeKeeper {
  readonly #dependencies: ChangeKeeperDependencies;
  /** The commands whose agents are being asked. */
  readonly #asking = new Set<string>();
  /** By cluster: the ended runs that its agents still remember. */
  readonly #unclosed = new Map<string, Run[]>();

  constructor(dependencies: ChangeKeeperDependencies) {
    this.#dependencies = dependencies;
  }

  /**
   * Tells the agents of an ended run that they may delete its ledger entries. Returns at once. An unavailable agent keeps the entries,
   * which does no harm. The entries of an aborted change stay until the next run ends, because a restored journal may lack that change.
   */
  closeRun(run: Run): void {
    const { agents, readClusterRecord, log } = this.#dependencies;
    const { name } = run.cluster;
    const ended = [...(this.#unclosed.get(name) ?? []), run];
    const isAbortedChange =
      run.status.is === "ended" &&
      run.status.how === "aborted" &&
      listAttempts(readClusterRecord(name).changes).some(({ attempt }) => attempt.command.startsWith(`${run.id}/`));
    // A run with an open command is closed anyway: nothing else keeps a command that is still on its way from starting.
    const hasOpenCommand = run.open.size > 0 || run.proxies?.commands.some((one) => !one.ended);
    const isKept = isAbortedChange && !hasOpenCommand;
    this.#unclosed.set(name, isKept ? ended : []);
    for (const { id, cluster } of isKept ? [] : ended)
      for (const host of new Set([...cluster.nodes, ...(cluster.proxies ?? [])].map((one) => one.host)))
        agents.closeRun(host, id).catch((err: unknown) => {
          log.warn({ host, run: id, err }, "cannot tell an agent that the run is closed");
        });
  }

  /** Asks for the results of the commands that no run or job follows any more. Returns at once. */
  resolveCommands(): void {
    const { store, observations, clock, log } = this.#dependencies;
    for (const command of store.state.commands.values()) {
      const { id, job: jobId, host, boot } = command;
      const job = store.state.jobs.open.get(jobId);
      if (boot !== undefined || (job && listOpenCommands(job).some((one) => one.id === id))) continue;
      if (this.#asking.has(id) || agentPresence(observations, host, clock.now()).is !== "present") continue;
      this.#asking.add(id);
      this.#resolve(command)
        .catch((err: unknown) => log.warn({ cmd: id, err }, "cannot learn the result of a command; trying again"))
        .finally(() => this.#asking.delete(id));
    }
  }

  async #resolve({ id, job: jobId, host, target }: RunningCommand): Promise<void> {
    const { store, agents, clusters, clock, mayIssue } = this.#dependencies;
    const cluster = target?.cluster ?? clusters.listOn(host)[0];
    if (cluster === undefined) return;
    const [command] = await agents.resolveCommands(host, [id]);
    const ended = command && endedOf(command);
    if (!ended || ended.outcome === "unknown" || !mayIssue()) return;
    await this.#write(cluster, { type: "command-settled", atMs: clock.wall(), ignorable: true, id, ended });
    const isOfRun = numberOf(jobId).series !== JOB_LOG;
    if (isOfRun || mayCloseJob(store.state.jobs.open.values(), jobId, host)) await agents.closeRun(host, jobId);
  }

  /**
   * Records the tasks that the hosts remember and the journal has lost. Call it before a new run, at whose end the hosts forget the earlier
   * runs.
   */
  async recordLostTasks(cluster: string): Promise<void> {
    const { readClusterRecord, clock } = this.#dependencies;
    const { lostTasks: tasks = [], hasForgottenRuns } = readClusterRecord(cluster);
    if (tasks.length === 0 && !hasForgottenRuns) return;
    const found = { tasks, ...(hasForgottenRuns && { hasForgottenRuns }) };
    await this.#write(cluster, { type: "lost-tasks-found", atMs: clock.wall(), ignorable: true, ...found });
  }

  /** Closes what a root job, with its resumes and undos, has left unfinished, and returns that. Throws not-found, wrong-run-state. */
  async accept(name: string, jobId: string, who: string, reason: string): Promise<ClosedChange[]> {
    const { clusters, readClusterRecord, clock } = this.#dependencies;
    if (jobId === TWO_LEADERS) {
      const closed = await acceptRivalry(this.#dependencies, name, who, reason);
      await this.#dependencies.holds.review();
      await this.#dependencies.holds.awaitCalls();
      return [closed];
    }
    if (jobId === HOLDS) return await endHolds(this.#dependencies, name, { who, reason });
    const lifted = await endOrphanedHolds(this.#dependencies, name, jobId, { who, reason });
    if (lifted.length > 0) return lifted;
    const known = { cluster: clusters.get(name).cluster, clusterRecord: readClusterRecord(name) };
    if (isAttended(known, jobId))
      throw new MusterError("wrong-run-state", `${jobId} is still being worked on; finish or abort that first`);
    const changes = listUnfinished(known).filter(isAcceptable);
    const own = changes.filter((one) => one.job === jobId);
    if (own.length === 0) {
      const others = listNames([...new Set(changes.map((one) => one.job))]) || "none";
      throw new MusterError("not-found", `${jobId} has left no unfinished change in ${name}; unfinished: ${others}`);
    }
    const running = listUnfinished(known, { kind: "command" }).find(({ command }) => command.boot === undefined);
    if (running) throw new MusterError("wrong-run-state", `${describeUnfinished(running)}; wait for its end`);
    await this.recordLostTasks(name);
    const hosts = own.flatMap((one) => (one.kind === "half-patched" ? one.patch.host : []));
    const failedNodes = own.flatMap((one) => (one.kind === "failed-check" ? one.node : []));
    const closed = { job: jobId, hosts, ...(failedNodes.length > 0 && { failedNodes }), who, reason };
    await this.#write(name, { type: "change-accepted", atMs: clock.wall(), ignorable: true, ...closed });
    await endTaskHolds(this.#dependencies, name, jobId, { who, reason });
    return own.map((one) => ({ job: jobId, kind: one.kind, nodes: one.nodes, message: describeUnfinished(one) }));
  }

  /** Records the commands of a host as ended with an unknown result, because a person has declared the host lost for good. */
  async abandonCommands(host: string, who: string, reason: string): Promise<void> {
    const { store, clusters, clock } = this.#dependencies;
    const ended = { outcome: "unknown", reason: `${who} has declared ${host} dead: ${reason}` } as const;
    for (const { id, target } of [...store.state.commands.values()].filter((one) => one.host === host)) {
      const cluster = target?.cluster ?? clusters.listOn(host)[0];
      if (cluster)
        await this.#write(cluster, { type: "command-settled", atMs: clock.wall(), ignorable: true, id, ended });
    }
  }

  async #write(cluster: string, event: ClusterRecordEvent): Promise<void> {
    await this.#dependencies.store.write(clusterRecordLog(cluster), event);
    this.#dependencies.announce();
  }
}
