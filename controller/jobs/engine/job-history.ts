/** The history of a job for people: its log, and the timeline of where its time went. Pure. */

import { formatOptions } from "../../../shared/advice/format-request.ts";
import { appendSpan, type Span, TIME_KINDS, type TimeKind } from "../../../shared/timeline/spans.ts";
import { changesHosts } from "../../../shared/verbs.ts";
import { readRequestOptions } from "../../cluster/plan/repeat-request.ts";
import { compareNewestFirst, type RunSummary } from "../../cluster/run/earlier/summarize-run.ts";
import { commandEntry } from "../../cluster/run/log/command-entry.ts";
import { approvedEntry, because, type LogEntry } from "../../cluster/run/log/log-entry.ts";
import { KIND_BY_OUTCOME, type Timeline } from "../../cluster/run/log/timeline.ts";
import { type Job, type JobStep, listRuns } from "../../store/jobs/job.ts";
import { FAILED_STEP_RULE, type JobEvent, nameStep } from "../../store/jobs/job-events.ts";

/**
 * Builds a job's log: what operators requested, the commands on hosts, and when each run began and ended. The details
 * of a run are in its own log.
 */
export const buildJobLog = (job: Job, events: readonly JobEvent[]): LogEntry[] =>
  [...describeEvents(job, events), ...describeRuns(job)].toSorted((a, b) => a.atMs - b.atMs);

/**
 * Lists the log entries that are new to a reader who has seen the first `after` events. Entries are numbered and sorted
 * so that the reader can continue from any of them. The beginning and end of a run are not events of the job, so they
 * have no number and are always listed.
 */
export function listJobNews(job: Job, events: readonly JobEvent[], after: number): LogEntry[] {
  const endNumberByCommand = new Map(
    events.flatMap((event, i) => (event.type === "host-command-ended" ? [[event.id, i + 1]] : [])),
  );
  // `n` is the number of the entry's event. `last` is that of the last event that changed it: a command's end does.
  const eventEntries = describeEvents(job, events)
    .map((entry, i) => ({ ...entry, n: i + 1, last: endNumberByCommand.get(entry.command?.id ?? "") ?? i + 1 }))
    .filter(({ last }) => last > after);
  const runEntries = describeRuns(job).sort((a, b) => a.atMs - b.atMs);
  // A run's entry goes half a place behind the last event that preceded it, and never before the first event.
  const findPlace = ({ last, atMs }: LogEntry): number =>
    last ?? Math.max(1, events.findLastIndex((event) => event.atMs < atMs) + 1) + 0.5;
  return [...eventEntries, ...runEntries]
    .map((entry) => ({ entry, place: findPlace(entry) }))
    .sort((a, b) => a.place - b.place)
    .map(({ entry }) => entry);
}

/** Returns exactly one entry for each event, in the same order. */
function describeEvents({ steps }: Job, events: readonly JobEvent[]): LogEntry[] {
  const ends = new Map(events.flatMap((event) => (event.type === "host-command-ended" ? [[event.id, event]] : [])));
  return events.map((event): LogEntry => {
    const { atMs } = event;
    if (event.type !== "host-command-issued") return { atMs, ...describeEvent(event, steps) };
    if (event.action === "await-agent")
      return { atMs, type: "waiting", says: `${nameStep(steps[event.step])}: waiting for its agent; ${event.note}` };
    const command = commandEntry(event, ends.get(event.id), { argv: event.argv, user: "" }, undefined);
    return { atMs, type: "command", node: event.host, ...command };
  });
}

const describeRuns = (job: Job): LogEntry[] =>
  listRuns(job)
    .sort(compareNewestFirst)
    .flatMap((run) => describeRun(run, job.steps[run.parentJob?.step ?? -1]?.host));

