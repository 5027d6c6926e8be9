/** Answers where the time of a run went. */
import { unary } from "../../../shared/grpc/handlers.ts";
import type { FleetHandlers } from "../../../shared/wire/generated/muster/controller/v1/Fleet.ts";
import type { TimelineInput } from "../../../shared/wire/generated/muster/controller/v1/Timeline.ts";
import { keepLongest, type Span, sumSpans } from "../../../shared/timeline/spans.ts";
import { buildTimeline, type Timeline } from "../../run/log/timeline.ts";
import type { RunEvent } from "../../run/model/run-events.ts";
import { type ApiContext, requireFields } from "../context.ts";
import { stateOf } from "../messages/run-message.ts";

export function timelineCalls({ orchestrator, clock, onFault }: ApiContext): Pick<FleetHandlers, "GetTimeline"> {
  return {
    GetTimeline: unary(async ({ run: name, match, limit }) => {
      requireFields({ run: name });
      const { run } = await orchestrator.run(name);
      const timeline = buildTimeline((await orchestrator.events(run.id)) as readonly RunEvent[], clock.wall());
      const about = { run: run.id, verb: run.plan.verb, state: stateOf(run), startedMs: run.startedAtMs };
      return { ...about, ...encodeTimeline(timeline, match, limit) };
    }, onFault),
  };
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
