/**
 * Starts runs, and continues those of the previous leader. A run exists once its first event is in the journal.
 */

import type { Clock } from "../../../shared/clock.ts";
import { MusterError } from "../../../shared/errors.ts";
import type { Logger } from "../../../shared/log.ts";
import type { AvailableDefinitions } from "../../../shared/products/available-definitions.ts";
import type { Verb } from "../../../shared/verbs.ts";
import type { GivenApproval } from "../../cluster/approvals/approval.ts";
import { isRollHalf } from "../../cluster/plan/drain/roll-halves.ts";
import type { ClusterRecord, Plan } from "../../cluster/plan/plan-types.ts";
import { resolvePlanOptions, withRunOptions } from "../../cluster/plan/run-options.ts";
import type { UnstampedEvent } from "../../cluster/run/base/decision.ts";
import type { Run } from "../../cluster/run/model/run.ts";
import type { ParentJob } from "../../cluster/run/model/run-events.ts";
import { validateWindowOptions, WINDOW_RULE } from "../../cluster/windows/window-rule.ts";
import type { Lease } from "../../journal/leadership/lease.ts";
import type { ClusterRegistry, KnownCluster } from "../../store/cluster-registry.ts";
import { refuseStoppedSinceTry } from "../../store/desired-state/boot-record.ts";
import { selectStartable } from "../../store/desired-state/desired-state.ts";
import { type EventStore, stampEvent } from "../../store/event-store.ts";
import type { Job } from "../../store/jobs/job.ts";
import type { Claimant } from "../../store/jobs/occupancy.ts";
import { mustFitRun } from "../../store/jobs/scope.ts";
import { readDesiredState } from "../../store/projection.ts";
import type { ChangeKeeper } from "../change-keeper.ts";
import type { Leadership } from "../leadership.ts";
import type { Planner } from "../planning/planner.ts";
import type { RunRegistry } from "../run-registry.ts";
import type { RunRecord, StartRunRequest } from "../run-requests.ts";
import type { CheckTickets, TicketVerdict } from "../site-checks/check-tickets.ts";
import type { ExecutorRegistry } from "./executor-registry.ts";
import type { Neighbours } from "./neighbours.ts";

export interface RunStarterDependencies {
  /** Name of this controller. */
  readonly name: string;
  readonly leadership: Leadership;
  readonly store: EventStore;
  readonly clusters: ClusterRegistry;
  readonly runs: RunRegistry;
  readonly executors: ExecutorRegistry;
  readonly held: AvailableDefinitions;
  readonly clock: Pick<Clock, "wall">;
  readonly readClusterRecord: (cluster: string) => ClusterRecord;
  readonly planner: Planner;
  readonly changes: Pick<ChangeKeeper, "recordLostTasks">;
  readonly neighbours: Pick<Neighbours, "recordBaselines">;
  readonly jobRegistry: {
    find(id: string): Job | undefined;
    /** Throws run-open or in-order. */
    mustBeFree(cluster: string, claimant: Claimant): void;
    /** Throws in-order. */
    mustAdmitUndo(jobId: string | undefined): void;
    /** Throws wrong-run-state. */
    mustStillWant(step: ParentJob): void;
  };
  /** Returns the run's approval, or null if it needs no second person. Throws approval-needed, own-approval, approval-over. */
  readonly mustBeApproved: (request: StartRunRequest) => GivenApproval | null;
  readonly checkTickets: CheckTickets;
  readonly log: Logger;
}

interface StartedRun {
  readonly run: RunRecord | null;
  readonly plan: Plan;
}

type ApprovedRequest = Omit<StartRunRequest, "approval"> & { readonly approval: GivenApproval | null };

export class RunStarter {
  readonly #dependencies: RunStarterDependencies;
  /** Clusters whose run is being started, so that two callers never plan the same one at once. */
  readonly #starting = new Map<string, { plansFor: string | undefined }>();
  readonly #keys = new RequestKeys<StartedRun>();

  constructor(dependencies: RunStarterDependencies) {
    this.#dependencies = dependencies;
  }

