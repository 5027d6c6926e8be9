/** What somebody asks a second person to approve: who, why, and the plan. Whoever asked waits here until it starts. */

import { useSignal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { formatAskedChange } from "../../../shared/advice/format-approval.ts";
import { dropUnset } from "../../../shared/plan-options.ts";
import { go, to } from "../app/router.ts";
import { useRead } from "../app/use-read.ts";
import { encoded, send } from "../live/api.ts";
import { mayApproveOn, session } from "../live/session.ts";
import { useStatus } from "../live/status.ts";
import type { Approval, OrderPlan, Plan } from "../messages.ts";
import { ConfirmButton } from "../parts/confirm-button.tsx";
import { Loading, PageFoot, ProblemNote, Title, Up } from "../parts/page-parts.tsx";
import { nameApproval, timeOfDay } from "../parts/sentence.ts";
import { State } from "../parts/state.tsx";
import { isRefused, PlanView } from "../plan/plan-view.tsx";
import { RefusalList } from "../plan/refusals.tsx";
import { usePlan } from "../plan/use-plan.ts";

const AGAIN_MS = 2_000;

/** `name`: the id of the plan, or a cluster for which one waits. */
export function ApprovalPage({ name }: { readonly name: string }) {
  useStatus();
  const path = `/v1/approvals/${encoded(name)}`;
  const { value: approval, problem } = useRead<Approval>(path, AGAIN_MS);
  const { id = name, state = "", run = "" } = approval ?? {};
  const waited = useRef(false);
  useEffect(() => {
    // A cluster's name means another request as soon as this one has ended.
    if (id !== name) go(to("approvals", id), "replace");
    else if (state === "waiting") waited.current = true;
    else if (waited.current && run !== "") go(to("runs", run), "replace");
  }, [id, name, state, run]);
  return (
    <>
      <Up href="/approvals">Approvals</Up>
      {problem && <ProblemNote problem={problem} />}
      {approval ? <Request approval={approval} /> : !problem && <Loading what={name} />}
      <PageFoot command="muster approvals" path={path} />
    </>
  );
}

function Request({ approval }: { readonly approval: Approval }) {
  const { id, who, reason, ticket, state, askedMs, untilMs, sentence, run } = approval;
  const what = nameApproval(approval);
  const waits = state === "waiting";
  const until = waits ? `expires at ${timeOfDay(untilMs)}` : "";
  return (
    <>
      <div class="title-line">
        <Title tab={`Approve: ${what}`}>
          {who} asks to {what}
        </Title>
        <State is={state} />
      </div>
      <p class="sentence-box">{reason === "" ? "No reason was given." : `Reason: “${reason}”`}</p>
      <p class="about">
        {[`plan ${id}`, ticket && `ticket ${ticket}`, `asked at ${timeOfDay(askedMs)}`, until]
          .filter(Boolean)
          .join(" · ")}
      </p>
      {!waits && <p class="note">{sentence}</p>}
      {run !== "" && <a href={to("runs", run)}>Go to {run}</a>}
      {waits &&
        session.value &&
        (session.value.name === who ? <Asked approval={approval} /> : <Answer approval={approval} />)}
    </>
  );
}

/** To the person who asked. */
function Asked({ approval }: { readonly approval: Approval }) {
  const { id, clusters } = approval;
  return (
    <>
      <p class="note warn">
        You asked for this, so somebody else must approve it. An approver, operator or admin of {clusters.join(", ")}{" "}
        can do so on this page or with <code>muster approve {id}</code>. The job then starts at once, and this page
        shows it.
      </p>
      <div class="actions">
        <Decline approval={approval}>Withdraw</Decline>
      </div>
      <RequestedPlan approval={approval}>{() => null}</RequestedPlan>
    </>
  );
}

/** The answers stay in reach of a thumb, however long the plan is. */
function Answer({ approval }: { readonly approval: Approval }) {
  const { id, who, clusters } = approval;
  const approve = () => send("change", `/v1/approvals/${encoded(id)}/approve`, { plan: id });
  return (
    <RequestedPlan approval={approval}>
      {(fits) => (
        <div class="actions answer">
          {fits && (
            <ConfirmButton
              act={approve}
              command={`muster approve ${id}`}
              follows={`The job starts at once on ${clusters.join(", ")}. The log records that ${who} asked for it and you approved it.`}
              reason="none"
              does="Approve"
              kind="main"
              allowed={mayApproveOn(clusters)}
            >
              Approve
            </ConfirmButton>
          )}
          <Decline approval={approval}>Decline</Decline>
        </div>
      )}
    </RequestedPlan>
  );
}

function Decline({
  approval: { id, who, clusters },
  children,
}: {
  readonly approval: Approval;
  readonly children: string;
}) {
  return (
    <ConfirmButton
      act={(reason) => send("change", `/v1/approvals/${encoded(id)}/decline`, { reason })}
      command={`muster decline ${id}`}
      follows={`Nothing starts, and ${who} is told.`}
      reason="optional"
      does={children}
      allowed={mayApproveOn(clusters)}
    >
      {children}
    </ConfirmButton>
  );
}

interface RequestedPlanProps {
  readonly approval: Approval;
  /** Shown below the plan. `fits`: it is the one that was asked for, and may run. */
  readonly children: (fits: boolean) => ComponentChildren;
}

/** The plan that somebody asks to approve, as it is now. Only the plan that was asked for can be approved. */
function RequestedPlan({ approval, children }: RequestedPlanProps) {
  const { id, who } = approval;
  const again = useSignal(0);
  const { value: made, problem } = usePlan<Plan | OrderPlan>(...requestFor(approval), again.value);
  const planAgain = (
    <p>
      <button type="button" onClick={() => (again.value += 1)}>
        Plan again
      </button>
    </p>
  );
  if (problem)
    return (
      <>
        <ProblemNote problem={problem} />
        {planAgain}
        {children(false)}
      </>
    );
  if (!made) return <p class="dim">Muster is checking every node. This changes nothing.</p>;
  const isAsked = made.id === id;
  const fits = isAsked && !isRefused(made);
  return (
    <>
      {!isAsked && (
        <p class="note warn" role="alert">
          The plan has changed since {who} asked for it, so this request cannot be approved. Decline it, so that {who}{" "}
          can read the new plan and ask again.
        </p>
      )}
      <AskedCommand approval={approval} />
      <PlanView made={made} refusals={({ refused }) => <RefusalList refused={refused} />} />
      {!fits && planAgain}
      {children(fits)}
    </>
  );
}

/** Overrides and other options are part of what is approved. */
function AskedCommand({ approval }: Pick<RequestedPlanProps, "approval">) {
  return (
    <p class="note">
      Asked for: <code>{formatAskedChange(approval)}</code>
    </p>
  );
}

function requestFor({ kind, clusters, verb, options: asked }: Approval): [path: string, body: object] {
  const options = { ...dropUnset(asked ?? {}), set: JSON.parse(asked?.setJson || "{}") };
  if (kind === "order") return ["/v1/orders/plans", { clusters, verb, options, toRun: true }];
  return [`/v1/clusters/${encoded(clusters[0] ?? "")}/plans`, { verb, options }];
}
