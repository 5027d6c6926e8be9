/** Returns the log and the timeline of a run or a job, and the whole journal as it is stored. */

import { shorten } from "../../../shared/document/nearest.ts";
import { MusterError, tryOr } from "../../../shared/errors.ts";
import { keepLongest, type Span, sumSpans } from "../../../shared/timeline/spans.ts";
import type { LogEntryInput as EntryMessage } from "../../../shared/wire/generated/muster/controller/v1/LogEntry.ts";
import type { LogPageInput } from "../../../shared/wire/generated/muster/controller/v1/LogPage.ts";
import type { TimelineInput } from "../../../shared/wire/generated/muster/controller/v1/Timeline.ts";
import type { TimelineRequest } from "../../../shared/wire/generated/muster/controller/v1/TimelineRequest.ts";
import { withFound } from "../../cluster/plan/found-options.ts";
import { findTask } from "../../cluster/plan/phase-kinds.ts";
import { findTaskCommand } from "../../cluster/plan/tasks/requested-tasks.ts";
import { compareNewestFirst, type RunSummary } from "../../cluster/run/earlier/summarize-run.ts";
import type { LogEntry } from "../../cluster/run/log/log-entry.ts";
import { runLog } from "../../cluster/run/log/run-log.ts";
import { buildTimeline, type Timeline } from "../../cluster/run/log/timeline.ts";
import type { RunEvent } from "../../cluster/run/model/run-events.ts";
import { buildJobLog, buildJobTimeline, listJobNews, type TimedRun } from "../../jobs/engine/job-history.ts";
import { checkLogName } from "../../journal/journal-entry.ts";
import type { RunRecord } from "../../runtime/run-requests.ts";
import { type Job, listRuns } from "../../store/jobs/job.ts";
import { isJobId, type JobEvent } from "../../store/jobs/job-events.ts";
import { type Answers, type ApiContext, requireFields } from "../context.ts";
import { invoked } from "../messages/invocations.ts";
import { logEntryView } from "../messages/log-message.ts";
import { stateOf } from "../messages/run-message.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";
import { type StreamFrame, streamView } from "../stream-view.ts";

/** Keeps a page well below the message size limit, even if every command failed and printed a lot. */
const ENTRIES_LISTED = 500;

/** A page ends once it has this many packages. */
const PACKAGES_LISTED = 20_000;

function cutPage(entries: readonly LogEntry[]): readonly LogEntry[] {
  let count = 0;
  const last = entries.findIndex(({ packages = [] }) => {
    count += packages.length;
    return count >= PACKAGES_LISTED;
  });
  return last < 0 ? entries : entries.slice(0, last + 1);
}

export function logCalls(context: ApiContext): Pick<Answers, "GetLog" | "WatchLog" | "GetTimeline" | "ExportJournal"> {
  const { orchestrator } = context;
  return {
    GetLog: async ({ run, skip, limit, after }) => {
      requireFields({ run });
      const max = Math.min(limit || ENTRIES_LISTED, ENTRIES_LISTED);
      const { entries, ...about } = isJobId(run)
        ? await ofJob(orchestrator, run)
        : await ofRun(orchestrator, run, after);
      return { ...about, total: entries.length, entries: cutPage(entries.slice(skip, skip + max)).map(logEntryView) };
    },
    WatchLog: ({ run, after }, signal) => followLog(context, run, after, signal),
    GetTimeline: (request) => readTimeline(context, request),
    ExportJournal: ({ cluster }) => {
      if (cluster !== "" && !tryOr(() => checkLogName(cluster), null))
        throw new MusterError("bad-input", `"${shorten(cluster)}" is not the name of a cluster or a job`);
      return orchestrator.stored(cluster || null);
    },
  };
}

type FullLog = Omit<LogPageInput, "entries" | "total"> & { readonly entries: readonly LogEntry[] };

export async function ofRun(orchestrator: OrchestratorApi, name: string, after = 0): Promise<FullLog> {
  const record = await orchestrator.run(name);
  const { run, definition } = record;
  const { plan, who, reason, ticket, startedAtMs, status } = run;
  const events = (await orchestrator.events(run.id)) as readonly RunEvent[];
  return {
    run: run.id,
    cluster: run.cluster.name,
    title: definition.title,
    verb: plan.verb,
    who,
    reason,
    ticket,
    state: stateOf(run),
    startedMs: startedAtMs,
    ...endOf(status),
    entries: entriesOf(record, events, after),
  };
}

const endOf = (status: RunRecord["run"]["status"] | Job["status"]) =>
  status.is === "ended" ? { endedMs: status.atMs, verdict: status.verdict } : { endedMs: 0, verdict: "" };

async function ofJob(orchestrator: OrchestratorApi, id: string): Promise<FullLog> {
  const job = await orchestrator.jobs.read(id);
  const { verb, who, reason, ticket, status, startedAtMs } = job;
  const events = (await orchestrator.events(id)) as readonly JobEvent[];
  return {
    run: id,
    cluster: "",
    title: "",
    verb,
    who,
    reason,
    ticket,
    startedMs: startedAtMs,
    state: stateOf(job),
    ...endOf(status),
    entries: buildJobLog(job, events),
  };
}