  /** Plans again and starts the run. `run` is null if the plan is refused. Throws run-open, in-order, approval-needed, plan-changed. */
  start(request: StartRunRequest): Promise<StartedRun> {
    return this.#keys.once(
      request,
      () => this.#startedBefore(request),
      () => this.#checkAndStart(request),
    );
  }

  /**
   * Whether a run of the cluster is being started. A plan for a job that has ended does not count: it may still wait for probes, but starts
   * nothing.
   */
  isStarting(cluster: string): boolean {
    const claim = this.#starting.get(cluster);
    return claim !== undefined && this.#dependencies.jobRegistry.find(claim.plansFor ?? "")?.status.is !== "ended";
  }

  /** Finds the run that a request with the same key has started before, also at another controller. Null if there is none. */
  async #startedBefore({ cluster, key }: StartRunRequest): Promise<RequestedBefore<StartedRun> | null> {
    const { runs, leadership } = this.#dependencies;
    leadership.mustLead();
    const summary = runs.all(cluster).find((run) => run.key === key);
    if (!summary) return null;
    const run = await runs.get(summary.id);
    return { ...summary, answer: { run, plan: run.run.plan } };
  }

  /** The ticket is checked before the cluster is claimed, so that a ticket system that hangs holds up no other request. */
  #checkAndStart(request: StartRunRequest): Promise<StartedRun> {
    const { leadership, checkTickets } = this.#dependencies;
    leadership.mustLead();
    const checking = request.parentJob ? null : checkTickets({ ...request, clusters: [request.cluster] });
    return checking ? checking.then((verdict) => this.#start(request, verdict)) : this.#start(request);
  }

  async #start(request: StartRunRequest, addTicketVerdict?: TicketVerdict): Promise<StartedRun> {
    const { leadership, store, clusters, runs, planner, jobRegistry, mustBeApproved } = this.#dependencies;
    const lease = leadership.mustLead();
    if (!request.parentJob) {
      mustFitRun(request.verb, request.options);
      validateWindowOptions(request);
    }
    if ((request.options.manual || request.options.step) && request.onPause === "abort")
      throw new MusterError("bad-input", "--manual and --step wait for a person; leave out --on-pause abort");
    // Only a job covers every cluster of the host.
    if (
      isRollHalf(request.verb) &&
      !request.parentJob &&
      !clusters.get(request.cluster).definition.procedures[request.verb]
    )
      throw new MusterError(
        "bad-input",
        `${request.verb} is for a whole host: use /v1/orders or StartOrder, with options.hosts`,
      );
    clusters.review(request.cluster);
    const stored = clusters.get(request.cluster);
    const { definition } = stored;
    const known = { ...stored, cluster: withRunOptions(stored.cluster, definition, request.options.set) };
    const { name } = known.cluster;
    jobRegistry.mustBeFree(name, { job: request.parentJob?.id ?? null });
    jobRegistry.mustAdmitUndo(request.options.undo);
    const approval = mustBeApproved(request);
    if (this.isStarting(name))
      throw new MusterError(
        "run-open",
        `someone else is starting a run of ${name} right now; see whose: muster runs ${name}`,
      );
    const claim = { plansFor: request.parentJob?.id };
    this.#starting.set(name, claim);
    try {
      const pin = request.parentJob || approval ? "" : request.pin;
      const about = { ...request, cluster: known.cluster, jobId: request.parentJob?.id };
      const [made, neighbourBaselines] = await Promise.all([
        planner.plan(name, request.verb, request.options, new Set(), pin),
        this.#dependencies.neighbours.recordBaselines(planner, about, () => lease.nextToken()),
      ]);
      // A job checks windows before each batch, and finishes a batch that it has begun. One with a deadline has no batches.
      const isOfBatch = request.parentJob && !jobRegistry.find(request.parentJob.id)?.deadline;
      const [checked = made] = addTicketVerdict?.([made]) ?? [];
      const plan = isOfBatch ? { ...made, refused: made.refused.filter(({ rule }) => rule !== WINDOW_RULE) } : checked;
      if (plan.refused.length > 0) return { run: null, plan };
      const record = approval?.is === "autostart" && selectStartable(readDesiredState(store.state, name));
      const refused = record ? refuseStoppedSinceTry(record, plan) : [];
      if (refused.length > 0) return { run: null, plan: { ...plan, refused } };
      if (request.pin !== "" && request.pin !== plan.id)
        throw new MusterError(
          "plan-changed",
          `the plan is ${plan.id} now, not ${request.pin}: the state of the cluster has changed`,
        );
      if (clusters.get(name).definition.digest !== definition.digest)
        throw new MusterError("plan-changed", `the hosts of ${name} have another definition by now; plan again`);
      // The run keeps the file that was read before the plan.
      if (clusters.get(name).cluster.fileDigest !== stored.cluster.fileDigest)
        throw new MusterError("plan-changed", `another file of ${name} was applied while this was planned; plan again`);
      if (request.parentJob) jobRegistry.mustStillWant(request.parentJob);
      claim.plansFor = undefined;
      const id = await this.#create(
        lease,
        known,
        { ...plan, ...(neighbourBaselines.length > 0 && { neighbourBaselines }) },
        { ...request, approval },
      );
      return { run: await runs.get(id), plan };
    } finally {
      if (this.#starting.get(name) === claim) this.#starting.delete(name);
    }
  }

  /** Continues a run that the previous leader left open. */
  async takeOver(run: Run, lease: Lease): Promise<void> {
    const { name, store, held, executors } = this.#dependencies;
    const newest = `${run.cluster.name}.${store.state.newest.get(run.cluster.name)}`;
    if (run.id !== newest) {
      // A run begins only when the one before has ended, so this one must not be continued.
      const verdict = `NATS lost the end of this run, so its result is unknown; ${newest} began after it`;
      await this.#write(lease, run.id, { type: "run-ended", how: "aborted", verdict });
      return;
    }
    await this.#write(lease, run.id, { type: "epoch-began", epoch: lease.epoch, controller: name });
    await store.skipOrphans(run.id, lease.lost);
    const { product } = run.cluster;
    const [installed] = held.digests(product);
    if (run.status.is === "running" && installed !== undefined && held.find(product, run.digest) === null) {
      const reason = `the run was planned with the definition ${run.digest} of ${product}, and this controller has only ${installed}`;
      await this.#write(lease, run.id, { type: "paused", rule: "definition-changed", reason, node: null, seen: null });
    }
    const current = store.state.runs.get(run.id);
    // During the write, other code may have requested probes with a higher token. Only observations requested from now
    // on count.
    if (current)
      executors.startExecutor({ ...current, watermark: lease.nextToken() }, () =>
        store.state.clusterRecords.get(run.cluster.name),
      );
  }

  /** Writes the first event of a run and begins to execute it. Returns its id. */
  async #create(lease: Lease, known: KnownCluster, plan: Plan, request: ApprovedRequest): Promise<string> {
    const { store, runs, executors, readClusterRecord, log } = this.#dependencies;
    const { cluster, text, definition } = known;
    const { who, reason, ticket, onPause, options, parentJob, key, approval } = request;
    const { debts, lastLostRun, lostTasks, hasForgottenRuns } = readClusterRecord(cluster.name);
    if (lostTasks || hasForgottenRuns) await this.#dependencies.changes.recordLostTasks(cluster.name);
    const { id, ...gap } = runs.nextId(cluster.name, lastLostRun);
    await this.#write(lease, id, {
      type: "run-created",
      run: id,
      ...gap,
      cluster,
      clusterText: text,
      digest: definition.digest,
      plan,
      who,
      reason,
      ticket,
      onPause,
      options: resolvePlanOptions(cluster, definition, options),
      // Nothing can be restored in a proxy that the file no longer names.
      owed: debts.filter(({ proxy }) => !proxy || cluster.proxies?.some(({ name }) => name === proxy.name)),
      ...(parentJob ? { parentJob } : {}),
      ...(key === undefined ? {} : { key }),
      ...(approval ? { approval } : {}),
      epoch: lease.epoch,
    });
    if (approval?.is === "without")
      log.warn({ run: id, who, reason }, "starts without the approval that the cluster needs");
    const run = store.state.runs.get(id);
    if (!run) throw new MusterError("internal", `run ${id} is in the journal but not in memory`);
    executors.startExecutor(run, () => store.state.clusterRecords.get(run.cluster.name));
    return id;
  }

  async #write(lease: Lease, run: string, draft: UnstampedEvent): Promise<void> {
    const { store, clock } = this.#dependencies;
    await store.write(
      run,
      stampEvent(draft, clock.wall(), () => lease.nextToken()),
    );
  }
}

