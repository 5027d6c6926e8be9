/** Parses the kernel's mount table, fstab, mount units and tmpfiles.d. Pure. */
import { resolve } from "node:path";

export interface MountEntry {
  readonly source: string;
  readonly target: string;
  readonly type: string;
  readonly options: readonly string[];
}

export interface Mount extends MountEntry {
  /** MAJOR:MINOR of the file system. */
  readonly device: string;
  /** The folder of the file system that is mounted: not `/` for most bind mounts and subvolumes. */
  readonly root: string;
}

export interface TmpfilesEntry {
  /** The letter, without modifiers. */
  readonly type: string;
  readonly path: string;
}

export const isWithin = (path: string, folder: string): boolean =>
  folder === "/" || path === folder || path.startsWith(`${folder}/`);

export const isInMemory = ({ type }: MountEntry): boolean => type === "tmpfs" || type === "ramfs";

/** Of several mounts at one place, the last one is visible. */
export function findMount(mounts: readonly Mount[], path: string): Mount {
  const found = mounts.filter(({ target }) => isWithin(path, target)).sort((a, b) => a.target.length - b.target.length);
  const mount = found.at(-1);
  if (!mount) throw new Error(`the mount table has no entry for ${path}`);
  return mount;
}

export const parseMountInfo = (text: string): Mount[] =>
  text.split("\n").flatMap((line) => {
    const [, , device = "", root = "", target = "", ...rest] = line.split(" ").map(decodeOctal);
    const [type = "", source = "", options = ""] = rest.slice(rest.indexOf("-") + 1);
    return rest.includes("-") ? { device, root, target, type, source, options: options.split(",") } : [];
  });

export const parseFstab = (text: string): MountEntry[] =>
  listLines(text).flatMap((line) => {
    const [source = "", target = "", type = "auto", options = ""] = line.split(/[ \t]+/).map(decodeOctal);
    if (!target.startsWith("/") || type === "swap") return [];
    return {
      source: source.replace(/^(\w+=)["'](.*)["']$/, "$1$2"),
      target: resolve(target),
      type,
      options: options.split(","),
    };
  });

/** For a unit that is mounted, systemd reports the kernel's values, so only its files tell what the next boot mounts. */
export function parseMountUnit(text: string): MountEntry {
  const lines = listLines(text);
  const read = (key: string): string =>
    lines.findLast((line) => line.split("=", 1)[0]?.trim() === key)?.replace(/^[^=]*=\s*/, "") ?? "";
  return { source: read("What"), target: read("Where"), type: read("Type"), options: read("Options").split(",") };
}

/** Only the lines that create something. */
export const parseTmpfiles = (text: string): TmpfilesEntry[] =>
  listLines(text).flatMap((line) => {
    const [, type, written = ""] = /^([dDvqQfFLCp])[!+=~^?$-]*[ \t]+("[^"]*"|'[^']*'|\S+)/.exec(line) ?? [];
    const path = written
      .replace(/^["'](.*)["']$/, "$1")
      .replaceAll("\\x20", " ")
      .replace(/^(%t|\/var\/run)(?=\/)/, "/run")
      .replace(/^%T(?=\/)/, "/tmp")
      .replace(/^\/var\/lock(?=\/)/, "/run/lock");
    return type && path.startsWith("/") ? { type, path: resolve(path) } : [];
  });

const listLines = (text: string): string[] =>
  text
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => line !== "" && !line.startsWith("#"));

const decodeOctal = (word: string): string =>
  word.replaceAll(/\\([01][0-7]{2})/g, (_, code) => String.fromCharCode(Number.parseInt(code, 8)));

/** The name of a mount unit, without its suffix. */
export const escapePath = (path: string): string =>
  Buffer.from(path.slice(1))
    .toString("latin1")
    .replaceAll(/^\.|[^\w:./]/g, (char) => `\\x${char.charCodeAt(0).toString(16).padStart(2, "0")}`)
    .replaceAll("/", "-");