function describeEvent(
  event: Exclude<JobEvent, { type: "host-command-issued" }>,
  steps: readonly JobStep[],
): Omit<LogEntry, "atMs"> {
  const step = (index: number) => nameStep(steps[index]);
  switch (event.type) {
    case "order-created": {
      const { who, reason, ticket } = event;
      const { text, ...approved } = approvedEntry(event.approval);
      const asked = steps
        .filter((one) => !changesHosts(event.verb) || one.verb === event.verb)
        .map(nameStep)
        .join(", ");
      // The hosts are left out of the flags, because the steps name them already.
      const flags = formatOptions({ ...readRequestOptions(event.options), hosts: [] });
      const given = [flags, event.onPause === "abort" ? "--on-pause abort" : ""].filter(Boolean);
      const says = [`asked for, in this order: ${asked}${because(reason, ticket)}`, ...given, ...text].join("; ");
      return { type: "requested", who, reason, ...approved, says };
    }
    case "order-paused": {
      if (event.who !== undefined) {
        const { who, said = "" } = event;
        return { type: "paused", rule: event.rule, who, reason: said, says: `paused the job${because(said)}` };
      }
      // The failed run's step is named here. The reasons of all other pauses name their step themselves.
      const failed = event.rule === FAILED_STEP_RULE ? steps[event.step ?? -1] : undefined;
      const about = failed?.kind === "run" ? `${nameStep(failed)}: ` : "";
      return { type: "paused", rule: event.rule, says: `the job paused: ${about}${event.reason}` };
    }
    case "order-waiting":
      return { type: "waiting", says: `${step(event.step)}: ${event.reason || "the wait is over"}` };
    case "order-gave-up":
      return { type: "skipped", says: `gave up on ${step(event.step)}: ${event.reason}` };
    case "order-overtook":
      return {
        type: "waiting",
        says: `time is short, so no stop waits for ${step(event.step)} any longer: ${event.reason}`,
      };
    case "order-resumed": {
      const { who, reason = "", anew } = event;
      const { accept, withoutPackages } = event;
      const chosen = `${accept ? `, overriding ${accept.join(", ")}` : ""}${withoutPackages ? `, without the packages ${withoutPackages.join(", ")}` : ""}`;
      const says = `resumed the job${chosen}${because(reason)}${describeRepeats(anew)}`;
      return { type: "resumed", who, reason, says, ...(accept && { accepted: accept }) };
    }
    case "order-skipped": {
      const { who, reason } = event;
      return {
        type: "skipped",
        who,
        reason,
        says: `continued without: ${[event.step, ...(event.also ?? [])].map(step).join(", ")}${because(reason)}`,
      };
    }
    case "order-repeated":
      return { type: "rechecked", says: `before ${step(event.step)}: ${event.reason}${describeRepeats(event.anew)}` };
    case "power-checked":
      return { type: "seen", says: `${step(event.step)}: ${event.verdict}` };
    case "hard-off-asked": {
      const { who, reason } = event;
      return { type: "resumed", who, reason, says: `${step(event.step)}: decided to cut the power${because(reason)}` };
    }
    case "host-command-ended": {
      const file = `; all its output is in commands/${event.id.replaceAll("/", ":")}.out in that agent's state folder`;
      return {
        type: "seen",
        says: `${step(event.step)}: ${event.verdict}${event.how === "failed" && event.tail.length > 0 ? file : ""}`,
        ...(event.packages && { packages: event.packages }),
      };
    }
    case "order-ended":
      return { type: "ended", says: event.verdict };
  }
}

const describeRepeats = (runs: readonly string[]) => (runs.length === 0 ? "" : `; repeated: ${runs.join(", ")}`);

function describeRun({ id, verb, cluster, status, startedAtMs }: RunSummary, host = ""): LogEntry[] {
  const began = {
    atMs: startedAtMs,
    type: "run-began" as const,
    says: `${id} began: ${nameStep({ verb, cluster, host })}`,
  };
  if (status.is !== "ended") return [began];
  const says = `${id} ended, ${status.how}: ${status.verdict}. Its own log: muster log ${id}`;
  return [began, { atMs: status.atMs, type: "run-ended", says }];
}

export interface TimedRun {
  readonly step: number;
  readonly startedAtMs: number;
  readonly spans: readonly Span[];
}

/** A stretch of wall time. A period without `step` belongs to the job as a whole. */
interface Period {
  readonly step?: number;
  readonly kind: TimeKind;
  readonly fromMs: number;
  readonly toMs: number;
}

