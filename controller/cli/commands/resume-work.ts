/** `muster resume`: continues what is paused, or plans what is left of work that has ended unfinished. */

import { formatSteering } from "../../../shared/advice/format-request.ts";
import { MusterError } from "../../../shared/errors.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { FollowUp } from "../../../shared/wire/generated/muster/controller/v1/FollowUp.ts";
import { isOutOfPlace, sendRequest } from "../client/operator-request.ts";
import type { FleetSession } from "../client/session.ts";
import { type CliContext, printResult } from "../context/cli-context.ts";
import { EXIT } from "../context/exit-codes.ts";
import { wrap } from "../output/text/wrap.ts";
import type { ResumeFlags } from "./change-flags.ts";
import { confirmAndStart } from "./confirm-and-start.ts";
import { planFollowUp } from "./plan-follow-up.ts";

export async function resumeWork(context: CliContext, name: string, flags: ResumeFlags): Promise<number> {
  const overrides = [...(flags.override ?? [])];
  let refusal = new MusterError("wrong-run-state", `${name} is still open, so it has no new plan to show`);
  if (flags.onPause === "abort")
    refusal = new MusterError("wrong-run-state", `${name} is still open, and keeps the --on-pause that it began with`);
  else if (!flags.dryRun && flags.plan === undefined) {
    const reason = [flags.reason, flags.ticket && `ticket ${flags.ticket}`].filter(Boolean).join(", ");
    try {
      return await sendRequest(context, name, { what: "resume", accept: overrides, reason });
    } catch (error) {
      // A cluster has no run yet if its job has ended before its turn.
      if (!isOutOfPlace(error)) throw error;
      refusal = error;
    }
  }
  const fleet = await context.fleet();
  const first = await fleet.call("GetResume", { run: name, overrides });
  if (first.open.length > 0) throw refusal;
  if (flags.dryRun) return await showStage(context, fleet, first, overrides);
  return await runStages(context, fleet, first, { ...flags, override: overrides });
}

function announce({ terminal }: CliContext, { job, says }: FollowUp): void {
  terminal.err(wrap(sanitize(`Resuming ${job}: ${says}.`), terminal.style().width).join("\n"));
}

async function showStage(
  context: CliContext,
  fleet: FleetSession,
  stage: FollowUp,
  overrides: string[],
): Promise<number> {
  announce(context, stage);
  const plan = await planFollowUp(fleet, stage, overrides, "viewer");
  const command = `${formatSteering({ do: "resume", target: stage.job, overrides })} --plan ${plan.id}`;
  const lines = plan.refusal === null ? [`  run      ${command}`] : [];
  printResult(context, plan.document, (style) => [plan.render(" Nothing was executed.", style), ...lines].join("\n"));
  return plan.refusal === null ? EXIT.done : EXIT.refused;
}

/** Each stage has a plan of its own to confirm. JSON is one document: that of the last stage. */
async function runStages(
  context: CliContext,
  fleet: FleetSession,
  first: FollowUp,
  flags: ResumeFlags,
): Promise<number> {
  const { terminal, settings } = context;
  const overrides = [...(flags.override ?? [])];
  const asked = { ...flags, reason: flags.reason || first.reason, ticket: flags.ticket || first.ticket };
  let document: string | undefined;
  const keepDocument = (text: string): void => {
    document = text;
  };
  const own = settings.output === "json" ? { ...context, terminal: { ...terminal, out: keepDocument } } : context;
  const done = new Set<string>();
  try {
    for (let stage = first; ; ) {
      const chosen = stage;
      announce(context, chosen);
      const exit = await confirmAndStart(
        own,
        fleet,
        () => planFollowUp(fleet, chosen, overrides, "operator", true),
        asked,
      );
      // A pinned plan allows only itself.
      if (exit !== EXIT.done || !chosen.hasMore || flags.plan !== undefined) return exit;
      done.add(chosen.says);
      stage = await fleet.call("GetResume", { run: chosen.job, overrides });
      if (done.has(stage.says) || stage.open.length > 0)
        throw new MusterError(
          "wrong-run-state",
          `${chosen.job} is not finished; see: muster why ${chosen.clusters[0]}`,
        );
    }
  } finally {
    if (document !== undefined) terminal.out(document);
  }
}
