/** Drains or returns a host: waits for its turn, shows the plan, starts the job and follows it. Repeating it changes nothing. */
import { formatChange } from "../../../shared/advice/format-request.ts";
import { MusterError } from "../../../shared/errors.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { DrainedHost } from "../../../shared/wire/generated/muster/controller/v1/DrainedHost.ts";
import type { OrderPlan } from "../../../shared/wire/generated/muster/controller/v1/OrderPlan.ts";
import { encodePlanOptions } from "../../api/messages/plan-options.ts";
import type { RollHalf } from "../../cluster/plan/drain/roll-halves.ts";
import { isOthersTurn, mayPassLater, TURN_EVERY_MS } from "../../store/jobs/occupancy.ts";
import type { FleetSession } from "../client/session.ts";
import { watch } from "../client/watch.ts";
import { type CliContext, printResult } from "../context/cli-context.ts";
import { EXIT } from "../context/exit-codes.ts";
import { isCheck } from "../output/plan/phase-table.ts";
import type { DrainFlags } from "./change-flags.ts";
import { confirmAndStart } from "./confirm-and-start.ts";
import { planOptions } from "./plan-flags.ts";
import { plannedJob } from "./plan-job.ts";
import type { PlannedChange } from "./planned-change.ts";

interface Attempt {
  readonly context: CliContext;
  readonly fleet: FleetSession;
  readonly verb: RollHalf;
  readonly host: string;
  readonly flags: DrainFlags;
  readonly mayWait: boolean;
}

/** Ends an attempt that is to be repeated. `code`: the same for as long as the same thing is in the way. */
class NotYet extends Error {
  readonly code: string;

  constructor(message: string, code: string) {
    super(message);
    this.code = code;
  }
}

export async function drainHost(context: CliContext, verb: RollHalf, host: string, flags: DrainFlags): Promise<number> {
  const { terminal } = context;
  const fleet = await context.fleet();
  const deadline = terminal.clock.now() + (flags.wait ?? 0);
  for (let said = ""; ; ) {
    const mayWait = terminal.clock.now() < deadline;
    if (!mayWait && said !== "") terminal.err("--wait has expired; trying once more.");
    try {
      return await tryOnce({ context, fleet, verb, host, flags, mayWait });
    } catch (error) {
      // The controller may run on the host that is being rebooted.
      const isUnavailable =
        error instanceof MusterError && ["controller-away", "not-leader", "lease-lost"].includes(error.code);
      if (!mayWait || !(error instanceof NotYet || isOthersTurn(error) || isUnavailable)) throw error;
      // Ages and counts in the message change at every attempt.
      const { code, message } = error as NotYet | MusterError;
      if (code !== said) terminal.err(`Waiting to ${verb} ${host}: ${sanitize(message)}`);
      said = code;
    }
    await terminal.clock.sleep(Math.max(0, Math.min(TURN_EVERY_MS, deadline - terminal.clock.now())));
  }
}

async function tryOnce(attempt: Attempt): Promise<number> {
  const { context, fleet, verb, host, flags } = attempt;
  const known = await findHost(attempt);
  if (known?.nodes.length === 0 && (await fleet.call("OkToStop", { hosts: [host] })).ok)
    return reportUnchanged(attempt, `${host} has no nodes.`);
  const drain = known?.drained;
  if (!flags.dryRun && !flags.detach && drain?.state === `${verb}ing` && drain.job === (flags.job ?? "")) {
    const following = { name: drain.order, known: true, endsAtPause: true, also: { changed: true } };
    return await verify(attempt, await watch(context, fleet, following));
  }
  const first = await planNow(attempt);
  // Read again, since planning takes time.
  const now = (await findHost(attempt))?.drained ?? null;
  if (hasNothingToDo(attempt, first.plan, now)) {
    const shared = now?.job ? "" : " Without --job, anybody may return it during your work.";
    return reportUnchanged(
      attempt,
      now ? `${host} is already drained by ${sanitize(now.who)}.${shared}` : `${host} is not drained.`,
    );
  }
  waitIfRefused(attempt, first.plan);
  if (flags.dryRun) {
    const { id, document, render, refusal } = first.change;
    const options = { ...planOptions(flags), hosts: [host], job: flags.job ?? "" };
    const lines = refusal === null ? [`  run      ${formatChange({ verb, clusters: [], options })} --plan ${id}`] : [];
    const state = refusal === null ? "planned" : "refused";
    printResult(context, { order: null, state, changed: refusal === null, plan: document }, (style) =>
      [render(" Nothing was executed.", style), ...lines].join("\n"),
    );
    return refusal === null ? EXIT.done : EXIT.refused;
  }
  const made = [first];
  const next = async () => {
    const { plan, change } = made.pop() ?? (await planNow(attempt));
    waitIfRefused(attempt, plan);
    return change;
  };
  return await verify(attempt, await confirmAndStart(context, fleet, next, flags, { changed: true }));
}

