/** A job of several clusters: one line per cluster, and during a pause every option with its command. */

import { basename } from "node:path";
import { about, age, took } from "../../../../shared/duration-text.ts";
import { formatNumbers } from "../../../../shared/plan-text.ts";
import { formatCount, groupNeighbours, omitState, toSentence } from "../../../../shared/text.ts";
import type { Order } from "../../../../shared/wire/generated/muster/controller/v1/Order.ts";
import type { OrderPlan } from "../../../../shared/wire/generated/muster/controller/v1/OrderPlan.ts";
import type { OrderStep } from "../../../../shared/wire/generated/muster/controller/v1/OrderStep.ts";
import type { Plan } from "../../../../shared/wire/generated/muster/controller/v1/Plan.ts";
import { nameResult, showSteps } from "../../../../shared/wire/shown-states.ts";
import { listed, shortList } from "../../../cluster/run/model/truncate-evidence.ts";
import { isPowerStep, nameStep } from "../../../store/jobs/job-events.ts";
import { renderNextSteps } from "../next-lines.ts";
import { condensePatch, describeBegin } from "../patch/patch-steps.ts";
import { noteLines } from "../plan/note-lines.ts";
import { renderJobEstimate } from "../plan/plan-summary.ts";
import { renderPlan } from "../plan/render-plan.ts";
import { warningLines } from "../plan/warning-lines.ts";
import { columns } from "../text/columns.ts";
import { sanitizeMessage } from "../text/sanitize-message.ts";
import { paint, type TextStyle, toneOf } from "../text/style.ts";
import { timeOfDay } from "../text/times.ts";
import { apart, quotedReason, titleLines, wrap, wrapInTone } from "../text/wrap.ts";
import { pauseOptionLines } from "./run-blocks.ts";

/**
 * The steps, then the plans of the clusters. Of several clusters, a short plan shows only the warnings, the notes and the refused plans.
 * Those come last, where the reader's eye is.
 */
export function renderJobPlan(message: OrderPlan, footer: readonly string[], style: TextStyle): string {
  const { verb, steps, plans, warnings } = sanitizeMessage(message);
  const title = `${verb.toUpperCase()} ${clusters(plans.length)} · in this order`;
  const isShown = ({ refused }: Plan): boolean => style.isWide || plans.length === 1 || refused.length > 0;
  const folded = plans.filter((plan) => !isShown(plan));
  const approval = folded.some(({ needsApproval }) => needsApproval)
    ? ["A second person must approve it before it starts."]
    : [];
  const numbered = showSteps({ verb, steps }).map((step, i) => ({ step, number: i + 1 }));
  const groups = groupNeighbours(numbered, ({ step, number }) =>
    !style.isWide && isPowerStep(step) && step.argv.length > 0 ? `${step.verb} ${step.after}` : String(number),
  );
  const rows = groups.map((group) => {
    const [{ step }] = group;
    return {
      cells: [
        formatNumbers(group),
        group.length > 1 ? `${step.verb} ${shortList(group.map((one) => one.step.host))}` : describeStep(step),
        step.after.length === 0 ? describeBegin(message) : afterWords(step.after),
      ],
    };
  });
  const [only] = plans;
  // A job that is one run has no order of its own to show.
  if (only && plans.length === 1 && steps.length === 1)
    return renderPlan({ ...only, warnings: [...warnings, ...only.warnings] }, footer, style);
  return [
    paint(style, "bold", title),
    ...warningLines(folded, style, [...warnings, ...approval], plans),
    ...renderJobEstimate(message, style),
    "",
    ...columns(["", "DOES", "BEGINS"], rows, style),
    ...apart(noteLines(folded, style)),
    ...message.plans
      .filter(isShown)
      .toSorted((a, b) => Math.sign(a.refused.length) - Math.sign(b.refused.length))
      .flatMap((plan) => [
        "",
        renderPlan(plans.length === 1 && message.estimate ? { ...plan, estimate: null } : plan, [], style),
      ]),
    ...footer,
  ].join("\n");
}

/** A power step with what it runs. */
function describeStep(step: OrderPlan["steps"][number]): string {
  if (!isPowerStep(step)) return nameStep(step);
  const [program, ...rest] = step.argv;
  // The plan's warnings say why.
  if (program === undefined) return `${step.host} is not powered ${step.verb === "power-off" ? "off" : "on by Muster"}`;
  return `${nameStep(step)} (${[basename(program), ...rest].join(" ")})`;
}

export const clusters = (n: number) => formatCount(n, "cluster");

