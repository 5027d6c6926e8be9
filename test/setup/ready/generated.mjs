import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { withLock } from "./lock.mjs";
import { NotReady } from "./not-ready.mjs";
import { runQuietly } from "./run.mjs";

const OUTPUTS = {
  types: ["shared/wire/generated"],
  schemas: ["docs/schema", "docs/monitoring/alerts.yaml", "docs/monitoring/dashboard.json"],
};
const VALUE_IMPORT = /^(?:import|export) (?!type )[^;"]*"(\.\.?\/[^"]+\.ts)";/gm;

/** Runs each generator whose inputs or outputs have changed since it last ran. */
export async function ensureGenerated(root) {
  for (const [name, outputs] of Object.entries(OUTPUTS)) {
    const generator = `test/setup/generate-${name}.ts`;
    const stamp = join(root, `.tools/generated-${name}`);
    const inputs = hashPaths(root, [generator, "proto", "package-lock.json"]);
    const describeState = () => `${inputs} ${hashPaths(root, outputs)}`;
    const isCurrent = () => existsSync(stamp) && readFileSync(stamp, "utf8") === describeState();
    if (isCurrent()) continue;
    await withLock(join(root, `.tools/lock-${name}`), async () => {
      if (isCurrent()) return;
      const env = { NODE_COMPILE_CACHE: join(root, ".tools/compile-cache") };
      if ((await runQuietly(join(root, "node_modules/.bin/node"), [generator], { cwd: root, env })) !== 0)
        throw new NotReady(`${generator} failed. See the message above.`);
      writeFileSync(stamp, describeState());
    });
  }
}

/** Covers the contents of folders, and every module that a file imports. */
function hashPaths(root, paths) {
  const hash = createHash("sha256");
  const found = new Set(paths);
  for (const path of found) {
    const stat = statSync(join(root, path), { throwIfNoEntry: false });
    if (stat?.isDirectory()) for (const name of readdirSync(join(root, path))) found.add(join(path, name));
    if (!stat?.isFile()) continue;
    const text = readFileSync(join(root, path), "utf8");
    hash.update(`${path}\0${text}\0`);
    for (const [, imported] of text.matchAll(VALUE_IMPORT)) found.add(join(dirname(path), imported));
  }
  return hash.digest("hex");
}
