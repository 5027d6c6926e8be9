/** Where the time of a run or job went. Of many rows the longest are shown, and the others can be searched. */
import type { ComponentChildren } from "preact";
import { useRef, useState } from "preact/hooks";
import {
  appendSpan,
  areBarsTiny,
  findLongestMs,
  formatShare,
  formatSpan,
  keepLongest,
  rasterizeSpans,
  readTime,
  type Span,
  stackTimes,
  TIME_KINDS,
  TIME_LABELS,
  type Timed,
  type TimeKind,
  UNKNOWN_NOTE,
} from "../../../shared/timeline/spans.ts";
import { useRead } from "../app/use-read.ts";
import { encoded } from "../live/api.ts";
import type { Timeline } from "../messages.ts";
import { ProblemNote, SearchField } from "../parts/page-parts.tsx";

const FIRST_ROWS = 12;
const MORE_ROWS = 100;
const MAX_PHASES = 20;
/** Each answer reads the run's whole log, so a longer one is asked for less often. */
const AGAIN_MS = 2_000;
const EVENTS_PER_INTERVAL = 1_000;

interface RunTimelineProps {
  readonly id: string;
  readonly isOpen: boolean;
  /** About how many the journal has. */
  readonly events: number;
  readonly rowsAre: "nodes" | "steps";
}

export function RunTimeline({ id, isOpen, events, rowsAre }: RunTimelineProps) {
  const [match, setMatch] = useState("");
  const [limit, setLimit] = useState(FIRST_ROWS);
  const [chosen, setChosen] = useState<boolean | null>(null);
  const path = `/v1/runs/${encoded(id)}/timeline?limit=${limit}&match=${encoded(match)}`;
  const { value, problem } = useRead<Timeline>(path, isOpen ? AGAIN_MS * Math.ceil(events / EVENTS_PER_INTERVAL) : 0);
  // The search field must stay while the next answer is awaited.
  const last = useRef(value);
  last.current = value ?? last.current;
  const timeline = last.current;
  if (!timeline) return problem && <ProblemNote problem={problem} />;
  const { rows, totalRows, spans, phases } = timeline;
  const totalMs = readTime(timeline, "total");
  const compares = chosen ?? areBarsTiny(timeline);
  const scaleMs = compares ? findLongestMs(rows) : totalMs;
  const drawn = TIME_KINDS.filter((kind) => [timeline, ...rows].some((row) => readTime(row, kind) > 0));
  return (
    <section aria-label="Timeline">
      <h2>Timeline</h2>
      <div class="timeline">
        <TimeFigures of={timeline} drawn={drawn} />
        <div class="time-row whole">
          <span>Whole run</span>
          <TimeBar spans={spans} scaleMs={totalMs} phases={phases} />
          <span class="time">{formatSpan(totalMs)}</span>
        </div>
        {(totalRows > FIRST_ROWS || match !== "" || !value) && (
          <SearchField label={`Find ${rowsAre}`} value={match} change={setMatch} />
        )}
        {rows.map((row) => (
          <TimeRow key={row.name} row={row}>
            <TimeBar spans={compares ? stackTimes(row) : row.spans} scaleMs={scaleMs} phases={phases} />
          </TimeRow>
        ))}
        <div class="time-row" aria-hidden="true">
          <span class="time-axis">
            <span>0</span> <span>{formatSpan(scaleMs / 2)}</span> <span>{formatSpan(scaleMs)}</span>
          </span>
        </div>
        {match !== "" && rows.length === 0 && <p>No {rowsAre} match.</p>}
        {rows.length < totalRows && (
          <p class="cut">
            The {rows.length} longest of {totalRows} {rowsAre}.
            <button type="button" onClick={() => setLimit(limit + MORE_ROWS)}>
              Show more {rowsAre}
            </button>
          </p>
        )}
        {problem && <p class="dim">Not up to date: {problem.detail}</p>}
        <div class="time-views">
          <label class="check">
            <input type="checkbox" checked={compares} onChange={() => setChosen(!compares)} /> Compare durations
          </label>
          <PhaseTimes phases={phases} />
          {(isOpen || drawn.includes("unknown")) && (
            <details>
              <summary>What is not attributed?</summary>
              {UNKNOWN_NOTE}
            </details>
          )}
        </div>
      </div>
    </section>
  );
}

function TimeRow({ row, children }: { readonly row: Timed & { name: string }; readonly children: ComponentChildren }) {
  return (
    <details>
      <summary class="time-row">
        <span>{row.name}</span>
        {children}
        <span class="time">{formatSpan(readTime(row, "total"))}</span>
      </summary>
      <TimeFigures of={row} />
    </details>
  );
}

function PhaseTimes({ phases }: Pick<Timeline, "phases">) {
  const begun = phases.filter((phase) => readTime(phase, "total") > 0);
  const shown = keepLongest(begun, MAX_PHASES, (phase) => readTime(phase, "total"));
  if (shown.length === 0) return null;
  return (
    <details class="by-phase">
      <summary>By phase{shown.length < begun.length && `: the ${shown.length} longest of ${begun.length}`}</summary>
      {shown.map((phase) => (
        <TimeRow key={phases.indexOf(phase)} row={phase}>
          <TimeBar spans={stackTimes(phase)} scaleMs={findLongestMs(shown)} />
        </TimeRow>
      ))}
    </details>
  );
}

/** More would be narrower than their patterns. */
const MAX_SPANS = 300;
const COARSE_CELLS = 60;

interface TimeBarProps {
  readonly spans: readonly Span<string>[];
  /** The time that the full width stands for. */
  readonly scaleMs: number;
  readonly phases?: readonly { readonly name: string }[];
}

/** A bar of a timeline, and its figures. Each kind of time has its own pattern as well as its own colour. */
function TimeBar({ spans, scaleMs, phases = [] }: TimeBarProps) {
  const isExact = spans.length <= MAX_SPANS;
  const percent = (ms: number) => `${(100 * ms) / scaleMs}%`;
  return (
    <span class="time-bar" aria-hidden="true">
      {(isExact ? spans : coarsenSpans(spans, scaleMs)).map(({ kind, fromMs, toMs, phase }) => (
        <i
          key={fromMs}
          data-time={kind}
          style={{ left: percent(fromMs), width: percent(toMs - fromMs) }}
          title={[phases[phase]?.name, TIME_LABELS[kind as TimeKind], isExact && formatSpan(toMs - fromMs)]
            .filter(Boolean)
            .join(" · ")}
        />
      ))}
    </span>
  );
}

function coarsenSpans(spans: readonly Span<string>[], scaleMs: number): Span[] {
  const coarse: Span[] = [];
  const cellMs = scaleMs / COARSE_CELLS;
  for (const [i, kind] of rasterizeSpans(spans, scaleMs, COARSE_CELLS).entries())
    if (kind) appendSpan(coarse, { kind, phase: -1, fromMs: i * cellMs, toMs: (i + 1) * cellMs });
  return coarse;
}

/** `drawn`: kinds that need a legend even where their sum is zero. */
function TimeFigures({ of, drawn }: { readonly of: Timed; readonly drawn?: readonly TimeKind[] }) {
  return (
    <ul class="time-figures">
      {TIME_KINDS.filter((kind) => readTime(of, kind) > 0 || drawn?.includes(kind)).map((kind) => (
        <li key={kind}>
          <i data-time={kind} /> {TIME_LABELS[kind]} <strong>{formatSpan(readTime(of, kind))}</strong>&nbsp;
          <span class="dim">{formatShare(readTime(of, kind), readTime(of, "total"))}</span>
        </li>
      ))}
    </ul>
  );
}
