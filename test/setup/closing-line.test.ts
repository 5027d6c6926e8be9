import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { execa } from "execa";
import { beforeEach, expect, test } from "vitest";
import { createTemporaryFolder } from "../support/temporary-folder.ts";
import { closingLine } from "./closing-line.ts";

const root = fileURLToPath(new URL("../..", import.meta.url));
let project: string;

beforeEach(() => {
  project = createTemporaryFolder();
  symlinkSync(join(root, "node_modules"), join(project, "node_modules"));
  mkdirSync(join(project, "test/demo"), { recursive: true });
  writeFileSync(join(project, "package.json"), '{"type":"module"}');
  // The project's own settings and reporter, with other tests.
  writeFileSync(
    join(project, "vitest.config.ts"),
    `export { default } from ${JSON.stringify(join(root, "vitest.config.ts"))};`,
  );
});

// The skip and the todo below are input for the reporter, which must count them. This test itself runs.
test("passed, failed and skipped tests are counted in the last line, and a failure fails the run", async () => {
  const { exitCode, last } = await run(`
    test("a", () => {}); test("b", () => {}); test.skip("c", () => {}); test.todo("d");
    test("e", () => { throw new Error("no"); });`);
  expect(last).toBe("2 passed, 1 failed, 2 skipped");
  expect(exitCode).not.toBe(0);
});

test("a test that would pass at a second try fails", async () => {
  const { exitCode, last } = await run(`
    let tries = 0;
    test("a", () => { tries += 1; if (tries === 1) throw new Error("a stall"); });`);
  expect(last).toBe("0 passed, 1 failed");
  expect(exitCode).not.toBe(0);
});

test.each([
  ["test", "() => {}", "() => { throw 1; }"],
  ["guarantees", "() => { throw 1; }", "() => {}"],
])("the stage %s neither runs nor mentions the tests of another", async (stage, ordinary, long) => {
  writeFileSync(
    join(project, "test/slow.test.ts"),
    `import { test } from "vitest"; test("c", { tags: ["long"] }, () => {});`,
  );
  const { exitCode, last, stdout } = await run(
    `test("a", ${ordinary}); test("b", { tags: ["long"] }, ${long});`,
    stage,
  );
  expect({ exitCode, last }).toEqual({ exitCode: 0, last: "1 passed, 0 failed" });
  expect(stdout).not.toContain("skipped");
});

test("an error that no test awaits fails the run", { tags: ["long"] }, async () => {
  const { exitCode, last } = await run(`
    test("a", async () => { Promise.reject(new Error("nobody awaits")); await new Promise((r) => setTimeout(r, 20)); });`);
  expect(last).toBe("1 passed, 1 failed");
  expect(exitCode).not.toBe(0);
});

test("a file that does not load is a failure", { tags: ["long"] }, async () => {
  const { exitCode, last } = await run(`import "./missing.ts"; test("a", () => {});`);
  expect(last).toBe("0 passed, 1 failed");
  expect(exitCode).not.toBe(0);
});

test("a hook that fails is a failure", { tags: ["long"] }, async () => {
  const { exitCode, last } = await run(`
    import { afterAll, describe } from "vitest";
    describe("x", () => { afterAll(() => { throw new Error("left behind"); }); test("a", () => {}); });`);
  expect(last).toBe("1 passed, 1 failed");
  expect(exitCode).not.toBe(0);
});

test("skipped ones are named only if there are any", () => {
  expect(closingLine(3, 0, 0)).toBe("3 passed, 0 failed");
  expect(closingLine(3, 1, 2)).toBe("3 passed, 1 failed, 2 skipped");
});

async function run(body: string, stage = "test") {
  writeFileSync(join(project, "test/demo/some.test.ts"), `import { test } from "vitest";\n${body}\n`);
  const words = [join(root, "node_modules/vitest/vitest.mjs"), "run"];
  const { exitCode, stdout } = await execa(process.execPath, words, {
    cwd: project,
    reject: false,
    all: true,
    env: { NO_COLOR: "1", MUSTER_STAGE: stage },
  });
  const lines = stdout.trimEnd().split("\n");
  return { exitCode, stdout, last: lines.at(-1) };
}
