/** Hands each step to the code of its kind of job, and follows each open command, also those that an earlier leader has issued. */

import { MusterError } from "../../../shared/errors.ts";
import type { Logger } from "../../../shared/log.ts";
import { sendCommand } from "../../runtime/agents/command-delivery.ts";
import type { RunStarter } from "../../runtime/execution/run-starter.ts";
import { findCommand, type HostCommand, type Job, listOpenCommands } from "../../store/jobs/job.ts";
import type { JobEventBody } from "../../store/jobs/job-events.ts";
import { mayCloseJob } from "../../store/jobs/occupancy.ts";
import { getKind, switchesPower } from "../../store/jobs/scope.ts";
import type { Attempt } from "./begin-step.ts";
import type { HostStepHandler, JobContext } from "./kind.ts";
import { attemptRun } from "./run-step.ts";

/** The wait before Muster's own host is powered off. It lets those who watch the job receive its end first. */
const LAST_DELAY_MS = 1_000;
/** The power-off of Muster's own host is sent within this time of being journalled, or never. */
const LAST_WITHIN_MS = 15_000;

const mayReachAgent = ({ action, status, last }: HostCommand): boolean =>
  status.is === "running" && !last && !["power-on", "hard-off", "await-agent"].includes(action);

interface StepRunnerDependencies extends JobContext {
  readonly starter: RunStarter;
  readonly log: Logger;
  readonly onLost: (reason: unknown) => void;
}

export class StepRunner {
  readonly #dependencies: StepRunnerDependencies;
  readonly #following = new Map<string, { readonly over: AbortController; readonly sendByMs: number }>();

  constructor(dependencies: StepRunnerDependencies) {
    this.#dependencies = dependencies;
  }

  /** Checks a step, and begins its run or returns the event that begins it. Throws run-open, in-order, not-leader, and planning errors. */
  attempt(job: Job, index: number): Promise<Attempt> {
    const context = this.#dependencies;
    const step = job.steps[index];
    if (!step) throw new TypeError(`${job.id} has no step ${index}`);
    if (step.kind === "run") return attemptRun(context, context.starter, job, step);
    return this.#findHandler(job).attempt(context, job, step);
  }

  #findHandler(job: Job): HostStepHandler {
    const { hostSteps } = getKind(this.#dependencies.kinds, job);
    if (!hostSteps) throw new TypeError(`the kind of ${job.id} has no steps on hosts`);
    return hostSteps;
  }

  /** Follows a command, and records its end. Does nothing if it is followed already. After a failure, the next call begins again. */
  follow(job: Job, command: HostCommand, maySend: () => boolean, record: (end: JobEventBody) => Promise<void>): void {
    const { agents, realTime: clock, log, onLost } = this.#dependencies;
    const { id, host } = command;
    if (this.#following.has(id)) return;
    const over = new AbortController();
    this.#following.set(id, { over, sendByMs: clock.now() + (maySend() ? LAST_WITHIN_MS : 0) });
    const signal = AbortSignal.any([over.signal, this.#dependencies.signal]);
    const delivery = { agents, host, id, signal, clock, onUnavailable: () => undefined };
    this.#findHandler(job)
      .follow(this.#dependencies, delivery, command, maySend)
      .then((end) => end && record(end))
      .catch((err: unknown) => {
        if (err instanceof MusterError && (err.code === "stale-epoch" || err.code === "other-journal")) onLost(err);
        else log.error({ cmd: id, err }, "cannot follow a command");
      })
      .finally(() => {
        over.abort();
        this.#following.delete(id);
      });
  }

  /**
   * Closes a job that has ended: its agents start none of its commands any more, and may forget those that have ended. Unless the job was
   * aborted, the power-off of Muster's own hosts is sent now.
   */
  close(job: Job): void {
    const { agents, jobRegistry, log } = this.#dependencies;
    const { id, steps, status } = job;
    const last =
      status.is === "ended" && status.how !== "aborted" ? listOpenCommands(job).filter((one) => one.last) : [];
    for (const command of last)
      this.#sendLast(command).catch((err: unknown) => log.error({ cmd: command.id, err }, "cannot power off"));
    for (const [command, { over }] of this.#following) if (command.startsWith(`${id}/`)) over.abort();
    const warn = (host: string) => (err: unknown) => log.warn({ host, order: id, err }, "cannot close a job");
    const issued = steps.flatMap((step) => findCommand(step) ?? []).sort((a, b) => a.startedAtMs - b.startedAtMs);
    const others = jobRegistry.readSituation().openJobs.filter((one) => one.id !== id);
    for (const [host, own] of Map.groupBy(issued, (one) => one.host)) {
      // Resolving also keeps a command that is still on its way from starting.
      const open = own.flatMap((one) => (mayReachAgent(one) ? one.id : []));
      if (!switchesPower(job.options) && mayCloseJob(others, id, host)) agents.closeRun(host, id).catch(warn(host));
      else if (open.length > 0) agents.resolveCommands(host, open).catch(warn(host));
    }
  }

  /**
   * Sends the power-off of a host that Muster depends on. Only the process that issued the command can send it, so it never fires after a
   * restart. Its result is only logged.
   */
  async #sendLast({ id, host, action, boot }: HostCommand): Promise<void> {
    const { agents, realTime: clock, log } = this.#dependencies;
    const sendByMs = this.#following.get(id)?.sendByMs ?? 0;
    const over = new AbortController();
    const signal = AbortSignal.any([over.signal, this.#dependencies.signal]);
    await clock.sleep(LAST_DELAY_MS, signal);
    const delivery = { agents, host, id, signal, clock, onUnavailable: () => undefined };
    const sending = sendCommand(delivery, { node: {}, action, parameters: { boot } }, () => clock.now() < sendByMs);
    const outcome = await Promise.race([sending, clock.sleep(LAST_WITHIN_MS, signal).catch(() => null)]).finally(() =>
      over.abort(),
    );
    log.warn({ cmd: id, host, ...outcome }, "power-off of a host that Muster depends on");
  }
}
