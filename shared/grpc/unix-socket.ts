/**
 * A Unix socket that only its owner and root can open: mode 0600 from the first moment.
 */
import { chmodSync, rmSync, statSync } from "node:fs";
import { connect } from "node:net";
import { type Server, ServerCredentials } from "@grpc/grpc-js";
import { MusterError } from "../errors.ts";

const PREFIX = "unix:";
/** What the kernel's address structure has room for, without the zero at its end. */
const MAX_PATH_BYTES = 107;
/** A listening process on the same host accepts at once. */
const ANSWER_WITHIN_MS = 1_000;

export const isSocket = (address: string): boolean => address.startsWith(PREFIX);

const pathOf = (address: string) => address.slice(PREFIX.length);

/** Replaces the socket that a dead daemon left. Throws if a living one listens there. */
export async function bindSocket(server: Server, address: string): Promise<number> {
  const path = pathOf(address);
  if (Buffer.byteLength(path) > MAX_PATH_BYTES)
    throw new MusterError(
      "bad-input",
      `${path} is longer than the ${MAX_PATH_BYTES} bytes that a socket's path may have`,
    );
  if (await isServed(path)) throw new Error(`EADDRINUSE: another process listens on ${path}`);
  rmSync(path, { force: true });
  // The mask of the whole process, for the moment of binding: nobody else may open the socket before `chmod`.
  const mask = process.umask(0o077);
  try {
    return await bindServer(server, address, ServerCredentials.createInsecure());
  } finally {
    process.umask(mask);
    if (statSync(path, { throwIfNoEntry: false })) chmodSync(path, 0o600);
  }
}

export function removeSocket(address: string): void {
  rmSync(pathOf(address), { force: true });
}

function isServed(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(path);
    const end = (served: boolean) => {
      socket.destroy();
      resolve(served);
    };
    socket.setTimeout(ANSWER_WITHIN_MS, () => end(true));
    socket.once("connect", () => end(true));
    socket.once("error", () => end(false));
  });
}

/** Resolves with the port. */
export function bindServer(server: Server, address: string, credentials: ServerCredentials): Promise<number> {
  return new Promise((resolve, reject) => {
    server.bindAsync(address, credentials, (error, port) => (error ? reject(error) : resolve(port)));
  });
}
