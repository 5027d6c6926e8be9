/** The files from which PostgreSQL takes its settings. */
import { dirname, join } from "node:path";
import type { InspectedHost } from "../../inspection/inspection.ts";
import { LIMITS } from "../../limits.ts";

const INCLUDE = /^include(_if_exists|_dir)?[ \t=]*'([^'\\]+)'[ \t]*(#|$)/i;

/** These files, and the files and folders that they include, also missing ones. Null if an include is not written plainly. */
export async function listSettingsFiles(host: InspectedHost, first: readonly string[]): Promise<string[] | null> {
  const files = new Set(first);
  const folders: string[] = [];
  for (const file of files) {
    for (const line of (await host.readFile(file))?.match(/^[ \t]*include.*/gim) ?? []) {
      const [, kind, name] = INCLUDE.exec(line.trim()) ?? [];
      if (!name || name.includes("..") || files.size + folders.length > LIMITS.settingsFiles) return null;
      const path = name.startsWith("/") ? name : join(dirname(file), name);
      const isFolder = kind?.toLowerCase() === "_dir";
      if (isFolder) folders.push(path);
      for (const included of isFolder ? await listConfFiles(host, path) : [path]) files.add(included);
    }
  }
  return [...files, ...folders];
}

async function listConfFiles(host: InspectedHost, folder: string): Promise<string[]> {
  const entries = (await host.listFolder(folder)) ?? [];
  return entries.filter(({ name }) => name.endsWith(".conf")).map(({ name }) => join(folder, name));
}
