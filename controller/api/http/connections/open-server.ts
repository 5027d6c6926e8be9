/**
 * Opens the port: HTTP/2 and HTTP/1.1 over TLS; in a rehearsal plain HTTP, which browsers speak only as HTTP/1.1. Every wait for a caller has a limit.
 */

import { readFileSync, statSync } from "node:fs";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { createSecureServer, type Http2SecureServer } from "node:http2";
import type { AddressInfo, Socket } from "node:net";
import { createSecureContext } from "node:tls";
import { type Connection, ConnectionPool } from "../../../../shared/grpc/connection-limits.ts";
import type { Certificates } from "../../../../shared/identity/certificates.ts";
import { LIMITS } from "../../../../shared/limits.ts";

export type OpenServer = Server | Http2SecureServer;

export interface OpenServerOptions {
  /** ADDRESS:PORT, where port 0 picks a free one. */
  readonly listen: string;
  /** Undefined in a rehearsal. */
  readonly certificates: Certificates | undefined;
  readonly browserCertificate: BrowserCertificate | undefined;
  readonly answer: (request: IncomingMessage, response: ServerResponse) => void;
  readonly signal: AbortSignal;
}

/** A caller who sends headers or a body slowly would occupy a connection. A body of 1 MiB may come over a slow line. */
const SLOW_CALLERS = { headersTimeout: 10_000, requestTimeout: 30_000, connectionsCheckingInterval: 5_000 };
/** Of HTTP/2. A browser needs some dozens of streams at once. */
const SETTINGS = { maxConcurrentStreams: 100, maxHeaderListSize: LIMITS.httpHeaderBytes };

/** Throws errors of binding. */
export async function openServer(options: OpenServerOptions): Promise<{ server: OpenServer; port: number }> {
  const { listen, certificates, browserCertificate, answer, signal } = options;
  const limits = { ...SLOW_CALLERS, maxHeaderSize: LIMITS.httpHeaderBytes };
  const server = certificates
    ? createSecureServer({
        ...limits,
        allowHTTP1: true,
        settings: SETTINGS,
        // People without a certificate are asked who they are by their session.
        requestCert: true,
        rejectUnauthorized: false,
      })
    : createServer(limits);
  if (certificates) followCertificates(server as Http2SecureServer, certificates, browserCertificate, signal);
  // Of a caller whose TLS or HTTP is broken.
  server.on("sessionError", () => {});
  server.on("request", answer as (request: unknown, response: unknown) => void);
  return { server, port: await bound(server, listen) };
}

function bound(server: OpenServer, listen: string): Promise<number> {
  const colon = listen.lastIndexOf(":");
  return new Promise((resolve, reject) => {
    server.once("error", reject);
    server.listen(Number(listen.slice(colon + 1)), listen.slice(0, colon).replace(/^\[|\]$/g, ""), () => {
      server.off("error", reject);
      resolve((server.address() as AddressInfo).port);
    });
  });
}

/** PEM files of a certificate that browsers trust. */
export interface BrowserCertificate {
  readonly cert: string;
  readonly key: string;
}

/** Renewing is no emergency. */
const CHECK_MS = 60_000;

/**
 * Keeps the server's certificates as the files are: a renewed one needs no restart. `browser`: shown instead of the
 * controller's own. Callers are always checked against the fleet's authority. Throws if its files are wrong.
 */
function followCertificates(
  server: Http2SecureServer,
  certificates: Certificates,
  browser: BrowserCertificate | undefined,
  signal: AbortSignal,
): void {
  const update = () => {
    const { ca, ...own } = certificates.pem;
    const shown = browser ? { cert: readFileSync(browser.cert), key: readFileSync(browser.key) } : own;
    const context = { ca, ...shown, minVersion: "TLSv1.2" } as const;
    // A half-written file changes nothing.
    createSecureContext(context);
    server.setSecureContext(context);
  };
  update();
  let stamp = stampOf(certificates, browser);
  const timer = setInterval(() => {
    const now = stampOf(certificates, browser);
    if (now === stamp) return;
    try {
      update();
      stamp = now;
    } catch {
      // Tried again at the next check.
    }
  }, CHECK_MS).unref();
  signal.addEventListener("abort", () => clearInterval(timer), { once: true });
}

function stampOf({ config }: Certificates, browser: BrowserCertificate | undefined): string {
  return [config.ca, config.cert, config.key, ...(browser ? [browser.cert, browser.key] : [])]
    .map((file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0)
    .join(" ");
}

interface Open {
  readonly socket: Socket;
  pool: ConnectionPool;
  connection: Connection;
}

/**
 * Limits the connections of the HTTP server. Callers who have not proved who they are have a limit of their own, so
 * they push out nobody who has.
 */
export class HttpConnections {
  readonly #strangers = new ConnectionPool(LIMITS.strangers);
  readonly #people = new ConnectionPool(LIMITS.httpConnections);
  readonly #open = new Map<string, Open>();

  follow(server: OpenServer): void {
    server.on("connection", (socket: Socket) => {
      const peer = peerOf(socket);
      const open: Open = { socket, pool: this.#strangers, connection: this.#strangers.add(() => socket.destroy()) };
      this.#open.set(peer, open);
      socket.once("close", () => {
        open.pool.remove(open.connection);
        if (this.#open.get(peer) === open) this.#open.delete(peer);
      });
    });
  }

  closeAll(): void {
    for (const { socket } of this.#open.values()) socket.destroy();
  }

  /** The caller has proved who it is, and keeps the connection at least until it has its answer. */
  proved(request: IncomingMessage, response: ServerResponse): void {
    const open = this.#open.get(peerOf(request.socket));
    if (!open) return;
    if (open.pool === this.#strangers) {
      open.pool.remove(open.connection);
      open.pool = this.#people;
      open.connection = this.#people.add(() => open.socket.destroy());
    }
    const { pool, connection } = open;
    connection.calls += 1;
    response.once("close", () => pool.ended(connection));
  }
}

const peerOf = ({ remoteAddress, remotePort }: Pick<Socket, "remoteAddress" | "remotePort">) =>
  `${remoteAddress} ${remotePort}`;
