/** A command that root starts acts as PgBouncer's user, and takes root's rights back only to replace a file. */
import { userInfo } from "node:os";

const isStartedByRoot = process.getuid?.() === 0;

export function actAs(user: string): void {
  if (!isStartedByRoot) return;
  process.seteuid?.(user);
  const { gid } = userInfo();
  runAsRoot(() => {
    // Node's types lack this function.
    (process as unknown as { initgroups(user: string, group: number): void }).initgroups(user, gid);
    process.setegid?.(gid);
  });
}

/** `work` must be synchronous: the rights are those of the whole process. Without root it runs with the user's. */
export function runAsRoot<Result>(work: () => Result): Result {
  if (!isStartedByRoot) return work();
  const uid = process.geteuid?.() ?? 0;
  process.seteuid?.(0);
  try {
    return work();
  } finally {
    process.seteuid?.(uid);
  }
}
