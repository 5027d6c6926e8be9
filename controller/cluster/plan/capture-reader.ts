/** Reads observations from a capture, with the parsers that an agent would use. Pure. */

import { type ByProbeKind, byKind, commandOf } from "../../../shared/definition/probe-kind.ts";
import type { ProbeOf } from "../../../shared/definition/schema/probe-schema.ts";
import type { Definition, ProbeDefinition } from "../../../shared/definition/schema.ts";
import { normalizeText } from "../../../shared/document/decode-text.ts";
import { explainTooDense } from "../../../shared/document/output-size.ts";
import { parseJson } from "../../../shared/document/parse-json.ts";
import { LIMITS } from "../../../shared/limits.ts";
import { memoizeLast } from "../../../shared/memoize-last.ts";
import { yieldOf } from "../../../shared/parsers/parser.ts";
import { parsers } from "../../../shared/parsers/registry.ts";
import { isFailureCode } from "../../../shared/state/failure-code.ts";
import { httpBody } from "../../../shared/state/http-body.ts";
import type { RawOutput } from "../../../shared/state/observation.ts";
import { ROLL_CALL_PROBE } from "../observations/node-evaluation.ts";
import type { ObservationReader, Reading } from "../observations/observation-reader.ts";
import type { Capture } from "./capture-file.ts";

/**
 * Returns an observation reader for a capture. A probe that was not recorded has no observation. An output that cannot be parsed is
 * unknown, with the parser's reason.
 */
export function captureReader(capture: Capture, definition: Definition): ObservationReader {
  const readOutput = createOutputReader(capture, definition);
  return (node, probe) => {
    const { failures, rollCall, options } = own(capture.agents, node) ?? {};
    if (probe === ROLL_CALL_PROBE && rollCall)
      return {
        seen: true,
        value: { digest: definition.digest, ...rollCall },
        ageMs: null,
        id: `capture:${node}`,
        options,
      };
    const reading = readOutput(node, probe);
    // A parser that has been corrected since may read what the agent could not.
    if (reading.seen) return options ? { ...reading, options } : reading;
    const failure = own(failures, probe);
    if (!failure) return reading;
    const { code = "" } = failure;
    return { ...failure, seen: false, code: isFailureCode(code) ? code : undefined };
  };
}

function createOutputReader(capture: Capture, definition: Definition): ObservationReader {
  return (node, probe) => {
    const raw = own(own(capture.nodes, node), probe);
    const declared = own(definition.probes, probe);
    if (!raw && declared && "sql" in declared && capture.over === "ssh")
      return { seen: false, why: "cannot-ask", reason: `${probe} of ${node}: a check of this kind needs an agent` };
    if (!raw || !declared)
      return { seen: false, why: "not-looked", reason: `${probe} of ${node} is not in the capture` };
    const read = raw.stdout.length > LIMITS.bodyBytes ? readLong(capture, declared, raw) : readRaw(declared, raw);
    if (!read.ok) return { seen: false, why: "unknown", reason: `${probe} of ${node}: ${read.reason}` };
    return { seen: true, value: read.value, ageMs: null, id: `capture:${node}/${probe}` } satisfies Reading;
  };
}

/** Parses a long output, and caches only the last one. A plan reads each output many times, but caching all would fill the memory. */
const readLong = memoizeLast((_: Capture, probe: ProbeDefinition, raw: RawOutput): ReadRaw => readRaw(probe, raw));

type ReadRaw = { readonly ok: true; readonly value: unknown } | { readonly ok: false; readonly reason: string };

/**
 * Parses a probe's recorded output. Probes that run no command (ports, http, processes, SQL) are recorded as the JSON value that an agent
 * would have reported.
 */
export const readRaw = (probe: ProbeDefinition, raw: RawOutput): ReadRaw => byKind(READ_BY_KIND, probe, raw);

const jsonValue = (_: ProbeDefinition, { stdout }: RawOutput): ReadRaw => jsonObject(stdout);

const READ_BY_KIND: ByProbeKind<RawOutput, ReadRaw> = {
  run: commandOutput,
  unit: commandOutput,
  tcp: jsonValue,
  http: (_, { stdout }) => httpAnswer(stdout),
  file: jsonValue,
  lines: jsonValue,
  errors: jsonValue,
  processes: jsonValue,
  replaced: jsonValue,
  owned: jsonValue,
  sql: jsonValue,
  needs: jsonValue,
  inspect: ({ inspect: { capturedAs } }, raw) =>
    capturedAs === undefined || raw.stdout.startsWith("{") ? jsonObject(raw.stdout) : parseOutput(capturedAs, raw),
};

function commandOutput(probe: ProbeOf<"run" | "unit">, raw: RawOutput): ReadRaw {
  return parseOutput(commandOf(probe).format, raw);
}

function parseOutput(format: string, raw: RawOutput): ReadRaw {
  const reader = own(parsers, format);
  if (!reader) return { ok: false, reason: `no parser for ${format}` };
  // As on an agent, a value that its parser doubts is unknown.
  const yields = yieldOf(reader(raw));
  return yields.result === "seen" ? { ok: true, value: yields.value } : { ok: false, reason: yields.reason };
}

/** Converts an HTTP answer whose raw body the capture script recorded to what an agent reports: the text if short, and the parsed JSON. */
function httpAnswer(text: string): ReadRaw {
  const read = jsonObject(text);
  if (!read.ok || typeof read.value !== "object" || read.value === null) return read;
  if ("json" in read.value || !("body" in read.value) || typeof read.value.body !== "string") return read;
  const { body, ...rest } = read.value;
  return { ok: true, value: { ...rest, ...httpBody(body) } };
}

function jsonObject(text: string): ReadRaw {
  const reason = explainTooDense(text);
  if (reason !== null) return { ok: false, reason };
  try {
    const value: unknown = parseJson(normalizeText(text));
    if (typeof value === "object" && value !== null && !Array.isArray(value)) return { ok: true, value };
  } catch {}
  return { ok: false, reason: "its stdout is not the JSON of a value" };
}

function own<T>(map: Readonly<Record<string, T>> | undefined, key: string): T | undefined {
  return map && Object.hasOwn(map, key) ? map[key] : undefined;
}
