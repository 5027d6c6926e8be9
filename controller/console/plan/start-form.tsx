/** Starts the plan on the screen after the operator types the cluster's name, or asks for approval if the cluster needs it. */

import { type Signal, useSignal } from "@preact/signals";
import { useMemo, useRef } from "preact/hooks";
import { formatChange } from "../../../shared/advice/format-request.ts";
import { capitalize, quoteForShell } from "../../../shared/text.ts";
import { RehearsalNote } from "../app/rehearsal.tsx";
import { go, to } from "../app/router.ts";
import { type Problem, start } from "../live/api.ts";
import { useChange } from "../live/use-change.ts";
import type { Approval, Order, OrderPlan, Plan, Run } from "../messages.ts";
import { Command, ProblemNote } from "../parts/page-parts.tsx";
import { abortBeforeUndo } from "./abort-before-undo.ts";
import { addressRequest, isJob, namePower, nameSubjects, type PlanRequest } from "./plan-options.ts";
import { listPlans } from "./plan-view.tsx";
import { RefusalList } from "./refusals.tsx";

interface StartFormProps {
  readonly plan: Plan | OrderPlan;
  readonly request: PlanRequest;
  /** The options on the screen are not those of the plan. */
  readonly isEdited: boolean;
  readonly draft: StartDraft;
  /** Called when the controller says that the plan no longer holds. */
  readonly changed: (problem: Problem) => void;
}

/** What the page keeps while a new plan replaces the form. The confirmation is not kept, because it is for one plan. */
interface StartDraft {
  readonly reason: Signal<string>;
  readonly ticket: Signal<string>;
  /** With the plan's id, it makes the key by which a repeated start finds the first one. */
  readonly keyPrefix: string;
}

export const useStartDraft = (): StartDraft => ({
  reason: useSignal(""),
  ticket: useSignal(""),
  keyPrefix: useMemo(randomKey, []),
});

export function StartForm({ plan, request, isEdited, draft, changed }: StartFormProps) {
  const { id, needsApproval } = plan;
  const { verb, clusters, options } = request;
  const { confirmation, does } = nameStart(request, plan);
  const overridden = ["window", "ticket"].filter((rule) => options.overrides.includes(rule));
  const needsReason = overridden.length > 0;
  const { reason, ticket, keyPrefix } = draft;
  const typed = useSignal("");
  const { isBusy, problem, submit } = useChange(does);
  const hasAborted = useRef(false);
  const begin = async (): Promise<void> => {
    // A repeated start must reach the controller even if the first one has left nothing to undo.
    if (options.undo && !hasAborted.current) await abortBeforeUndo(options.undo, reason.value);
    hasAborted.current = true;
    const key = `${keyPrefix}-${id}`;
    const [path, asked] = addressRequest(request, "runs");
    const body = { ...asked, plan: id, reason: reason.value, ticket: ticket.value };
    if (!needsApproval) return go(to("runs", (await start<Run | Order>("start", path, body, key)).id));
    const wanted = isJob(request) ? body : { cluster: clusters[0], ...body };
    go(to("approvals", (await start<Approval>("approval", "/v1/approvals", wanted, key)).id));
  };
  const confirm = async (event: SubmitEvent): Promise<void> => {
    const failure = await submit(event, begin);
    if (failure && needsNewPlan(failure)) changed(failure);
  };
  const also = `${reason.value === "" ? "" : ` --reason ${quoteForShell(reason.value)}`}${ticket.value === "" ? "" : ` --ticket ${quoteForShell(ticket.value)}`}`;
  return (
    <form class="start" onSubmit={confirm}>
      <h2>{needsApproval ? `Ask to ${namePower(options) || verb}` : does}</h2>
      {needsApproval && (
        <p>
          Another approver, operator or admin must approve this plan within an hour. It starts as soon as they do.{" "}
          <a href="/approvals">See the open requests</a>
        </p>
      )}
      {options.undo && <p>If {options.undo} is still open, it is aborted first.</p>}
      {options.at && <p>The job waits until {options.at}, and then checks the clusters again.</p>}
      {options.inWindow && !options.at && (
        <p>The job waits for a maintenance window, and then checks the clusters again.</p>
      )}
      <label class="field">
        {needsApproval ? "Reason (for the approver and the log)" : "Reason (for the log)"}
        {needsReason && `. It is required to override the ${overridden.join(" and the ")}.`}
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
      {isEdited && <p class="note warn">The options have changed. Press “Update the plan” first.</p>}
      {problem.value && <ProblemNote problem={problem.value} />}
      {problem.value?.refused && <RefusalList refused={problem.value.refused} />}
      <button type="submit" class="main" disabled={isBusy.value || isEdited || typed.value !== confirmation}>
        {isBusy.value ? "Checking every node again …" : needsApproval ? "Ask for approval" : does}
      </button>
      <Command text={`${formatChange(request)} --plan ${id}${also}`} />
    </form>
  );
}

/** Returns what a person must type, and the label of the button. */
function nameStart(request: PlanRequest, plan: Plan | OrderPlan): { confirmation: string; does: string } {
  const { verb, clusters, options } = request;
  const [first = "", ...others] = nameSubjects(request);
  const several = clusters.length === 0 ? `${others.length + 1} hosts` : `${listPlans(plan).length} clusters`;
  const subject = others.length === 0 ? first : several;
  if (options.powerOff) return { confirmation: `power off ${subject}`, does: "Stop and power off" };
  return {
    confirmation: others.length === 0 ? subject : `${verb} ${subject}`,
    does: options.powerOn ? "Power on and start" : `${capitalize(verb)} ${subject}`,
  };
}

/** No plan shows that a ticket is refused, so that refusal stays in the form, where the ticket can be corrected. */
const needsNewPlan = ({ code, refused = [] }: Problem): boolean =>
  ["plan-changed", "approval-needed"].includes(code) || refused.some(({ rule }) => rule !== "ticket");

const randomKey = (): string =>
  [...crypto.getRandomValues(new Uint8Array(16))].map((byte) => byte.toString(16).padStart(2, "0")).join("");
