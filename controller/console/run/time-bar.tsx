/** A bar of a timeline, and its figures. Each kind of time has its own pattern as well as its own colour. */
import {
  appendSpan,
  formatShare,
  formatSpan,
  rasterizeSpans,
  readTime,
  type Span,
  TIME_KINDS,
  TIME_LABELS,
  type Timed,
  type TimeKind,
} from "../../../shared/timeline/spans.ts";

/** More would be narrower than their patterns. */
const MOST_SPANS = 300;
const COARSE_CELLS = 60;

interface TimeBarProps {
  readonly spans: readonly Span<string>[];
  /** The time that the full width stands for. */
  readonly scaleMs: number;
  readonly phases?: readonly { readonly name: string }[];
}

export function TimeBar({ spans, scaleMs, phases = [] }: TimeBarProps) {
  const isExact = spans.length <= MOST_SPANS;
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
export function TimeFigures({ of, drawn }: { readonly of: Timed; readonly drawn?: readonly TimeKind[] }) {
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
