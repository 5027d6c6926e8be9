/**
 * Writes what hosts run: each program as a few files of JavaScript that hold its packages, beside the data that it reads. The same clone
 * always gives the same bytes.
 *
 *     node systemd/bundle.ts FOLDER agent|controller...
 */
import { cpSync, existsSync, globSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { execa } from "execa";
import { rolldown } from "rolldown";
import { build } from "vite";
import { checkedFile, formatChecked, parseChecked } from "../shared/definition/checked-definition.ts";
import { readDefinition } from "../shared/definition/load-definition.ts";
import { parseProto } from "../shared/wire/load-proto.ts";
import { licensesOf } from "./bundle/licenses.ts";
import { moveTables, nodeModules, placed, ROOT } from "./bundle/plugins.ts";

/** File in the installation, without ".js" -> source. */
type Programs = Readonly<Record<string, string>>;

/** File -> the modules that it holds, with all that they import. */
type Together = readonly (readonly [name: string, ...modules: string[]])[];

/** What programs read at run time, at the same place as in a clone. */
const DATA = ["proto", "shared/products/*/*.{yaml,json.gz,sh,sql,erl,awk,py}"];
/** The agent, and the programs that it starts to read facts about its host and the inventory. */
const AGENT: Programs = {
  "agent/main": "agent/main.ts",
  "agent/report/host-facts": "agent/report/host-facts.ts",
  "agent/packages/inventory-program": "agent/packages/inventory-program.ts",
};
const CONTROLLER_DATA = ["controller/cli/offline/*.sh", "docs", "node_modules/@grpc/reflection/build/proto/grpc"];

/**
 * What `muster` loads for its help, for every call, and for the status: a file each, because Node takes longer to find a small file than to
 * read it.
 */
const TOGETHER: Together = [
  ["command", "controller/cli/command-line.ts", "controller/cli/context/terminal.ts"],
  ["call", "controller/cli/client/session.ts"],
  ["status", "controller/cli/commands/show-status.ts"],
];

async function main(folder: string, names: readonly string[]): Promise<void> {
  copy(DATA, folder);
  await writeManifest(folder);
  writeCheckedDefinitions(folder);
  for (const path of globSync("**/*.proto", { cwd: join(ROOT, "proto") }))
    writeFileSync(join(folder, "proto", `${path}.json`), JSON.stringify(parseProto(path)));
  // Apart from each other, so that neither loads what only the other needs.
  if (names.includes("agent")) await bundle("agent", AGENT, folder);
  if (names.includes("controller")) {
    copy(CONTROLLER_DATA, folder);
    await execa(process.execPath, [join(ROOT, "systemd/build/generate-schemas.ts"), folder]);
    await buildWebConsole(folder);
    await bundle("controller", controllerPrograms(), folder);
    await bundle("controller/cli", { "controller/cli/main": "controller/cli/main.ts" }, folder, TOGETHER);
  }
}

function copy(paths: readonly string[], folder: string): void {
  for (const path of globSync(paths, { cwd: ROOT })) cpSync(join(ROOT, path), join(folder, path), { recursive: true });
}

/** `gitHead` tells builds apart. An npm installation has no commit, and has set a digest of its sources there. */
async function writeManifest(folder: string): Promise<void> {
  const manifest = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
  const head = await execa("git", ["--git-dir", join(ROOT, ".git"), "rev-parse", "HEAD"], { reject: false });
  if (!head.failed) manifest.gitHead = head.stdout;
  writeFileSync(join(folder, "package.json"), `${JSON.stringify(manifest, null, 2)}\n`);
}

function writeCheckedDefinitions(folder: string): void {
  for (const path of globSync("shared/products/*/product.yaml", { cwd: folder })) {
    const { file, ...definition } = readDefinition(join(folder, path), readFileSync(join(folder, path), "utf8"));
    const text = formatChecked(definition);
    if (!isDeepStrictEqual(parseChecked(text, file), { ...definition, file }))
      throw new Error(`JSON loses a part of ${path}`);
    writeFileSync(join(folder, checkedFile(path)), text);
  }
}

/** With all that a rehearsal starts or loads: see controller/rehearsal/programs.ts. */
function controllerPrograms(): Programs {
  const products = globSync("shared/products/*/", { cwd: ROOT }).map((folder) => basename(folder));
  const simulated = [...products.map((name) => `products/${name}`), "any-product"]
    .map((folder) => join("controller/rehearsal/simulator", folder))
    .flatMap((folder) => ["main", "world/faults"].map((file) => join(folder, file)))
    .filter((file) => existsSync(join(ROOT, `${file}.ts`)));
  return {
    "controller/main": "controller/main.ts",
    "controller/runtime/thread/main": "controller/runtime/thread/main.ts",
    "controller/rehearsal/agent/main": "agent/main.ts",
    ...Object.fromEntries(simulated.sort().map((file) => [file, `${file}.ts`])),
  };
}

/** What several programs share, and what is loaded on demand, goes into a folder beside them. */
async function bundle(name: string, programs: Programs, folder: string, joined: Together = []): Promise<void> {
  await using build = await rolldown({
    cwd: ROOT,
    input: { ...programs },
    platform: "node",
    plugins: [placed(), moveTables(name), nodeModules()],
    onLog: (level, log) => {
      // npm installs without the lock file, and a harmless warning about a newer package must not leave a user without programs.
      const fatal = existsSync(join(ROOT, "package-lock.json")) || log.code === "UNRESOLVED_IMPORT";
      if (level === "warn" && fatal) throw new Error(log.message);
    },
  });
  const { output } = await build.write({
    dir: folder,
    format: "esm",
    entryFileNames: "[name].js",
    chunkFileNames: `${name}/parts/[name]-[hash].js`,
    codeSplitting: { groups: joined.map(([name, ...modules]) => together(name, modules)) },
    comments: false,
    // Names and lines stay, so that the stack of an error tells where it is. A single character outside Latin-1 would double a file's memory.
    minify: { compress: false, mangle: false, codegen: { removeWhitespace: false, asciiOnly: true } },
  });
  const files = output.flatMap((file) => (file.type === "chunk" ? file.moduleIds : []));
  writeFileSync(join(folder, name, "LICENSES"), licensesOf(files));
}

/** `modules`: with all that they import. */
function together(name: string, modules: readonly string[]) {
  let all: Set<string> | null = null;
  return {
    debugName: name,
    name: (id: string, build: { getModuleInfo(id: string): { readonly importedIds: readonly string[] } | null }) => {
      all ??= closure(
        modules.map((file) => join(ROOT, file)),
        (one) => build.getModuleInfo(one)?.importedIds ?? [],
      );
      return all.has(id) ? name : null;
    },
  };
}

function closure(ids: readonly string[], importsOf: (id: string) => readonly string[]): Set<string> {
  const found = new Set(ids);
  for (const id of found) for (const imported of importsOf(id)) found.add(imported);
  return found;
}

const [folder, ...names] = process.argv.slice(2);
if (!folder) throw new Error("usage: node systemd/bundle.ts FOLDER agent|controller...");
await main(folder, names);

/** Builds the web console beside the controller that serves it. */
async function buildWebConsole(folder: string): Promise<void> {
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
