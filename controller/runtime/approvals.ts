/**
 * Asks for the approval of a second person, and starts the change as soon as that person approves it: nothing that was approved waits for
 * its start. Whether the approval counts is checked once more where the run or job starts.
 */

import type { Clock } from "../../shared/clock.ts";
import { MusterError } from "../../shared/errors.ts";
import { hasTasks } from "../../shared/tasks.ts";
import {
  APPROVAL_WITHIN_MS,
  type Approval,
  type ApprovalEventBody,
  approvalsLog,
  type GivenApproval,
  type RequestedChange,
  readStatusNow,
} from "../cluster/approvals/approval.ts";
import {
  approvalNeeded,
  mayApprove,
  mustBeApproved,
  mustWait,
  needsApproval,
} from "../cluster/approvals/second-person.ts";
import type { Plan } from "../cluster/plan/plan-types.ts";
import { listRebootNeighbours } from "../cluster/plan/reboots.ts";
import { validateWindowOptions } from "../cluster/windows/window-rule.ts";
import { type ClusterRegistry, listReadable } from "../store/cluster-registry.ts";
import { findJob } from "../store/jobs/job-projection.ts";
import { hasDeadline, mustFitRun } from "../store/jobs/scope.ts";
import type { StoredState } from "../store/projection.ts";
import type { StartJobRequest, StartRunRequest } from "./run-requests.ts";
import type { CheckTickets } from "./site-checks/check-tickets.ts";

export interface ApprovalsDependencies {
  readonly store: { readonly state: StoredState; write(log: string, event: object): Promise<void> };
  readonly clock: Pick<Clock, "wall">;
  /** Throws MusterError("not-leader"). */
  readonly mustLead: () => void;
  /** Throws not-found, run-open or in-order. */
  readonly mustBeFree: (wants: RequestedChange) => void;
  /** Plans the change. A job has one plan for each cluster. */
  readonly plan: (wants: RequestedChange) => Promise<{ readonly id: string; readonly plans: readonly Plan[] }>;
  /** Starts the change. Returns null if it has started, or else the refused plans. Throws plan-changed, and what starting throws. */
  readonly start: (wants: RequestedChange, pin: string, approval: GivenApproval) => Promise<readonly Plan[] | null>;
  readonly checkTickets: CheckTickets;
  readonly onChange: () => void;
}

export class Approvals implements ApprovalApi {
  readonly #dependencies: ApprovalsDependencies;
  /** Who has approved each change that is being started, by the approval's id. Starting takes seconds, because it plans again. */
  readonly #starting = new Map<string, string>();

  constructor(dependencies: ApprovalsDependencies) {
    this.#dependencies = dependencies;
  }

  get #known(): ReadonlyMap<string, Approval> {
    return this.#dependencies.store.state.approvals;
  }

  all = (): readonly Approval[] => [...this.#known.values()].toReversed();

  get(name: string): Approval {
    const named = this.#known.get(name);
    if (named) return named;
    const nowMs = this.#dependencies.clock.wall();
    const [found, ...others] = this.all().filter(
      (one) => one.wants.clusters.includes(name) && readStatusNow(one, nowMs).is === "waiting",
    );
    if (!found) throw new MusterError("not-found", `nothing called "${name}" waits for an approval: muster approvals`);
    if (others.length === 0) return found;
    const ids = [found, ...others].map(({ id }) => id).join(", ");
    throw new MusterError("bad-input", `several approvals wait for ${name}; name one: ${ids}`);
  }

  async ask(wants: RequestedChange, pin: string): Promise<Approval> {
    const { clock, mustLead, mustBeFree, plan } = this.#dependencies;
    mustLead();
    if (wants.kind === "run") mustFitRun(wants.verb, wants.options);
    validateWindowOptions(wants);
    mustBeFree(wants);
    const checking = this.#dependencies.checkTickets(wants);
    const { id, plans } = await plan(wants);
    mustNotBeRefused(checking ? (await checking)(plans) : plans);
    if (pin !== "" && pin !== id) throw new MusterError("plan-changed", `the plan is ${id} now, not ${pin}`);
    const atMs = clock.wall();
    const standing = this.#known.get(id);
    if (standing && !standing.changedCluster && readStatusNow(standing, atMs).is === "waiting") return standing;
    await this.#write(wants, { type: "approval-asked", id, wants, untilMs: atMs + APPROVAL_WITHIN_MS });
    return this.get(id);
  }

  async approve(name: string, { who, shown }: { readonly who: string; readonly shown: string }): Promise<Approval> {
    const approval = this.#waiting(name);
    const { id, wants } = approval;
    mayApprove(approval, who, this.#dependencies.clock.wall());
    this.#starting.set(id, who);
    try {
      if (shown !== "" && shown !== id)
        throw new MusterError("plan-changed", `the plan is ${shown} now, and ${wants.who} has asked for ${id}`);
      const refused = await this.#dependencies.start(wants, id, { is: "given", id, who });
      if (refused) mustNotBeRefused(refused);
    } catch (error) {
      if (error instanceof MusterError && error.code === "plan-changed")
        await this.#write(wants, { type: "approval-outdated", id });
      throw error;
    } finally {
      this.#starting.delete(id);
    }
    return this.get(id);
  }

  async decline(name: string, { who, reason }: { readonly who: string; readonly reason: string }): Promise<Approval> {
    const { id, wants } = this.#waiting(name);
    await this.#write(wants, { type: "approval-declined", id, who, reason });
    return this.get(id);
  }

  #waiting(name: string): Approval {
    this.#dependencies.mustLead();
    const approval = this.get(name);
    const by = this.#starting.get(approval.id);
    if (by !== undefined) throw new MusterError("approval-over", `${approval.id}: ${by} approves it right now`);
    mustWait(approval, this.#dependencies.clock.wall());
    return approval;
  }

  async #write(wants: RequestedChange, event: ApprovalEventBody): Promise<void> {
    const { store, clock, onChange } = this.#dependencies;
    await store.write(approvalsLog(wants), { atMs: clock.wall(), ignorable: true, ...event });
    onChange();
  }
}

