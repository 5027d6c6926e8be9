/**
 * The gRPC server of both daemons: TLS, or a Unix socket that only root can open. Never plain text on a TCP port, because any
 * user of the host could call it there.
 */

import { existsSync } from "node:fs";
import {
  Server,
  ServerCredentials,
  type ServerOptions,
  type ServerWritableStream,
  type ServiceError,
  status,
  type UntypedServiceImplementation,
} from "@grpc/grpc-js";
import { MusterError } from "../errors.ts";
import type { Caller } from "../identity/caller.ts";
import type { Certificates } from "../identity/certificates.ts";
import { LIMITS } from "../limits.ts";
import { loadProto, serviceDefinition } from "../wire/load-proto.ts";
import { type Admission, type Authentication, guardHandlers } from "./admission.ts";
import { boundService } from "./bound-service.ts";
import { BUSY_TIMEOUT_MS, KEEPALIVE_TIME_MS } from "./channel.ts";
import { limitConnections } from "./connection-limits.ts";
import type { Service } from "./service.ts";
import { bindServer, bindSocket, isSocket, removeSocket } from "./unix-socket.ts";

interface ServeOptions {
  /** ADDRESS:PORT, which needs `certificates`, or unix:/PATH, which has none. */
  readonly address: string;
  readonly services: readonly Service[];
  readonly certificates?: Certificates | undefined;
  /** Whether callers must have a certificate, or some calls are for strangers too. */
  readonly callers?: "certified" | "optional";
  /** Decides about each call before its handler runs. */
  readonly admit: Admission;
  /** Only where a bearer token may replace a certificate. */
  readonly authenticate?: Authentication | undefined;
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
  "grpc.keepalive_timeout_ms": BUSY_TIMEOUT_MS,
  "grpc.max_receive_message_length": LIMITS.requestBytes,
  "grpc.max_send_message_length": LIMITS.responseBytes,
  "grpc.max_concurrent_streams": LIMITS.openCalls,
};

/** Throws MusterError("plain-text-exposed") for a TCP address without certificates, and errors of binding. */
export async function serve(options: ServeOptions): Promise<Served> {
  const { address, services, certificates, callers = "certified", admit, authenticate, signal } = options;
  const local = isSocket(address);
  if (!local && !certificates)
    throw new MusterError("plain-text-exposed", `${address} would serve plain text: there is no certificate`);
  const server = new Server(OPTIONS);
  const health = new Health();
  // Anybody may ask for the health.
  server.addService(
    boundService(definition),
    guardHandlers({ name: NAME, ...health.service }, () => {}, local),
  );
  const readToken =
    authenticate &&
    (async (token: string, peer: string): Promise<Caller> => {
      const caller = await authenticate(token);
      promoteConnection(peer);
      return caller;
    });
  for (const service of services) {
    server.addService(boundService(service.definition), guardHandlers(service, admit, local, readToken));
    health.setStatus(service.name, "SERVING");
  }
  const port = await (local
    ? bindSocket(server, address)
    : bindServer(server, address, certificates?.server(callers) ?? ServerCredentials.createInsecure()));
  const promoteConnection = limitConnections(server);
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

function shutDown(server: Server): Promise<void> {
  return new Promise((resolve) => {
    const force = setTimeout(() => server.forceShutdown(), GRACE_MS);
    server.tryShutdown(() => {
      clearTimeout(force);
      resolve();
    });
  });
}

// The standard health service (`grpc.health.v1.Health`), for load balancers and `grpc_health_probe`. The package for it would take a tenth of
// every agent's start.

type ServingStatus = "SERVING" | "NOT_SERVING";

const NAME = "grpc.health.v1.Health";
const definition = serviceDefinition(loadProto("grpc/health/v1/health.proto"), NAME);

interface Request {
  readonly service: string;
}
type Answer = (error: Partial<ServiceError> | null, answer?: object) => void;

export class Health {
  /** By service; the empty name is the whole server. */
  readonly #statuses = new Map<string, ServingStatus>([["", "SERVING"]]);
  readonly #watchers = new Map<string, Set<(now: ServingStatus) => void>>();

  setStatus(service: string, now: ServingStatus): void {
    if (this.#statuses.get(service) === now) return;
    this.#statuses.set(service, now);
    for (const tell of this.#watchers.get(service) ?? []) tell(now);
  }

  get service() {
    const handlers: UntypedServiceImplementation = {
      Check: ({ request }: { request: Request }, answer: Answer) => {
        const now = this.#statuses.get(request.service);
        if (now) answer(null, { status: now });
        else
          answer({
            code: status.NOT_FOUND,
            details: `there is no service ${request.service.slice(0, LIMITS.nameCharacters)}`,
          });
      },
      List: (_: unknown, answer: Answer) =>
        answer(null, {
          statuses: Object.fromEntries([...this.#statuses].map(([name, now]) => [name, { status: now }])),
        }),
      Watch: (call: ServerWritableStream<Request, object>) => this.#watch(call),
    };
    return { definition, handlers };
  }

  /** An unknown service may be added later, so the call stays open. */
  #watch(call: ServerWritableStream<Request, object>): void {
    const { service } = call.request;
    const tell = (now: ServingStatus | "SERVICE_UNKNOWN") => void call.write({ status: now });
    const watchers = this.#watchers.get(service) ?? new Set();
    this.#watchers.set(service, watchers.add(tell));
    call.on("cancelled", () => {
      watchers.delete(tell);
      if (watchers.size === 0) this.#watchers.delete(service);
    });
    tell(this.#statuses.get(service) ?? "SERVICE_UNKNOWN");
  }
}

/** The address of a daemon as other hosts write it: one that listens on every address is reached by its host's name. */
const EVERY_ADDRESS: ReadonlySet<string> = new Set(["0.0.0.0", "[::]"]);

export function reachedAt(address: string, host: string): string {
  const colon = address.lastIndexOf(":");
  return EVERY_ADDRESS.has(address.slice(0, colon)) ? `${host}${address.slice(colon)}` : address;
}

/** `[::]` includes IPv4, but cannot be bound where IPv6 is off. */
export const formatEveryAddress = (port: number): string =>
  `${existsSync("/proc/net/if_inet6") ? "[::]" : "0.0.0.0"}:${port}`;
