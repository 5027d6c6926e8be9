/** Plans by the controller, or here from a file, and prints it. */

import { formatChange } from "../../../shared/advice/format-request.ts";
import type { Procedure } from "../../../shared/definition/procedures.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { readVerb } from "../../../shared/verbs.ts";
import type { Plan } from "../../../shared/wire/generated/muster/controller/v1/Plan.ts";
import { encodePlanOptions } from "../../api/messages/plan-options.ts";
import { type CliContext, printResult } from "../context/cli-context.ts";
import { EXIT, UsageError } from "../context/exit-codes.ts";
import { planDocument } from "../output/plan/plan-document.ts";
import { nextSteps, renderPlan } from "../output/plan/render-plan.ts";
import { renderRunbook } from "../output/plan/render-runbook.ts";
import { type PlanFlags, planOptions, procedureNamed } from "./plan-flags.ts";
import { planJob, type ShownPlan, showJobPlan } from "./plan-job.ts";
import { selectSeveral } from "./several-clusters.ts";

export interface ShowPlanFlags extends PlanFlags {
  readonly all?: boolean;
  readonly selector?: string;
  readonly file?: readonly string[];
  readonly capture?: string;
}

export async function showPlan(
  context: CliContext,
  verb: string,
  clusters: readonly string[],
  flags: ShowPlanFlags,
): Promise<number> {
  const wanted: Procedure | "patch" = verb === "patch" ? verb : procedureNamed(verb);
  const [cluster] = clusters;
  const options = planOptions(flags);
  const byHand = context.settings.output === "runbook";
  const file = flags.file?.[0] ?? (cluster === undefined && !flags.all ? flags.capture : undefined);
  if (file !== undefined) {
    requireOfflinePlan(wanted, flags);
    if (cluster !== undefined)
      throw new UsageError(`both a cluster (${cluster}) and -f ${flags.file}`, "give one of them");
    const { offlinePlan, planSite } = await import("../offline/offline-plan.ts");
    const request = { verb: wanted, capture: flags.capture ?? null, options, byHand };
    const job = planSite(flags.file ?? [file], request, context.terminal.err);
    if (job) return printJob(context, showJobPlan(job));
    const plan = offlinePlan({ ...request, file });
    return printPlan(context, plan, [
      "",
      `Plan ${plan.id}, made here from ${[flags.file, flags.capture].filter(Boolean).join(" and ")}. Nothing was executed.`,
      ...(context.settings.output === "wide" ? [] : ["For reasons and whole commands, add -o wide."]),
    ]);
  }
  if (wanted === "patch" && byHand)
    throw new UsageError("a patch has no runbook", "see: muster plan roll CLUSTER -o runbook");
  if ((flags.powerOff || flags.powerOn) && byHand)
    throw new UsageError("a runbook does not switch power", "leave out --power-off and --power-on");
  const several = await selectSeveral(context, wanted, clusters, flags);
  if (several && context.settings.output === "runbook")
    throw new UsageError(
      "-o runbook is for one cluster at a time",
      `run muster plan ${wanted} CLUSTER -o runbook for each`,
    );
  if (several) {
    const jobPlan = await planJob(await context.fleet(), wanted, several, flags, false);
    const command = formatChange({ verb: readVerb(wanted), clusters: several.clusters, options });
    return printJob(context, jobPlan, several.all ? [] : [`  run      ${command} --plan ${jobPlan.id} --reason "..."`]);
  }
  if (cluster === undefined)
    throw new UsageError("plan what?", `name a cluster, or a file: muster plan ${wanted} -f FILE`);
  if (flags.capture !== undefined)
    throw new UsageError("--capture is for plans from a file", "add -f FILE, or leave --capture out");
  const fleet = await context.fleet();
  const plan = await fleet.call("MakePlan", { cluster, verb: wanted, options: encodePlanOptions(options), byHand });
  return printPlan(context, plan, nextSteps(plan, options));
}

function requireOfflinePlan(wanted: string, flags: ShowPlanFlags): void {
  const file = flags.file?.join(" -f ") ?? "FILE";
  if (wanted === "patch")
    throw new UsageError(
      "the plan of a patch needs the hosts' agents",
      `without them: muster rehearse patch -f ${file}`,
    );
  if (flags.within)
    throw new UsageError(
      "--within needs the controller's earlier runs",
      `without them: muster rehearse stop -f ${file} --within ...`,
    );
  if (flags.powerOff || flags.powerOn || flags.keepOn)
    throw new UsageError(
      "a plan that switches power needs the controller",
      `without it: muster rehearse ${wanted} -f ${file} --power-${flags.powerOn ? "on" : "off"}`,
    );
}

function printJob(context: CliContext, plan: ShownPlan, continuations: readonly string[] = []): number {
  const footer = plan.refusal === null ? continuations : [];
  printResult(context, plan.document, (style) => [plan.render(" Nothing was executed.", style), ...footer].join("\n"));
  return plan.refusal === null ? EXIT.done : EXIT.refused;
}

function printPlan(context: CliContext, plan: Plan, footer: readonly string[]): number {
  const { terminal, settings } = context;
  const taken = plan.refused.find(({ rule }) => rule === "run-open" || rule === "in-order");
  if (taken && settings.output !== "json") terminal.out(`${sanitize(taken.message)}\n`);
  printResult(context, planDocument(plan), (style) =>
    settings.output === "runbook" ? renderRunbook(plan, style) : renderPlan(plan, footer, style),
  );
  return plan.refused.length > 0 ? EXIT.refused : EXIT.done;
}
