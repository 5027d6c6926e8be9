/**
 * Builds the client for programs from the description of the HTTP API. The result is in git, because an installation from a git URL builds
 * nothing, and Node runs no TypeScript below node_modules.
 *
 *     node systemd/build/generate-client.ts shared/client/generated
 */
import { cpSync, mkdtempDisposableSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { generateApi } from "swagger-typescript-api";
import { openApi } from "./open-api.ts";

const ROOT = join(import.meta.dirname, "../..");
const [target = join(ROOT, "shared/client/generated")] = process.argv.slice(2);

using draft = mkdtempDisposableSync(join(tmpdir(), "muster-client-"));
const inDraft = (path: string): string => join(draft.path, path);
// Without a version, a release changes nothing here.
const spec = openApi("") as never;
await generateApi({
  spec,
  output: inDraft("generated"),
  fileName: "api.ts",
  enumStyle: "union",
  unwrapResponseData: true,
  silent: true,
});
cpSync(join(ROOT, "shared/client/source"), inDraft("source"), { recursive: true });
symlinkSync(join(ROOT, "node_modules"), inDraft("node_modules"));
writeFileSync(inDraft("package.json"), '{ "type": "module" }');
const flags =
  "--ignoreConfig --strict --skipLibCheck --declaration --rewriteRelativeImportExtensions --target es2022 --module nodenext --types node --outDir out";
await execa(join(ROOT, "node_modules/.bin/tsc"), [...flags.split(" "), "source/client.ts"], { cwd: draft.path });
rmSync(target, { recursive: true, force: true });
for (const folder of readdirSync(inDraft("out"))) cpSync(inDraft(`out/${folder}`), target, { recursive: true });
