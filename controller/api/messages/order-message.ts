/** An order as a wire message: each step with its run and what it waits for. */

import { inTwoUnits } from "../../../shared/duration-text.ts";
import { isStepFinished } from "../../../shared/order-progress.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { OrderInput as OrderMessage } from "../../../shared/wire/generated/muster/controller/v1/Order.ts";
import type { OrderStepInput } from "../../../shared/wire/generated/muster/controller/v1/OrderStep.ts";
import type { RunInput as RunMessage } from "../../../shared/wire/generated/muster/controller/v1/Run.ts";
import type { RunInfoInput } from "../../../shared/wire/generated/muster/controller/v1/RunInfo.ts";
import { isUnattendedRequest } from "../../cluster/plan/origin.ts";
import { estimateTimeLeft, listUsualTimes } from "../../cluster/run/earlier/estimate-run.ts";
import type { RunOutline } from "../../cluster/run/earlier/run-outline.ts";
import { decideOrder } from "../../jobs/engine/decide-order.ts";
import { estimateOrderLeft } from "../../jobs/engine/estimate-order.ts";
import type { HeldStep } from "../../store/jobs/occupancy.ts";
import { findCommand, GOES_LAST, type HostCommand, type Order, type OrderStep } from "../../store/jobs/order.ts";
import { NO_CLUSTER } from "../../store/jobs/order-events.ts";
import { judgeOrderResult } from "../../store/jobs/results.ts";
import { getKind } from "../../store/jobs/scope.ts";
import { describeWait, listHostPower } from "../../store/jobs/steps.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";
import { NO_AGE, wireAge } from "./age.ts";
import { pauseView } from "./order-choices.ts";
import { describeOrderPower } from "./power-message.ts";
import { type RunState, stateOf } from "./run-message.ts";

export type OrderState = Exclude<RunState, "aborting">;
export type OrderStepState = RunState | "waiting" | "beginning" | "skipped" | "unneeded" | "untouched";
type StepView = OrderStepInput & { readonly state: OrderStepState };

/** `wallMs`: milliseconds since 1970. */
export function orderView(orchestrator: OrchestratorApi, order: Order, wallMs: number): OrderMessage {
  const { id, verb, who, reason, ticket, life, startedAtMs } = order;
  const steps = order.steps.map((step) => stepView(orchestrator, order, step, wallMs));
  return {
    id,
    verb,
    who,
    reason,
    ticket,
    hosts: listHostPower(order).map((one) => ({ ...one, detail: sanitize(one.detail) })),
    steps,
    startedMs: startedAtMs,
    deadlineMs: Math.round(order.deadline?.atMs ?? 0),
    state: wholeState(order, steps),
    ...judgeOrderResult(order, orchestrator.clusters()),
    endedMs: life.is === "ended" ? life.atMs : 0,
    sentence: sanitize(decideOrder(orchestrator.kinds, order).sentence),
    verdict: life.is === "ended" ? sanitize(life.verdict) : "",
    ...describeOrderPower(orchestrator, order),
    ...(life.is === "paused" ? { pause: pauseView(orchestrator.kinds, order, life) } : {}),
  };
}

/** Not part of `orderView`, which lists and the status use. */
export function findTimeLeft(orchestrator: OrchestratorApi, order: Order, wallMs: number): number {
  const leftMs = estimateOrderLeft(getKind(orchestrator.kinds, order), order, wallMs, ({ cluster }) => {
    const run = orchestrator.openRuns(cluster)[0]?.run;
    return run ? estimateTimeLeft(run, listUsualTimes(run, orchestrator.runs(cluster)), wallMs) : null;
  });
  return wireAge(leftMs);
}

/** As a row of a list. */
export function orderInfo(orchestrator: OrchestratorApi, order: Order, wallMs: number): RunInfoInput {
  const { steps = [], pause: _pause, verdict, sentence = "", ...about } = orderView(orchestrator, order, wallMs);
  const progress = { steps: steps.length, stepsFinished: steps.filter(isStepFinished).length };
  return { ...about, ...(order.life.is !== "ended" && progress), sentence: verdict || sentence };
}

/** Stands in for the run of a cluster that waits for its turn. Null if the cluster waits for nothing. */
export function waitingView(orchestrator: OrchestratorApi, name: string): RunMessage | null {
  const held = waitingIn(orchestrator, name);
  if (!held || orchestrator.openRuns(name).length > 0) return null;
  const { order, step } = held;
  const { cluster, definition } = orchestrator.cluster(name);
  return {
    id: "",
    cluster: name,
    product: cluster.product,
    title: definition.title,
    verb: step.verb,
    state: "waiting",
    who: order.who,
    reason: order.reason,
    ticket: order.ticket,
    startedMs: order.startedAtMs,
    leftMs: NO_AGE,
    sentence: describeTurn(held),
  };
}

