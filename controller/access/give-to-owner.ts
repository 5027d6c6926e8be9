/** What root writes into the controller's folder must belong to the controller's own user, which has to read it and to use it up. */
import { existsSync, lchownSync, readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join } from "node:path";

/** For a folder in the state folder, everything below it, and the `others` that exist. */
export function giveToOwner(folder: string, others: readonly string[] = []): void {
  const owner = findOwner(dirname(folder));
  if (!owner) return;
  const below = readdirSync(folder, { recursive: true, encoding: "utf8" }).map((name) => join(folder, name));
  for (const path of [...below, folder, ...others.filter(existsSync)]) lchownSync(path, owner.uid, owner.gid);
}

/** The user that the controller runs as. Null if files need no other owner. */
export function findOwner(state: string): { readonly uid: number; readonly gid: number } | null {
  if (process.getuid?.() !== 0) return null;
  const owned = ["definitions", "journal", "identity", "."]
    .map((name) => statSync(join(state, name), { throwIfNoEntry: false }))
    .find((stat) => stat && stat.uid !== 0);
  const [, uid, gid] = /^muster:[^:]*:(\d+):(\d+):/m.exec(readFileSync("/etc/passwd", "utf8")) ?? [];
  return owned ?? (uid ? { uid: Number(uid), gid: Number(gid) } : null);
}