function mustNotBeRefused(plans: readonly Plan[]): void {
  const refused = plans.flatMap(({ cluster, refused: rules }) =>
    rules.map(
      ({ rule, message, passesWhen }) =>
        `${cluster}: ${rule}: ${message.replace(/\.$/, "")}. Passes when ${passesWhen}`,
    ),
  );
  if (refused.length > 0) throw new MusterError("plan-refused", refused.join("; "));
}

export interface ApprovalCheckDependencies {
  readonly store: { readonly state: StoredState };
  readonly clusters: Pick<ClusterRegistry, "all" | "get" | "known" | "listUnusable">;
  readonly clock: Pick<Clock, "wall">;
}

/**
 * Both functions return the approval that the journal records with the start, or null if none is needed. They throw approval-needed,
 * own-approval, approval-over.
 */
export interface ApprovalCheck {
  readonly ofRun: (request: StartRunRequest) => GivenApproval | null;
  readonly ofJob: (request: StartJobRequest) => GivenApproval | null;
}

/** Checks right before a run or a job starts whether a second person has approved it, where a cluster needs one. No start bypasses this. */
export function approvalCheck({ store, clusters, clock }: ApprovalCheckDependencies): ApprovalCheck {
  const thatNeedIt = (names: readonly string[], { verb, options }: StartRunRequest | StartJobRequest) => [
    ...names.filter((name) => needsApproval(clusters.get(name).cluster, verb, hasTasks(options))),
    ...listRebootNeighbours({ clusters: names, verb, options }, clusters.all())
      .filter((cluster) => needsApproval(cluster, "patch"))
      .map(({ name }) => name),
  ];
  const alone = (names: readonly string[], request: StartRunRequest | StartJobRequest) => {
    const { verb, pin, approval } = request;
    const starting = { verb, pin, needing: thatNeedIt(names, request), claimed: approval ?? null };
    return mustBeApproved(starting, store.state.approvals, clock.wall());
  };
  return {
    ofRun: (request) => (request.parentJob ? ofStep(request, request.parentJob.id) : alone([request.cluster], request)),
    ofJob: (request) =>
      alone(hasDeadline(request.options) ? listReadable(clusters, request.clusters) : request.clusters, request),
  };

  /**
   * Checks a run that is a step of a job. A job is approved as a whole, before its first run, but a cluster may have begun to need approval
   * since.
   */
  function ofStep(request: StartRunRequest, jobId: string): GivenApproval | null {
    const { cluster, verb } = request;
    const given = findJob(store.state.jobs, jobId)?.approval ?? null;
    const needing = given ? [] : thatNeedIt([cluster], request);
    if (needing.length > 0) throw approvalNeeded(verb, needing);
    return given;
  }
}

/** Asks a second person, and starts what that person approves. */
export interface ApprovalApi {
  /** Lists the approvals that wait and the most recent ones that are over, newest first. */
  all(): readonly Approval[];
  /** Finds an approval by its id, or by the name of a cluster for which one waits. Throws MusterError("not-found"). */
  get(name: string): Approval;
  /**
   * Plans the change and asks for its approval; starts nothing. If an approval of the same plan already waits, returns that one. Throws
   * plan-refused, plan-changed, and planning errors.
   */
  ask(wants: RequestedChange, pin: string): Promise<Approval>;
  /**
   * Approves and starts the change. `shown` is the id of the plan that the approver has seen; empty means the plan that was asked for.
   * Throws own-approval, approval-over, plan-changed, and what starting throws.
   */
  approve(name: string, by: { readonly who: string; readonly shown: string }): Promise<Approval>;
  /** Throws approval-over. */
  decline(name: string, by: { readonly who: string; readonly reason: string }): Promise<Approval>;
}
