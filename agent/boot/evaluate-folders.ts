/** Evaluates whether a path that a reboot erases is created again. It reads the host only through `BootHost`. */
import { dirname } from "node:path";
import type { BootFinding } from "../../shared/state/boot-needs.ts";
import type { UnitProperties } from "../systemd/read-units.ts";
import { type BootHost, listWords } from "./boot-host.ts";
import { findMount, isInMemory, isWithin } from "./tables.ts";

export interface NeededPlace {
  /** No folder above it is a link. */
  readonly path: string;
  /** False: a file or a link, which any program may write. */
  readonly isFolder: boolean;
}

export interface ServerFolders {
  /** What the server creates itself, with the folders above. */
  readonly creates: readonly string[];
  /** Where its user may write. */
  readonly writable: ReadonlySet<string>;
}

const CREATES = /\b(mkdir|install)\s/;
const report = (known: boolean, says: string): BootFinding[] => [{ check: "created-at-boot", known, says }];

export async function evaluateFolder(
  host: BootHost,
  { path, isFolder }: NeededPlace,
  server: ServerFolders,
): Promise<BootFinding[]> {
  const erased = await findErasedFolder(host, path);
  if (erased === null || (await isCreated(host, path, erased, server))) return [];
  const gone = `a reboot empties ${erased}`;
  const isCopied = (await host.readTmpfiles()).some((entry) => entry.type === "C" && isWithin(path, entry.path));
  if (!isFolder || isCopied || (await host.readServices()).length === 0)
    return report(false, `${gone}, and Muster cannot tell what creates ${path}`);
  const line = (await host.listScriptLines()).find(({ text, isOwn }) => {
    if (isOwn && !CREATES.test(text)) return false;
    const words = listWords(text).map((word) => (text.includes("RuntimeDirectory") ? `/run/${word}` : word));
    return (isOwn && /[${]/.test(text)) || words.some((word) => isWithin(word, path));
  });
  if (line) return report(false, `${gone}, and Muster cannot tell whether ${line.file} creates ${path}`);
  return report(true, `${gone}, and nothing creates ${path} again`);
}

/** Null if the path survives a reboot. Debian and Ubuntu also empty a /tmp that is on a disk. */
async function findErasedFolder(host: BootHost, path: string): Promise<string | null> {
  const mount = findMount(host.mounts, path);
  if (isInMemory(mount)) return mount.target;
  if (!isWithin(path, "/tmp") || !isWithin("/tmp", mount.target)) return null;
  return (await host.readTmpfiles()).some((entry) => entry.type === "D" && entry.path === "/tmp") ? "/tmp" : null;
}

async function isCreated(host: BootHost, path: string, erased: string, server: ServerFolders): Promise<boolean> {
  if (await isProvided(host, path, erased)) return true;
  if (!server.creates.some((folder) => isWithin(folder, path))) return false;
  let above = dirname(path);
  while (!(await isProvided(host, above, erased))) above = dirname(above);
  return server.writable.has(above);
}

/** Whether the path exists before the server runs. Whatever creates a path also creates the folders above it. */
async function isProvided(host: BootHost, path: string, erased: string): Promise<boolean> {
  if (path === erased || (await host.readTmpfiles()).some((entry) => isWithin(entry.path, path))) return true;
  return listUnitFolders(await host.readServices()).some((one) => isWithin(one, path));
}

/** The folders that these units create before they run their servers. */
export const listUnitFolders = (services: readonly UnitProperties[]): string[] =>
  services.flatMap(({ RuntimeDirectory, ExecStartPre }) => [
    ...RuntimeDirectory.map((name) => `/run/${name}`),
    ...ExecStartPre.map(([, argv]) => argv.join(" "))
      .filter((text) => CREATES.test(text))
      .flatMap(listWords)
      .filter((word) => word.startsWith("/")),
  ]);
