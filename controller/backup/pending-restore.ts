/** The note that `muster-controller restore` leaves for the next start, which finishes the restore once it leads. */
import { randomInt } from "node:crypto";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { MusterError } from "../../shared/errors.ts";
import type { Restore } from "../store/fleet-events.ts";

/** In the state folder. */
export const RESTORE_NOTE = "journal/restore.json";
/** Exists while a restore moves its folders into place. */
export const INSTALLING = "restoring";

const noteSchema = z.object({ id: z.string(), who: z.string(), takenMs: z.number(), epoch: z.int() });

/** Null if there is none. Throws if a restore was interrupted: half a state must not become a new fleet. */
export function readPendingRestore(state: string): Restore | null {
  const file = join(state, RESTORE_NOTE);
  const unfinished = new MusterError("restore-unfinished", `a restore into ${state} did not finish`);
  if (existsSync(join(state, INSTALLING))) throw unfinished;
  try {
    return existsSync(file) ? noteSchema.parse(JSON.parse(readFileSync(file, "utf8"))) : null;
  } catch {
    throw unfinished;
  }
}

export const clearPendingRestore = (state: string): void => rmSync(join(state, RESTORE_NOTE), { force: true });

/**
 * How many epochs a restored controller skips, for agents that it has not heard. Random, so that two restores of one backup do not take the
 * same epoch: an agent notices a lower one, but not the same.
 */
export const chooseEpochSkip = (): number => randomInt(100, 200);
