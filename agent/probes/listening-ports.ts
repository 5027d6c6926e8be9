/**
 * The TCP ports with a listener on this host, on any address, from /proc/net/tcp and tcp6.
 */
import { closeSync, openSync, readFileSync, readSync } from "node:fs";
import { join } from "node:path";

export type Listeners =
  | { readonly kind: "known"; readonly ports: ReadonlySet<number> }
  | { readonly kind: "unknown"; readonly reason: string };

/** State column of a listening socket (include/net/tcp_states.h: TCP_LISTEN). */
const LISTEN = "0A";

/** One read of a table: a page of rows. Linux lists the listeners first, and a busy server has megabytes of connections after them. */
const PAGE_BYTES = 4096;
const QUICK_PAGES = 8;

/** `quick`: reads only the beginning of each table, so a port that is missing may still have a listener. */
export function readListeners(proc: string, quick = false): Listeners {
  const ports = new Set<number>();
  try {
    for (const file of ["tcp", "tcp6"])
      for (const port of listening(readTable(join(proc, "net", file), quick))) ports.add(port);
    return { kind: "known", ports };
  } catch (error) {
    return { kind: "unknown", reason: `${join(proc, "net")} cannot be read: ${(error as NodeJS.ErrnoException).code}` };
  }
}

/** A host without IPv6 has no tcp6. Without tcp, proc is missing. */
function readTable(file: string, quick: boolean): string {
  try {
    return quick ? readBeginning(file) : readFileSync(file, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT" && file.endsWith("6")) return "";
    throw error;
  }
}

function readBeginning(file: string): string {
  const handle = openSync(file, "r");
  try {
    const page = Buffer.alloc(PAGE_BYTES);
    let text = "";
    for (let pages = 0, size = 1; pages < QUICK_PAGES && size > 0; pages += 1) {
      size = readSync(handle, page);
      text += page.toString("latin1", 0, size);
    }
    return text;
  } finally {
    closeSync(handle);
  }
}

function listening(table: string): number[] {
  return table.split("\n").flatMap((line) => {
    const [, local, , state] = line.trim().split(/\s+/);
    if (state !== LISTEN || local === undefined) return [];
    return [Number.parseInt(local.slice(local.lastIndexOf(":") + 1), 16)];
  });
}
