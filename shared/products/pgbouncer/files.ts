/** Reads and replaces PgBouncer's files. Only a file that its user may write is changed, so a link or an include gains that user nothing. */
import fs, { constants, type Stats } from "node:fs";
import { userInfo } from "node:os";
import { basename, dirname, resolve } from "node:path";
import { tryOr } from "../../errors.ts";
import { LIMITS } from "../../limits.ts";
import { runAsRoot } from "./rights.ts";

/** Keeps every byte, whatever the encoding of comments and passwords. */
const BYTES = "latin1";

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
 * After a crash the file has its old text or the new. Its folder often belongs to root, so root writes the draft and renames it. All steps
 * go through one descriptor of the folder, and follow no link. `writer` tells apart the drafts of poolers that share the file.
 */
export function replaceSettingsFile(path: string, before: string, after: string, writer: string): void {
  const real = fs.realpathSync(path);
  withDescriptor(dirname(real), constants.O_RDONLY | constants.O_DIRECTORY, (folder) => {
    const file = `/proc/self/fd/${folder}/${basename(real)}`;
    const draft = `${dirname(file)}/.${basename(real)}.muster-${writer}`;
    checkOwnership(real, fs.lstatSync(file));
    const stat = withDescriptor(file, constants.O_RDWR | constants.O_NOFOLLOW | constants.O_NONBLOCK, (opened) => {
      const own = fs.fstatSync(opened);
      checkOwnership(real, own);
      if (own.size > LIMITS.outputBytes || ![before, after].includes(fs.readFileSync(opened, BYTES)))
        throw new Error(`${real} was changed by something else meanwhile`);
      return own;
    });
    runAsRoot(() => {
      const removeDraft = (): void => tryOr(() => fs.unlinkSync(draft), undefined);
      removeDraft();
      try {
        writeDraft(draft, after, stat);
        fs.renameSync(draft, file);
      } catch (cause) {
        removeDraft();
        throw new Error(`${real} could not be replaced: ${(cause as Error).message.split(",")[0]}`, { cause });
      }
      fs.fsyncSync(folder);
    });
  });
}

function writeDraft(path: string, text: string, { uid, gid, mode }: Stats): void {
  withDescriptor(path, constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL, (draft) => {
    fs.writeFileSync(draft, text, BYTES);
    fs.fchownSync(draft, uid, gid);
    fs.fchmodSync(draft, mode & 0o777);
    fs.fsyncSync(draft);
  });
}

function withDescriptor<Result>(path: string, flags: number, use: (descriptor: number) => Result): Result {
  const descriptor = fs.openSync(path, flags, 0o600);
  try {
    return use(descriptor);
  } finally {
    fs.closeSync(descriptor);
  }
}

/** An access control list does not count: the new file would not have it. */
function checkOwnership(path: string, stat: Stats): void {
  const { uid, username } = userInfo();
  const byGroup = process.getgroups?.().includes(stat.gid) ? constants.S_IWGRP : constants.S_IWOTH;
  if (!stat.isFile()) throw new Error(`${path} is not a regular file`);
  if ((stat.mode & (stat.uid === uid ? constants.S_IWUSR : byGroup)) === 0)
    throw new Error(`PgBouncer's user ${username} may not write ${path}`);
}

/** Throws if `replaceSettingsFile` would. It runs as PgBouncer's user in a probe, where the agent's unit makes /etc look read-only. */
export function checkReplaceable(path: string): void {
  const real = fs.realpathSync(path);
  const stat = fs.statSync(real);
  checkOwnership(real, stat);
  fs.accessSync(dirname(real), constants.R_OK);
  const hasRoot = tryOr(() => fs.statSync(`/proc/${process.ppid}`).uid === 0, true);
  checkWritable(real, ["EROFS"]);
  checkWritable(dirname(real), hasRoot ? ["EROFS", "EACCES"] : ["EROFS"]);
  const mount = findMount(real);
  if (mount?.point === real) throw new Error(`${real} is a mount point, so it cannot be replaced`);
  if (mount?.isReadOnly) throw new Error(`${real} is on a read-only file system`);
  const { bfree, bsize, blocks, files, ffree } = fs.statfsSync(real);
  if ((blocks > 0 && bfree * bsize <= stat.size) || (files > 0 && ffree === 0))
    throw new Error(`the file system of ${real} is full`);
}

function checkWritable(path: string, harmless: readonly string[]): void {
  try {
    fs.accessSync(path, constants.W_OK);
  } catch (cause) {
    const { code = "", message } = cause as NodeJS.ErrnoException;
    if (!harmless.includes(code)) throw new Error(`${path} cannot be changed: ${message.split(",")[0]}`, { cause });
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
