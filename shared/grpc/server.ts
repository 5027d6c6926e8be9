/**
 * The gRPC server of both daemons: TLS, or a Unix socket that only root can open. Never plain text on a TCP port, because any
 * user of the host could call it there.
 */
import { Server, ServerCredentials, type ServerOptions } from "@grpc/grpc-js";
import { MusterError } from "../errors.ts";
import type { Certificates } from "../identity/certificates.ts";
import { LIMITS } from "../limits.ts";
import { type Admission, guardHandlers } from "./admission.ts";
import { KEEPALIVE_TIME_MS, KEEPALIVE_TIMEOUT_MS } from "./channel.ts";
import { limitConnections } from "./connection-limits.ts";
import { Health } from "./health.ts";
import type { Service } from "./service.ts";
import { bindSocket, isSocket, removeSocket } from "./unix-socket.ts";

export interface ServeOptions {
  /** ADDRESS:PORT, which needs `certificates`, or unix:/PATH, which has none. */
  readonly address: string;
  readonly services: readonly Service[];
  readonly certificates?: Certificates | undefined;
  /** Whether callers must have a certificate, or some calls are for strangers too. */
  readonly callers?: "certified" | "optional";
  /** Decides about each call before its handler runs. */
  readonly admit: Admission;
  readonly signal: AbortSignal;
}

export interface Served {
  /** address:port as clients write it, with the port that was free if 0 was asked for; or unix:/PATH. */
  readonly address: string;
  /** `setStatus(name, status)`; the empty name is the whole server. */
  readonly health: Health;
  /** Settles when the server has shut down after `signal`. */
  readonly closed: Promise<void>;
}

/** Time for running calls after the signal; a watcher that follows a command would never end. */
const GRACE_MS = 500;

const OPTIONS: ServerOptions = {
  "grpc.keepalive_time_ms": KEEPALIVE_TIME_MS,
  "grpc.keepalive_timeout_ms": KEEPALIVE_TIMEOUT_MS,
  "grpc.max_receive_message_length": LIMITS.requestBytes,
  "grpc.max_concurrent_streams": LIMITS.openCalls,
};

/** Throws MusterError("plain-text-exposed") for a TCP address without certificates, and errors of binding. */
export async function serve(options: ServeOptions): Promise<Served> {
  const { address, services, certificates, callers = "certified", admit, signal } = options;
  const local = isSocket(address);
  if (!local && !certificates)
    throw new MusterError("plain-text-exposed", `${address} would serve plain text: there is no certificate`);
  const server = new Server(OPTIONS);
  const health = new Health();
  server.addService(health.service.definition, health.service.handlers);
  for (const service of services) {
    server.addService(service.definition, guardHandlers(service, admit, local));
    health.setStatus(service.name, "SERVING");
  }
  const port = await (local
    ? bindSocket(server, address)
    : bind(server, address, certificates?.server(callers) ?? ServerCredentials.createInsecure()));
  limitConnections(server);
  const closed = new Promise<void>((resolve) => {
    const stop = () =>
      void shutDown(server)
        .then(() => (local ? removeSocket(address) : undefined))
        .then(resolve);
    if (signal.aborted) stop();
    else signal.addEventListener("abort", stop, { once: true });
  });
  return { address: local ? address : `${address.slice(0, address.lastIndexOf(":"))}:${port}`, health, closed };
}

function bind(server: Server, address: string, credentials: ServerCredentials): Promise<number> {
  return new Promise((resolve, reject) => {
    server.bindAsync(address, credentials, (error, port) => (error ? reject(error) : resolve(port)));
  });
}

function shutDown(server: Server): Promise<void> {
  return new Promise((resolve) => {
    const force = setTimeout(() => server.forceShutdown(), GRACE_MS);
    server.tryShutdown(() => {
      clearTimeout(force);
      resolve();
    });
  });
}
