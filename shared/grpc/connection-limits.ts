/**
 * Limits the connections of a daemon, which the library does not. Where there are too many, the one that has been idle longest is closed:
 * whoever has a call open keeps it, and whoever comes next is served.
 */
import type { Http2Server, Http2Session } from "node:http2";
import type { Socket } from "node:net";
import { type TLSSocket, Server as TlsServer } from "node:tls";
import type { Server } from "@grpc/grpc-js";
import { LIMITS } from "../limits.ts";

/**
 * To be called once the server is bound. Callers without a certificate have a limit of their own, so they push out nobody who has one.
 * Returns the function that lets the connection of a peer, ADDRESS:PORT, count as one with a certificate.
 */
export function limitConnections(server: Server): (peer: string) => void {
  const promotions = new Map<string, () => void>();
  const strangers = new ConnectionPool(LIMITS.strangers);
  const callers = new ConnectionPool(LIMITS.callers);
  for (const listener of listenersOf(server)) {
    // Until the handshake is over, a connection is only a socket.
    const shaking = new Map<string, Connection>();
    if (listener instanceof TlsServer) {
      listener.on("secureConnection", readCertificateOnce);
      listener.on("connection", (socket: Socket) => {
        const peer = peerOf(socket);
        const connection = strangers.add(() => socket.destroy());
        shaking.set(peer, connection);
        socket.once("close", () => {
          strangers.remove(connection);
          if (shaking.get(peer) === connection) shaking.delete(peer);
        });
      });
    }
    listener.on("session", (session: Http2Session) => {
      const socket = session.socket as TLSSocket;
      const begun = shaking.get(peerOf(socket));
      if (begun) strangers.remove(begun);
      const peer = peerOf(socket);
      let pool = socket.encrypted && !socket.authorized ? strangers : callers;
      let connection = pool.add(() => session.destroy());
      let calls = 0;
      const promote = (): void => {
        promotions.delete(peer);
        strangers.remove(connection);
        pool = callers;
        connection = callers.add(connection.close, calls);
      };
      if (pool === strangers) promotions.set(peer, promote);
      session.once("close", () => {
        pool.remove(connection);
        if (promotions.get(peer) === promote) promotions.delete(peer);
      });
      session.on("stream", (stream) => {
        calls += 1;
        if (pool === callers) connection.calls = calls;
        stream.once("close", () => {
          calls -= 1;
          if (pool === callers) callers.ended(connection);
        });
      });
    });
  }
  return (peer) => promotions.get(peer)?.();
}

const peerOf = ({ remoteAddress, remotePort }: Pick<Socket, "remoteAddress" | "remotePort">) =>
  `${remoteAddress}:${remotePort}`;

/** The library has no public way to them. */
const listenersOf = (server: Server): Iterable<Http2Server> =>
  (server as unknown as { readonly http2Servers: ReadonlyMap<Http2Server, unknown> }).http2Servers.keys();

/**
 * Lets every call of a connection use the certificate that its first call has read. A connection keeps its certificate,
 * because HTTP/2 allows no second handshake; whether its owner may still call is asked at each call.
 */
function readCertificateOnce(socket: TLSSocket): void {
  const read = socket.getPeerCertificate.bind(socket) as () => ReturnType<TLSSocket["getPeerCertificate"]>;
  let certificate: ReturnType<typeof read> | null = null;
  socket.getPeerCertificate = (() => {
    certificate ??= read();
    return certificate;
  }) as TLSSocket["getPeerCertificate"];
}

export interface Connection {
  /** Open ones. Those of strangers do not count: they would only have to leave a call unfinished. */
  calls: number;
  readonly close: () => void;
}

/** The open connections of one kind of caller, in the order in which they were last busy. */
export class ConnectionPool {
  readonly #most: number;
  readonly #open = new Set<Connection>();

  constructor(max: number) {
    this.#most = max;
  }

  add(close: () => void, calls = 0): Connection {
    const connection = { calls, close };
    this.#open.add(connection);
    if (this.#open.size > this.#most) this.#closeOne();
    return connection;
  }

  remove(connection: Connection): void {
    this.#open.delete(connection);
  }

  ended(connection: Connection): void {
    connection.calls -= 1;
    if (this.#open.delete(connection)) this.#open.add(connection);
  }

  /** If all others are busy, this is the newest one. */
  #closeOne(): void {
    for (const connection of this.#open) {
      if (connection.calls > 0) continue;
      this.#open.delete(connection);
      connection.close();
      return;
    }
  }
}
