/** Where the time of an order went: a row for each step that has begun. Pure. */
import { appendSpan, type Span, TIME_KINDS, type TimeKind } from "../../shared/timeline/spans.ts";
import { KIND_BY_OUTCOME, type Timeline } from "../run/log/timeline.ts";
import type { Order } from "./order.ts";
import { nameStep, type OrderEvent } from "./order-events.ts";

export interface TimedRun {
  readonly step: number;
  readonly startedAtMs: number;
  readonly spans: readonly Span[];
}

/** In wall time. Without `step` it belongs to the order itself. */
interface Period {
  readonly step?: number;
  readonly kind: TimeKind;
  readonly fromMs: number;
  readonly toMs: number;
}

/** Ends with the order, even if its runs go on after an abort. */
export function buildOrderTimeline(
  order: Order,
  events: readonly OrderEvent[],
  runs: readonly TimedRun[],
  nowMs: number,
): Timeline {
  const { life, startedAtMs, steps } = order;
  const totalMs = Math.max(0, (life.is === "ended" ? life.atMs : nowMs) - startedAtMs);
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

/** Commands on hosts, pauses, and waits for a window. */
function listPeriods(events: readonly OrderEvent[]): Period[] {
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
        // A reboot that worked has interrupted its command.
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

/** Where spans overlap, the first kind in TIME_KINDS counts. */
function overlaySpans(spans: readonly Span[], totalMs: number): Span[] {
  const edges = spans.flatMap(({ kind, fromMs, toMs }) => [
    { kind, atMs: fromMs, change: 1 },
    { kind, atMs: toMs, change: -1 },
  ]);
  const open = new Map<TimeKind, number>();
  const whole: Span[] = [];
  const fillTo = (toMs: number) =>
    appendSpan(whole, { kind: TIME_KINDS.find((kind) => open.get(kind)) ?? "unknown", phase: 0, fromMs: 0, toMs });
  for (const { kind, atMs, change } of edges.sort((a, b) => a.atMs - b.atMs)) {
    fillTo(atMs);
    open.set(kind, (open.get(kind) ?? 0) + change);
  }
  fillTo(totalMs);
  return whole;
}
