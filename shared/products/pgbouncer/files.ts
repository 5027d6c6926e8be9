/** Reads and replaces PgBouncer's files. Only a file that its user may write is changed, so a link or an include gains that user nothing. */
import fs, { constants, type Stats } from "node:fs";
import { userInfo } from "node:os";
import { basename, dirname, resolve } from "node:path";
import { execaSync } from "execa";
import { tryOr } from "../../errors.ts";
import { LIMITS } from "../../limits.ts";
import { runAsRoot } from "./rights.ts";

/** Keeps every byte, whatever the encoding of comments and passwords. */
const BYTES = "latin1";
/** Linux's flag for a descriptor that only names a file. */
const O_PATH = 0o10000000;
const COPY_WITHIN_MS = 5_000;
/** With these errors the file itself may still be written. */
const NOT_REPLACEABLE = ["EACCES", "EPERM", "EROFS", "EBUSY", "ENOSPC", "EDQUOT"];

/** `name`: as a file that was read here has it. */
export const locateFile = (folder: string, name: string): string =>
  resolve(folder, Buffer.from(name, BYTES).toString());

export function readSettingsFile(path: string): string {
  const stat = fs.statSync(path);
  if (!stat.isFile() || stat.size > LIMITS.outputBytes)
    throw new Error(`${path} is not a regular file of at most ${LIMITS.outputBytes / 1024 / 1024} MiB`);
  return fs.readFileSync(path, BYTES);
}

/**
 * Replaces the file, so that it has its old text or the new after a crash. Where that is impossible, it is written in place.
 * Its folder often belongs to root, so root writes the draft and renames it. All steps go through one descriptor of the folder, and follow
 * no link. `writer` tells apart the drafts of poolers that share the file.
 */
export function changeSettingsFile(path: string, before: string, after: string, writer: string): void {
  const real = fs.realpathSync(path);
  try {
    withDescriptor(dirname(real), O_PATH | constants.O_DIRECTORY, (folder) => {
      const file = `/proc/self/fd/${folder}/${basename(real)}`;
      withDescriptor(file, constants.O_RDWR | constants.O_NOFOLLOW | constants.O_NONBLOCK, (opened) => {
        const stat = fs.fstatSync(opened);
        const text = stat.isFile() && stat.size <= LIMITS.outputBytes ? fs.readFileSync(opened, BYTES) : null;
        if (text === after) return;
        if (text !== before) throw new Error("it was changed by something else meanwhile");
        const isReplaced = stat.nlink <= 1 && runAsRoot(() => tryReplacing(file, opened, after, writer));
        if (!isReplaced) writeInPlace(opened, before, after);
      });
    });
  } catch (cause) {
    throw new Error(`${real} could not be changed: ${(cause as Error).message.split(",")[0]}`, { cause });
  }
}

function tryReplacing(file: string, original: number, text: string, writer: string): boolean {
  const draft = `${dirname(file)}/.${basename(file)}.muster-${writer}`;
  const removeDraft = (): void => tryOr(() => fs.unlinkSync(draft), undefined);
  removeDraft();
  try {
    withDescriptor(dirname(file), constants.O_RDONLY, (folder) => {
      writeDraft(draft, text, original);
      fs.renameSync(draft, file);
      fs.fsyncSync(folder);
    });
    return true;
  } catch (error) {
    removeDraft();
    if (NOT_REPLACEABLE.includes((error as NodeJS.ErrnoException).code ?? "")) return false;
    throw error;
  }
}

function writeDraft(path: string, text: string, original: number): void {
  const { uid, gid, mode } = fs.fstatSync(original);
  withDescriptor(path, constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL, (draft) => {
    fs.fchownSync(draft, uid, gid);
    copyAttributes(original, draft);
    fs.fchmodSync(draft, mode & 0o777);
    fs.writeFileSync(draft, text, BYTES);
    fs.fsyncSync(draft);
  });
}

/** Node has no call for access control lists, SELinux labels or other extended attributes. */
function copyAttributes(from: number, to: number): void {
  const args = ["--attributes-only", "--preserve=all", "/proc/self/fd/3", "/proc/self/fd/4"];
  // The library's types know only small descriptors.
  const stdio = ["ignore", "ignore", "pipe", from as 3, to as 4] as const;
  const ended = execaSync("/bin/cp", args, { stdio, reject: false, timeout: COPY_WITHIN_MS });
  if (ended.failed) throw new Error(`its attributes were not copied: ${ended.stderr || ended.shortMessage}`);
}

/** In one write, with empty lines over the rest of a longer text: the file is valid whenever this process dies. */
function writeInPlace(file: number, before: string, after: string): void {
  const padded = after.padEnd(before.length, "\n");
  const isWhole = fs.writeSync(file, padded, 0, BYTES) === padded.length;
  if (!isWhole) fs.writeSync(file, before, 0, BYTES);
  fs.ftruncateSync(file, (isWhole ? after : before).length);
  fs.fsyncSync(file);
  if (!isWhole) throw new Error("only a part could be written; the old text was put back");
}

function withDescriptor<Result>(path: string, flags: number, use: (descriptor: number) => Result): Result {
  const descriptor = fs.openSync(path, flags, 0o600);
  try {
    return use(descriptor);
  } finally {
    fs.closeSync(descriptor);
  }
}

/**
 * Throws if `changeSettingsFile` would. Returns why it would write in place, or "".
 * It runs as PgBouncer's user in a probe, where the agent's unit makes /etc look read-only.
 */
export function checkChangeable(path: string, isAgentRoot: boolean): string {
  const real = fs.realpathSync(path);
  const stat = fs.statSync(real);
  if (!mayWrite(real)) throw new Error(`PgBouncer's user ${userInfo().username} may not write ${real}`);
  const mount = findMount(real);
  if (mount?.isReadOnly) throw new Error(`${real} is on a read-only file system`);
  const { bfree, bavail, bsize, blocks, files, ffree } = fs.statfsSync(real);
  if (blocks > 0 && (isAgentRoot ? bfree : bavail) * bsize <= stat.size)
    throw new Error(`the file system of ${real} is full`);
  if (files > 0 && ffree === 0) return "its file system has no free inode";
  if (mount?.point === real) return "it is a mount point";
  if (stat.nlink > 1) return "it has several hard links";
  return isAgentRoot ? "" : explainMissingRights(real, stat);
}

function explainMissingRights(path: string, { uid, gid }: Stats): string {
  if (!mayWrite(dirname(path))) return "the agent may not write its folder";
  const isOwn = uid === process.getuid?.() && process.getgroups?.().includes(gid);
  return isOwn ? "" : "the agent may not give a new file the same owner and group";
}

/** Linux checks the rights, with any access control list, before it checks whether the mount is read-only. */
function mayWrite(path: string): boolean {
  try {
    fs.accessSync(path, constants.R_OK | constants.W_OK);
    return true;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== "EROFS" && code !== "EACCES" && code !== "EPERM") throw error;
    return code === "EROFS";
  }
}

/** As systemd sees it, which starts the commands. */
function findMount(path: string): { readonly point: string; readonly isReadOnly: boolean } | undefined {
  const lines = tryOr(() => fs.readFileSync("/proc/1/mounts", "utf8"), "").split("\n");
  return lines
    .map((line) => line.split(" "))
    .map(([, point = "-", , options = ""]) => ({ point, isReadOnly: options.split(",").includes("ro") }))
    .filter(({ point }) => point === "/" || `${path}/`.startsWith(`${point}/`))
    .toSorted((a, b) => a.point.length - b.point.length)
    .at(-1);
}
