/**
 * PostgreSQL's socket, which lies in a folder that each installation chooses.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { SqlQuestion } from "../../../shared/definition/schema/probe-schema.ts";
import type { ReadListeners } from "../listening-ports.ts";

/**
 * Why a server that runs cannot be reached by a socket in `address`; null if it can, or if it does not run yet. It opens its port first, and
 * right after that its sockets: whoever has the port and no socket here has it elsewhere.
 */
export function whyNoSocket(
  { address, port }: Pick<SqlQuestion, "address" | "port">,
  listeners: ReadListeners,
): string | null {
  if (!address.startsWith("/")) return null;
  const open = listeners([Number(port)]);
  if (open.kind === "unknown" || !open.ports.has(Number(port))) return null;
  const socket = join(address, `.s.PGSQL.${port}`);
  return existsSync(socket)
    ? null
    : `a server has port ${port}, and ${socket} is not there: its socket is in another folder`;
}
