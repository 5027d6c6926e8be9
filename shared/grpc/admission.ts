/**
 * Decides about every call before its handler runs, so that no RPC can be added without a decision.
 */
import type { ServerUnaryCall, ServerWritableStream, UntypedServiceImplementation } from "@grpc/grpc-js";
import { MusterError } from "../errors.ts";
import { type Caller, callerWith, LOCAL } from "../identity/caller.ts";
import type { HandlerLookup, Service } from "./service.ts";
import { encodeAddresses, toServiceError } from "./status.ts";

/**
 * Throws MusterError("not-allowed") unless this caller may make this call. `method` is its name in the proto file. It may write into the
 * request what only the connection proves, such as who asks.
 */
export type Admission = (method: string, caller: Caller, request: object, service: string) => void;

type Call = ServerUnaryCall<object, unknown> | ServerWritableStream<object, unknown>;

/** `local`: the calls come over a Unix socket that only root can open. */
export function guardHandlers(
  { name: service, definition, handlers, readmits, listAddresses }: Service,
  admit: Admission,
  local: boolean,
): UntypedServiceImplementation {
  const lookup: HandlerLookup = typeof handlers === "function" ? handlers : (method) => handlers[method];
  const guarded = Object.keys(definition).map((method) => {
    const guard = (call: Call, callback?: (error: object) => void) => {
      try {
        const caller = local ? LOCAL : callerWith(call.getAuthContext().sslPeerCertificate);
        // A call that streams its requests has none yet.
        admit(method, caller, call.request ?? {}, service);
        const addresses = listAddresses?.() ?? [];
        if (addresses.length > 1) call.sendMetadata(encodeAddresses(addresses));
        if (readmits && "write" in call) {
          const write = call.write.bind(call);
          call.write = (message: unknown) => {
            admit(method, caller, call.request, service);
            return write(message);
          };
        }
        const handler = lookup(method);
        if (!handler) throw new MusterError("not-found", `${service} does not answer ${method}`);
        (handler as (call: Call, callback?: unknown) => void)(call, callback);
      } catch (error) {
        if (callback) callback(toServiceError(error));
        else call.emit("error", toServiceError(error));
      }
    };
    return [method, guard] as const;
  });
  return Object.fromEntries(guarded) as unknown as UntypedServiceImplementation;
}
