/**
 * Keeps true in a bundle what its modules say about places: a module that reads a file beside it finds that file where it is in a clone, and
 * the parsers, inspections and programs of products, which a clone finds by their place, become lists.
 */
import { globSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, dirname, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import type { Plugin } from "rolldown";

export const ROOT = fileURLToPath(new URL("../..", import.meta.url));

/** The installation's folder as a URL, in every file that uses it. */
const TREE = "musterTree";

export function placed(): Plugin {
  return {
    name: "placed",
    load: (id) => {
      if (id === join(ROOT, "shared/inspection/bundled-inspections.ts")) return listInspections();
      if (id === join(ROOT, "shared/products/bundled-programs.ts")) return listPrograms();
      return id === join(ROOT, "shared/parsers/bundled-readers.ts") ? bundledReaders() : null;
    },
    transform: (code, id) => {
      // The id of the bundler's own module is no absolute path: the working directory must not get into it.
      const path = JSON.stringify(relative(ROOT, resolve(ROOT, id)));
      const folder = JSON.stringify(dirname(id).slice(id.lastIndexOf("node_modules/")));
      if (!id.includes("/node_modules/"))
        return code
          .replaceAll("createRequire(import.meta.url)(", "require(")
          .replaceAll("import.meta.url", `(${TREE} + ${path})`);
      return code.replaceAll(/\b__dirname\b/g, `require("node:url").fileURLToPath(${TREE} + ${folder})`);
    },
    renderChunk: (code, { fileName }) => {
      if (!code.includes(TREE)) return null;
      const up = "../".repeat(fileName.split("/").length - 1);
      return `const ${TREE} = new URL("${up}", import.meta.url).href;\n${code}`;
    },
  };
}

/** A file's source stays in memory, and half of the MySQL client is tables that few hosts need. `program`: its folder in the installation. */
export function moveTables(program: string): Plugin {
  return {
    name: "move-tables",
    load(id) {
      // Amazon's certificates, for a form of the option `ssl` that Muster does not use.
      if (id.endsWith("/mysql2/lib/constants/ssl_profiles.js")) return "module.exports = {};";
      if (id.endsWith("/mysql2/lib/constants/errors.js")) return keepNamedErrors(id);
      if (!id.includes("/iconv-lite/encodings/tables/")) return null;
      const name = `charset-${basename(id)}`;
      this.emitFile({ type: "asset", fileName: `${program}/parts/${name}`, source: readFileSync(id) });
      const load = `process.getBuiltinModule("node:module").createRequire(import.meta.url)`;
      return { code: `module.exports = ${load}("./${name}");`, moduleType: "js" };
    },
  };
}

/** Of the names of some 2,000 error numbers, those that a probe looks for. Number and text of an error come from the server. */
function keepNamedErrors(file: string): string {
  const probes = globSync(join(ROOT, "agent/probes/**/*.ts")).map((path) => readFileSync(path, "utf8"));
  const named = new Set<unknown>(probes.join().match(/\bER_\w+/g));
  const kept = Object.entries(createRequire(file)(file)).filter(([, name]) => named.has(name));
  return `module.exports = ${JSON.stringify(Object.fromEntries(kept))};`;
}

function listInspections(): string {
  const entries = globSync("shared/products/*/inspections/*.ts", { cwd: ROOT })
    .sort()
    .map((file) => {
      const name = file.replace(/^shared\/products\/(.*)inspections\/(.*)\.ts$/, "$1$2");
      return `${JSON.stringify(name)}: () => import(${JSON.stringify(join(ROOT, file))})`;
    });
  return `export const inspections = { ${entries.join(", ")} };\n`;
}

function listPrograms(): string {
  const entries = globSync("shared/products/*/program.ts", { cwd: ROOT })
    .sort()
    .map((file) => `${JSON.stringify(file.split("/")[2])}: () => import(${JSON.stringify(join(ROOT, file))})`);
  return `export const programs = { ${entries.join(", ")} };\n`;
}

function bundledReaders(): string {
  const files = globSync("shared/products/*/parsers/index.ts", { cwd: ROOT }).sort();
  const imports = files.map((file, i) => `import { readers as readers${i} } from ${JSON.stringify(join(ROOT, file))};`);
  const groups = files.map((file, i) => `{ from: ${JSON.stringify(file)}, readers: readers${i} }`);
  return `${imports.join("\n")}\nexport const bundledReaders = [${groups.join(", ")}];\n`;
}

/**
 * Lets a bundle take Node's own modules as they are. An `import` of one loads everything that it offers: with node:fs all streams, with
 * node:http a whole second client.
 */
const IMPORT = /^import (?:([\w$]+)(?:, )?)?(?:\{([^}]*)\})? ?from "(node:[\w/]+)";$/gm;

export const nodeModules = (): Plugin => ({
  name: "node-modules",
  renderChunk: (code) =>
    code.replaceAll(IMPORT, (_, whole: string | undefined, names: string | undefined, module: string) => {
      const taken = `globalThis.process.getBuiltinModule("${module}")`;
      const parts = names?.replaceAll(/([\w$]+) as ([\w$]+)/g, "$1: $2");
      return [whole, parts && `{${parts}}`].flatMap((name) => (name ? [`const ${name} = ${taken};`] : [])).join(" ");
    }),
});
