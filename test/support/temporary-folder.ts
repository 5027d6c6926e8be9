import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";

/** An empty folder that is removed after the current test. Pass `afterAll` for one that a file's tests share. */
export function createTemporaryFolder(after: (remove: () => void) => void = onTestFinished): string {
  const folder = mkdtempSync(join(tmpdir(), "muster-"));
  after(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}
