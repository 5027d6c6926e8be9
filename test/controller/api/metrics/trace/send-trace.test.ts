/** What a collector receives, read as OpenTelemetry describes it. */
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { z } from "zod";
import { logEntryView } from "../../../../../controller/api/messages/log-message.ts";
import { runTrace } from "../../../../../controller/api/metrics/trace/run-spans.ts";
import { sendTrace } from "../../../../../controller/api/metrics/trace/send-trace.ts";
import { runLog } from "../../../../../controller/cluster/run/log/run-log.ts";
import type { RunEvent } from "../../../../../controller/cluster/run/model/run-events.ts";
import type { LogPage } from "../../../../../shared/wire/generated/muster/controller/v1/LogPage.ts";
import { finishedRuns } from "../../../../support/finished-runs.ts";
import { startWebhooks, type Webhooks } from "../../../../support/webhooks.ts";
import { fakeFleet } from "../../../cli/support/fake-fleet.ts";
import { json, muster } from "../../../cli/support/run-cli.ts";

const nanos = z.string().regex(/^\d{19}$/);
const attributes = z.array(
  z.strictObject({
    key: z.string(),
    value: z.union([z.strictObject({ stringValue: z.string() }), z.strictObject({ intValue: z.string() })]),
  }),
);
const scope = z.strictObject({ name: z.string(), version: z.string() });
const span = z.strictObject({
  traceId: z.string().regex(/^[0-9a-f]{32}$/),
  spanId: z.string().regex(/^[0-9a-f]{16}$/),
  parentSpanId: z
    .string()
    .regex(/^[0-9a-f]{16}$/)
    .optional(),
  name: z.string().min(1),
  kind: z.literal(1),
  startTimeUnixNano: nanos,
  endTimeUnixNano: nanos,
  attributes,
  events: z.array(z.strictObject({ timeUnixNano: nanos, name: z.string(), attributes })),
  status: z.strictObject({ code: z.union([z.literal(1), z.literal(2)]) }),
});
const request = z.strictObject({
  resourceSpans: z.array(
    z.strictObject({
      resource: z.strictObject({ attributes }),
      scopeSpans: z.array(z.strictObject({ scope, spans: z.array(span) })),
    }),
  ),
});

let collector: Webhooks;
let events: readonly RunEvent[];
beforeAll(async () => {
  collector = await startWebhooks();
  events = (await finishedRuns())(7);
});
afterAll(() => collector[Symbol.asyncDispose]());
beforeEach(() => {
  collector.arrived.length = 0;
  collector.answers.clear();
});

function page(): LogPage {
  const entries = runLog(events, () => null).map(logEntryView);
  const about = { run: "bi.7", cluster: "bi", verb: "restart", state: "done", ticket: "OPS-7" };
  const [startedMs, endedMs] = [events[0]?.atMs, events.at(-1)?.atMs];
  return { ...about, startedMs, endedMs, entries, total: entries.length } as unknown as LogPage;
}

const send = (path = "", headers = "") => sendTrace(runTrace(page()), `${collector.url}${path}`, headers);
const received = () =>
  collector.arrived.flatMap(({ body }) =>
    request.parse(body).resourceSpans.flatMap(({ scopeSpans }) => scopeSpans.flatMap(({ spans }) => spans)),
  );

test("sends the run, its phases and every command, each within its parent", async () => {
  await send();
  expect(collector.arrived.map(({ path }) => path)).toEqual(["/v1/traces"]);
  const spans = received();
  const [root, ...others] = spans;
  expect(root).toMatchObject({ name: "restart bi", status: { code: 1 } });
  const count = (type: RunEvent["type"]) => events.filter((event) => event.type === type).length;
  expect(others.filter(({ parentSpanId }) => parentSpanId === root?.spanId)).toHaveLength(count("phase-began"));
  expect(others.filter(({ parentSpanId }) => parentSpanId !== root?.spanId)).toHaveLength(count("command-issued"));
  expect(new Set(spans.map(({ spanId }) => spanId)).size).toBe(spans.length);
  for (const { name, parentSpanId, startTimeUnixNano, endTimeUnixNano } of others) {
    const parent = spans.find(({ spanId }) => spanId === parentSpanId);
    const isWithin =
      BigInt(startTimeUnixNano) >= BigInt(parent?.startTimeUnixNano ?? 0) &&
      BigInt(startTimeUnixNano) <= BigInt(endTimeUnixNano) &&
      BigInt(endTimeUnixNano) <= BigInt(parent?.endTimeUnixNano ?? 0);
    expect({ name, isWithin }).toEqual({ name, isWithin: true });
  }
});

test("sends the same ids when it is asked again, and the headers of the environment", async () => {
  await send();
  const first = received();
  collector.arrived.length = 0;
  await send("/elsewhere", "api-key=a%20b,tenant=x");
  expect(received()).toEqual(first);
  expect(collector.arrived).toMatchObject([{ path: "/elsewhere", headers: { "api-key": "a b", tenant: "x" } }]);
});

test("says so when the collector drops spans, or is none", async () => {
  const body = '{"partialSuccess":{"rejectedSpans":"3","errorMessage":"too old"}}';
  collector.answers.set("/v1/traces", { status: 200, body });
  await expect(send()).rejects.toThrow("did not take all spans: too old");
  collector.answers.set("/v1/traces", { status: 404, body: "no such page" });
  await expect(send()).rejects.toThrow("answers 404: no such page");
});

test("`muster trace` reads the run's log and says what it sent", async () => {
  const fleet = await fakeFleet({ log: page as never });
  try {
    const ran = await muster(["trace", "bi.7", "--otlp", collector.url, "--controller", fleet.address, "-o", "json"]);
    expect(ran).toMatchObject({ exit: 0, stderr: "" });
    const [root, ...others] = received();
    expect(json(ran.stdout)).toEqual({ run: "bi.7", trace: root?.traceId, spans: 1 + others.length });
  } finally {
    await fleet.stop();
  }
});

test("a pause is sent without the line of the log that it quotes", async () => {
  const whole = page();
  const pause = { ...whole.entries[0], type: "paused", says: "bi-02 needs help. Its log says: Duplicate entry 4111" };
  await sendTrace(runTrace({ ...whole, entries: [...whole.entries, pause] } as LogPage), collector.url, "");
  expect(JSON.stringify(received())).toContain("bi-02 needs help");
  expect(JSON.stringify(received())).not.toContain("Duplicate entry");
});