/** Builds a job's timeline, with one row for each step. It ends with the job, even if runs go on after an abort. */
export function buildJobTimeline(
  job: Job,
  events: readonly JobEvent[],
  runs: readonly TimedRun[],
  nowMs: number,
): Timeline {
  const { status, startedAtMs, steps } = job;
  const totalMs = Math.max(0, (status.is === "ended" ? status.atMs : nowMs) - startedAtMs);
  const toOffset = (ms: number) => Math.min(totalMs, Math.max(0, ms - startedAtMs));
  const ofRuns = runs.flatMap(({ step, startedAtMs: at, spans }) =>
    spans.map(({ kind, fromMs, toMs }) => ({ step, kind, fromMs: at + fromMs, toMs: at + toMs })),
  );
  const spans = [...ofRuns, ...listPeriods(events)]
    .map((period) => ({ ...period, phase: 0, fromMs: toOffset(period.fromMs), toMs: toOffset(period.toMs) }))
    .filter(({ fromMs, toMs }) => toMs > fromMs)
    .sort((a, b) => a.fromMs - b.fromMs);
  const rows = new Map<string, Span[]>();
  for (const { step, ...span } of spans) {
    if (step === undefined) continue;
    const name = `${step + 1}. ${nameStep(steps[step])}`;
    const row = rows.get(name) ?? [];
    rows.set(name, row);
    appendSpan(row, span);
  }
  return { spans: overlaySpans(spans, totalMs), rows, phases: [] };
}

/** Lists the periods of commands on hosts, pauses, and waits for a window. One that has not ended lasts to infinity. */
function listPeriods(events: readonly JobEvent[]): Period[] {
  const periods: Period[] = [];
  const open = new Map<string, Period>();
  for (const event of events) {
    const end = (key: string, kind?: TimeKind) => {
      const period = open.get(key);
      if (period) periods.push({ ...period, kind: kind ?? period.kind, toMs: event.atMs });
      open.delete(key);
    };
    const begin = (key: string, about: Pick<Period, "kind" | "step">) => {
      end(key);
      open.set(key, { ...about, fromMs: event.atMs, toMs: Number.POSITIVE_INFINITY });
    };
    switch (event.type) {
      case "host-command-issued":
        begin(`command ${event.step}`, { kind: "command", step: event.step });
        break;
      case "host-command-ended":
        // A successful reboot interrupts its own command, so the outcome counts only if the step is not done.
        end(`command ${event.step}`, event.how === "done" ? "command" : KIND_BY_OUTCOME[event.ended.outcome]);
        break;
      case "order-waiting":
        if (event.reason === "") end(`wait ${event.step}`);
        else begin(`wait ${event.step}`, { kind: "queued" });
        break;
      case "order-paused":
        for (const [key, { kind }] of open) if (kind === "queued") end(key);
        begin("pause", { kind: "paused" });
        break;
      case "order-skipped":
        for (const step of [event.step, ...(event.also ?? [])]) {
          end(`command ${step}`, "unknown");
          end(`wait ${step}`);
        }
        end("pause");
        break;
      case "order-gave-up":
        end(`command ${event.step}`, "unknown");
        end(`wait ${event.step}`);
        break;
      case "hard-off-asked":
      case "order-resumed":
        end("pause");
        break;
      default:
    }
  }
  return [...periods, ...open.values()];
}

/** Flattens spans into one row without gaps. Where they overlap, the kind that comes first in TIME_KINDS wins. */
function overlaySpans(spans: readonly Span[], totalMs: number): Span[] {
  const edges = spans.flatMap(({ kind, fromMs, toMs }) => [
    { kind, atMs: fromMs, change: 1 },
    { kind, atMs: toMs, change: -1 },
  ]);
  const openCountByKind = new Map<TimeKind, number>();
  const row: Span[] = [];
  const fillTo = (toMs: number) => {
    const kind = TIME_KINDS.find((one) => openCountByKind.get(one)) ?? "unknown";
    // `appendSpan` moves the start of the span to the end of the previous one.
    appendSpan(row, { kind, phase: 0, fromMs: 0, toMs });
  };
  for (const { kind, atMs, change } of edges.sort((a, b) => a.atMs - b.atMs)) {
    fillTo(atMs);
    openCountByKind.set(kind, (openCountByKind.get(kind) ?? 0) + change);
  }
  fillTo(totalMs);
  return row;
}
