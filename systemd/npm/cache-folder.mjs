import { mkdirSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { join, resolve } from "node:path";

/** Programs are run from it, so it must be this user's alone: `sudo -E` keeps another user's HOME. */
export function makeCacheFolder() {
  const caches = resolve(process.env.XDG_CACHE_HOME || join(homedir(), ".cache"));
  const folder = join(caches, "muster");
  try {
    const owner = statSync(caches, { throwIfNoEntry: false })?.uid ?? statSync(join(caches, "..")).uid;
    if (owner !== 0 && owner !== process.getuid()) throw new Error("it belongs to another user");
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    const { uid, mode } = statSync(folder);
    if (uid !== process.getuid() || mode & 0o022) throw new Error("another user can write to it");
    return folder;
  } catch (error) {
    throw new Error(
      `cannot use ${folder} (${error.code ?? error.message}). Set XDG_CACHE_HOME to a folder of your own.`,
    );
  }
}
