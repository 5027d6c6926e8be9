/**
 * Reads a file of proto/ and provides its services for gRPC and its messages as codecs. `@grpc/proto-loader` does the same and also describes
 * every message for reflection, which takes three times as long at the start of every process.
 */
import { existsSync, readFileSync } from "node:fs";
import type { ServiceDefinition } from "@grpc/grpc-js";
import protobuf from "protobufjs";
import { checkRequest } from "./request-limits.ts";

/** Converts one message type to bytes and back; `decode` throws on malformed bytes. */
export interface Codec<Input, Output> {
  encode(message: Input): Buffer;
  decode(bytes: Uint8Array): Output;
}

/** The same shape as the generated types; change both together (systemd/build/generate-types.ts). */
const SHAPE = { longs: Number, enums: String, defaults: true, arrays: true, objects: true, oneofs: true };

export const PROTO_FOLDER = new URL("../../proto/", import.meta.url);

/** `path`: below proto/. */
export function loadProto(path: string): protobuf.Root {
  const parsed = new URL(`${path}.json`, PROTO_FOLDER);
  const root = existsSync(parsed) ? protobuf.Root.fromJSON(JSON.parse(readFileSync(parsed, "utf8"))) : parseProto(path);
  root.resolveAll();
  return root;
}

/** An installation has the result beside each file, as JSON: parsing took a tenth of the time of `muster status`. */
export function parseProto(path: string): protobuf.Root {
  const root = new protobuf.Root();
  protobuf.parse(readFileSync(new URL(path, PROTO_FOLDER), "utf8"), root);
  return root;
}

export function codec<Input, Output>(type: protobuf.Type): Codec<Input, Output> {
  return {
    encode: (message) => type.encode(type.fromObject(message as object)).finish() as Buffer,
    // A plain Uint8Array would be read by another, slower reader.
    decode: (bytes) => type.toObject(type.decode(Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes)), SHAPE) as Output,
  };
}

/** The message as its receiver would decode it, without the bytes in between: every field, of its declared type, and no other. */
export function normalizeMessage(type: protobuf.Type, message: object): object {
  return repairStrings(type.toObject(type.fromObject(message), SHAPE));
}

/** UTF-8 cannot encode half of a surrogate pair. */
function repairStrings(message: Record<string, unknown>): object {
  for (const [key, value] of Object.entries(message)) {
    if (typeof value === "string") message[key] = value.toWellFormed();
    else if (typeof value === "object" && value !== null && !ArrayBuffer.isView(value))
      repairStrings(value as Record<string, unknown>);
  }
  return message;
}

/** `name`: with its package. Decoding a request beyond the limits throws MusterError("bad-input"). */
export function serviceDefinition(root: protobuf.Root, name: string): ServiceDefinition {
  const methods = root.lookupService(name).methodsArray.map((method) => {
    const requestType = root.lookupType(method.resolvedRequestType?.fullName ?? "");
    const request = codec(requestType);
    const response = codec(root.lookupType(method.resolvedResponseType?.fullName ?? ""));
    const definition = {
      path: `/${name}/${method.name}`,
      requestStream: method.requestStream === true,
      responseStream: method.responseStream === true,
      requestSerialize: request.encode,
      requestDeserialize: (bytes: Buffer) => {
        checkRequest(requestType, bytes);
        return request.decode(bytes);
      },
      responseSerialize: response.encode,
      responseDeserialize: response.decode,
      originalName: method.name.charAt(0).toLowerCase() + method.name.slice(1),
    };
    return [method.name, definition] as const;
  });
  return Object.fromEntries(methods);
}
