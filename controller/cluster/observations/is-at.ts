/** Decides whether an address that one server reports refers to another server. Pure. */
import { sameHost } from "./match-member.ts";

export interface Place {
  readonly host: string;
  readonly member: string | null;
  readonly port: number | null;
  readonly ports: readonly number[];
  /** Its host's names and addresses, in lower case. */
  readonly addresses: readonly string[];
}

export const isAddress = (host: string): boolean => /^[\d.]+$|:/.test(host);

/** Splits HOST or HOST:PORT. The returned host is in lower case, and without brackets. */
export function splitEntry(entry: string): { readonly host: string; readonly port: string | undefined } {
  const [, bracketed, plain, port] = /^(?:\[(.*)\]|([^:]*))(?::(\d+))?$/.exec(entry.toLowerCase()) ?? [];
  return { host: bracketed ?? plain ?? entry.toLowerCase(), port };
}

const LOOPBACK = /^(localhost|127\.[\d.]+|::1)$/;

/** Whether `entry` refers to `node`. `entry` is a member name, HOST or HOST:PORT, as the node `from` reports it. */
export function isAt(node: Place, entry: string, from: Pick<Place, "host">): boolean {
  if (node.member !== null && node.member.toLowerCase() === entry.toLowerCase()) return true;
  const { host, port } = splitEntry(entry);
  const ports = node.port === null ? node.ports : [node.port];
  if (port !== undefined && ports.length > 0 && !ports.includes(Number(port))) return false;
  // In a rehearsal, each host has a loopback address of its own, outside 127.0.
  const isRehearsed = (address: string): boolean => /^127\.[1-9]/.test(address);
  if (LOOPBACK.test(host) && !(isRehearsed(host) && node.addresses.some(isRehearsed))) return node.host === from.host;
  if (node.member?.toLowerCase() === host) return true;
  return node.addresses.some((own) => (isAddress(own) || isAddress(host) ? own === host : sameHost(own, host)));
}