async function planNow({
  fleet,
  verb,
  host,
  flags,
  mayWait,
}: Attempt): Promise<{ plan: OrderPlan; change: PlannedChange }> {
  const request = { verb, options: encodePlanOptions({ ...planOptions(flags), hosts: [host], job: flags.job ?? "" }) };
  const plan = await fleet.call("PlanOrder", {
    ...request,
    toRun: !flags.dryRun,
    needsRole: flags.dryRun ? "" : "operator",
  });
  const planned = plannedJob(fleet, request, plan);
  const start: PlannedChange["start"] = async (asked) => {
    const started = await planned.start(asked);
    if (started.is === "refused" && mayWait) throw new NotYet(`${started.plan.refusal} by now`, "plan-refused");
    return started;
  };
  const refusal = planned.refusal && `${verb} of ${host} is refused`;
  return { plan, change: { ...planned, refusal, confirmation: host, start } };
}

function waitIfRefused({ mayWait }: Attempt, { plans }: OrderPlan): void {
  const refused = plans.flatMap(({ cluster, refused }) => refused.map((one) => ({ ...one, cluster })));
  const { cluster, rule, message } = refused[0] ?? {};
  if (mayWait && mayPassLater(refused)) throw new NotYet(`${cluster}: ${message}`, `${cluster} ${rule}`);
}

/** Whether nothing is left to do. Then no job is made, so neither a window nor a second person is needed. */
function hasNothingToDo({ verb, flags }: Attempt, { plans }: OrderPlan, drain: DrainedHost | null): boolean {
  const isRecorded = verb === "return" ? !drain : drain?.state === "drained" && drain.job === (flags.job ?? "");
  return (
    isRecorded &&
    plans.every(({ refused }) => refused.every(({ rule }) => rule === "window")) &&
    plans.every(({ phases }) => phases.every((phase) => isCheck(phase) || phase.nodes.length === 0))
  );
}

async function reportUnchanged({ context, fleet, verb, host }: Attempt, why: string): Promise<number> {
  const answer = verb === "drain" ? await fleet.call("OkToStop", { hosts: [host], powerOff: true }) : null;
  const blockers = answer?.reasons.map(({ message }) => sanitize(message)).join("; ");
  const verdict = `${why} ${blockers ? `Do not power off: ${blockers}.` : "Nothing to do."}`;
  return printResult(
    context,
    { order: null, state: "done", verdict, changed: false, unverified: [], safeToPowerOff: answer?.ok ?? false },
    () => verdict,
  );
}

/** Scripts reboot on exit code 0. A job is also done if a person skipped a node, or a cluster was added meanwhile. */
async function verify(attempt: Attempt, exit: number): Promise<number> {
  if (exit !== EXIT.done) return exit;
  const { context, verb, host } = attempt;
  const drain = (await findHost(attempt))?.drained;
  if (verb === "drain" ? drain?.state !== "drained" : drain?.state === "incomplete") {
    context.terminal.err(`The ${verb} of ${host} is not complete. See muster status, and repeat this command.`);
    return EXIT.ended;
  }
  const said = verb === "drain" ? `drained, and counts as down until: ${sanitize(drain?.command ?? "")}` : "back.";
  if (context.settings.output !== "json") context.terminal.out(`${host} is ${said}`);
  return exit;
}

async function findHost({ fleet, host }: Attempt) {
  const { hosts } = await fleet.call("ListHosts", {});
  return hosts.find((one) => one.host === host);
}
