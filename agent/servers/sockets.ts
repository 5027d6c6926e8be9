/** Where the processes of this host listen: TCP addresses and Unix sockets, from proc. */
import { readFileSync, readlinkSync } from "node:fs";
import { opendir } from "node:fs/promises";
import { SocketAddress } from "node:net";
import { tryOr } from "../../shared/errors.ts";
import type { Listener } from "../../shared/state/found-server.ts";
import { readRows } from "../probes/listening-ports.ts";

const TCP_ROW = /^ *\d+: (\w+):(\w{4}) \w+:\w{4} (\w\w) (?:\S+ +){3}(\d+) +\S+ +(\d+)/gm;
const LISTENING = "0A";

export interface OwnedListener extends Listener {
  readonly uid: number;
}

/** By inode. Linux lists the listeners first, so the connections are not read. */
export function readTcpListeners(proc: string): Map<string, OwnedListener> {
  const listeners = new Map<string, OwnedListener>();
  const readTable = (file: string): void => {
    for (const rows of readRows(`${proc}/net/${file}`))
      for (const [, address = "", port = "", state, uid, inode = ""] of rows.matchAll(TCP_ROW)) {
        if (state !== LISTENING) return;
        listeners.set(inode, { address: parseAddress(address), port: Number.parseInt(port, 16), uid: Number(uid) });
      }
  };
  for (const file of ["tcp", "tcp6"]) readTable(file);
  return listeners;
}

/** The tables have each group of four bytes in the order of the processors that Muster runs on. */
export function parseAddress(hex: string): string {
  const bytes = Buffer.from(hex, "hex").swap32();
  if (bytes.length === 4) return bytes.join(".");
  const address = bytes.toString("hex").replaceAll(/(.{4})(?=.)/g, "$1:");
  return new SocketAddress({ address, family: "ipv6" }).address.replace(/^::ffff:(?=\d+\.)/, "");
}

/** By inode: the sockets with a path that accept connections (__SO_ACCEPTCON). */
export function readUnixListeners(proc: string): Map<string, string> {
  const table = tryOr(() => readFileSync(`${proc}/net/unix`, "utf8"), "");
  const rows = table.matchAll(/^\w+: \w+ \w+ 00010000 \w+ \w+ +(\d+) (\/.*)$/gm);
  return new Map([...rows].map(([, inode = "", path = ""]) => [inode, path]));
}

/** A server may open its tables before it listens. */
const MAX_FILES = 100_000;

/** The inodes of a process's sockets. Empty if it is gone or hidden. */
export async function listSockets(proc: string, pid: number): Promise<string[]> {
  const inodes: string[] = [];
  let read = 0;
  try {
    for await (const { name } of await opendir(`${proc}/${pid}/fd`, { bufferSize: 256 })) {
      const inode = /^socket:\[(\d+)\]$/.exec(tryOr(() => readlinkSync(`${proc}/${pid}/fd/${name}`), ""))?.[1];
      if (inode) inodes.push(inode);
      read += 1;
      if (read >= MAX_FILES) break;
    }
  } catch {
    // What was read until it ended still holds.
  }
  return inodes;
}

/** Loopback, where the server listens there: certificates and logins of earlier installations name it. Null if it does not listen on the port. */
export function chooseAddress(listens: readonly Listener[], port: number): string | null {
  const addresses = listens.filter((one) => one.port === port).map(({ address }) => address);
  if (addresses.some((address) => address === "0.0.0.0" || address === "127.0.0.1")) return "127.0.0.1";
  // Unless a program asks otherwise, a socket on every IPv6 address also accepts IPv4.
  if (addresses.includes("::")) return "127.0.0.1";
  const usable = addresses.filter((address) => !address.startsWith("fe80:"));
  return usable.find((address) => !address.includes(":")) ?? usable[0] ?? null;
}
