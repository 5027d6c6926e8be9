/**
 * Decides an order: from the order and the state of its runs, which runs start now, each with a sentence. Pure.
 * Recovery after a crash is folding the logs and calling this; there is no other recovery code.
 * It must never act itself.
 */

import { capitalize } from "../../shared/text.ts";
import { listed } from "../run/model/truncate-evidence.ts";
import { accountFor } from "./deadline/account.ts";
import { admitUnits, summarizePatch } from "./hosts/patch-progress.ts";
import type { Order } from "./order.ts";
import { nameStep, type OrderEventBody } from "./order-events.ts";
import { isPowerStep, listHostPower, summarizePower } from "./power/power-account.ts";
import type { SequencedStep } from "./sequence.ts";
import type { StepNow, StepRun } from "./step-state.ts";

export type RunOfStep = (step: number) => StepRun | null;

type OrderEffect =
  | { readonly do: "begin"; readonly step: number }
  | { readonly do: "append"; readonly event: OrderEventBody };

export interface OrderDecision {
  readonly sentence: string;
  readonly effects: readonly OrderEffect[];
}

/** `isBeginning`: whether a step is being checked and planned, which is not in the journal. */
export function decideOrder(
  order: Order,
  runOf: RunOfStep,
  isBeginning: (step: number) => boolean = () => false,
): OrderDecision {
  if (order.life.is === "ended") return { sentence: order.life.verdict, effects: [] };
  const steps = order.steps.map((_, i) => stepNow(order, runOf, i));
  const ahead = order.steps.filter((_, i) => steps[i]?.is === "ahead");
  const open = steps.flatMap((step, i) => (step.is === "open" ? [nameRun(order, i, step.run)] : []));
  if (order.life.is === "paused")
    return { sentence: `Paused: ${order.life.reason}. No further cluster is touched.${goesOn(open)}`, effects: [] };
  const broken = steps.findIndex((step) => step.is === "broken");
  if (broken >= 0 && !order.deadline && ahead.length > 0) return whyHeld(order, broken, steps[broken], ahead);
  if (ahead.length === 0 && open.length === 0) return end(order, steps);
  const { due = [], held = [] } = Object.groupBy(listDue(order, steps), (i) => (order.waiting?.[i] ? "held" : "due"));
  // With a deadline, a step that was refused is planned again and again.
  const retried = order.deadline ? held : [];
  const ready = order.verb === "patch" ? admitUnits(order, steps, due, isBeginning) : due;
  const sentences = [
    ...ready.map((i) => `Beginning to ${named(order, i)}.`),
    ...(open.length > 0 ? [`Under way: ${open.join(", ")}.`] : []),
    ...new Set(held.map((i) => `${order.deadline ? `Cannot ${named(order, i)} yet: ` : ""}${order.waiting?.[i]}.`)),
    ...order.steps.flatMap((step, i) =>
      steps[i]?.is === "ahead" && !step.unit && !isPowerStep(step) && !ready.includes(i) && !held.includes(i)
        ? [`${waits(order, runOf, step)}.`]
        : [],
    ),
    ...(order.verb === "patch" ? [`${summarizePatch(order, steps)}.`] : []),
  ];
  return { sentence: sentences.join(" "), effects: [...ready, ...retried].map((step) => ({ do: "begin", step })) };
}

export function stepNow(order: Order, runOf: RunOfStep, index: number): StepNow {
  const skipped = order.skipped.get(index);
  if (skipped !== undefined) return { is: "skipped", reason: skipped };
  const check = order.commands?.get(index - 1);
  if (check?.action === "reboot-needed" && check.exit === 1) return { is: "unneeded" };
  const command = order.commands?.get(index);
  const run = command && !order.forgotten.has(command.id) ? command : runOf(index);
  const reason = order.givenUp?.[index];
  // A person may have resumed its run since.
  const hasRecovered = run?.life.is === "ended" ? run.life.how === "done" : run?.life.is === "running" && !command;
  if (reason !== undefined && !hasRecovered) return { is: "given-up", reason };
  if (!run) return { is: "ahead" };
  if (run.life.is !== "ended") return { is: command?.last ? "done" : "open", run };
  return run.life.how === "done" ? { is: "done", run } : { is: "broken", run, how: run.life.how };
}

