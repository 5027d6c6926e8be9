/**
 * Turns plain functions into gRPC handlers: promises and async iterables in, statuses of the error catalogue out. All errors leave a
 * handler this way.
 */
import type { handleServerStreamingCall, handleUnaryCall, ServerWritableStream } from "@grpc/grpc-js";
import { toServiceError } from "./status.ts";

/** Called for every error outside the catalogue, to log it as a fault. */
export type OnFault = (error: unknown) => void;

/** `hasLeft`: whether the caller is gone, for an answer that waits. */
export function unary<Request, Response>(
  answer: (request: Request, hasLeft: () => boolean) => Promise<Response> | Response,
  onError: OnFault,
): handleUnaryCall<Request, Response> {
  return (call, callback) => {
    attempt(() => answer(call.request, () => call.cancelled)).then(
      (response) => callback(null, response),
      (error: unknown) => {
        onError(error);
        callback(toServiceError(error));
      },
    );
  };
}

const attempt = async <Response>(answer: () => Promise<Response> | Response): Promise<Response> => await answer();

/** A shared abort reason: without one, the end of each call creates an exception with a stack trace. */
const GONE = "the caller is gone";

/** `signal` aborts when the caller goes away or its deadline passes; the iterable must then end. A cancelled call is ended too, for its reader. */
export function streaming<Request, Response>(
  answer: (request: Request, signal: AbortSignal) => AsyncIterable<Response>,
  onError: OnFault,
): handleServerStreamingCall<Request, Response> {
  return async (call) => {
    const gone = new AbortController();
    call.on("cancelled", () => gone.abort(GONE));
    call.on("error", () => gone.abort(GONE));
    try {
      for await (const message of answer(call.request, gone.signal)) {
        if (gone.signal.aborted) break;
        if (!call.write(message)) await drained(call, gone.signal);
      }
      call.end();
    } catch (error) {
      if (gone.signal.aborted) return void call.end();
      onError(error);
      call.emit("error", toServiceError(error));
    }
  };
}

/** A slow reader slows the source down instead of filling memory. */
function drained<Request, Response>(call: ServerWritableStream<Request, Response>, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const done = () => {
      call.off("drain", done);
      signal.removeEventListener("abort", done);
      resolve();
    };
    if (signal.aborted) return resolve();
    call.once("drain", done);
    signal.addEventListener("abort", done, { once: true });
  });
}
