/** Says that a second person must approve, and waits for the answer until Ctrl-C, across restarts of the controller. */
import type { Approval } from "../../../shared/wire/generated/muster/controller/v1/Approval.ts";
import type { CliContext } from "../context/cli-context.ts";
import { approvalRequest } from "../output/render-approvals.ts";
import { follow } from "./follow.ts";
import type { FleetSession } from "./session.ts";

/** Returns it as it was last seen: still waiting if the person has left. `leave`: does not wait. */
export async function awaitApproval(
  { terminal, settings }: CliContext,
  fleet: FleetSession,
  approval: Approval,
  leave: boolean,
): Promise<Approval> {
  const isJson = settings.output === "json";
  const say = (text: string) => (isJson ? terminal.err(text) : terminal.out(text));
  say(approvalRequest(approval, terminal.style()));
  const left = new AbortController();
  const forget = terminal.onInterrupt(() => left.abort());
  let last = approval;
  try {
    const followed = follow({
      open: (signal) => fleet.watch("WatchApproval", { approval: approval.id }, signal),
      isLast: ({ state }) => state !== "waiting",
      known: true,
      clock: terminal.clock,
      signal: left.signal,
    });
    if (!leave) for await (const seen of followed) if (seen.is === "view") last = seen.view;
  } finally {
    forget();
  }
  if (last.state === "approved") say(last.sentence);
  if (last.state !== "waiting") return last;
  if (isJson) terminal.out(JSON.stringify({ run: null, state: "waiting", approval: last, detached: true }, null, 2));
  else terminal.out(`Detached: it still waits for a second person. See: muster approvals`);
  return last;
}
