/**
 * Whether a user may execute a file, without running it: checks the permission bits of the file and of every folder above it.
 */
import { accessSync, constants, realpathSync, type Stats, statSync } from "node:fs";
import { delimiter, dirname, isAbsolute, join } from "node:path";

/** Where commands without a path are searched. */
export const COMMAND_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

export interface ExecutingUser {
  readonly name: string;
  readonly uid: number;
  readonly groups: readonly number[];
}

/** Null if allowed; else the reason, for people. `user` null is the agent's own user. Ignores access control lists. */
export function whyNotExecutable(file: string, user: ExecutingUser | null): string | null {
  if (isAbsolute(file)) return check(file, user);
  return candidates(file).some((candidate) => check(candidate, user) === null)
    ? null
    : `${file} is in none of ${COMMAND_PATH}`;
}

/** The file that runs by this name; the name itself if it is a path, or no folder has it. */
export function inCommandPath(name: string): string {
  if (name.includes("/")) return name;
  return candidates(name).find((file) => check(file, null) === null) ?? name;
}

const candidates = (name: string) => COMMAND_PATH.split(delimiter).map((folder) => join(folder, name));

function check(file: string, user: ExecutingUser | null): string | null {
  try {
    const stat = statSync(file, { throwIfNoEntry: false });
    if (!stat) return `${file} is not there`;
    if (!stat.isFile()) return `${file} is not a file`;
    const denied = user && withheld(realpathSync(file), stat, user);
    if (denied) return denied;
    // Only the kernel knows of a noexec mount.
    accessSync(file, constants.X_OK);
    return null;
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code ?? String(error);
    if (code === "ENOENT" || code === "ENOTDIR") return `${file} is not there`;
    if (code === "EACCES" && user)
      return `${file} may not be executed although its mode allows it: check its mount for noexec`;
    return code === "EACCES" ? `${file} may not be executed by the agent's user` : `${file}: ${code}`;
  }
}

function withheld(file: string, stat: Stats, user: ExecutingUser): string | null {
  for (let folder = dirname(file); ; folder = dirname(folder)) {
    if (!permits(statSync(folder), user)) return `${user.name} may not enter ${folder}`;
    if (folder === dirname(folder)) break;
  }
  return permits(stat, user) ? null : `${file} may not be executed by ${user.name}`;
}

/** The execute (or search) bit that applies: owner, else group, else others. Root needs any of them. */
function permits({ mode, uid, gid }: Stats, user: ExecutingUser): boolean {
  if (user.uid === 0) return (mode & 0o111) !== 0;
  if (uid === user.uid) return (mode & 0o100) !== 0;
  if (user.groups.includes(gid)) return (mode & 0o010) !== 0;
  return (mode & 0o001) !== 0;
}