/** Used by `muster watch` and `muster why`. `wallMs`: now. */
export function renderJob(
  message: Order,
  wallMs: number,
  style: TextStyle,
  maxHosts = Number.POSITIVE_INFINITY,
): string {
  const job = sanitizeMessage(message);
  const ended = job.endedMs > 0;
  const names = new Set(job.steps.flatMap(({ cluster }) => cluster || []));
  const time = took((ended ? job.endedMs : wallMs) - job.startedMs);
  const parts = [
    `${job.verb.toUpperCase()} ${names.size === 1 ? [...names].join() : clusters(names.size)}`,
    job.id,
    job.who,
    quotedReason(job.reason),
    job.ticket,
    ended ? `${job.state} after ${time}` : `${time} so far`,
    job.leftMs > 0 && job.state === "running" ? `~${about(job.leftMs)} left` : "",
    job.deadlineMs > 0 && !ended
      ? `deadline ${timeOfDay(job.deadlineMs)}${wallMs > job.deadlineMs ? " PASSED" : ""}`
      : "",
  ];
  const steps = job.verb === "patch" ? condensePatch(job, maxHosts) : showSteps(job);
  const rows = steps.map((step) => ({ cells: cellsOf(omitCause(step, job.pause)), tone: toneOf(step.state) }));
  return [
    ...titleLines(parts, style),
    ...columns(["DOES", "STATE", "RUN", "PHASE", "TOOK", "DETAIL"], rows, style),
    ...(ended ? wrap(`${job.verdict}.`, style.width) : []),
    ...(nameResult(job) === job.state
      ? []
      : wrapInTone(style, "warn", "!  ", `NOT VERIFIED on ${job.unverified.join(", ")}.`)),
    ...(job.verb === "patch" && job.state === "running" ? wrap(job.sentence, style.width) : []),
    ...pausedLines(job, wallMs, style),
    ...renderNextSteps(job.next, style),
  ].join("\n");
}

/** `03:33:48Z order.7 stop wh-prod=running wh-prod.31 phase=2/6 | sentence`, for logs and pipes. `wallMs`: now. */
export function renderJobLine(job: Order, message: OrderStep, wallMs: number): string {
  const step = sanitizeMessage(message);
  const said = step.sentence.replaceAll(/\s+/g, " ").trim();
  return `${timeOfDay(wallMs)} ${job.id} ${jobStepKey(step)}${said === "" ? "" : ` | ${said}`}`;
}

/** Changes only when something happened, not with ages. */
export function jobStepKey({ host, verb, cluster, state, run, runPhase, runPhases }: OrderStep): string {
  const phase = run === "" ? [] : [run, `phase=${runPhase}/${runPhases}`];
  return [`${nameStep({ verb, cluster, host })}=${state}`, ...phase].join(" ");
}

/** The pause below the table says why its step has failed. */
const omitCause = (step: OrderStep, pause: Order["pause"]): OrderStep =>
  pause?.reason.includes(step.sentence.replace(/\.$/, "")) ? { ...step, sentence: "" } : step;

function cellsOf({ verb, cluster, host, state, run, runPhase, runPhases, elapsedMs, sentence }: OrderStep): string[] {
  return [
    nameStep({ verb, cluster, host }),
    state === "paused" ? "PAUSED" : state,
    run || "-",
    run === "" ? "-" : `${runPhase}/${runPhases}`,
    elapsedMs < 0 ? "-" : took(elapsedMs),
    omitState(state, sentence),
  ];
}

function pausedLines({ pause, steps, verb }: Order, wallMs: number, style: TextStyle): string[] {
  const names = steps.flatMap(({ cluster, host }) => [cluster, host]);
  const runs = steps
    .filter(({ state }) => state === "paused")
    .map(({ run }) => `${run} needs a person: muster why ${run}`);
  if (!pause) return runs.flatMap((line) => wrap(line, style.width));
  const title = `PAUSED for ${age(Math.max(0, wallMs - pause.sinceMs))}, since ${timeOfDay(pause.sinceMs)}`;
  return [
    ...wrapInTone(style, "warn", "", title),
    ...wrap(
      `${toSentence(pause.reason, names)} No further ${verb === "patch" || steps.some(isPowerStep) ? "host" : "cluster"} is touched.`,
      style.width,
    ),
    ...(pause.margin ? wrap(`${pause.margin}.`, style.width) : []),
    ...runs.flatMap((line) => wrap(line, style.width)),
    ...pauseOptionLines(pause, names, style),
  ];
}

function afterWords(after: readonly number[]): string {
  const [first = 0] = after;
  if (after.length > 2 && after.every((i, n) => i === first + n))
    return `after ${first + 1} to ${first + after.length}`;
  return `after ${listed(after.map((i) => String(i + 1)))}`;
}
