/**
 * The tcp probe: whether each port is open. "Closed" needs a refused connection that no listener of this host contradicts; anything else is
 * unknown.
 */

import { createConnection, type Socket } from "node:net";
import type { portsResult } from "../../../shared/results/kind-results.ts";
import type { Result } from "../../../shared/results/result.ts";
import type { Listeners, ReadListeners } from "../listening-ports.ts";
import { type ProbeAnswer, seen } from "../probe-answer.ts";

type PortState = PortsValue["ports"][number]["state"];
type PortsValue = Result<typeof portsResult>;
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
  listeners: ReadListeners | null,
  signal: AbortSignal,
): Promise<ProbeAnswer> {
  const deadline = AbortSignal.any([signal, AbortSignal.timeout(withinMs)]);
  const parsed = targets.map((text) => parseTarget(text, address));
  const own = parsed.filter((target) => target.address === address);
  const table = listeners?.(own.map(({ port }) => port));
  const ports = await Promise.all(
    parsed.map(async (target) => ({
      port: target.port,
      ...(await checkPort(target, own.includes(target) ? table : undefined, deadline)),
    })),
  );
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
    const late = () => finish({ state: "unknown", reason: "no answer in time" });
    const finish = (answer: Answer) => {
      deadline.removeEventListener("abort", late);
      socket.destroy();
      resolve(answer);
    };
    deadline.addEventListener("abort", late, { once: true });
    if (deadline.aborted) late();
    socket.once("connect", () => finish({ state: isOwnEcho(socket) ? "closed" : "open" }));
    // Stays registered: an error after the result would otherwise be uncaught.
    socket.on("error", (error: NodeJS.ErrnoException) =>
      finish(
        error.code === "ECONNREFUSED" ? { state: "closed" } : { state: "unknown", reason: error.code ?? error.message },
      ),
    );
  });
}

/** TCP can connect a socket to itself if its random local port is the probed port. Then nobody listens there. */
const isOwnEcho = (socket: Socket) =>
  socket.localPort === socket.remotePort && socket.localAddress === socket.remoteAddress;

async function checkPort(target: Target, table: Listeners | undefined, deadline: AbortSignal): Promise<Answer> {
  // Servers log and count a connection that ends before the login.
  if (table?.kind === "known" && table.ports.has(target.port)) return { state: "open" };
  const answer = await connect(target, deadline);
  return answer.state === "closed" && table?.kind === "unknown" ? { state: "unknown", reason: table.reason } : answer;
}