/** The cluster's place in an order, for its status. */
export function inOrder(orchestrator: OrchestratorApi, name: string): { order: string; orderSentence: string } {
  const held = orchestrator.orders.holding(name);
  if (!held) return { order: "", orderSentence: "" };
  const waiting = waitingIn(orchestrator, name);
  return { order: held.order.id, orderSentence: waiting ? describeTurn(held) : "" };
}

function waitingIn(orchestrator: OrchestratorApi, name: string): HeldStep | null {
  const held = orchestrator.orders.holding(name);
  return held?.step.state === "ahead" ? held : null;
}

function describeTurn({ order, step }: HeldStep): string {
  const paused = order.life.is === "paused" ? ` ${order.id} is paused: ${order.life.reason}.` : "";
  return sanitize(`${describeWait(order, step)} (${order.id}).${paused}`);
}

function stepView(orchestrator: OrchestratorApi, order: Order, step: OrderStep, wallMs: number): StepView {
  const { cluster, verb, host = "", after, skipped = "", givenUp } = { ...NO_CLUSTER, ...step };
  const about = { cluster, verb, host, after: [...after], asks: step.asks === true, elapsedMs: NO_AGE };
  const run = step.kind === "run" && step.work && describeRun(orchestrator, step.work, wallMs);
  switch (step.state) {
    case "ahead": {
      if (order.life.is === "ended") return { ...about, state: "untouched", sentence: "" };
      const of = { id: order.id, step: step.index };
      if (step.waiting || !orchestrator.orders.isBeginning(of))
        return { ...about, state: "waiting", sentence: sanitize(`${describeWait(order, step)}.`) };
      const refusal = orchestrator.orders.whyRefused(of);
      const checking = step.kind === "run" ? "Checking it and planning." : "Checking the host.";
      return { ...about, state: "beginning", sentence: sanitize(refusal ? `Checking again: ${refusal}.` : checking) };
    }
    case "skipped":
      return { ...about, state: "skipped", sentence: sanitize(skipped) };
    case "given-up":
      return { ...about, ...run, state: "failed", sentence: sanitize(`Given up: ${givenUp}`) };
    case "unneeded":
      return { ...about, state: "unneeded", sentence: "" };
    default:
      return { ...about, ...(run || describeCommand(order, step, wallMs)) };
  }
}

const AWAITED: Partial<Record<HostCommand["action"], string>> = {
  reboot: "the agent to answer with a new boot id",
  "power-off": "the host to power off",
  "hard-off": "its power device to report off",
  "power-on": "its agent to answer",
  "await-agent": "its agent to answer",
};

function describeCommand(order: Order, step: OrderStep, wallMs: number): StepView {
  const { life, startedAtMs = 0 } = step.work ?? {};
  if (life?.is === "ended")
    return { state: life.how, sentence: sanitize(life.verdict), elapsedMs: wireAge(life.atMs - startedAtMs) };
  const command = findCommand(step);
  if (!command) throw new TypeError(`step ${step.index} of ${order.id} has no command`);
  const { action, argv, withinMs, last, note } = command;
  if (last && !(order.life.is === "ended" && order.life.how === "aborted"))
    return { state: "done", sentence: GOES_LAST, elapsedMs: NO_AGE };
  if (order.life.is === "ended")
    return { state: "aborted", sentence: "Its result is unknown; it was not killed.", elapsedMs: NO_AGE };
  const awaited = AWAITED[action] ?? `${argv.join(" ")} to end`;
  const sentence = sanitize(`Waiting for ${awaited}, at most ${inTwoUnits(withinMs)}${note ? `; ${note}` : ""}.`);
  return { state: "running", sentence, elapsedMs: wireAge(wallMs - startedAtMs) };
}

function describeRun(orchestrator: OrchestratorApi, known: RunOutline, wallMs: number): StepView {
  const { id, cluster } = known;
  // The order does not follow the phases of an open run.
  const run = (known.life.is !== "ended" && orchestrator.runs(cluster).find((one) => one.id === id)) || known;
  const { life, phase, phases } = run;
  const until = life.is === "ended" ? life.atMs : wallMs;
  return {
    run: id,
    state: stateOf(run),
    runPhase: phase,
    runPhases: phases,
    sentence: sanitize(life.is === "ended" ? life.verdict : (orchestrator.openRuns(cluster)[0]?.sentence ?? "")),
    elapsedMs: wireAge(until - run.startedAtMs),
  };
}

function wholeState({ life, deadline, options, steps: own }: Order, steps: readonly OrderStepInput[]): OrderState {
  if (life.is === "ended") return life.how;
  // Whoever watches leaves at a pause, and should first see the other clusters to their end.
  const isDue = ({ state, after = [] }: OrderStepInput, i: number) =>
    state === "waiting" && !own[i]?.waiting && after.every((before) => steps[before]?.state === "done");
  const isMoving = () =>
    steps.some((step, i) => step.state === "running" || step.state === "beginning" || isDue(step, i));
  if (deadline && life.is === "running" && (isUnattendedRequest(options) || isMoving())) return "running";
  return life.is === "paused" || steps.some(({ state }) => state === "paused") ? "paused" : "running";
}
