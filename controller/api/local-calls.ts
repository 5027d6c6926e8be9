/**
 * Calls the Fleet service from within the controller, for callers that do not use gRPC. Admission, handlers and answers are the same: nothing is
 * allowed or said here that is not there.
 */

import { addAbortSignal, PassThrough } from "node:stream";
import type { UntypedServiceImplementation } from "@grpc/grpc-js";
import { MusterError } from "../../shared/errors.ts";
import type { Admission } from "../../shared/grpc/admission.ts";
import type { HandlerLookup } from "../../shared/grpc/service.ts";
import type { HandlerError } from "../../shared/grpc/status.ts";
import type { Caller } from "../../shared/identity/caller.ts";
import { FLEET_SERVICE, FLEET_TYPES, type FleetMethod } from "../../shared/wire/fleet-client.ts";
import type { RequestOf, ResponseOf, StreamMethod, UnaryMethod } from "../../shared/wire/fleet-methods.ts";
import { codec, normalizeMessage } from "../../shared/wire/load-proto.ts";
import { checkRequest } from "../../shared/wire/request-limits.ts";

/** All of them throw MusterError. */
export interface LocalCalls {
  /** Throws MusterError("not-allowed") unless this caller may make this call. */
  admit<M extends FleetMethod>(method: M, request: RequestOf<M>, caller: Caller): void;
  /** `signal` aborts when the caller has left. */
  call<M extends UnaryMethod>(
    method: M,
    request: RequestOf<M>,
    caller: Caller,
    signal?: AbortSignal,
  ): Promise<ResponseOf<M>>;
  /** Ends when the signal aborts, without waiting for the handler. */
  watch<M extends StreamMethod>(
    method: M,
    request: RequestOf<M>,
    caller: Caller,
    signal: AbortSignal,
  ): AsyncIterable<ResponseOf<M>>;
}

export function localCalls(admit: Admission, lookup: HandlerLookup): LocalCalls {
  const admitted = (method: FleetMethod, request: object, caller: Caller): object => {
    const type = FLEET_TYPES[method].resolvedRequestType;
    const message = normalizeMessage(type, request);
    checkRequest(type, codec(type).encode(message));
    admit(method, caller, message, FLEET_SERVICE);
    return message;
  };
  const handlerOf = (method: FleetMethod): UntypedServiceImplementation[string] => {
    const handler = lookup(method);
    if (!handler) throw new MusterError("not-found", `nothing answers ${method}`);
    return handler;
  };
  return {
    admit: (method, request, caller) => void admitted(method, request as object, caller),
    call: async (method, request, caller, signal) => {
      const message = admitted(method, request as object, caller);
      const handler = handlerOf(method) as (call: object, answer: Answer) => void;
      const answer = await new Promise<object>((resolve, reject) => {
        const call = {
          request: message,
          get cancelled(): boolean {
            return signal?.aborted === true;
          },
        };
        handler(call, (error, value) => (value ? resolve(value) : reject(error?.cause)));
      });
      return received(method, answer);
    },
    watch: async function* (method, request, caller, signal) {
      const call = new LocalStream(admitted(method, request as object, caller));
      try {
        // A handler that fails at once does so before the loop below listens.
        const errors: unknown[] = [];
        call.once("error", (error) => errors.push(error));
        (handlerOf(method) as (call: object) => void)(call);
        if (errors.length > 0) throw errors[0];
        for await (const message of addAbortSignal(signal, call)) {
          if (signal.aborted) return;
          yield received(method, message);
        }
      } catch (error) {
        if (!signal.aborted) throw (error as HandlerError).cause ?? error;
      } finally {
        call.emit("cancelled");
      }
    },
  };
}

type Answer = (error: HandlerError | null, value?: object) => void;

/** What a handler of a stream writes to. It waits until the last message was taken. */
class LocalStream extends PassThrough {
  readonly request: object;

  constructor(request: object) {
    super({ objectMode: true, highWaterMark: 1 });
    this.request = request;
  }
}

/** As a client of gRPC gets it, with every field. */
function received<M extends FleetMethod>(method: M, message: object): ResponseOf<M> {
  return normalizeMessage(FLEET_TYPES[method].resolvedResponseType, message) as ResponseOf<M>;
}
