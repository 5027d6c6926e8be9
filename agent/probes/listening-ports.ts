/**
 * The TCP ports with a listener on this host, on any address, from /proc/net/tcp and tcp6.
 */
import { closeSync, existsSync, openSync, readFileSync, readSync } from "node:fs";
import { dirname, join } from "node:path";
import { tryOr } from "../../shared/errors.ts";

export type Listeners =
  | { readonly kind: "known"; readonly ports: ReadonlySet<number> }
  | { readonly kind: "unknown"; readonly reason: string };

/** Stops once it has found all of `wanted`: other ports may be missing from the result. */
export type ReadListeners = (wanted: readonly number[]) => Listeners;

/** The local port of a row in state 0A (include/net/tcp_states.h: TCP_LISTEN). */
const LISTENER = /:([0-9A-F]{4}) \w+:\w{4} 0A /g;
const CONNECTION = /:\w{4} \w+:\w{4} (?!0A)\w\w /;
/** The inode follows the queues, the timer, the retransmits, the uid and the timeout. */
const LISTENER_INODE = new RegExp(`${LISTENER.source}(?:\\S+ +){5}(\\d+)`, "g");

/**
 * Linux lists the listeners first. To fill a larger read, it goes on to search its whole hash table of connections, which takes
 * milliseconds even if that is empty. So the first reads ask for one row each.
 */
const ROW_BYTES = 150;
const SINGLE_ROWS = 64;
const PAGE_BYTES = 4096;

export function readListeners(proc: string, wanted?: readonly number[]): Listeners {
  const ports = new Set<number>();
  try {
    for (const file of ["tcp", "tcp6"])
      for (const rows of readRows(join(proc, "net", file))) {
        for (const [, port = ""] of rows.matchAll(LISTENER)) ports.add(Number.parseInt(port, 16));
        if (wanted?.every((port) => ports.has(port))) return { kind: "known", ports };
      }
    return { kind: "known", ports };
  } catch (error) {
    return { kind: "unknown", reason: `${join(proc, "net")} cannot be read: ${(error as NodeJS.ErrnoException).code}` };
  }
}

/** The inodes of the sockets that listen on these ports. Throws if the tables cannot be read. */
export function readListeningSockets(proc: string, ports: readonly number[]): string[] {
  const inodes: string[] = [];
  for (const file of ports.length === 0 ? [] : ["tcp", "tcp6"])
    for (const rows of readRows(join(proc, "net", file)))
      for (const [, port = "", inode = ""] of rows.matchAll(LISTENER_INODE))
        if (ports.includes(Number.parseInt(port, 16))) inodes.push(inode);
  return inodes;
}

const hasNoIpv6Socket = (net: string): boolean =>
  /^TCP6: inuse 0$/m.test(tryOr(() => readFileSync(join(net, "sockstat6"), "utf8"), ""));

/** Whole rows, some at a time, until the first connection. A host without IPv6 has no tcp6. Without tcp, proc is missing. */
export function* readRows(file: string): Generator<string> {
  if (file.endsWith("6") && (!existsSync(file) || hasNoIpv6Socket(dirname(file)))) return;
  const handle = openSync(file, "r");
  try {
    const page = Buffer.alloc(PAGE_BYTES);
    let text = "";
    for (let reads = 0, size = 1; size > 0; reads += 1) {
      size = readSync(handle, page, { length: reads < SINGLE_ROWS ? ROW_BYTES : PAGE_BYTES });
      text += page.toString("latin1", 0, size);
      const end = size === 0 ? text.length : text.lastIndexOf("\n") + 1;
      const rows = text.slice(0, end);
      yield rows;
      if (CONNECTION.test(rows)) return;
      text = text.slice(end);
    }
  } finally {
    closeSync(handle);
  }
}
