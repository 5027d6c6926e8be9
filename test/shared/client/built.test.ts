/** The client in git is the one that today's API gives. `UPDATE_GOLDEN=1` rebuilds it. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { expect, onTestFinished, test } from "vitest";
import { ROOT } from "../../architecture/source-files.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";

const BUILT = join(ROOT, "shared/client/generated");
const readAll = (folder: string) =>
  Object.fromEntries(readdirSync(folder).map((name) => [name, readFileSync(join(folder, name), "utf8")]));

test("the built client is up to date", { timeout: 180_000 }, async () => {
  const fresh = process.env.UPDATE_GOLDEN ? BUILT : join(createTemporaryFolder(onTestFinished), "built");
  await execa(process.execPath, [join(ROOT, "systemd/build/generate-client.ts"), fresh]);
  expect(Object.keys(readAll(fresh))).toContain("client.js");
  expect(readAll(BUILT)).toEqual(readAll(fresh));
});
