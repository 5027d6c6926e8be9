/** Finds and asks the servers that can confirm a listing. Only sockets of the node's own processes are used, and no secret is sent. */
import type { IncomingMessage } from "node:http";
import { connect } from "node:net";
import { LIMITS } from "../../shared/limits.ts";
import { confirmMembers, confirmServices } from "../../shared/parsers/confirm-listing.ts";
import type { PatroniList } from "../../shared/parsers/patronictl.ts";
import type { SupervisorStatus } from "../../shared/parsers/supervisorctl.ts";
import { startTicksOf } from "../../shared/proc-stat.ts";
import { chooseAddress, listSockets, readTcpListeners, readUnixListeners } from "../servers/sockets.ts";
import { connectServedSocket } from "./kinds/secret.ts";
import { readProcess } from "./process-entry.ts";
import { isNamed } from "./process-summary.ts";

export interface ServerSocket {
  readonly pid: number;
  readonly startTicks: string;
  readonly uid: number;
  readonly place: { readonly path: string } | { readonly host: string; readonly port: number };
}

interface Protocol {
  isUsable(server: ServerSocket, signal: AbortSignal): Promise<boolean>;
  /** The present listing; null if the command must tell. */
  confirm(listed: unknown, server: ServerSocket, signal: AbortSignal): Promise<object | null>;
}

const callSupervisor = (server: ServerSocket, method: string, signal: AbortSignal): Promise<string> =>
  ask(
    server,
    "/RPC2",
    signal,
    `<methodCall><methodName>supervisor.${method}</methodName><params></params></methodCall>`,
  );

/** By the format of the listing. */
export const PROTOCOLS: Readonly<Record<string, Protocol>> = {
  supervisorctl: {
    isUsable: async (server, signal) =>
      (await callSupervisor(server, "getAPIVersion", signal)).includes("<string>3.0<"),
    confirm: async (listed, server, signal) =>
      confirmServices(listed as SupervisorStatus, await callSupervisor(server, "getAllProcessInfo", signal)),
  },
  patronictl: {
    // Patroni 1 answers /cluster from its memory, and not from the store.
    isUsable: async (server, signal) => /"version": ?"[2-4]\./.test(await ask(server, "/health", signal)),
    confirm: async (listed, server, signal) =>
      confirmMembers(listed as PatroniList, await ask(server, "/cluster", signal)),
  },
};

/** Where the first of these processes listens that runs the program; a Unix socket comes first. */
export async function findServerSocket(program: string, pids: readonly number[]): Promise<ServerSocket | null> {
  for (const pid of pids) {
    const startTicks = startTicksOf(pid);
    const entry = readProcess("/proc", pid, () => true);
    if (startTicks === null || entry === null || entry === "denied" || entry.inContainer) continue;
    const place = isNamed(entry, [program, `${program}.py`]) ? await findPlace(pid) : null;
    if (place) return { pid, startTicks, uid: entry.uid, place };
  }
  return null;
}

async function findPlace(pid: number): Promise<ServerSocket["place"] | null> {
  const inodes = await listSockets("/proc", pid);
  const [unix, tcp] = [readUnixListeners("/proc"), readTcpListeners("/proc")];
  const [path] = inodes.flatMap((inode) => unix.get(inode) ?? []);
  // Supervisor binds PATH.PID, links that to PATH and removes it.
  if (path !== undefined) return { path: path.replace(/\.\d+$/, "") };
  const [only, ...more] = inodes.flatMap((inode) => tcp.get(inode) ?? []);
  const host = only && more.length === 0 && chooseAddress([only], only.port);
  return host ? { host, port: only.port } : null;
}

/** Returns the body, whatever the status. */
async function ask({ place, uid }: ServerSocket, path: string, signal: AbortSignal, xml?: string): Promise<string> {
  const socket =
    "path" in place
      ? await connectServedSocket(place.path, undefined, async (owner) => owner === uid, signal)
      : connect(place).on("error", () => {});
  try {
    const headers = { "user-agent": "muster-agent", connection: "close", ...(xml && { "content-type": "text/xml" }) };
    const options = { method: xml ? "POST" : "GET", path, headers, signal, createConnection: () => socket };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      process.getBuiltinModule("node:http").request(options, resolve).on("error", reject).end(xml);
    });
    let body = "";
    for await (const text of response.setEncoding("utf8")) {
      body += text;
      if (body.length > LIMITS.jsonBytes) throw new Error("the answer is too long");
    }
    return body;
  } finally {
    socket.destroy();
  }
}
