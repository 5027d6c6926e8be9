/**
 * Decides whether a process in a container uses a node's data or ports. Paths mean nothing across mount namespaces, so folders are compared
 * by device and inode, and listeners by their sockets' inodes.
 */
import { opendirSync, readlinkSync } from "node:fs";
import { readdir, stat } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { readListeningSockets } from "./listening-ports.ts";

export interface NodeResources {
  /** Folders of this host. */
  readonly data: readonly string[];
  readonly ports: readonly number[];
}

/** Descriptors that are read of each process. A server opens its files and listeners before its clients' connections. */
const DESCRIPTORS = 1024;
/** Of each data folder. */
const SUBFOLDERS = 256;

/** Rejects if a process or a folder may not be read. */
export async function selectUsers(proc: string, pids: readonly number[], node: NodeResources): Promise<Set<number>> {
  const users = new Set<number>();
  if (pids.length === 0) return users;
  const folders = await identifyFolders(node.data);
  const sockets = new Set(readListeningSockets(proc, node.ports).map((inode) => `socket:[${inode}]`));
  for (const pid of pids) {
    const links = readLinks(`${proc}/${pid}`);
    if (links.some((link) => sockets.has(link)) || (await isInside(`${proc}/${pid}`, links, folders))) users.add(pid);
  }
  return users;
}

/** With the folders directly in them: a container may mount only one of those. */
async function identifyFolders(data: readonly string[]): Promise<Set<string>> {
  const identities = new Set<string>();
  for (const folder of data.map((path) => resolve(path))) {
    const entries = (await readdir(folder, { withFileTypes: true }).catch(ignoreMissing)) ?? [];
    const inner = entries.filter((entry) => entry.isDirectory()).slice(0, SUBFOLDERS);
    for (const path of [folder, ...inner.map(({ name }) => join(folder, name))]) {
      const identity = await identify(path);
      if (identity !== null) identities.add(identity);
    }
  }
  return identities;
}

/** Its program, working directory and open files; fewer if it ends meanwhile. */
function readLinks(process: string): string[] {
  const names = ["exe", "cwd"];
  try {
    const descriptors = opendirSync(`${process}/fd`);
    try {
      for (let entry = descriptors.readSync(); entry && names.length < DESCRIPTORS; entry = descriptors.readSync())
        names.push(`fd/${entry.name}`);
    } finally {
      descriptors.closeSync();
    }
  } catch (error) {
    ignoreMissing(error);
  }
  return names.flatMap((name) => readLink(`${process}/${name}`) ?? []);
}

/** Whether one of the paths lies in one of the folders, as the process sees them. */
async function isInside(process: string, links: readonly string[], folders: ReadonlySet<string>): Promise<boolean> {
  if (folders.size === 0) return false;
  // After a chroot the links begin with the path of its root.
  const root = readLink(`${process}/root`) ?? "/";
  const paths = links.filter((link) => link.startsWith("/"));
  const own = paths.map((path) => (path.startsWith(`${root}/`) ? path.slice(root.length) : path));
  const candidates = new Set<string>();
  for (let path of own) for (; !candidates.has(path); path = dirname(path)) candidates.add(path);
  for (const path of candidates) if (folders.has((await identify(`${process}/root${path}`)) ?? "")) return true;
  return false;
}

async function identify(path: string): Promise<string | null> {
  const found = await stat(path, { bigint: true }).catch(ignoreMissing);
  return found === null ? null : `${found.dev}:${found.ino}`;
}

function readLink(path: string): string | null {
  try {
    return readlinkSync(path);
  } catch (error) {
    return ignoreMissing(error);
  }
}

function ignoreMissing(error: unknown): null {
  if (["ENOENT", "ESRCH", "ENOTDIR"].includes((error as NodeJS.ErrnoException).code ?? "")) return null;
  throw error;
}
