/** `muster approve|decline`: answers what somebody else asks for. */
import type { Approval } from "../../../shared/wire/generated/muster/controller/v1/Approval.ts";
import type { FleetSession } from "../client/session.ts";
import { type CliContext, printResult } from "../context/cli-context.ts";
import { currentUser } from "../context/current-user.ts";
import { askedBy } from "../output/render-approvals.ts";
import { sanitizeMessage } from "../output/text/sanitize-message.ts";
import type { TextStyle } from "../output/text/style.ts";
import { wrap } from "../output/text/wrap.ts";
import { confirmChange } from "./confirm-change.ts";
import { planJobOf } from "./plan-job.ts";
import { planRunOf } from "./plan-run.ts";

export async function approve(context: CliContext, name: string, flags: { readonly yes?: boolean }): Promise<number> {
  const { terminal, settings } = context;
  const fleet = await context.fleet();
  const requested = await fleet.call("GetApproval", { approval: name });
  const who = currentUser(terminal.env);
  let shown = requested.id;
  if (requested.state === "waiting") {
    const plan = await planOf(fleet, requested);
    shown = plan.id;
    // Of another plan nothing can start, and the controller has whoever waits for it ask again.
    const about = { ...plan, request: (style: TextStyle) => ["", askedBy(requested, style)] };
    if (flags.yes) terminal.err(askedBy(requested, terminal.style()));
    const stop = plan.id === requested.id ? await confirmChange(context, about, flags, false) : null;
    if (stop !== null) return stop;
  }
  return printed({ terminal, settings }, await fleet.call("Approve", { approval: requested.id, who, shown }));
}

/** As it would be done now. */
function planOf(fleet: FleetSession, { kind, clusters, verb, options }: Approval) {
  const [cluster = ""] = clusters;
  return kind === "order"
    ? planJobOf(fleet, { clusters, all: false, verb, options, needsRole: "approver" }, true)
    : planRunOf(fleet, { cluster, verb, options, needsRole: "approver" });
}

export async function decline(context: CliContext, name: string, reason: string): Promise<number> {
  const request = { approval: name, who: currentUser(context.terminal.env), reason };
  return printed(context, await (await context.fleet()).call("Decline", request));
}

function printed(context: Pick<CliContext, "terminal" | "settings">, approval: Approval): number {
  const { sentence, run } = sanitizeMessage(approval);
  const next = run === "" ? "" : ` Watch it: muster watch ${run}`;
  return printResult(context, approval, (style) => wrap(`${sentence}${next}`, style.width).join("\n"));
}
