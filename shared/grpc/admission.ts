/**
 * Decides about every call before its handler runs, so that no RPC can be added without a decision.
 */
import type { Duplex } from "node:stream";
import type { ServerUnaryCall, ServerWritableStream, UntypedServiceImplementation } from "@grpc/grpc-js";
import { MusterError } from "../errors.ts";
import { type Caller, callerWith, LOCAL } from "../identity/caller.ts";
import { RefusedRequest } from "./bound-service.ts";
import type { HandlerLookup, Service } from "./service.ts";
import { encodeAddresses, toServiceError } from "./status.ts";

/**
 * Throws MusterError("not-allowed") unless this caller may make this call. `method` is its name in the proto file. It may write into the
 * request what only the connection proves, such as who asks.
 */
export type Admission = (method: string, caller: Caller, request: object, service: string) => void;

/** Tells who has sent a bearer token. Rejects with a MusterError, which never repeats the token. */
export type Authentication = (token: string) => Promise<Caller>;

/** The token in an Authorization header, or null if it has another scheme. */
export const readBearerToken = (header: string): string | null => /^bearer +(\S+) *$/i.exec(header)?.[1] ?? null;

type Call = ServerUnaryCall<object, unknown> | ServerWritableStream<object, unknown>;

/** `local`: the calls come over a Unix socket that only root can open. `authenticate`: only where a token may replace a certificate. */
export function guardHandlers(
  { name: service, definition, handlers, readmits, listAddresses }: Service,
  admit: Admission,
  local: boolean,
  authenticate?: (token: string, peer: string) => Promise<Caller>,
): UntypedServiceImplementation {
  const lookup: HandlerLookup = typeof handlers === "function" ? handlers : (method) => handlers[method];
  const guarded = Object.keys(definition).map((method) => {
    const admitAndAnswer = (call: Call, callback: unknown, caller: Caller): void => {
      // A call that streams its requests has none yet.
      admit(method, caller, call.request ?? {}, service);
      const addresses = listAddresses?.() ?? [];
      if (addresses.length > 1) call.sendMetadata(encodeAddresses(addresses));
      if (readmits && "write" in call) beforeEachWrite(call, () => admit(method, caller, call.request, service));
      if (definition[method]?.requestStream) readAsAnswered(call as unknown as Duplex);
      const handler = lookup(method);
      if (!handler) throw new MusterError("not-found", `${service} does not answer ${method}`);
      (handler as (call: Call, callback?: unknown) => void)(call, callback);
    };
    const guard = (call: Call, callback?: (error: object) => void) => {
      const refuse = (error: unknown): void => {
        if (callback) callback(toServiceError(error));
        else call.emit("error", toServiceError(error));
      };
      try {
        if (call.request instanceof RefusedRequest) throw call.request.error;
        const caller = local ? LOCAL : callerWith(call.getAuthContext().sslPeerCertificate);
        const token = caller.is === "stranger" && readBearerToken(String(call.metadata.get("authorization")[0] ?? ""));
        if (!token || !authenticate) return admitAndAnswer(call, callback, caller);
        authenticate(token, call.getPeer())
          .then((bearer) => {
            // The handler of a stream would never learn that its caller has left meanwhile.
            if (!call.cancelled) admitAndAnswer(call, callback, bearer);
          })
          .catch(refuse);
      } catch (error) {
        refuse(error);
      }
    };
    return [method, guard] as const;
  });
  return Object.fromEntries(guarded) as unknown as UntypedServiceImplementation;
}

function beforeEachWrite(call: ServerWritableStream<object, unknown>, check: () => void): void {
  const write = call.write.bind(call);
  call.write = (message: unknown) => {
    check();
    return write(message);
  };
}

/** Takes no further request while answers wait for the caller, so that they cannot fill the memory. */
function readAsAnswered(call: Duplex): void {
  call.on("drain", () => call.resume());
  call.on("data", () => {
    if (call.writableNeedDrain) call.pause();
  });
}
