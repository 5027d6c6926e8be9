/**
 * Keeps true in a bundle what its modules say about places: a module that reads a file beside it finds that file where it is in a clone, and
 * the parsers of products, which a clone finds by their place, become a list.
 */
import { globSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import type { Plugin } from "rolldown";

export const ROOT = fileURLToPath(new URL("../..", import.meta.url));

/** The installation's folder as a URL, in every file that uses it. */
const TREE = "musterTree";

export function placed(): Plugin {
  return {
    name: "placed",
    load: (id) => (id === join(ROOT, "shared/parsers/bundled-readers.ts") ? bundledReaders() : null),
    transform: (code, id) => {
      const path = JSON.stringify(relative(ROOT, id));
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

function bundledReaders(): string {
  const files = globSync("shared/products/*/parsers/index.ts", { cwd: ROOT }).sort();
  const imports = files.map((file, i) => `import { readers as readers${i} } from ${JSON.stringify(join(ROOT, file))};`);
  const groups = files.map((file, i) => `{ from: ${JSON.stringify(file)}, readers: readers${i} }`);
  return `${imports.join("\n")}\nexport const bundledReaders = [${groups.join(", ")}];\n`;
}