/**
 * The entries of a run's log.
 * `after`: only what tells of an event with a higher number.
 */
function entriesOf(record: RunRecord, events: readonly RunEvent[], after: number): LogEntry[] {
  const { run, definition } = record;
  // Another definition may give another command the same name.
  const same = run.digest === definition.digest;
  const cluster = withFound(run.cluster, run.plan.found);
  return runLog(
    events,
    (command) =>
      findTaskCommand(findTask(run.phases[command.phase]?.plan), command.node) ??
      (same ? invoked(cluster, definition, command) : null),
    after,
  );
}

/** Yields entries as they come, up to the last. Throws MusterError("controller-away") when the controller stops. */
async function* followLog(
  context: ApiContext,
  name: string,
  after: number,
  signal: AbortSignal,
): AsyncGenerator<EntryMessage, void, void> {
  const { orchestrator } = context;
  const record = isJobId(name) ? null : await orchestrator.run(name);
  const { id } = record?.run ?? (await orchestrator.jobs.read(name));
  const events = [...(await orchestrator.events(id))] as (RunEvent | JobEvent)[];
  let told = after;
  const toldOfRuns = new Set<string>();
  const readNews = async (): Promise<StreamFrame<LogEntry[]>> => {
    events.push(...((await newerEvents(orchestrator, id, events.length)) as typeof events));
    const hasEnded = events.some(({ type }) => type === "run-ended" || type === "order-ended");
    if (record) {
      // In the order of the last events, so that a reader can go on from any of them.
      const view = entriesOf(record, events as RunEvent[], told).toSorted((a, b) => (a.last ?? 0) - (b.last ?? 0));
      return { view, last: hasEnded };
    }
    // A standby may read the journal ahead of what it knows of the job's runs.
    const job = await orchestrator.jobs.read(id);
    const view = listJobNews(job, events as JobEvent[], told).filter(({ says }) => !toldOfRuns.has(says));
    for (const { n, says } of view) if (n === undefined) toldOfRuns.add(says);
    return { view, last: hasEnded && job.status.is === "ended" };
  };
  for await (const entries of streamView(context, signal, readNews)) {
    yield* entries.map(logEntryView);
    told = Math.max(told, events.length);
  }
}

/** Without NATS nothing is written, so nothing is missed. */
async function newerEvents(orchestrator: OrchestratorApi, id: string, after: number): Promise<readonly unknown[]> {
  try {
    return after === 0 ? [] : await orchestrator.events(id, after);
  } catch (error) {
    if (error instanceof MusterError && error.code === "bus-away") return [];
    throw error;
  }
}

/** Where the time of a run or job went. */
async function readTimeline(
  { orchestrator, clock }: ApiContext,
  { run: name, match, limit }: TimelineRequest,
): Promise<TimelineInput> {
  requireFields({ run: name });
  if (isJobId(name)) {
    const job = await orchestrator.jobs.read(name);
    const { verb, startedAtMs: startedMs } = job;
    const nowMs = clock.wall();
    const events = (await orchestrator.events(name)) as readonly JobEvent[];
    const timeline = buildJobTimeline(job, events, await readRuns(orchestrator, job, nowMs), nowMs);
    const about = { run: name, verb, state: stateOf(job), startedMs };
    return { ...about, ...encodeTimeline(timeline, match, limit) };
  }
  const { run } = await orchestrator.run(name);
  const timeline = buildTimeline((await orchestrator.events(run.id)) as readonly RunEvent[], clock.wall());
  const about = { run: run.id, verb: run.plan.verb, state: stateOf(run), startedMs: run.startedAtMs };
  return { ...about, ...encodeTimeline(timeline, match, limit) };
}

/** A page that follows a long patch would otherwise read every finished run again and again. */
const endedSpans = new WeakMap<RunSummary, readonly Span[]>();

async function readRuns(orchestrator: OrchestratorApi, job: Job, nowMs: number): Promise<TimedRun[]> {
  const runs: TimedRun[] = [];
  for (const run of listRuns(job).sort(compareNewestFirst)) {
    const spans =
      endedSpans.get(run) ?? buildTimeline((await orchestrator.events(run.id)) as readonly RunEvent[], nowMs).spans;
    if (run.status.is === "ended") endedSpans.set(run, spans);
    runs.push({ step: run.parentJob?.step ?? 0, startedAtMs: run.startedAtMs, spans });
  }
  return runs;
}

function encodeTimeline({ spans, rows, phases }: Timeline, match: string, limit: number): TimelineInput {
  const matching = [...rows]
    .filter(([name]) => name.toLowerCase().includes(match.toLowerCase()))
    .map(([name, own]) => ({ name, times: sumSpans(own), spans: [...own] }));
  const byPhase = phases.map((): Span[] => []);
  for (const span of spans) byPhase[span.phase]?.push(span);
  return {
    times: sumSpans(spans),
    spans: [...spans],
    phases: phases.map((name, index) => ({ name, times: sumSpans(byPhase[index] ?? []) })),
    rows: limit === 0 ? matching : keepLongest(matching, limit, ({ times }) => times.totalMs),
    totalRows: matching.length,
  };
}
