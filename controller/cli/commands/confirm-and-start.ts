/** Shows a plan, asks for confirmation, starts exactly that plan and shows its progress. Where it needs a second person, waits for that one. */
import { MusterError } from "../../../shared/errors.ts";
import type { Approval } from "../../../shared/wire/generated/muster/controller/v1/Approval.ts";
import { follow } from "../client/follow.ts";
import type { FleetSession } from "../client/session.ts";
import { reportResult, watch } from "../client/watch.ts";
import { type CliContext, catchInterrupt } from "../context/cli-context.ts";
import { currentUser } from "../context/current-user.ts";
import { EXIT } from "../context/exit-codes.ts";
import { approvalRequest } from "../output/render-approvals.ts";
import type { ChangeFlags } from "./change-flags.ts";
import { confirmChange, notStarted, refused } from "./confirm-change.ts";
import type { PlannedChange, Started } from "./planned-change.ts";

/** `planNow` is called again if what would be done changes before it is started. `also`: more keys for the JSON of what has started. */
export async function confirmAndStart(
  context: CliContext,
  fleet: FleetSession,
  planNow: () => Promise<PlannedChange>,
  flags: ChangeFlags,
  also: object = {},
): Promise<number> {
  const { reason, ticket, onPause, withoutApproval = false } = flags;
  const asked = { who: currentUser(context.terminal.env), reason, ticket, onPause, withoutApproval };
  const following = { known: true, also, endsAtPause: onPause !== "abort", wasConfirmed: !flags.yes };
  for (let changes = 0; ; changes += 1) {
    const plan = await planNow();
    const stop = await confirmChange(context, plan, flags, changes > 0);
    if (stop !== null) return stop;
    let started: Started;
    try {
      started = await plan.start(asked);
    } catch (error) {
      if (error instanceof MusterError && error.code === "plan-changed" && changes < MAX_CHANGES) continue;
      throw error;
    }
    if (started.is === "refused") return refused(context, started.plan);
    if (started.is === "started") {
      const { id: name } = started.state;
      if (flags.detach) return reportResult(context, { name, last: started.state, detached: true, also });
      return await watch(context, fleet, { ...following, name });
    }
    const { state, run, sentence } = await awaitApproval(context, fleet, started.approval, flags.detach === true);
    if (state === "waiting") return EXIT.detached;
    if (state === "approved") return await watch(context, fleet, { ...following, name: run });
    if (state !== "outdated" || changes >= MAX_CHANGES)
      return notStarted(context, plan, state, `${sentence} Nothing was executed.`);
  }
}

/** If a plan changes more often than this between plan and start, the cluster is too unstable to be changed. */
const MAX_CHANGES = 3;

/**
 * Says that a second person must approve, and waits for the answer until Ctrl-C, across restarts of the controller.
 * Returns it as it was last seen: still waiting if the person has left. `leave`: does not wait.
 */
async function awaitApproval(
  { terminal, settings }: CliContext,
  fleet: FleetSession,
  approval: Approval,
  leave: boolean,
): Promise<Approval> {
  const isJson = settings.output === "json";
  const say = (text: string) => (isJson ? terminal.err(text) : terminal.out(text));
  // Before the text that offers Ctrl-C.
  using left = catchInterrupt(terminal);
  say(approvalRequest(approval, terminal.style()));
  let last = approval;
  const followed = follow({
    open: (signal) => fleet.watch("WatchApproval", { approval: approval.id }, signal),
    isLast: ({ state }) => state !== "waiting",
    known: true,
    clock: terminal.clock,
    signal: left.signal,
  });
  if (!leave) for await (const seen of followed) if (seen.is === "view") last = seen.view;
  if (last.state === "approved") say(last.sentence);
  if (last.state !== "waiting") return last;
  if (isJson) terminal.out(JSON.stringify({ run: null, state: "waiting", approval: last, detached: true }, null, 2));
  else terminal.out(`Detached: it still waits for a second person. See: muster approvals`);
  return last;
}
