/** Sends any request over gRPC or HTTP as one person, and counts the bytes of its answer without decoding them. */
import { readFileSync } from "node:fs";
import { connect } from "node:http2";
import { Client, Metadata, type MethodDefinition, type ServiceError, status } from "@grpc/grpc-js";
import type { TlsConfig } from "../../../shared/config/parts.ts";
import { channel } from "../../../shared/grpc/channel.ts";
import { Certificates } from "../../../shared/identity/certificates.ts";
import { LIMITS } from "../../../shared/limits.ts";

export interface Answer {
  /** The status of gRPC or HTTP. */
  readonly status: string;
  readonly bytes: number;
  /** Of an error. */
  readonly says: string;
}

export interface HttpRequest {
  readonly method: string;
  readonly path: string;
  readonly type: string;
  readonly body: string;
}

const WITHIN_MS = 60_000;

export function openGrpc(address: string, tls: TlsConfig) {
  const secured = { certificates: new Certificates(tls), expected: { kind: "controller" } as const };
  const [target, credentials, options] = channel(address, secured);
  const client = new Client(target, credentials, {
    ...options,
    "grpc.max_receive_message_length": LIMITS.responseBytes,
  });
  const asIs = (bytes: Buffer): Buffer => bytes;
  return {
    /** It leaves a stream of views after the first one. */
    send: ({ path }: MethodDefinition<unknown, unknown>, request: Buffer): Promise<Answer> =>
      new Promise((resolve) => {
        const deadline = Date.now() + WITHIN_MS;
        const call = client.makeServerStreamRequest(path, asIs, asIs, request, new Metadata(), { deadline });
        let bytes = 0;
        call.on("data", (message: Buffer) => {
          bytes += message.length;
          if (!path.includes("/Watch")) return;
          call.cancel();
          resolve({ status: "OK", bytes, says: "" });
        });
        call.on("end", () => resolve({ status: "OK", bytes, says: "" }));
        call.on("error", ({ code, details }: ServiceError) =>
          resolve({ status: status[code], bytes: bytes + details.length, says: details }),
        );
      }),
    [Symbol.dispose]: (): void => client.close(),
  };
}

/** The controller's certificate names no host. */
export const readTlsOptions = ({ ca, cert, key }: TlsConfig) => ({
  ...{ ca: readFileSync(ca), cert: readFileSync(cert), key: readFileSync(key) },
  checkServerIdentity: (): undefined => undefined,
});

export function openHttp(url: string, tls: TlsConfig) {
  const open = () =>
    connect(url, { ...readTlsOptions(tls), maxSendHeaderBlockLength: 1e6, maxSessionMemory: 1000 }).on(
      "error",
      () => {},
    );
  let session = open();
  return {
    /** It leaves a stream of events after the first bytes, or else once `stays` settles. */
    send: ({ method, path, type, body }: HttpRequest, stays?: Promise<void>): Promise<Answer> =>
      new Promise((resolve) => {
        if (session.destroyed || session.closed) session = open();
        const length = body === "" ? {} : { "content-type": type, "content-length": Buffer.byteLength(body) };
        const stream = session.request({ ":method": method, ":path": path, ...length }, { endStream: body === "" });
        const answer = { status: "reset", bytes: 0, says: "" };
        const finish = (): void => {
          resolve(answer);
          void (stays ?? Promise.resolve()).then(() => stream.destroy());
        };
        stream.setTimeout(WITHIN_MS, () => {
          answer.status = "DEADLINE_EXCEEDED";
          finish();
        });
        stream.on("response", (headers) => {
          answer.status = String(headers[":status"]);
        });
        stream.on("data", (chunk: Buffer) => {
          answer.bytes += chunk.length;
          if (Number(answer.status) >= 400) answer.says ||= chunk.toString().replace(/^.*?"detail":/, "");
          else if (/\/events(\?|$)/.test(path)) finish();
        });
        for (const event of ["end", "close", "error"]) stream.on(event, finish);
        if (body !== "") stream.end(body);
      }),
    [Symbol.dispose]: (): void => session.destroy(),
  };
}
