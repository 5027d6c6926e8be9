/**
 * Writes down all that a storm shows: its trace with every screen, and each controller's journal with the plan ids.
 * A change that should not alter behaviour must leave these files as they are.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type PlayedStorm, playStorm } from "./play-storm.ts";
import type { Script } from "./script.ts";

/** The id of a controller's process is random, and so is each hash that covers it. */
const RANDOM = /(?<="(?:instance|after)":")[0-9a-f-]{36,64}/g;

/** Plays the storm, and writes FOLDER/SEED.trace and FOLDER/SEED.journal. */
export async function recordStorm(script: Script, folder: string): Promise<PlayedStorm> {
  const trace: string[] = [];
  const played = await playStorm(script, { tell: (line) => trace.push(line) });
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, `${script.seed}.trace`), `${trace.join("\n")}\n`);
  writeFileSync(join(folder, `${script.seed}.journal`), played.readJournals().replaceAll(RANDOM, "…"));
  return played;
}
