/** Starts the plan on the screen after the operator types the cluster's name, or asks for approval if the cluster needs it. */

import { useSignal } from "@preact/signals";
import { useMemo } from "preact/hooks";
import { formatChange } from "../../../shared/advice/format-request.ts";
import { capitalize, quoteForShell } from "../../../shared/text.ts";
import { RehearsalNote } from "../app/rehearsal.tsx";
import { go, to } from "../app/router.ts";
import { ApiError, encoded, type Problem, read, send } from "../live/api.ts";
import { renewSession } from "../live/session.ts";
import type { Approval, FollowUp, Order, OrderPlan, Plan, Run } from "../messages.ts";
import { Command, ProblemNote } from "../parts/page-parts.tsx";
import { isJobId } from "../run/ask-button.tsx";
import { addressRequest, isJob, namePower, nameSubjects, type PlanRequest } from "./plan-options.ts";
import { listPlans } from "./plan-view.tsx";

interface StartFormProps {
  readonly plan: Plan | OrderPlan;
  readonly request: PlanRequest;
  /** The options on the screen are not those of the plan. */
  readonly isEdited: boolean;
  /** The cluster is not as it was planned any more. */
  readonly changed: () => void;
}

export function StartForm({ plan, request, isEdited, changed }: StartFormProps) {
  const { id, needsApproval } = plan;
  const { verb, clusters, options } = request;
  const subjects = nameSubjects(request);
  const subject =
    subjects.length === 1
      ? subjects[0]
      : clusters.length === 0
        ? `${subjects.length} hosts`
        : `${listPlans(plan).length} clusters`;
  const confirmation = options.powerOff
    ? `power off ${subject}`
    : subjects.length === 1
      ? subject
      : `${verb} ${subject}`;
  const does = options.powerOff
    ? "Stop and power off"
    : options.powerOn
      ? "Power on and start"
      : `${capitalize(verb)} ${subject}`;
  const overridden = ["window", "ticket"].filter((rule) => options.overrides.includes(rule));
  const needsReason = overridden.length > 0;
  const [typed, reason, ticket] = [useSignal(""), useSignal(""), useSignal("")];
  const busy = useSignal(false);
  const problem = useSignal<Problem | null>(null);
  // A request that is sent again, because its answer was lost, starts nothing twice.
  const key = useMemo(randomKey, [id]);
  const start = async (event: SubmitEvent) => {
    event.preventDefault();
    busy.value = true;
    problem.value = null;
    try {
      if (options.undo) await abortJob(options.undo, reason.value);
      const [path, asked] = addressRequest(request, "runs");
      const body = { ...asked, plan: id, reason: reason.value, ticket: ticket.value };
      if (needsApproval) {
        const approval = await send<Approval>(
          "/v1/approvals",
          isJob(request) ? body : { cluster: clusters[0], ...body },
        );
        return go(to("approvals", approval.id));
      }
      const run = await send<Run | Order>(path, body, { "idempotency-key": key });
      go(to("runs", run.id));
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      problem.value = error.problem;
      if (["plan-changed", "approval-needed"].includes(error.problem.code)) changed();
      if (error.problem.status === 421) await renewSession();
    } finally {
      busy.value = false;
    }
  };
  const also = `${reason.value === "" ? "" : ` --reason ${quoteForShell(reason.value)}`}${ticket.value === "" ? "" : ` --ticket ${quoteForShell(ticket.value)}`}`;
  return (
    <form class="start" onSubmit={start}>
      <h2>{needsApproval ? `Ask to ${namePower(options) || verb}` : does}</h2>
      {needsApproval && (
        <p>
          This needs a second person: an approver, operator or admin who sees the same plan. It starts as soon as one
          approves it, within an hour. <a href="/approvals">What waits already</a>
        </p>
      )}
      {options.undo && <p>If {options.undo} is still open, it is aborted first.</p>}
      {options.at && <p>Once started, it waits until {options.at} and checks the clusters again.</p>}
      {options.inWindow && !options.at && (
        <p>Once started, it waits for a maintenance window and checks the clusters again.</p>
      )}
      <label class="field">
        {needsApproval ? "Reason, for the second person and the log" : "Reason, for the log"}
        {needsReason && ` (required to override the ${overridden.join(" and the ")})`}
        <input
          required={needsReason}
          value={reason.value}
          maxLength={500}
          onInput={(e) => (reason.value = e.currentTarget.value)}
        />
      </label>
      <label class="field">
        Ticket
        <input value={ticket.value} maxLength={200} onInput={(e) => (ticket.value = e.currentTarget.value)} />
      </label>
      <label class="field">
        <span>
          Type <strong>{confirmation}</strong> to continue
        </span>
        <input
          value={typed.value}
          autocomplete="off"
          autocapitalize="off"
          spellcheck={false}
          onInput={(e) => (typed.value = e.currentTarget.value)}
        />
      </label>
      <RehearsalNote />
      {isEdited && <p class="note warn">The options have changed. Press “Plan with these” first.</p>}
      {problem.value && <ProblemNote problem={problem.value} />}
      <button type="submit" class="main" disabled={busy.value || isEdited || typed.value !== confirmation}>
        {busy.value ? "Checking once more …" : needsApproval ? "Ask for approval" : does}
      </button>
      <Command text={`${formatChange(request)} --plan ${id}${also}`} />
    </form>
  );
}

const ABORT_CHECKS = 10;
const ABORT_CHECK_MS = 500;

/** If a command keeps its run open, the start that follows is refused, and says so. */
async function abortJob(jobId: string, reason: string): Promise<void> {
  const listOpen = async (): Promise<string[]> => (await read<FollowUp>(`/v1/runs/${encoded(jobId)}/undo`)).open;
  for (const id of await listOpen())
    await send(`/v1/${isJobId(id) ? "orders" : "runs"}/${encoded(id)}/abort`, { reason });
  for (let checks = 0; checks < ABORT_CHECKS && (await listOpen()).length > 0; checks += 1)
    await new Promise((resolve) => setTimeout(resolve, ABORT_CHECK_MS));
}

const randomKey = (): string =>
  [...crypto.getRandomValues(new Uint8Array(16))].map((byte) => byte.toString(16).padStart(2, "0")).join("");
