/** A job: a procedure over several clusters, or a drain, return or patch. Each run among its steps has its own page. */

import { useEffect, useState } from "preact/hooks";
import { isHostVerb } from "../../../shared/advice/format-request.ts";
import { about, took } from "../../../shared/duration-text.ts";
import { isStepFinished } from "../../../shared/job-progress.ts";
import { readVerb } from "../../../shared/verbs.ts";
import { nameResult, nameVerdictState, showSteps } from "../../../shared/wire/shown-states.ts";
import { announce } from "../app/announce.ts";
import { to } from "../app/router.ts";
import { useRead } from "../app/use-read.ts";
import { DrainedHosts } from "../fleet/drained-hosts.tsx";
import { encoded } from "../live/api.ts";
import { useStatus } from "../live/status.ts";
import type { Order, OrderStep } from "../messages.ts";
import { mayHaveNextSteps, NEXT_STEPS_AGAIN_MS, NextSteps } from "../parts/next-steps.tsx";
import { Labelled, Loading, PageFoot, ProblemNote, StepProgress, Title, Up } from "../parts/page-parts.tsx";
import { dateAndTime, nameSome, nameStep, sentence, timeOfDay, upper } from "../parts/sentence.ts";
import { State, toneOf } from "../parts/state.tsx";
import { type Column, Table } from "../parts/table.tsx";
import { PatchProgress } from "../patch/patch-progress.tsx";
import { Controls } from "../run/ask-button.tsx";
import { Paused } from "../run/paused.tsx";
import { RunLog } from "../run/run-log.tsx";
import { RunTimeline } from "../run/timeline.tsx";

const AGAIN_MS = 1_000;
/** A larger job is read less often. */
const STEPS_PER_INTERVAL = 500;
const FIRST_STEPS = 30;
const QUIET = ["done", "skipped", "unneeded", "waiting", "untouched"];

export function JobPage({ id }: { readonly id: string }) {
  const status = useStatus();
  const path = `/v1/orders/${encoded(id)}`;
  const [everyMs, setEveryMs] = useState(AGAIN_MS);
  const { value: job, problem } = useRead<Order>(path, everyMs);
  const { state = "", verdict = "", steps = [], endedMs = 0 } = job ?? {};
  // Open runs outlast an aborted job.
  const isLive = endedMs === 0 || steps.some((step) => ["running", "paused", "aborting"].includes(step.state));
  const wantedMs = chooseInterval(job, isLive) * (1 + Math.floor(steps.length / STEPS_PER_INTERVAL));
  useEffect(() => setEveryMs(wantedMs), [wantedMs]);
  useEffect(() => {
    if (state !== "") announce(`${id} is ${state}. ${verdict}`);
  }, [id, state, verdict]);
  if (!job) return problem ? <ProblemNote problem={problem} /> : <Loading what={id} />;
  const { verb, who, reason, ticket, startedMs, deadlineMs, hosts, pause } = job;
  const collect = (key: "host" | "cluster") => [...new Set(steps.flatMap((step) => step[key] || []))];
  const subject = isHostVerb(readVerb(verb)) ? "host" : "cluster";
  const title = nameSome(collect(subject), `${subject}s`);
  const leftMs = deadlineMs - Date.now();
  const target = { run: id, clusters: collect("cluster") };
  const running = showSteps(job)
    .filter((step) => step.state === "running")
    .map(nameStep);
  return (
    <div class="order">
      <Up href="/">Clusters</Up>
      <div class="title-line">
        <Title tab={`${verb} ${title}: ${state}`}>
          <span class="verb">{verb}</span> {title}
        </Title>
        <State is={nameResult(job)} />
      </div>
      <p class="about">
        {id} · began {dateAndTime(startedMs)}
        {endedMs > 0 && ` · took ${took(endedMs - startedMs)}`}
        {job.leftMs > 0 && state === "running" && ` · about ${about(job.leftMs)} left`}
        {deadlineMs > 0 && ` · deadline ${timeOfDay(deadlineMs)}`}
        {deadlineMs > 0 && endedMs === 0 && (leftMs > 0 ? `, ${took(leftMs)} left` : ", passed")}
      </p>
      <Labelled facts={{ "Started by": who, Reason: reason, Ticket: ticket }} />
      {problem && <ProblemNote problem={problem} />}
      {pause ? (
        <Paused
          target={target}
          pause={pause}
          meanwhile={running.length > 0 ? `Still running: ${nameSome(running, "steps")}.` : "No further step begins."}
        />
      ) : (
        <p class={`sentence-box ${toneOf(nameVerdictState(job))}`}>{verdict || upper(job.sentence)}</p>
      )}
      <NextSteps steps={job.next} />
      {steps
        .filter((step) => step.state === "paused")
        .map(({ run, sentence }) => (
          <p key={run} class="note warn">
            <strong>{run} needs a decision.</strong> {sentence}{" "}
            <a class="button small main" href={to("runs", run)}>
              Choose what to do<span class="unseen">: {run}</span>
            </a>
          </p>
        ))}
      {endedMs === 0 && !pause && <Controls target={target} />}
      {verb === "patch" ? <PatchProgress job={job} /> : <StepList steps={showSteps(job)} state={state} />}
      {endedMs > 0 && <DrainedHosts drained={status?.drained.filter((host) => host.order === id) ?? []} />}
      {hosts.length > 0 && <HostPower hosts={hosts} />}
      <RunTimeline id={id} isOpen={isLive} events={steps.length} rowsAre="steps" />
      <RunLog id={id} everyMs={isLive ? 2 * everyMs : 0} />
      <PageFoot command={`muster why ${id}`} path={path} />
    </div>
  );
}

