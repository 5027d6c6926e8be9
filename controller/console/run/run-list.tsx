/** Jobs, newest first, each with its runs folded below it: an open job with its progress, an ended run with its duration beside those of the same procedure. */

import { took } from "../../../shared/duration-text.ts";
import { formatCount, omitState } from "../../../shared/text.ts";
import { nameResult } from "../../../shared/wire/shown-states.ts";
import { to } from "../app/router.ts";
import { useReadPart } from "../app/use-read.ts";
import { encoded } from "../live/api.ts";
import type { RunInfo, Runs } from "../messages.ts";
import { StepProgress } from "../parts/page-parts.tsx";
import { dateAndTime } from "../parts/sentence.ts";
import { State } from "../parts/state.tsx";
import { type Column, Table } from "../parts/table.tsx";
import { isJobId } from "./ask-button.tsx";

export function RunList({ runs }: { readonly runs: readonly RunInfo[] }) {
  if (runs.length === 0) return <p class="dim">There are no runs yet.</p>;
  const ids = new Set(runs.map(({ id }) => id));
  // A run stands alone if a filter or the end of the page has cut off its job.
  const byJob = Map.groupBy(runs, ({ order }) => (ids.has(order) ? order : ""));
  const columns: Column<RunInfo>[] = [
    {
      heading: "Job",
      cell: ({ id, verb }) => (
        <a data-row href={to("runs", id)}>
          {verb} <span class="dim">{id}</span>
        </a>
      ),
    },
    { heading: "State", class: "corner", cell: (run) => <State is={nameResult(run)} /> },
    { heading: "User", cell: ({ who }) => who },
    { heading: "Reason", cell: ({ reason, ticket }) => [reason, ticket].filter(Boolean).join(" · ") },
    { heading: "Began", cell: ({ startedMs }) => dateAndTime(startedMs) },
    {
      heading: "Duration",
      class: "end",
      cell: (run) => <Duration run={run} alike={runs.filter((other) => sameKind(run, other))} />,
    },
  ];
  const detail = (job: RunInfo) => describeJob(job, byJob.get(job.id) ?? []);
  return <Table of="runs" columns={columns} rows={byJob.get("") ?? []} keyOf={({ id }) => id} detail={detail} />;
}

/** A single run that is done and verified needs no sentence. That of a larger job names its hosts or clusters. */
function describeJob(job: RunInfo, runs: readonly RunInfo[]) {
  const { steps, stepsFinished, state, sentence } = job;
  const isPlain = nameResult(job) === "done" && job.powerObstacles.length === 0 && !isJobId(job.id);
  const said = isPlain ? "" : omitState(state, sentence);
  if (steps === 0 && runs.length === 0) return said;
  return (
    <>
      {steps > 0 && <StepProgress finished={stepsFinished} all={steps} state={state} />}
      {said}
      {runs.length > 0 && <NestedRuns runs={runs.toReversed()} />}
    </>
  );
}

function NestedRuns({ runs }: { readonly runs: readonly RunInfo[] }) {
  return (
    <details class="nested" open={runs.some(({ state }) => state === "paused")}>
      <summary>{formatCount(runs.length, "run")}</summary>
      <ul>
        {runs.map((run) => (
          <li key={run.id}>
            <a href={to("runs", run.id)}>
              {run.verb} <span class="dim">{run.id}</span>
            </a>{" "}
            <State is={nameResult(run)} /> {omitState(run.state, run.sentence)}
          </li>
        ))}
      </ul>
    </details>
  );
}

const AGAIN_MS = 3_000;

/** Also those that wait for a window, and so have no run. */
export function OpenJobs({ cluster = "" }: { readonly cluster?: string }) {
  const value = useReadPart<Runs>("the open jobs", `/v1/orders?open=true&cluster=${encoded(cluster)}`, AGAIN_MS);
  if (!value?.runs.length) return null;
  return (
    <section aria-label="Open jobs">
      <h2>Open jobs</h2>
      <RunList runs={value.runs} />
    </section>
  );
}

const clusterOf = ({ id }: RunInfo) => id.slice(0, id.lastIndexOf("."));
const sameKind = (one: RunInfo, other: RunInfo) =>
  !isJobId(one.id) && one.verb === other.verb && clusterOf(one) === clusterOf(other) && other.state === "done";
const durationOf = ({ startedMs, endedMs }: RunInfo) => (endedMs > 0 ? endedMs - startedMs : Date.now() - startedMs);

/** Only a run that has ended is compared: beside an open one, a bar would read as its progress. */
function Duration({ run, alike }: { readonly run: RunInfo; readonly alike: readonly RunInfo[] }) {
  const ms = durationOf(run);
  if (run.endedMs === 0) return <span>{took(ms)} so far</span>;
  const durations = alike.map(durationOf).sort((a, b) => a - b);
  const usual = durations[Math.floor(durations.length / 2)] ?? 0;
  return (
    <span class="took">
      {alike.some((other) => other !== run) && (
        <DurationBar ms={ms} usualMs={usual} maxMs={Math.max(ms, ...durations)} />
      )}
      {took(ms)}
    </span>
  );
}

const WIDTH = 80;

/** The line across the bar is the usual duration. */
function DurationBar({ ms, usualMs, maxMs }: Readonly<Record<"ms" | "usualMs" | "maxMs", number>>) {
  const x = (value: number) => (maxMs <= 0 ? 0 : Math.round((value / maxMs) * WIDTH));
  return (
    <svg class="bar" viewBox={`0 0 ${WIDTH} 10`} width={WIDTH} height="10" aria-hidden="true">
      <rect width={WIDTH} height="10" rx="2" class="ground" />
      <rect width={Math.max(2, x(ms))} height="10" rx="2" class="filled" />
      {usualMs > 0 && <rect x={Math.min(WIDTH - 2, x(usualMs))} width="2" height="10" class="usual" />}
    </svg>
  );
}
