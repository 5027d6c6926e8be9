/** What an npm installation relies on. test/long/npm-install.test.ts installs for real. */
import { join } from "node:path";
import { execa } from "execa";
import { expect, test } from "vitest";
import { files, ROOT, read } from "../architecture/source-files.ts";
import { muster } from "../controller/cli/support/run-cli.ts";

const manifest = JSON.parse(read("package.json"));

test("no script makes npm prepare a git dependency, which breaks a global installation", () => {
  expect(
    Object.keys(manifest.scripts).filter((name) => /^((pre|post)?install|build|prepack|prepare)$/.test(name)),
  ).toEqual([]);
});

test("the tarball has the three commands, and everything that its files import", { tags: ["long"] }, async () => {
  const { stdout } = await execa("npm", ["pack", "--dry-run", "--json"], { cwd: ROOT });
  const packed = new Set<string>(JSON.parse(stdout)[0].files.map(({ path }: { path: string }) => path));
  for (const name of ["muster", "muster-agent", "muster-controller"]) expect(packed).toContain(manifest.bin[name]);
  expect(files.filter((file) => file.startsWith("docs/") && !packed.has(file))).toEqual([]);
  // TypeScript resolves an import in a declaration file to the declarations of that module.
  const isProvided = (name: string, file: string) =>
    name.startsWith(".")
      ? packed.has(join(file, "..", file.endsWith(".d.ts") ? name.replace(/\.ts$/, ".d.ts") : name))
      : name.startsWith("node:") || Object.keys(manifest.dependencies).some((one) => `${name}/`.startsWith(`${one}/`));
  const missing = [...packed]
    .filter((file) => /\.(tsx?|mjs)$/.test(file))
    .flatMap((file) =>
      [...read(file).matchAll(/^import (?!type )[^;"]*"(.+)";/gm)].flatMap(([, name = ""]) =>
        isProvided(name, file) ? [] : `${file}: ${name}`,
      ),
    );
  expect(missing).toEqual([]);
});

test("muster docs prints a page by the name that messages use, and nothing outside the manual", async () => {
  expect((await muster(["docs", "docs/security.md#roles"])).stdout.trim()).toBe(read("docs/security.md").trim());
  expect((await muster(["docs"])).stdout).toContain("schema/cluster.schema.json");
  expect(await muster(["docs", "../package.json"])).toMatchObject({
    exit: 2,
    stderr: expect.stringContaining("muster docs"),
  });
});