/** "Waiting for bi-prod.31 to be done before anything of wh-prod is touched", without the full stop. */
export function waits(order: Order, runOf: RunOfStep, step: SequencedStep): string {
  const held = order.waiting?.[order.steps.indexOf(step)];
  if (held) return held;
  if (step.unit) return `Waiting for ${listed(step.after.map((i) => named(order, i))) || "its turn"}`;
  const first = step.after.flatMap((i) => {
    const now = stepNow(order, runOf, i);
    if (now.is === "done" || now.is === "skipped" || now.is === "unneeded" || now.is === "given-up") return [];
    if (isPowerStep(order.steps[i])) return [named(order, i)];
    return [now.is === "ahead" ? `the ${order.steps[i]?.verb} of ${order.steps[i]?.cluster}` : now.run.id];
  });
  const many = (first.length > 3 ? listed(first) : first.join(" and ")) || "its turn";
  return `Waiting for ${many}${first.length > 0 ? " to be done" : ""} before anything of ${step.cluster || step.host} is touched`;
}

/** A step of a unit is passed only with all before it: a skipped host, or a repeated drain, lets nothing overtake. */
export function listDue(order: Order, steps: readonly StepNow[]): number[] {
  const passed = new Set<number>();
  return order.steps.flatMap(({ after, unit, cluster }, i) => {
    const is = steps[i]?.is;
    const isFree = after.every((before) => passed.has(before) || (cluster !== "" && order.overtaken?.includes(before)));
    // What must not follow it was given up with it.
    if (is === "given-up") passed.add(i);
    if ((is === "done" || is === "skipped" || is === "unneeded") && (isFree || !unit)) passed.add(i);
    return is === "ahead" && isFree ? [i] : [];
  });
}

/** The id of a run; for a command on a host, what it does. */
export const nameRun = (order: Order, index: number, { id }: StepRun): string =>
  order.commands?.has(index) ? named(order, index) : id;

/** A step failed: no other step starts until a person has decided. */
function whyHeld(
  order: Order,
  index: number,
  step: StepNow | undefined,
  ahead: readonly SequencedStep[],
): OrderDecision {
  const how = step?.is === "broken" ? `${step.run.id} ended ${step.how}` : `${named(order, index)} is not done`;
  const left = [
    ...new Set(ahead.flatMap(({ cluster, host, unit, opens }) => (unit && !opens ? [] : (unit ?? (cluster || host))))),
  ].join(", ");
  const life = order.commands?.get(index)?.life;
  const failure = life?.is === "ended" ? `${named(order, index)} failed: ${life.verdict}` : how;
  const reason =
    order.steps[index]?.unit || life ? failure : `${how}, and ${left} ${left.includes(",") ? "wait" : "waits"}`;
  if (order.onPause === "abort")
    return ending("aborted", `Aborted instead of pausing: ${reason}; not touched: ${left || "no other host"}`);
  const event = { type: "order-paused" as const, rule: "predecessor-failed", reason, step: index };
  return { sentence: `Pausing: ${reason}.`, effects: [{ do: "append", event }] };
}

function end(order: Order, steps: readonly StepNow[]): OrderDecision {
  if (order.deadline) {
    const { isComplete, text } = accountFor(order, steps);
    return ending(isComplete ? "done" : "failed", text);
  }
  const list = (is: StepNow["is"]) => order.steps.flatMap((_, i) => (steps[i]?.is === is ? [named(order, i)] : []));
  // The account of the hosts follows the verdict.
  const done = list("done").filter((name) => !name.startsWith("power-"));
  const broken = list("broken");
  const skipped = list("skipped");
  if (order.verb === "patch") return ending(broken.length > 0 ? "failed" : "done", summarizePatch(order, steps));
  const text = [
    ...(done.length > 0 ? [`done in order: ${done.join(", ")}`] : []),
    ...(skipped.length > 0 ? [`skipped: ${skipped.join(", ")}`] : []),
    ...(broken.length > 0 ? [`not done: ${broken.join(", ")}`] : []),
  ].join("; ");
  return ending(broken.length > 0 ? "failed" : "done", capitalize(text || "nothing was left to stop"));
}

/** Adds to any verdict what is known of the hosts' power and, with a deadline, the same facts for programs. */
export function completeAccount(
  order: Order,
  runOf: RunOfStep,
  verdict: string,
): Pick<OrderEnded, "verdict" | "account"> {
  const steps = order.steps.map((_, i) => stepNow(order, runOf, i));
  const hostsOff = listHostPower(order).flatMap(({ host, power }) => (power === "off" ? host : []));
  const account = order.deadline && { account: { reached: accountFor(order, steps).reached, hostsOff } };
  return { verdict: verdict + summarizePower(order), ...account };
}

type OrderEnded = Extract<OrderEventBody, { type: "order-ended" }>;

const ending = (how: "done" | "failed" | "aborted", verdict: string): OrderDecision => ({
  sentence: verdict,
  effects: [{ do: "append", event: { type: "order-ended", how, verdict } }],
});

const named = (order: Order, index: number) => nameStep(order.steps[index]);
const goesOn = (open: readonly string[]) => (open.length > 0 ? ` Still under way: ${open.join(", ")}.` : "");
