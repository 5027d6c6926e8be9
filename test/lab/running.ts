/**
 * Records which cluster `npm run lab -- up` left running, next to its image, so that later commands find it.
 */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Place } from "./hosts.ts";
import { REPOSITORY } from "./hosts.ts";
import { DEFAULT_VARIANT, type Variant } from "./variant.ts";

const FILE = join(REPOSITORY, ".tools/lab/running.json");

interface Running {
  readonly cluster: string;
  readonly variant: Variant;
  readonly place: Place;
}

export function remember(running: Running): void {
  mkdirSync(dirname(FILE), { recursive: true });
  writeFileSync(FILE, JSON.stringify(running));
}

/** Null if nothing is up, also after this machine was restarted. */
export function recall(): Running | null {
  if (!existsSync(FILE)) return null;
  const running: Running = { variant: DEFAULT_VARIANT, ...JSON.parse(readFileSync(FILE, "utf8")) };
  return existsSync(running.place.directory) ? running : null;
}

export function forget(): void {
  rmSync(FILE, { force: true });
}
