/** Whether hosts have updates or need a reboot, as the commands of patches have last shown. Pure. */

import type { HostCommand, Job } from "./job.ts";
import { findCommand } from "./job.ts";

export interface Pending {
  readonly answer: "yes" | "no" | "unknown";
  /** The wall time of the command that gave the answer, and the id of its job. */
  readonly atMs: number;
  readonly order: string;
}

export type PendingWork = Partial<Record<"updates" | "reboot", Pending>>;

/** Returns the pending work by host. A host that no command has touched is left out. */
export function findPendingWork(jobs: readonly Job[]): ReadonlyMap<string, PendingWork> {
  const commands = jobs
    .flatMap((job) => job.steps.flatMap((step) => findCommand(step) ?? []).map((command) => ({ job, command })))
    .sort((a, b) => a.command.startedAtMs - b.command.startedAtMs);
  const byHost = new Map<string, PendingWork>();
  for (const { job, command } of commands) {
    const atMs = command.status.is === "ended" ? command.status.atMs : command.startedAtMs;
    const answers = readAnswers(command);
    // The packages that the job has left out may still be pending.
    if (job.withoutPackages && answers.updates === "no") answers.updates = "unknown";
    for (const [what, answer] of Object.entries(answers))
      byHost.set(command.host, { ...byHost.get(command.host), [what]: { answer, atMs, order: job.id } });
  }
  return byHost;
}

/** Returns what a command shows. One that is open or has failed outdates the earlier answer without giving a new one. */
function readAnswers({ action, status, exit }: HostCommand): Partial<Record<keyof PendingWork, Pending["answer"]>> {
  const isDone = status.is === "ended" && status.how === "done";
  const answered = !isDone ? "unknown" : exit === 0 ? "yes" : "no";
  const answerAfterwards = isDone ? "no" : "unknown";
  switch (action) {
    case "has-updates":
      return { updates: answered };
    case "patch":
      return { updates: answerAfterwards, reboot: "unknown" };
    case "reboot-needed":
      return { reboot: answered };
    case "reboot":
      return { reboot: answerAfterwards };
    default:
      return {};
  }
}
