/** The commands with which a person steers a run or a job: pause, resume, retry, skip and abort. */
import type { OperatorRequest } from "../client/operator-request.ts";
import type { CliContext, MusterCommand } from "../context/cli-context.ts";
import { UsageError } from "../context/exit-codes.ts";
import { addStartFlags, type FollowUpFlags, type ResumeFlags } from "./change-flags.ts";
import { listed } from "./plan-flags.ts";

async function send(context: CliContext, run: string, request: OperatorRequest): Promise<number> {
  return (await import("../client/operator-request.ts")).sendRequest(context, run, request);
}

/** `muster pause`: issues no new commands. Running ones finish. */
export function addPause(program: MusterCommand): void {
  program
    .command("pause")
    .summary("start nothing new; running commands finish")
    .argument("<run>", "CLUSTER.42, or the cluster; or a job such as order.7")
    .option("--reason <text>", "why, recorded with the run", "")
    .examples([["muster pause bi-prod", "and later: muster resume bi-prod"]])
    .perform((context, run: string, flags: { readonly reason: string }) =>
      send(context, run, { what: "pause", reason: flags.reason }),
    );
}

/** `muster resume`: continues what is paused, or plans what is left of an aborted run or job. */
export function addResume(program: MusterCommand): void {
  const command = program
    .command("resume")
    .summary("continue what is paused, aborted or interrupted")
    .description(
      "A paused run is checked again, and continues. Of one that has ended, what is left gets a new plan, which you confirm.",
    )
    .argument("<run>", "CLUSTER.42, order.7, or the cluster for its latest work")
    .option("--override <rule>", "continue although this rule paused or refuses it; repeatable", listed)
    .option("--dry-run", "of ended work: only show the plan");
  addStartFlags(command);
  command
    .examples([
      ["muster resume bi-prod", "check again and continue, or show what is left and ask"],
      ["muster resume bi-prod --override roles-changed", "continue with the current roles"],
    ])
    .perform(async (context, run: string, flags: ResumeFlags) =>
      (await import("./resume-work.ts")).resumeWork(context, run, flags),
    );
}

/** `muster retry`: repeats a node's step, unless a new observation already shows its goal. */
export function addRetry(program: MusterCommand): void {
  program
    .command("retry")
    .summary("run a node's failed command once more")
    .argument("<run>", "CLUSTER.42, or the cluster; or a job such as order.7")
    .argument("<node>", "the node; for a step of a job such as order.7, its host or cluster")
    .option("--hard-off", "retry a power-off that hangs by cutting the host's power through its device")
    .option("--reason <text>", "why, for --hard-off")
    .examples([
      ["muster retry bi-prod bi-04", "the node is checked first"],
      ['muster retry order.7 db-1 --hard-off --reason "hangs"', "what its disks have not written is lost"],
    ])
    .perform(
      async (context, run: string, node: string, { hardOff, reason = "" }: { hardOff?: boolean; reason?: string }) => {
        if (hardOff && reason.trim() === "")
          throw new UsageError("--hard-off needs a reason", 'say why: --reason "..."');
        if (!hardOff && reason !== "") throw new UsageError("a retry records no reason", "leave out --reason");
        return send(context, run, hardOff ? { what: "hard-off", node, reason } : { what: "retry", node });
      },
    );
}

/** `muster skip`: continues without a node and records the reason. */
export function addSkip(program: MusterCommand): void {
  program
    .command("skip")
    .summary("continue without a node, with a reason")
    .argument("<run>", "CLUSTER.42, or the cluster; or a job such as order.7")
    .argument(
      "<node>",
      "the node; for a job of several clusters, the cluster whose next step is skipped; for a patch or a power step, the host",
    )
    .requiredOption("--reason <text>", "why, recorded with the run")
    .examples([['muster skip bi-prod bi-04 --reason "host is being replaced"', "the run ends with bi-04 not verified"]])
    .perform(async (context, run: string, node: string, flags: { readonly reason: string }) => {
      if (flags.reason.trim() === "") throw new UsageError("the reason is empty", 'say why: --reason "..."');
      return send(context, run, { what: "skip", node, reason: flags.reason });
    });
}

/** `muster abort`: resolves open commands, pays what debts it can, frees the cluster. Undoes nothing unless asked. */
export function addAbort(program: MusterCommand): void {
  program
    .command("abort")
    .summary("end a run; nothing is undone")
    .argument("<run>", "CLUSTER.42, or the cluster; or a job such as order.7")
    .option("--reason <text>", "why, recorded with the run", "")
    .option("--undo", "undo its tasks, and restart the nodes that got them; shows that plan first")
    .option("-y, --yes", "with --undo: do not ask, even before an outage")
    .option("--override <rule[:node]>", "with --undo: continue although this rule refuses; repeatable", listed)
    .examples([["muster abort bi-prod", "running commands finish, the lock is released, nothing is undone"]])
    .perform(async (context, run: string, flags: FollowUpFlags & { readonly undo?: boolean }) => {
      if (flags.undo) return (await import("./undo-run.ts")).undoRun(context, run, flags);
      if (flags.override?.length)
        throw new UsageError("no rule refuses an abort", "leave out --override, or add --undo");
      return send(context, run, { what: "abort", reason: flags.reason });
    });
}
