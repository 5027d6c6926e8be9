/** Whether an address that one server names is that of another. Pure. */
import { sameHost } from "../observations/match-member.ts";
import type { Sighting } from "./discovered-site.ts";

type Place = Pick<Sighting, "host" | "member" | "port" | "ports" | "addresses">;

const LOOPBACK = /^(localhost|127\.[\d.]+|::1)$/;

/** `entry`: a member name, HOST or HOST:PORT, as the node `from` has it. */
export function isAt(node: Place, entry: string, from: Pick<Place, "host">): boolean {
  if (node.member !== null && node.member.toLowerCase() === entry.toLowerCase()) return true;
  const [, bracketed, plain, port] = /^(?:\[(.*)\]|([^:]*))(?::(\d+))?$/.exec(entry.toLowerCase()) ?? [];
  const host = bracketed ?? plain ?? entry.toLowerCase();
  const ports = node.port === null ? node.ports : [node.port];
  if (port !== undefined && ports.length > 0 && !ports.includes(Number(port))) return false;
  if (LOOPBACK.test(host)) return node.host === from.host;
  if (node.member?.toLowerCase() === host) return true;
  const isAddress = (one: string): boolean => /^[\d.]+$|:/.test(one);
  return node.addresses.some((own) => (isAddress(own) || isAddress(host) ? own === host : sameHost(own, host)));
}
