/**
 * Whether a program may run as root: only if root alone can decide what it is. Whoever may write the program, its interpreter, a folder above
 * them or a link on the way could put in another one and become root.
 */
import { closeSync, lstatSync, openSync, readlinkSync, readSync, type Stats } from "node:fs";
import { basename, dirname, join } from "node:path";
import { describeError } from "../../shared/text.ts";
import { inCommandPath } from "./may-execute.ts";

/** Whether this agent runs as root. */
export const isRoot = process.getuid?.() === 0;

/** Only the commands of a product can be pinned to a user. */
export const OR_PIN_USER = ", or pin that user in agent.yaml";

/** Null if it may; else the path that somebody else can change, and what to do. */
export function whyUnsafeForRoot(file: string): string | null {
  try {
    return whyUnsafe(file, INTERPRETERS);
  } catch (error) {
    const { code, path } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" || code === "ENOTDIR") return `${path} is not there`;
    return `whether root alone can write ${file} is unknown: ${describeError(error)}`;
  }
}

/** As many as the kernel follows from one script to the next (execve(2)). */
const INTERPRETERS = 5;

function whyUnsafe(name: string, interpreters: number): string | null {
  const program = follow(inCommandPath(name));
  if ("unsafe" in program) return program.unsafe;
  const next = interpreters > 0 ? interpretersOf(program.file) : [];
  for (const interpreter of next) {
    const reason = whyUnsafe(interpreter, interpreters - 1);
    if (reason !== null) return reason;
  }
  return null;
}

/** As many as the kernel follows (path_resolution(7)). */
const LINKS = 40;

/** Resolves a path step by step, as the kernel does: each folder, each link and the file itself must be safe. */
function follow(path: string): { readonly file: string } | { readonly unsafe: string } {
  const remaining = path.split("/");
  let at = "/";
  let links = 0;
  let unsafe = whyWritable(at, lstatSync(at));
  while (remaining.length > 0 && unsafe === null) {
    const step = remaining.shift() ?? "";
    if (step === "" || step === ".") continue;
    const next = step === ".." ? dirname(at) : join(at, step);
    const stat = lstatSync(next);
    unsafe = whyWritable(next, stat);
    if (!stat.isSymbolicLink()) {
      at = next;
      continue;
    }
    links += 1;
    if (links > LINKS) throw new Error("too many links");
    const target = readlinkSync(next);
    if (target.startsWith("/")) at = "/";
    remaining.unshift(...target.split("/"));
  }
  return unsafe === null ? { file: at } : { unsafe };
}

const OTHERS_WRITE = 0o022;
const STICKY = 0o1000;

/**
 * In a sticky folder such as /tmp nobody can replace what belongs to root, and the next step must belong to root. Write access for a group
 * counts even if the group is empty: with an access control list these bits say that somebody has it.
 */
function whyWritable(path: string, stat: Stats): string | null {
  if (stat.uid !== 0)
    return `it would run as root, and ${path} belongs to user ${stat.uid}: chown root ${path}${OR_PIN_USER}`;
  if (stat.isSymbolicLink() || (stat.mode & OTHERS_WRITE) === 0) return null;
  if (stat.isDirectory() && (stat.mode & STICKY) !== 0) return null;
  return `it would run as root, and others than root may write ${path}: chmod go-w ${path}`;
}

/** The kernel reads this much of a script's first line. */
const FIRST_LINE = 256;

/** The program in a script's first line, and the one that `env` looks up there. Empty for other files. */
function interpretersOf(file: string): string[] {
  const line = /^#![ \t]*([^\n]+)/.exec(beginning(file))?.[1] ?? "";
  const [interpreter = "", ...rest] = line.trim().split(/[ \t]+/);
  if (interpreter === "") return [];
  const looked = basename(interpreter) === "env" ? rest.find((word) => !/^-|=/.test(word)) : undefined;
  return looked === undefined ? [interpreter] : [interpreter, looked];
}

function beginning(file: string): string {
  if (lstatSync(file).isDirectory()) return "";
  const handle = openSync(file, "r");
  try {
    const buffer = Buffer.alloc(FIRST_LINE);
    return buffer.toString("latin1", 0, readSync(handle, buffer, 0, FIRST_LINE, 0));
  } finally {
    closeSync(handle);
  }
}
