/**
 * Secrets that probes send. A port proves nothing: while the service is down any local user can listen there. So a secret leaves the agent only
 * towards a process of the product's user, of root or of the agent's own.
 */

import { once } from "node:events";
import { constants } from "node:fs";
import { open, readFile } from "node:fs/promises";
import { connect, type Socket } from "node:net";
import type { Accounts } from "../../host/accounts.ts";
import { SECRET_BYTES } from "../../host/command-secrets.ts";
import { parseAddress } from "../../servers/sockets.ts";
import { CannotAsk } from "../probe-answer.ts";

/** The file's first content, without its line end. Throws if it cannot be read. `what`: "password", for the error. */
export async function readSecret(file: string, what: string): Promise<string> {
  const handle = await open(file, constants.O_RDONLY | constants.O_NONBLOCK).catch((error: NodeJS.ErrnoException) => {
    throw new CannotAsk(`its ${what} file ${file} cannot be read: ${error.code}`, "secret-missing");
  });
  try {
    const { buffer, bytesRead } = await handle.read(Buffer.alloc(SECRET_BYTES), 0, SECRET_BYTES, 0);
    return buffer.toString("utf8", 0, bytesRead).replace(/\r?\n$/, "");
  } finally {
    await handle.close();
  }
}

/** Whether a process of this user may get the secret. Root and the agent itself can read it anyway. */
export async function mayServe(
  uid: number,
  servedBy: string | undefined,
  accounts: Accounts,
  signal: AbortSignal,
): Promise<boolean> {
  if (uid === 0 || uid === process.getuid?.()) return true;
  if (servedBy === undefined) return false;
  const found = await accounts.byName(servedBy, signal);
  return found.kind === "found" && found.account.uid === uid;
}

/** Throws unless such a process is at the other end. Call it only after that end has sent something. */
export async function checkServer(
  socket: Socket,
  servedBy: string | undefined,
  mayServe: (uid: number) => Promise<boolean>,
  what: string,
): Promise<void> {
  const uid = await peerUser(socket);
  if (uid === null) throw new Error(`no process of this host serves it, so the ${what} is not sent`);
  if (await mayServe(uid)) return;
  const expected = servedBy === undefined ? "root (`servedBy` in the definition)" : servedBy;
  throw new Error(`a process of user ${uid} serves it, not of ${expected}, so the ${what} is not sent`);
}

/** Opens a file without reading it, as a socket allows; see open(2). Node has no name for it. */
const O_PATH = 0o10000000;

/**
 * Connects to a Unix socket that a process of the server's user has bound, and so owns. The connection carries the agent's own identity, and
 * the server's user chooses the path: so root's sockets do not count, and what is connected is the very file that was examined.
 */
export async function connectServedSocket(
  path: string,
  servedBy: string | undefined,
  mayServe: (uid: number) => Promise<boolean>,
  signal: AbortSignal,
): Promise<Socket> {
  const file = await open(path, O_PATH);
  try {
    const found = await file.stat();
    if (!found.isSocket()) throw new Error("it is not a socket");
    const expected = servedBy ?? "root";
    if (!(await mayServe(found.uid)) || (found.uid === 0 && expected !== "root"))
      throw new Error(`a process of user ${found.uid} serves it, not of ${expected}, so nothing is sent`);
    signal.throwIfAborted();
    const socket = connect({ path: `/proc/self/fd/${file.fd}`, signal });
    await once(socket, "connect").catch((error: NodeJS.ErrnoException) => {
      throw new Error(`connect ${error.code}`);
    });
    // Until the caller listens, an error would end the agent.
    return socket.on("error", () => {});
  } finally {
    await file.close();
  }
}

// Which user's process is at the other end of a TCP connection within this host, from /proc/net/tcp and tcp6. On a port of a database that is
// down, any local user can listen.

/**
 * Its user id; null if the other end is not on this host. Ask only after it has sent something: before a process accepts a connection, the
 * kernel shows it as root's.
 */
async function peerUser(socket: Socket): Promise<number | null> {
  const { remoteAddress = "", remotePort = 0, localAddress = "", localPort = 0 } = socket;
  // `sl local_address rem_address st tx:rx tr:when retrnsmt uid`
  const row = new RegExp(`: (\\w+):${hex(remotePort)} (\\w+):${hex(localPort)} (?:\\S+ +){4}(\\d+)`, "g");
  // A server that listens on IPv6 also has its IPv4 connections in tcp6.
  for (const file of ["/proc/net/tcp", "/proc/net/tcp6"]) {
    const table = await readFile(file, "latin1").catch(() => "");
    for (const [, server = "", client = "", uid] of table.matchAll(row))
      if (parseAddress(server) === plain(remoteAddress) && parseAddress(client) === plain(localAddress))
        return Number(uid);
  }
  return null;
}

const hex = (port: number): string => port.toString(16).toUpperCase().padStart(4, "0");

/** Without a zone, and IPv4 as such. */
const plain = (address: string): string => address.replace(/^::ffff:(?=\d+\.)|%.*/, "");
