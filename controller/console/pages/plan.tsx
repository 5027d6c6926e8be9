/** What a procedure would do now, and the form that starts exactly that. */

import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { formatPreview } from "../../../shared/advice/format-request.ts";
import { readVerb } from "../../../shared/verbs.ts";
import { announce } from "../app/announce.ts";
import { address, go, to } from "../app/router.ts";
import { encoded, type Problem } from "../live/api.ts";
import { mayActOn } from "../live/session.ts";
import { useStatus } from "../live/status.ts";
import type { OrderPlan, Plan } from "../messages.ts";
import { PageFoot, ProblemNote, Title, Up } from "../parts/page-parts.tsx";
import { nameSome } from "../parts/sentence.ts";
import { listKnownNames } from "../plan/known-names.ts";
import { addressRequest, linkPlan, namePower, nameSubjects, optionsIn } from "../plan/plan-options.ts";
import { PlanOptionsForm } from "../plan/plan-options-form.tsx";
import { isRefused, listPlans, PlanView } from "../plan/plan-view.tsx";
import { RefusalList, RefusedPlan } from "../plan/refusals.tsx";
import { StartForm, useStartDraft } from "../plan/start-form.tsx";
import { usePlan } from "../plan/use-plan.ts";

/** Without `cluster`, the address names the clusters or the host. */
export function PlanPage({ cluster = "", verb }: { readonly cluster?: string; readonly verb: string }) {
  const status = useStatus(cluster);
  const { query } = address.value;
  const request = {
    verb: readVerb(verb),
    clusters: cluster ? [cluster] : query.getAll("cluster"),
    options: optionsIn(query),
  };
  const again = useSignal(0);
  const isEdited = useSignal(false);
  const draft = useStartDraft();
  /** Why the last start was refused and the plan was made again. */
  const outdated = useSignal<Problem | null>(null);
  const planAgain = (why: Problem | null = null): void => {
    outdated.value = why;
    again.value += 1;
    if (why) scrollTo(0, 0);
  };
  const { value: made, problem } = usePlan<Plan | OrderPlan>(...addressRequest(request, "plans"), again.value);
  useEffect(() => {
    if (made) announce(isRefused(made) ? "The plan is refused." : "The plan is ready.");
  }, [made]);

  const change = (next: typeof request.options) => {
    isEdited.value = false;
    outdated.value = null;
    go(linkPlan(verb, request.clusters, next), "replace");
  };
  const isOfHosts = request.clusters.length === 0;
  const subjects = nameSome(nameSubjects(request), isOfHosts ? "hosts" : "clusters");
  const affected = made ? listPlans(made).map((plan) => plan.cluster) : [];
  return (
    <>
      {isOfHosts ? (
        <Up href="/hosts">Hosts</Up>
      ) : (
        <Up href={cluster ? to("clusters", cluster) : "/"}>{cluster || "Clusters"}</Up>
      )}
      <div class="title-line">
        <Title tab={`Plan: ${verb} ${subjects}`}>
          Plan: <span class="verb">{namePower(request.options) || verb}</span> {subjects}
        </Title>
        <button type="button" onClick={() => planAgain()}>
          Plan again
        </button>
      </div>
      {outdated.value && <ProblemNote problem={outdated.value} />}
      {outdated.value?.refused && !(made && isRefused(made)) && <RefusalList refused={outdated.value.refused} />}
      {problem && <ProblemNote problem={problem} />}
      {!made && !problem && <p class="dim">Muster is checking every node. This changes nothing.</p>}
      {made && (
        <PlanView
          made={made}
          refusals={(plan) => (
            <RefusedPlan plan={plan} request={request} change={change} planAgain={() => planAgain()} />
          )}
        />
      )}
      <PlanOptionsForm
        key={String(query)}
        request={request}
        known={listKnownNames(request, status, made)}
        edited={() => (isEdited.value = true)}
        change={change}
      />
      {made && !isRefused(made) && mayActOn(affected) && (
        <StartForm plan={made} request={request} isEdited={isEdited.value} draft={draft} changed={planAgain} />
      )}
      {made && !mayActOn(affected) && (
        <p class="note">To start this plan, you need the operator role for {affected.join(", ")}.</p>
      )}
      <PageFoot command={formatPreview(request)} path={`/v1/status?cluster=${encoded(cluster)}`} />
    </>
  );
}
