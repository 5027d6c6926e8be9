/**
 * The tab's only stream of events, because browsers allow six connections to a server. It is closed while the tab is hidden, goes on after the last
 * number that it has heard, and connects again when nothing is heard.
 */

import { computed, effect, signal } from "@preact/signals";
import { applyPatch, type Operation } from "fast-json-patch";
import { escapeValue } from "../../../shared/text.ts";
import { ApiError, type Problem, request, unanswered } from "./api.ts";
import { nowMs } from "./clock.ts";

export interface Source {
  readonly path: string;
  readonly hear: (event: string, data: unknown) => void;
}

/** The controller sends something each second: after this long the connection is dead, whatever the browser thinks. */
const STALE_MS = 10_000;
const FIRST_RETRY_MS = 1_000;
const MAX_RETRY_MS = 5_000;
const LOST = "The connection to the controller was lost.";

/** When the newest word came; null before the first. */
const heardMs = signal<number | null>(null);
/** Why there is no stream now. */
export const streamProblem = signal<Problem | null>(null);

/** How old the newest word is; null before the first. */
export const silenceMs = computed(() => (heardMs.value === null ? null : Math.max(0, nowMs.value - heardMs.value)));
export const isStale = computed(() => (silenceMs.value ?? 0) > STALE_MS);

/** Why the page is not being updated. A stream that comes back within seconds is not worth a note. */
export const lostConnection = computed((): Problem | null => {
  const problem = streamProblem.value;
  return problem?.isRetried && (heardMs.value === null || isStale.value) ? problem : null;
});

let source: Source | null = null;
let connection: AbortController | null = null;
let connectedMs = 0;
let lastId = "";

/** Replaces the stream that is open, unless it is the same. */
export function follow(next: Source): void {
  const same = source?.path === next.path;
  source = next;
  if (same && connection) return;
  lastId = "";
  reconnect();
}

function reconnect(): void {
  connection?.abort();
  connection = null;
  if (!source || document.hidden) return;
  connection = new AbortController();
  void keepOpen(source.path, connection.signal);
}

document.addEventListener("visibilitychange", reconnect);
effect(() => {
  const quietMs = nowMs.value - Math.max(heardMs.peek() ?? 0, connectedMs);
  if (!connection || quietMs <= STALE_MS) return;
  streamProblem.value =
    streamProblem.peek() ?? unanswered("read", `The controller has sent nothing for ${STALE_MS / 1_000} s.`).problem;
  reconnect();
});

async function keepOpen(path: string, signal: AbortSignal): Promise<void> {
  for (let failures = 0; !signal.aborted; failures += 1) {
    connectedMs = performance.now();
    try {
      if (await listen(path, signal)) return;
      failures = 0;
      streamProblem.value = unanswered("read", LOST).problem;
    } catch (error) {
      if (signal.aborted) return;
      const failure = error instanceof ApiError ? error : unanswered("read", LOST);
      streamProblem.value = failure.problem;
      if (streamProblem.value?.status === 401 || streamProblem.value?.status === 404) return;
    }
    await new Promise((wake) => setTimeout(wake, Math.min(MAX_RETRY_MS, FIRST_RETRY_MS * (failures + 1))));
  }
}

/** True if the stream has said all that it will ever say. */
async function listen(path: string, signal: AbortSignal): Promise<boolean> {
  const headers = { accept: "text/event-stream", ...(lastId === "" ? {} : { "last-event-id": lastId }) };
  const { body } = await request("read", `${path}${path.includes("?") ? "&" : "?"}patches=true`, { headers, signal });
  if (!body) return false;
  /** The last data of each kind of event. Every connection begins with whole states. */
  const states = new Map<string, object>();
  for await (const { event, id, data } of readEvents(body)) {
    if (signal.aborted) return true;
    if (id !== "") lastId = id;
    heardMs.value = performance.now();
    nowMs.value = heardMs.value;
    streamProblem.value = null;
    const kind = event.replace(/-patch$/, "");
    const value = JSON.parse(data, escapeValue) as object;
    const whole =
      kind === event ? value : applyPatch(structuredClone(states.get(kind) ?? {}), value as Operation[]).newDocument;
    states.set(kind, whole);
    source?.hear(kind, whole);
    if (event === "end") return true;
  }
  return false;
}

interface ServerEvent {
  readonly event: string;
  /** Empty: the reader cannot resume here. */
  readonly id: string;
  readonly data: string;
}

/** Server-Sent Events from the body of an answer. Unlike EventSource, fetch shows why a connection was refused. */
async function* readEvents(body: ReadableStream<Uint8Array>): AsyncGenerator<ServerEvent> {
  const reader = body.pipeThrough(new TextDecoderStream() as TransformStream<Uint8Array, string>).getReader();
  let rest = "";
  try {
    for (;;) {
      const { done, value } = await reader.read();
      if (done) return;
      const blocks = (rest + value).split("\n\n");
      rest = blocks.pop() ?? "";
      for (const block of blocks) {
        const event = parse(block);
        if (event.data !== "") yield event;
      }
    }
  } finally {
    await reader.cancel().catch(() => undefined);
  }
}

function parse(block: string): ServerEvent {
  const fields = { event: "", id: "", data: "" };
  for (const line of block.split("\n")) {
    const colon = line.indexOf(": ");
    const name = line.slice(0, colon);
    if (name === "event" || name === "id" || name === "data") fields[name] = line.slice(colon + 2);
  }
  return fields;
}