/** Returns 0 for a job whose page can no longer change. */
function chooseInterval(job: Order | null, isLive: boolean): number {
  if (isLive) return AGAIN_MS;
  return job && mayHaveNextSteps(job) ? NEXT_STEPS_AGAIN_MS : 0;
}

const POWER_COLUMNS: readonly Column<Order["hosts"][number]>[] = [
  { heading: "Host", cell: ({ host }) => host },
  { heading: "Power", class: "corner", cell: ({ power }) => <State is={power} /> },
  {
    heading: "Evidence",
    cell: ({ detail, stopped }) => `${sentence(detail)}${stopped ? " Its nodes were seen stopped." : ""}`,
  },
];

function HostPower({ hosts }: Pick<Order, "hosts">) {
  const counts = ["off", "on", "unconfirmed"].flatMap((state) => {
    const { length } = hosts.filter(({ power }) => power === state);
    return length > 0 ? `${length} ${state}` : [];
  });
  return (
    <details class="options host-power" open={hosts.length <= FIRST_STEPS}>
      <summary>Power of the hosts when this job last checked them: {counts.join(", ")}</summary>
      <Table of="hosts" columns={POWER_COLUMNS} rows={hosts} keyOf={({ host }) => host} />
    </details>
  );
}

const STEP_COLUMNS: readonly Column<OrderStep>[] = [
  {
    heading: "Step",
    cell: (step) =>
      step.run ? (
        <a data-row href={to("runs", step.run)}>
          {nameStep(step)} <span class="dim">{step.run}</span>
        </a>
      ) : (
        nameStep(step)
      ),
  },
  { heading: "State", class: "corner", cell: ({ state }) => <State is={state} /> },
  { heading: "Duration", class: "end", cell: ({ elapsedMs }) => elapsedMs >= 0 && took(elapsedMs) },
];

/** Of many steps: those around the first unfinished one, and all that run or have failed. */
function StepList({ steps, state }: Pick<Order, "steps" | "state">) {
  const [showsAll, setShowsAll] = useState(false);
  const next = steps.findIndex((step) => !isStepFinished(step));
  const from = Math.max(0, Math.min(next - 1, steps.length - FIRST_STEPS));
  const shown = steps
    .map((step, index) => ({ ...step, index }))
    .filter(
      (step) => showsAll || (step.index >= from && step.index < from + FIRST_STEPS) || !QUIET.includes(step.state),
    );
  const isDue = (after: readonly number[]) =>
    after.every((i) => !["waiting", "untouched"].includes(steps[i]?.state ?? ""));
  return (
    <section aria-label="Steps">
      <h2>Steps</h2>
      <StepProgress finished={steps.filter(isStepFinished).length} all={steps.length} state={state} />
      <Table
        of="steps"
        columns={STEP_COLUMNS}
        rows={shown}
        keyOf={({ index }) => String(index)}
        detail={(step) => isDue(step.after) && step.state !== "paused" && step.sentence}
        first={shown.length}
      />
      {shown.length < steps.length && (
        <p class="cut">
          {shown.length} of {steps.length} steps.
          <button type="button" onClick={() => setShowsAll(true)}>
            Show all steps
          </button>
        </p>
      )}
    </section>
  );
}
