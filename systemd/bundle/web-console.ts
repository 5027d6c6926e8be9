/** Builds the web console beside the controller that serves it. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "vite";
import { licensesOf } from "./licenses.ts";
import { ROOT } from "./placed.ts";

export async function buildWebConsole(folder: string): Promise<void> {
  const into = join(folder, "controller/console");
  const built = await build({
    root: join(ROOT, "controller/console"),
    // The other loaders write beside the packages, and a clone may be read-only where Muster is installed from it.
    configLoader: "native",
    logLevel: "warn",
    build: { outDir: join(into, "built"), emptyOutDir: true },
  });
  const chunks = [built].flat().flatMap((one) => ("output" in one ? one.output : []));
  const modules = chunks.flatMap((chunk) => (chunk.type === "chunk" ? chunk.moduleIds : []));
  writeFileSync(join(into, "LICENSES"), licensesOf(modules));
}
