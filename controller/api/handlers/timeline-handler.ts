/** Answers where the time of a run or order went. */

import { unary } from "../../../shared/grpc/handlers.ts";
import { keepLongest, type Span, sumSpans } from "../../../shared/timeline/spans.ts";
import type { FleetHandlers } from "../../../shared/wire/generated/muster/controller/v1/Fleet.ts";
import type { TimelineInput } from "../../../shared/wire/generated/muster/controller/v1/Timeline.ts";
import type { OrchestratorApi } from "../../orchestrator/orchestrator-api.ts";
import type { Order } from "../../orders/order.ts";
import { listRuns } from "../../orders/order.ts";
import { isOrderId, type OrderEvent } from "../../orders/order-events.ts";
import type { TimedRun } from "../../orders/order-history.ts";
import { buildOrderTimeline } from "../../orders/order-history.ts";
import type { RunOutline } from "../../run/earlier/run-outline.ts";
import { compareNewestFirst } from "../../run/earlier/run-outline.ts";
import { buildTimeline, type Timeline } from "../../run/log/timeline.ts";
import type { RunEvent } from "../../run/model/run-events.ts";
import { type ApiContext, requireFields } from "../context.ts";
import { stateOf } from "../messages/run-message.ts";

export function timelineCalls({ orchestrator, clock, onFault }: ApiContext): Pick<FleetHandlers, "GetTimeline"> {
  return {
    GetTimeline: unary(async ({ run: name, match, limit }) => {
      requireFields({ run: name });
      if (isOrderId(name)) {
        const order = await orchestrator.orders.read(name);
        const { verb, life, startedAtMs: startedMs } = order;
        const nowMs = clock.wall();
        const events = (await orchestrator.events(name)) as readonly OrderEvent[];
        const timeline = buildOrderTimeline(order, events, await readRuns(orchestrator, order, nowMs), nowMs);
        const about = { run: name, verb, state: life.is === "ended" ? life.how : life.is, startedMs };
        return { ...about, ...encodeTimeline(timeline, match, limit) };
      }
      const { run } = await orchestrator.run(name);
      const timeline = buildTimeline((await orchestrator.events(run.id)) as readonly RunEvent[], clock.wall());
      const about = { run: run.id, verb: run.plan.verb, state: stateOf(run), startedMs: run.startedAtMs };
      return { ...about, ...encodeTimeline(timeline, match, limit) };
    }, onFault),
  };
}

/** A page that follows a long patch would otherwise read every finished run again and again. */
const endedSpans = new WeakMap<RunOutline, readonly Span[]>();

async function readRuns(orchestrator: OrchestratorApi, order: Order, nowMs: number): Promise<TimedRun[]> {
  const runs: TimedRun[] = [];
  for (const run of listRuns(order).sort(compareNewestFirst)) {
    const spans =
      endedSpans.get(run) ?? buildTimeline((await orchestrator.events(run.id)) as readonly RunEvent[], nowMs).spans;
    if (run.life.is === "ended") endedSpans.set(run, spans);
    runs.push({ step: run.order?.step ?? 0, startedAtMs: run.startedAtMs, spans });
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
