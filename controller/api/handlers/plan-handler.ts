/** Handles plans and starts runs from them. */

import { MusterError } from "../../../shared/errors.ts";
import { LIMITS } from "../../../shared/limits.ts";
import { yieldIfLarge } from "../../../shared/slices.ts";
import { readVerb } from "../../../shared/verbs.ts";
import type { NextStepInput } from "../../../shared/wire/generated/muster/controller/v1/NextStep.ts";
import type { StartRunRequest } from "../../../shared/wire/generated/muster/controller/v1/StartRunRequest.ts";
import type { StartRunResponseInput } from "../../../shared/wire/generated/muster/controller/v1/StartRunResponse.ts";
import { freshObservations, GATE_MAX_AGE_MS } from "../../cluster/observations/observation-store.ts";
import type { Plan, PlanOptions } from "../../cluster/plan/plan-types.ts";
import { resolvePlanOptions, withRunOptions } from "../../cluster/plan/run-options.ts";
import { runbookWork } from "../../cluster/plan/runbook/runbook-work.ts";
import { isAttended } from "../../cluster/plan/unfinished/unfinished.ts";
import { warnOfRepeat } from "../../health/advice/choose-next.ts";
import type { KnownCluster } from "../../store/cluster-registry.ts";
import { type Answers, type ApiContext, leading, namingLeader, requireFields } from "../context.ts";
import { adviseOn, readFleetState } from "../messages/next-steps.ts";
import { type AboutPlan, planView } from "../messages/plan-message.ts";
import { decodePlanOptions } from "../messages/plan-options.ts";
import { describeRunPower } from "../messages/power-message.ts";
import { runView } from "../messages/run-message.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";
import { describeUndo } from "./follow-up-handler.ts";

export function planCalls(context: ApiContext): Pick<Answers, "MakePlan" | "StartRun"> {
  const { orchestrator } = context;
  return {
    MakePlan: async ({ cluster, verb, options: message, toRun, byHand }) => {
      const options = decodePlanOptions(message);
      requireFields({ cluster, verb });
      if (toRun) mustBeFree(orchestrator, [cluster]);
      // Read together with the plan, because another file may be applied meanwhile.
      const known = orchestrator.cluster(cluster);
      const beganAt = orchestrator.now();
      const plan = await namingLeader(orchestrator, () => orchestrator.plan(cluster, readVerb(verb), options));
      const refusal = refusedWhileOccupied(orchestrator, plan, options);
      if (refusal === plan) noteRefusal(context, plan, options, known.definition.title);
      const view = viewOf(context, known, refusal, options, byHand ? beganAt : null);
      await yieldIfLarge(context.clock, known.cluster);
      return view;
    },
    StartRun: (request) => leading(orchestrator, () => start(context, request)),
  };
}

/** Refuses before any probe if another run has the cluster, and names whose it is. */
export function mustBeFree(orchestrator: OrchestratorApi, clusters: readonly string[]): void {
  for (const cluster of clusters) {
    const refusal = orchestrator.occupied(cluster);
    if (refusal) throw refusal;
  }
}

/** Reports only the other run as the reason. Other refusals may come from that run, or be gone when it ends. */
export function refusedWhileOccupied(orchestrator: OrchestratorApi, plan: Plan, { undo }: PlanOptions): Plan {
  const refusal = orchestrator.occupied(plan.cluster);
  // An undo is read before its job is aborted.
  if (
    !refusal ||
    (undo &&
      isAttended(
        { ...orchestrator.cluster(plan.cluster), clusterRecord: orchestrator.readClusterRecord(plan.cluster) },
        undo,
      ))
  )
    return plan;
  const { code: rule, message } = refusal;
  return { ...plan, refused: [{ rule, message, passesWhen: "that has ended", override: null }] };
}

/** Literal commands use the options set for this run. `byHandSince`: for a runbook, when the planning began. */
function viewOf(
  context: ApiContext,
  known: KnownCluster,
  plan: Plan,
  options: PlanOptions,
  byHandSince: number | null = null,
) {
  const { definition } = known;
  const cluster = withRunOptions(known.cluster, definition, options.set);
  const hand =
    byHandSince !== null
      ? {
          byHand: byHandNow(
            context,
            { ...known, cluster },
            plan,
            resolvePlanOptions(cluster, definition, options),
            byHandSince,
          ),
        }
      : {};
  const noted = { ...plan, warnings: [...plan.warnings, ...pointToResume(context, plan, options)] };
  return {
    ...planView(noted, cluster, definition, { ...aboutPlan(context, plan), ...hand }),
    next: adviseInstead(context, plan),
  };
}

