/**
 * Writes events to one reader: as Server-Sent Events for browsers, or as a JSON object a line for programs. A slow reader slows its source down; one
 * that has stopped reading is let go.
 */
import type { ServerResponse } from "node:http";
import { MusterError } from "../../../../shared/errors.ts";
import { LIMITS } from "../../../../shared/limits.ts";
import { escapeControls } from "../../../../shared/text.ts";
import { HttpError } from "../problem.ts";

/** Proxies close a connection that is silent for a minute. */
const ALIVE_EVERY_MS = 15_000;
/** A reader that takes nothing for so long is gone, or its machine sleeps: it resumes where it was. */
const MAX_BLOCKED_MS = 60_000;
/** How soon a browser connects again. */
const RETRY_MS = 1_000;

export interface StreamedEvent {
  readonly event: string;
  /** Where a reader can go on from. */
  readonly id?: number | string;
  readonly data: unknown;
}

export type StreamFormat = "sse" | "ndjson";

export class EventStream {
  readonly #response: ServerResponse;
  readonly #format: StreamFormat;
  #alive: NodeJS.Timeout | null = null;
  /** Answers over HTTP/2 do not tell it later. */
  #gone = false;

  constructor(response: ServerResponse, format: StreamFormat) {
    this.#response = response;
    this.#format = format;
    response.once("close", () => {
      this.#gone = true;
    });
  }

  /** The answer has begun, so an error can only be sent as an event. */
  get begun(): boolean {
    return this.#response.headersSent;
  }

  /** Resolves when the reader can take more. Rejects if it is gone. */
  async send({ event, id, data }: StreamedEvent): Promise<void> {
    this.#begin();
    const text =
      this.#format === "sse"
        ? `event: ${event}\n${id === undefined ? "" : `id: ${id}\n`}data: ${JSON.stringify(data)}\n\n`
        : `${JSON.stringify({ ...(id === undefined ? {} : { id }), event, data })}\n`;
    if (this.#gone || this.#response.destroyed) throw gone();
    if (!this.#response.write(escapeControls(text))) await this.#drained();
  }

  end(): void {
    if (this.#alive) clearInterval(this.#alive);
    this.#alive = null;
    this.#response.end();
  }

  #begin(): void {
    if (this.#alive) return;
    const type = this.#format === "sse" ? "text/event-stream" : "application/x-ndjson";
    // Some proxies collect an answer before they pass it on.
    this.#response.writeHead(200, { "content-type": `${type}; charset=utf-8`, "x-accel-buffering": "no" });
    if (this.#format === "sse") this.#response.write(`retry: ${RETRY_MS}\n\n`);
    this.#alive = setInterval(() => {
      if (!this.#response.writableNeedDrain) this.#response.write(this.#format === "sse" ? ": alive\n\n" : "\n");
    }, ALIVE_EVERY_MS);
    this.#response.once("close", () => {
      if (this.#alive) clearInterval(this.#alive);
    });
  }

  #drained(): Promise<void> {
    return new Promise((resolve, reject) => {
      const done = (settle: () => void) => () => {
        clearTimeout(late);
        this.#response.off("drain", drained).off("close", closed);
        settle();
      };
      const drained = done(resolve);
      const closed = done(() => reject(gone()));
      const late = setTimeout(() => {
        this.#response.destroy();
        closed();
      }, MAX_BLOCKED_MS);
      this.#response.once("drain", drained).once("close", closed);
    });
  }
}

const gone = () => new MusterError("controller-away", "the reader of this stream is gone");

/** Limits the streams that one person has open, so that a forgotten script cannot take all connections. */
export class StreamCount {
  readonly #open = new Map<string, number>();

  /** Dispose of it when the stream ends. Throws HttpError(429). */
  open(person: string): Disposable {
    const others = this.#open.get(person) ?? 0;
    if (others >= LIMITS.eventStreams)
      throw new HttpError(429, "not-allowed", `you have ${others} streams open: close one of them`);
    this.#open.set(person, others + 1);
    return {
      [Symbol.dispose]: () => {
        const left = (this.#open.get(person) ?? 1) - 1;
        if (left > 0) this.#open.set(person, left);
        else this.#open.delete(person);
      },
    };
  }
}
