import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";

const GOLDEN = join(import.meta.dirname, "golden");
export const WIDTHS = [100, 80, 40];

/** Compares a screen with the reviewed one, which `UPDATE_GOLDEN=1` writes first. */
export function compare(name: string, screen: string): void {
  const file = join(GOLDEN, `${name}.txt`);
  if (process.env.UPDATE_GOLDEN === "1") {
    mkdirSync(GOLDEN, { recursive: true });
    writeFileSync(file, `${screen}\n`);
  }
  expect(existsSync(file), `${file} is missing: run with UPDATE_GOLDEN=1 and read it`).toBe(true);
  expect(`${screen}\n`).toBe(readFileSync(file, "utf8"));
}
