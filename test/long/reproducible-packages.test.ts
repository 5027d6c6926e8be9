import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { quickPackages } from "../support/packages.ts";

test("packages are the same bytes when built again with another umask", { timeout: 600_000 }, async () => {
  const scratch = mkdtempSync(join(tmpdir(), "muster-packages-"));
  const umask = process.umask(0o022);
  onTestFinished(() => {
    process.umask(umask);
    rmSync(scratch, { recursive: true, force: true });
  });
  const build = async (name: string) => {
    mkdirSync(join(scratch, name));
    await quickPackages(join(scratch, name));
    return readFileSync(join(scratch, name, "SHA256SUMS"), "utf8");
  };
  const first = await build("first");
  process.umask(0o077);
  expect(await build("second")).toBe(first);
});
