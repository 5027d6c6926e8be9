/**
 * Connects to a Unix socket with another user's rights, so that the server sees that user as its peer. The agent cannot change its own user
 * even for a moment, since its threads write the ledger meanwhile. So a small child connects, and passes each connection back.
 */
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { addAbortSignal } from "node:stream";
import { execa } from "execa";

/** Longer than any interval of probes during a pause, so that no client waits for a child to start. */
const IDLE_MS = 30_000;

/** Its real user stays root, so the other user can neither trace nor signal it. It ends with the agent, which closes its channel. */
const SCRIPT = `
const { USER } = process.env;
let failure;
try {
  process.seteuid(USER);
  const { gid } = require("node:os").userInfo();
  process.seteuid(0);
  process.initgroups(USER, gid);
  process.setegid(gid);
  process.seteuid(USER);
} catch (error) {
  failure = error;
}
process.on("message", ({ id, path }) => {
  if (failure) return process.send({ id, message: failure.message, isFatal: true });
  const socket = require("node:net").connect({ path }, () => process.send({ id }, socket)).pause();
  socket.on("error", ({ code, message }) => process.send({ id, code, message }));
});`;

interface Reply {
  readonly id: number;
  readonly code?: string;
  readonly message?: string;
  readonly isFatal?: boolean;
}

type Connector = (path: string, signal: AbortSignal) => Promise<Socket>;

const connectors = new Map<string, Connector>();

/** Without root, or without a user, it connects as the agent. `signal` also ends the connection. An error of the system keeps its `code`. */
export async function connectAs(user: string | null, path: string, signal: AbortSignal): Promise<Socket> {
  signal.throwIfAborted();
  if (user === null || user === "root" || process.getuid?.() !== 0) {
    const socket = connect({ path, signal });
    await once(socket, "connect");
    return socket;
  }
  const connector = connectors.get(user) ?? startConnector(user);
  connectors.set(user, connector);
  return addAbortSignal(signal, await connector(path, signal));
}

function startConnector(user: string): Connector {
  const { nodeChildProcess: child } = execa("/proc/self/exe", ["--eval", SCRIPT], {
    ...{ argv0: "muster-connect", cwd: "/", env: { USER: user }, extendEnv: false },
    ...{ ipc: true, buffer: false, cleanup: false, reject: false },
    stdio: "ignore",
  });
  const waiting = new Map<number, PromiseWithResolvers<Socket>>();
  let lastId = 0;
  const end = (reason: string): void => {
    if (connectors.get(user) === connector) connectors.delete(user);
    clearTimeout(idle);
    if (child.pid !== undefined) child.kill("SIGKILL");
    for (const { reject } of waiting.values()) reject(new Error(`no connection was made as ${user}: ${reason}`));
    waiting.clear();
  };
  const giveUp = (): void => end("it took too long");
  const idle = setTimeout(giveUp, IDLE_MS).unref();
  child.on("error", (error) => end(error.message));
  child.on("exit", (code, signal) => end(`the process that connects ended with ${signal ?? code}`));
  child.on("message", ({ id, code, message = "the connection was lost", isFatal }: Reply, socket?: Socket) => {
    const request = waiting.get(id);
    if (isFatal) end(message);
    else if (!request) socket?.destroy();
    else if (socket) request.resolve(socket);
    else request.reject(Object.assign(new Error(message), { code }));
  });
  child.channel?.unref();
  const connector: Connector = async (path, signal) => {
    const id = ++lastId;
    const request = Promise.withResolvers<Socket>();
    // A connection to a Unix socket never waits for its server, so a child that does not answer is stuck.
    const abort = (): void => giveUp();
    waiting.set(id, request);
    signal.addEventListener("abort", abort);
    idle.refresh();
    child.ref();
    try {
      if (child.connected) child.send({ id, path });
      else end("the process that connects is not running");
      return await request.promise;
    } finally {
      signal.removeEventListener("abort", abort);
      waiting.delete(id);
      if (waiting.size === 0) child.unref();
    }
  };
  return connector;
}
