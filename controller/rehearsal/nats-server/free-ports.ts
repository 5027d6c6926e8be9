/**
 * Chooses ports for servers that must know them before they start.
 */
import { randomInt } from "node:crypto";
import { createServer } from "node:net";

/** Below Linux's ephemeral range, from which any connection could take the port before the server binds it. */
const FIRST_PORT = 20_000;
const PORTS = 12_000;

let next = randomInt(PORTS);

/** Ports of 127.0.0.1 that are free now. Successive calls return different ones. */
export async function freePorts(count: number): Promise<number[]> {
  const found: number[] = [];
  for (let tried = 0; found.length < count; tried += 1) {
    if (tried === PORTS) throw new Error(`no free port on 127.0.0.1 from ${FIRST_PORT} to ${FIRST_PORT + PORTS - 1}`);
    next = (next + 1) % PORTS;
    const port = FIRST_PORT + next;
    if (await isFree(port)) found.push(port);
  }
  return found;
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer().once("error", () => resolve(false));
    server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)));
  });
}
