/** Whether a server could listen on its configured addresses, and whether the other members would reach it there. */
import { createSocket } from "node:dgram";
import { isIP, SocketAddress } from "node:net";
import type { InspectedHost } from "./inspection.ts";

export interface Listener {
  readonly address: string;
  readonly port: number;
}

const GETENT_NOT_FOUND = 2;

/** Empty if the name does not resolve. An address is returned in its shortest form. */
export async function resolveName(host: InspectedHost, name: string): Promise<string[]> {
  const address = name.replace(/^\[(.*)\]$/, "$1");
  if (isIP(address) === 4 || address.includes("%")) return [address];
  if (isIP(address) === 6) return [new SocketAddress({ address, family: "ipv6" }).address];
  const { exit, stdout, stderr } = await host.run(["/usr/bin/getent", "ahosts", "--", name]);
  if (exit !== 0 && exit !== GETENT_NOT_FOUND) throw new Error(`${name} was not looked up: ${stderr.trim()}`);
  return [...new Set(stdout.match(/^\S+/gm))];
}

/** The kernel decides, since `ip_nonlocal_bind` allows addresses that no interface has. Nothing is sent. */
export function canBind(address: string): Promise<boolean> {
  if (address === "0.0.0.0" || address === "::") return Promise.resolve(true);
  const socket = createSocket(address.includes(":") ? "udp6" : "udp4");
  return new Promise<boolean>((resolve, reject) => {
    socket.on("error", (error: NodeJS.ErrnoException) =>
      error.code === "EADDRNOTAVAIL" ? resolve(false) : reject(error),
    );
    socket.bind(0, address, () => resolve(true));
  }).finally(() => socket.close());
}

/** Whether one of the listeners takes connections to one of the addresses. Rejects if they belong to another host, as behind NAT. */
export async function isReachedAt(
  listeners: readonly Listener[],
  addresses: readonly string[],
  port: number,
): Promise<boolean> {
  const own: string[] = [];
  for (const address of addresses) if (await canBind(address)) own.push(address);
  if (own.length === 0) throw new Error(`the other members know it at ${addresses[0]}, which this host does not have`);
  const accepted = own.flatMap((address) => [address, address.includes(":") ? "::" : "0.0.0.0"]);
  return listeners.some((one) => one.port === port && accepted.includes(one.address));
}
