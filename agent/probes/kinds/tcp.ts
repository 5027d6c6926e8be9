/**
 * The tcp probe: whether each port is open. "Closed" needs a refused connection that no listener of this host contradicts; anything else is
 * unknown.
 */
import { createConnection, type Socket } from "node:net";
import type { Listeners } from "../listening-ports.ts";
import { type ProbeAnswer, seen } from "../probe-answer.ts";

type PortState = "open" | "closed" | "unknown";
interface PortsValue {
  readonly ports: readonly { readonly port: number; readonly state: PortState; readonly reason?: string }[];
}
interface Target {
  readonly address: string;
  readonly port: number;
}
interface Answer {
  readonly state: PortState;
  readonly reason?: string;
}

/**
 * `targets` are `PORT` or `ADDRESS:PORT`. `listeners` is null if the ports belong to a simulated host. A database may listen only on the
 * host's outer address; 127.0.0.1 then refuses although the port is open.
 */
export async function tcpProbe(
  targets: readonly string[],
  address: string,
  withinMs: number,
  listeners: ((quick?: boolean) => Listeners) | null,
  signal: AbortSignal,
): Promise<ProbeAnswer> {
  const deadline = AbortSignal.any([signal, AbortSignal.timeout(withinMs)]);
  const listed = listeners?.(true);
  const answers = await Promise.all(
    targets.map(async (text) => {
      const target = parseTarget(text, address);
      const own = listeners !== null && target.address === address;
      // Servers log and count a connection that ends before the login.
      const isListed = own && listed?.kind === "known" && listed.ports.has(target.port);
      const answer: Answer = isListed ? { state: "open" } : await connect(target, deadline);
      return { port: target.port, answer, isDoubtful: answer.state === "closed" && own };
    }),
  );
  // Once for all ports: the kernel takes some milliseconds to list its sockets, however few there are.
  const all = answers.some(({ isDoubtful }) => isDoubtful) ? listeners?.() : undefined;
  const ports = answers.map(({ port, answer, isDoubtful }) => ({
    port,
    ...(isDoubtful && all ? doubleCheck(port, all) : answer),
  }));
  return { yields: seen({ ports } satisfies PortsValue) };
}

export function parseTarget(text: string, address: string): Target {
  const match = /^(?:\[?(?<host>[^\]]+?)\]?:)?(?<port>\d{1,5})$/.exec(text);
  return { address: match?.groups?.host ?? address, port: Number(match?.groups?.port ?? Number.NaN) };
}

function connect(target: Target, deadline: AbortSignal): Promise<Answer> {
  return new Promise((resolve) => {
    if (!Number.isInteger(target.port) || target.port < 1 || target.port > 65535)
      return resolve({ state: "unknown", reason: "no port number" });
    const socket = createConnection({ host: target.address, port: target.port });
    const late = () => settle({ state: "unknown", reason: "no answer in time" });
    const settle = (answer: Answer) => {
      deadline.removeEventListener("abort", late);
      socket.destroy();
      resolve(answer);
    };
    deadline.addEventListener("abort", late, { once: true });
    if (deadline.aborted) late();
    socket.once("connect", () => settle({ state: isOwnEcho(socket) ? "closed" : "open" }));
    // Stays registered: an error after the result would otherwise be uncaught.
    socket.on("error", (error: NodeJS.ErrnoException) =>
      settle(
        error.code === "ECONNREFUSED" ? { state: "closed" } : { state: "unknown", reason: error.code ?? error.message },
      ),
    );
  });
}

/** TCP can connect a socket to itself if its random local port is the probed port. Then nobody listens there. */
const isOwnEcho = (socket: Socket) =>
  socket.localPort === socket.remotePort && socket.localAddress === socket.remoteAddress;

function doubleCheck(port: number, listeners: Listeners): Answer {
  switch (listeners.kind) {
    case "unknown":
      return { state: "unknown", reason: listeners.reason };
    case "known":
      return listeners.ports.has(port) ? { state: "open" } : { state: "closed" };
  }
}
