/** Lets a service refuse a request beyond the limits with an error of the catalogue. If a codec throws, the library answers INTERNAL. */
import type { MethodDefinition, ServiceDefinition } from "@grpc/grpc-js";
import { LIMITS } from "../limits.ts";
import { requireAtMost } from "../wire/request-limits.ts";

/** Takes the place of a request that was not decoded. */
export class RefusedRequest {
  readonly error: unknown;

  constructor(error: unknown) {
    this.error = error;
  }
}

export function boundService(definition: ServiceDefinition): ServiceDefinition {
  return Object.fromEntries(Object.entries(definition).map(([name, method]) => [name, boundMethod(method)]));
}

function boundMethod(method: MethodDefinition<unknown, unknown>): MethodDefinition<unknown, unknown> {
  const requestDeserialize = (bytes: Buffer): unknown => {
    // Only reflection streams its requests. Each contains one name, and its codec is the library's.
    if (method.requestStream) {
      requireAtMost("the request", bytes.length, "bytes", LIMITS.pathCharacters);
      return method.requestDeserialize(bytes);
    }
    try {
      return method.requestDeserialize(bytes);
    } catch (error) {
      return new RefusedRequest(error);
    }
  };
  return { ...method, requestDeserialize };
}