interface Keyed {
  readonly key?: string;
  readonly verb: Verb;
  readonly who: string;
}

export interface RequestedBefore<Answer> {
  readonly id: string;
  readonly verb: Verb;
  readonly who: string;
  readonly answer: Answer;
}

/**
 * Gives a request that is sent again the answer of the first one, so that a lost answer never starts anything twice. A request's key is
 * stored in the journal with the run or job that it started.
 */
export class RequestKeys<Answer> {
  /** Requests that are being answered. */
  readonly #pending = new Map<string, Promise<Answer>>();

  /**
   * Returns the earlier answer that `before` finds, or else calls `answer`. Throws MusterError("bad-input") if the key belongs to another
   * request.
   */
  async once(
    request: Keyed,
    before: () => Promise<RequestedBefore<Answer> | null>,
    answer: () => Promise<Answer>,
  ): Promise<Answer> {
    if (request.key === undefined) return await answer();
    const same = JSON.stringify(request);
    const pending = this.#pending.get(same);
    if (pending) return await pending;
    const answering = this.#answer(request, before, answer);
    this.#pending.set(same, answering);
    try {
      return await answering;
    } finally {
      this.#pending.delete(same);
    }
  }

  async #answer(
    { key, verb, who }: Keyed,
    before: () => Promise<RequestedBefore<Answer> | null>,
    answer: () => Promise<Answer>,
  ): Promise<Answer> {
    const found = await before();
    if (!found) return await answer();
    if (found.verb === verb && found.who === who) return found.answer;
    throw new MusterError("bad-input", `the key "${key}" belongs to ${found.id}, ${found.verb} by ${found.who}`);
  }
}
