import { existsSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { expect, test } from "vitest";

const ROOT = join(import.meta.dirname, "..");
const PYTHON = "/usr/bin/python3";
const PYFLAKES = join(ROOT, ".tools/pyflakes");
const isMissing = !existsSync(PYTHON) || !existsSync(PYFLAKES);
if (isMissing)
  console.warn("Skipped: the check of Python files. It needs python3, and pyflakes, which npm test fetches");

const files = globSync("{agent,controller,docs,shared,systemd,test}/**/*.py", { cwd: ROOT });
const run = execa({ cwd: ROOT, env: { PYTHONPATH: PYFLAKES }, reject: false, all: true });

test.skipIf(isMissing)("pyflakes finds nothing in a Python file", async () => {
  expect(files).toContain("shared/products/patroni/load_configuration.py");
  expect(await run(PYTHON, ["-m", "pyflakes", ...files])).toMatchObject({ all: "", failed: false });
});

test.skipIf(isMissing).for(files.filter((file) => file.startsWith("shared/")))(
  "%s has the syntax of Python 3.6, as on RHEL 8",
  async (file) => {
    const parse = "import ast, sys; ast.parse(sys.stdin.read(), feature_version=(3, 6))";
    expect(await run(PYTHON, ["-c", parse], { input: readFileSync(join(ROOT, file)) })).toMatchObject({
      all: "",
      failed: false,
    });
  },
);
