/** Flags of the commands that change a cluster. */
import { type Command, Option } from "commander";
import type { Procedure } from "../../../shared/definition/procedures.ts";
import { addPlanFlags, type PlanFlags } from "./plan-flags.ts";

export interface ChangeFlags extends PlanFlags {
  readonly yes?: boolean;
  readonly detach?: boolean;
  readonly plan?: string;
  readonly reason: string;
  readonly all?: boolean;
  readonly selector?: string;
  readonly ticket: string;
  readonly onPause: "ask" | "abort";
  readonly withoutApproval?: boolean;
}

export type FollowUpFlags = Pick<ChangeFlags, "reason" | "yes" | "override">;

export interface ResumeFlags extends ChangeFlags {
  readonly dryRun?: boolean;
}

export interface DrainFlags extends ChangeFlags {
  readonly job?: string;
  /** Milliseconds. */
  readonly wait?: number;
  readonly dryRun?: boolean;
}

export const addChangeFlags = (command: Command, verb: Procedure | "patch"): Command =>
  addPlanFlags(addStartFlags(command), verb);

/** How a confirmed plan is started. */
export function addStartFlags(command: Command): Command {
  return command
    .option("-y, --yes", "do not ask; never implies --override")
    .option("--plan <id>", "run only if the plan still has this id")
    .option("--reason <text>", "why, recorded with the run", "")
    .option("--ticket <id>", "recorded with the run", "")
    .option("--without-approval", "only as root on a controller's host: no second person; recorded")
    .option("--detach", "start the run and return without waiting")
    .addOption(
      new Option("--on-pause <what>", "what to do if the run pauses").choices(["ask", "abort"]).default("ask"),
    );
}
