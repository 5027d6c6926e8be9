/**
 * Carries out the decisions of the open jobs: writes their events and begins their steps. One pass over all open jobs is called a turn. All
 * state is in the journal, so any leader can continue.
 */

import type { Logger } from "../../../shared/log.ts";
import { memoizeLast } from "../../../shared/memoize-last.ts";
import type { ParentJob } from "../../cluster/run/model/run-events.ts";
import type { ExecutorRegistry } from "../../runtime/execution/executor-registry.ts";
import type { EventStore } from "../../store/event-store.ts";
import { type Job, listClusters, listOpenCommands } from "../../store/jobs/job.ts";
import type { JobEventBody } from "../../store/jobs/job-events.ts";
import { addPowerVerdict, type JobEnd } from "../../store/jobs/results.ts";
import { type Attempt, type AttemptClocks, beginStep } from "./begin-step.ts";
import { decideBlocker, decideTakeover, listDecisions } from "./decide-job.ts";
import type { JobRegistry } from "./job-registry.ts";
import { type OperatorJobRequest, validateJobRequest } from "./job-request.ts";
import { type Decide, type PolicyKind, selectPolicy } from "./policy.ts";
import type { StepRunner } from "./step-runner.ts";

/** A command must be sent within this time of its checks. Otherwise it is resolved, so that it never starts, and is checked again. */
const SEND_WITHIN_MS = 10_000;

export interface JobExecutorDependencies extends AttemptClocks {
  readonly store: Pick<EventStore, "write" | "state">;
  readonly kinds: readonly PolicyKind[];
  readonly jobRegistry: JobRegistry;
  readonly executors: Pick<ExecutorRegistry, "of">;
  readonly steps: Pick<StepRunner, "attempt" | "follow" | "close">;
  /** Finds the blockers of a power-off of the job's hosts. Never rejects. */
  readonly checkHosts: (job: Job) => Promise<Parameters<typeof addPowerVerdict>[2]>;
  /** False as soon as this controller may not start anything any more. */
  readonly mayIssue: () => boolean;
  readonly announce: () => void;
  readonly log: Logger;
}

export class JobExecutor {
  readonly #dependencies: JobExecutorDependencies;
  readonly #jobs: JobRegistry;
  /** The steps that are being checked and planned now, with why their last attempt was refused. */
  readonly #beginning = new Map<string, string>();
  /**
   * Returns why each step of a job last waited. The key is the job's list of batches, which stays the same object while the job is kept.
   */
  readonly #causesOf = memoizeLast((_: Job["batches"]) => new Map<number, string>());
  /** The jobs whose hosts are being checked for their verdicts. */
  readonly #concluding = new Set<string>();
  /** The end of the queue of turns. They run one at a time, so that nothing is decided twice. */
  #turning: Promise<unknown> = Promise.resolve();

  constructor(dependencies: JobExecutorDependencies) {
    this.#dependencies = dependencies;
    this.#jobs = dependencies.jobRegistry;
  }

  whyRefused = (of: ParentJob): string => this.#beginning.get(keyOf(of)) ?? "";
  isBeginning = (of: ParentJob): boolean => this.#beginning.has(keyOf(of));