/**
 * Chooses the advice for a refused plan. It is evaluated on the plan's results, which have aged if a probe hung meanwhile.
 * Advice that only shows a plan would lead back to such a screen.
 */
export function adviseInstead({ orchestrator, clock }: ApiContext, { refused, cluster, nodes }: Plan): NextStepInput[] {
  const oldestMs = nodes.reduce((oldest, { ageMs }) => Math.max(oldest, ageMs ?? 0), 0);
  const steps = refused.length > 0 ? adviseOn(orchestrator, cluster, clock.wall(), oldestMs + GATE_MAX_AGE_MS) : [];
  return steps.filter(({ needs, verb }) => needs !== "repair" || !verb);
}

export function pointToResume(
  { orchestrator }: ApiContext,
  { cluster, verb }: Pick<Plan, "cluster" | "verb">,
  { resumes, undo }: PlanOptions,
): string[] {
  return resumes || undo ? [] : warnOfRepeat(readFleetState(orchestrator), cluster, verb);
}

/** Runbook work, with the values observed for the plan, however long that took. */
function byHandNow(
  { orchestrator }: ApiContext,
  { cluster, definition }: KnownCluster,
  plan: Plan,
  options: PlanOptions,
  since: number,
) {
  const now = orchestrator.now();
  const demand = { watermark: 0, maxAgeMs: now - since, now, digest: definition.digest };
  const readObservation = freshObservations(orchestrator.observations, cluster.name, demand);
  const { verb } = plan;
  const clusterRecord = orchestrator.readClusterRecord(cluster.name);
  return runbookWork(plan, { cluster, definition, verb, readObservation, probing: "live", clusterRecord, options });
}

/** What the plan does not contain: when it was made, and how long similar runs took. */
export function aboutPlan({ orchestrator, clock }: ApiContext, plan: Plan): AboutPlan {
  return {
    madeMs: clock.wall(),
    speed: orchestrator.observations.speed,
    neighbours: plan.neighbours?.map((name) => orchestrator.cluster(name).cluster) ?? [],
    earlier: orchestrator.runs(plan.cluster),
  };
}

/** Keeps the refusal for `muster why`. Not with huge options, which a viewer could leave with every cluster. */
function noteRefusal({ refusals, clock }: ApiContext, plan: Plan, options: PlanOptions, title: string): void {
  if (plan.refused.length > 0 && JSON.stringify(options).length <= LIMITS.optionsCharacters)
    refusals.set(plan.cluster, { plan, options, title, atMs: clock.wall() });
  else refusals.delete(plan.cluster);
}

async function start(context: ApiContext, request: StartRunRequest): Promise<StartRunResponseInput> {
  const { orchestrator, clock } = context;
  const { cluster, pin, who, reason, ticket, key } = request;
  const verb = readVerb(request.verb);
  requireFields({ cluster, verb, who });
  const known = orchestrator.cluster(cluster);
  const options = decodePlanOptions(request.options);
  const onPause = onPauseOf(request.onPause);
  const { run, plan } = await orchestrator.start({
    ...{ cluster, verb, options, pin, who, reason, ticket, onPause },
    ...keyOf(key),
    ...withoutApproval(request),
  });
  noteRefusal(context, plan, options, known.definition.title);
  await yieldIfLarge(clock, known.cluster);
  const planned = viewOf(context, known, plan, options);
  await yieldIfLarge(clock, known.cluster);
  if (!run) return { plan: planned };
  const instant = { now: orchestrator.now(), wallMs: clock.wall() };
  const started = runView(run, orchestrator.observations, instant, orchestrator.runs(cluster));
  await yieldIfLarge(clock, known.cluster);
  // A repeated key returns a run that may have ended long ago.
  const power = describeRunPower(orchestrator, { ...run.run, cluster, verb });
  return { run: { ...started, ...power, undo: describeUndo(orchestrator, run.run) }, plan: planned };
}

/** Who may set it is checked in access.ts. */
export const withoutApproval = (request: { readonly withoutApproval: boolean }) =>
  request.withoutApproval ? { approval: { is: "without" } as const } : {};

/** Of a request without one, nothing is kept. */
export const keyOf = (key: string) => (key === "" ? {} : { key });

export function onPauseOf(text: string): "ask" | "abort" {
  if (text === "" || text === "ask") return "ask";
  if (text === "abort") return "abort";
  throw new MusterError("bad-input", `on_pause is "${text}"; write ask or abort`);
}
