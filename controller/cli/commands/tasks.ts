/** `muster tasks`: lists the tasks that the hosts offer and what became of them, or accepts an unfinished change. */

import { type MusterCommand, printResult } from "../context/cli-context.ts";
import { currentUser } from "../context/current-user.ts";
import { UsageError } from "../context/exit-codes.ts";

interface TasksFlags {
  readonly accept?: string;
  readonly reason: string;
}

export function addTaskList(program: MusterCommand): void {
  program
    .command("tasks")
    .summary("the hosts' tasks, and how each last ended")
    .argument("[cluster]", "default: all")
    .option(
      "--accept <run>",
      "close this job's unfinished change, two-leaders, or holds; a boot may then start the nodes",
    )
    .option("--reason <text>", "why, for --accept; recorded with your name", "")
    .examples([
      ["muster tasks wh-prod", "which nodes have had which task"],
      ['muster tasks wh-prod --accept wh-prod.7 --reason "finished by hand"', "ends its alarm"],
    ])
    .perform(async (context, cluster: string | undefined, { accept: job, reason }: TasksFlags) => {
      const { renderAccepted, renderTasks } = await import("../output/render-tasks.ts");
      if (job === undefined) {
        const list = await (await context.fleet()).call("ListTasks", { cluster: cluster ?? "" });
        return printResult(context, list, (style) => renderTasks(list, style));
      }
      if (!cluster || reason.trim() === "")
        throw new UsageError(
          "--accept needs a cluster and a reason",
          'write: muster tasks CLUSTER --accept RUN --reason "..."',
        );
      const who = currentUser(context.terminal.env);
      const answer = await (await context.fleet()).call("AcceptChange", { cluster, job, who, reason });
      return printResult(context, answer, (style) => renderAccepted(answer, style));
    });
}