  /** Applies an operator's request to a job, and resolves when it is in the journal. Throws not-found, wrong-run-state. */
  async request(id: string, request: OperatorJobRequest): Promise<Job> {
    const known = this.#jobs.find(id) ?? (await this.#jobs.read(id));
    return await this.#inTurn(async () => {
      await this.#answer(known, request);
      this.turn();
      return this.#reread(known);
    });
  }

  /** Takes over the open jobs when this controller begins to lead. Call it before runs are taken over. */
  async takeOver(): Promise<void> {
    for (const job of this.#jobs.openJobs) await this.#carryOut(job, decideTakeover);
  }

  /** Queues a turn, which decides every open job again. Call it when a run has ended, a step did not begin, or the lease is valid again. */
  turn(): void {
    this.#inTurn(async () => {
      for (const job of this.#jobs.openJobs) {
        if (!this.#dependencies.mayIssue() || this.#reread(job).status.is === "ended") continue;
        this.#followCommands(job);
        for (const decide of listDecisions(this.#dependencies.kinds, job)) await this.#carryOut(job, decide);
      }
    }).catch((err: unknown) => this.#dependencies.log.error({ err }, "cannot continue open work"));
  }

  async write(id: string, event: JobEventBody): Promise<void> {
    const { store, clock, log, steps, announce } = this.#dependencies;
    await store.write(id, { atMs: clock.wall(), ...this.#addRunsBefore(id, event) });
    log.info({ order: id, type: event.type }, event.type);
    const job = this.#jobs.find(id);
    if (job?.status.is === "ended") steps.close(job);
    announce();
  }

  #addRunsBefore(id: string, event: JobEventBody): JobEventBody {
    if (!("steps" in event) && event.type !== "order-resumed") return event;
    const clusters = "steps" in event ? listClusters(event) : (this.#jobs.find(id)?.clusters ?? []);
    const { newest } = this.#dependencies.store.state;
    return { ...event, runsBefore: Object.fromEntries(clusters.map((name) => [name, newest.get(name) ?? 0])) };
  }

  async #carryOut(known: Job, decide: Decide): Promise<void> {
    const { executors, log } = this.#dependencies;
    const job = this.#reread(known);
    for (const effect of decide(job, this.#jobs.readSituation(this.isBeginning))) {
      if (effect.do === "append") await this.write(job.id, effect.event);
      else if (effect.do === "conclude") this.#conclude(job, effect.event);
      else if (effect.do === "begin") this.#begin(job, effect.step);
      else if (effect.do === "ask-job") await this.#answer(effect.job, effect.request);
      else if (effect.do === "decide-again") await this.#carryOut(job, decide);
      // Not awaited: one run must not block the job.
      else
        executors
          .of(effect.run)
          ?.ask(effect.request)
          .catch((err: unknown) => log.warn({ run: effect.run, err }, `cannot ${effect.request.do} a run`));
    }
  }

  /** Checks the job's hosts, then records its end. Other jobs go on meanwhile. If this job changes, the next turn decides again. */
  #conclude(job: Job, end: JobEnd): void {
    const { checkHosts, mayIssue, signal, log } = this.#dependencies;
    if (this.#concluding.has(job.id)) return;
    this.#concluding.add(job.id);
    checkHosts(job)
      .then((blockers) =>
        this.#inTurn(async () => {
          const { status, lastAtMs } = this.#reread(job);
          if (status.is !== job.status.is || lastAtMs !== job.lastAtMs || signal.aborted || !mayIssue()) return;
          await this.write(job.id, addPowerVerdict(job, end, blockers));
        }),
      )
      .catch((err: unknown) => log.error({ order: job.id, err }, "cannot record the end"))
      .finally(() => this.#concluding.delete(job.id));
  }

  async #answer(job: Job, request: OperatorJobRequest): Promise<void> {
    const event = validateJobRequest(this.#dependencies.kinds, this.#reread(job), request);
    if (event) await this.write(job.id, event);
  }

  #begin(job: Job, index: number): void {
    const { kinds, mayIssue, signal, log, announce } = this.#dependencies;
    const [step, of] = [job.steps[index], { id: job.id, step: index }];
    if (!step || this.isBeginning(of)) return;
    this.#beginning.set(keyOf(of), "");
    const isWanted = () => this.#jobs.wants(of);
    const recordWait = (reason: string) =>
      this.#inTurn(async () => {
        if (isWanted() && mayIssue()) await this.write(job.id, { type: "order-waiting", step: index, reason });
      });
    beginStep(this.#dependencies, selectPolicy(kinds, job), step, {
      step: index,
      causes: this.#causesOf(job.batches),
      attempt: () => this.#attempt(job, of),
      isWanted,
      recordWait,
    })
      .then(async (blocker) => {
        // A stopping controller cannot probe any more, which says nothing about the step. If the step has a new reason to wait, the next
        // turn records it.
        if (!blocker || signal.aborted || this.#jobs.findWaitReason(of) !== null) return;
        await this.#inTurn(() => this.#carryOut(job, (current) => decideBlocker(kinds, current, index, blocker)));
      })
      .catch((err: unknown) => log.error({ order: job.id, err }, "cannot begin a step"))
      .finally(() => {
        this.#beginning.delete(keyOf(of));
        announce();
      });
  }

  async #attempt(job: Job, of: ParentJob): Promise<Attempt> {
    const { steps, clock, mayIssue } = this.#dependencies;
    const attempt = await steps.attempt(this.#reread(job), of.step);
    const { event, refused } = attempt;
    this.#beginning.set(keyOf(of), refused[0]?.message ?? "");
    const checkedMs = clock.wall();
    const maySend = () => this.#jobs.wants(of) && Math.abs(clock.wall() - checkedMs) < SEND_WITHIN_MS;
    if (event)
      await this.#inTurn(async () => {
        if (!this.#jobs.wants(of) || this.#jobs.findWaitReason(of) !== null || !mayIssue()) return;
        await this.write(job.id, event);
        this.#followCommands(job, (step) => step === of.step && maySend());
        this.turn();
      });
    return attempt;
  }

  /** Follows the job's open commands. Only the caller that has just issued a command may send it; all other commands are only resolved. */
  #followCommands(job: Job, maySend: (step: number) => boolean = () => false): void {
    const { steps, mayIssue } = this.#dependencies;
    const record = (end: JobEventBody) =>
      this.#inTurn(async () => {
        if (mayIssue() && this.#reread(job).status.is !== "ended") await this.write(job.id, end);
        this.turn();
      });
    for (const command of listOpenCommands(this.#reread(job)))
      steps.follow(job, command, () => mayIssue() && maySend(command.step), record);
  }

  /** Returns the job's present state. A job that is no longer in memory has ended, whatever was last seen of it. */
  #reread(job: Job): Job {
    const ended = { is: "ended", how: "aborted", verdict: "", atMs: job.lastAtMs } as const;
    return this.#jobs.find(job.id) ?? (job.status.is === "ended" ? job : { ...job, status: ended });
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#turning.then(work);
    this.#turning = done.catch(() => undefined);
    return done;
  }
}

const keyOf = ({ id, step }: ParentJob): string => `${id}/${step}`;
