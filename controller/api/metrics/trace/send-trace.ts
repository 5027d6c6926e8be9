/** Sends a trace to a collector. */
import { MusterError } from "../../../../shared/errors.ts";
import { VERSION } from "../../../../shared/version.ts";
import { callOutside } from "../../../runtime/agents/call-outside.ts";
import type { Span, Trace } from "./run-spans.ts";

/** Where collectors take traces, unless the address says otherwise. */
const PATH = "/v1/traces";

/** `headers`: as in the variable OTEL_EXPORTER_OTLP_HEADERS, for a token that no command line should show. */
export async function sendTrace(trace: Trace, address: string, headers: string): Promise<void> {
  if (!URL.canParse(address) || !/^https?:/.test(address))
    throw new MusterError("bad-input", "--otlp takes a URL, such as http://localhost:4318");
  const url = new URL(address);
  if (url.pathname === "/") url.pathname = PATH;
  const given = headersIn(headers);
  const secrets = Object.values(given);
  for (const body of otlpBodies(trace)) {
    const refused = refusedIn(await callOutside({ url: url.href, headers: given, body, secrets }));
    if (refused !== null) throw new MusterError("not-delivered", `${url.host} did not take all spans${refused}`);
  }
}

/** `api-key=abc,other=x%20y` */
function headersIn(text: string): Readonly<Record<string, string>> {
  const pairs = text.split(",").flatMap((pair) => {
    const at = pair.indexOf("=");
    return at < 1 ? [] : [[pair.slice(0, at).trim(), decoded(pair.slice(at + 1).trim())]];
  });
  return Object.fromEntries(pairs);
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** A collector that drops spans still answers 200. Null if it took them all. */
function refusedIn(answer: string): string | null {
  try {
    const { partialSuccess } = JSON.parse(answer || "{}") ?? {};
    if (!(Number(partialSuccess?.rejectedSpans) > 0)) return null;
    return partialSuccess.errorMessage ? `: ${String(partialSuccess.errorMessage).slice(0, 200)}` : "";
  } catch {
    // Some answer with plain words.
    return null;
  }
}

// Traces in the JSON form of OpenTelemetry's protocol (OTLP/HTTP). Pure.

/** A collector takes some MiB at once; a span has less than a KiB. */
const SPANS_AT_ONCE = 1000;
const INTERNAL = 1;
const OK = 1;
const ERROR = 2;

/** The bodies of one request after the other. */
function otlpBodies({ id, spans }: Trace): object[] {
  const resource = { attributes: attributesOf({ "service.name": "muster", "service.version": VERSION }) };
  const parts = Array.from({ length: Math.ceil(spans.length / SPANS_AT_ONCE) }, (_, i) =>
    spans.slice(i * SPANS_AT_ONCE, (i + 1) * SPANS_AT_ONCE),
  );
  return parts.map((part) => ({
    resourceSpans: [
      {
        resource,
        scopeSpans: [{ scope: { name: "muster", version: VERSION }, spans: part.map((span) => spanOf(id, span)) }],
      },
    ],
  }));
}

function spanOf(traceId: string, { id, parent, name, startMs, endMs, failed, attributes, events }: Span): object {
  return {
    traceId,
    spanId: id,
    ...(parent === null ? {} : { parentSpanId: parent }),
    name,
    kind: INTERNAL,
    startTimeUnixNano: nanos(startMs),
    endTimeUnixNano: nanos(endMs),
    attributes: attributesOf(attributes),
    events: events.map(({ atMs, name: event, says }) => ({
      timeUnixNano: nanos(atMs),
      name: event,
      attributes: attributesOf({ "muster.says": says }),
    })),
    status: { code: failed ? ERROR : OK },
  };
}

/** The value has 64 bits, which do not fit into a JSON number. */
const nanos = (ms: number) => `${BigInt(Math.round(ms)) * 1_000_000n}`;

const attributesOf = (values: Readonly<Record<string, string | number>>) =>
  Object.entries(values).map(([key, value]) => ({
    key,
    value: typeof value === "number" ? { intValue: String(value) } : { stringValue: value },
  }));
