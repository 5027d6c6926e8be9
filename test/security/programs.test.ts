/** The three examples of docs/programs.md, as they stand there, against real controllers. */
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { afterAll, beforeAll, expect, test } from "vitest";
import { ROOT } from "../architecture/source-files.ts";
import { PATIENTLY } from "./fleet.ts";
import { openProgramSite, readExample } from "./program-site.ts";

const hasTools =
  (await execa("sh", ["-c", "command -v jq && curl --json '' --version"], { reject: false })).exitCode === 0;
if (!hasTools) console.warn("Skipped: the example for curl. It needs jq, and curl 7.82 or newer");
let site: Awaited<ReturnType<typeof openProgramSite>>;
let folder: string;

beforeAll(async () => {
  site = await openProgramSite();
  folder = join(site.fleet.dir, "program");
  mkdirSync(join(folder, "node_modules"), { recursive: true });
  symlinkSync(ROOT, join(folder, "node_modules/muster"));
  symlinkSync(join(ROOT, "node_modules/@grpc"), join(folder, "node_modules/@grpc"));
  // curl calls a controller by its name.
  writeFileSync(join(folder, ".curlrc"), 'connect-to = "::127.0.0.1:"\nnoproxy = "*"\n');
}, 2 * PATIENTLY.timeout);
afterAll(() => site?.[Symbol.asyncDispose]());

/** Runs it twice with one key. */
async function runExample(language: string, program: string, file: string, more = {}): Promise<void> {
  writeFileSync(join(folder, file), readExample(language));
  const countRuns = async () => (await site.fleet.root().call("ListRuns", {})).runs.length;
  const before = await countRuns();
  const env = { ...site.env, KEY: file, CURL_HOME: folder, ...more };
  for (const _ of ["first", "again"])
    expect((await execa(program, [file], { cwd: folder, env, timeout: PATIENTLY.timeout })).stdout).toMatch(/^done/m);
  expect(await countRuns()).toBe(before + 1);
  await site.expectRestart(`shop.${before + 1}`);
}

test("TypeScript", () => runExample("ts", process.execPath, "restart.mts"));

test.skipIf(!hasTools)("curl", () => {
  const URLS = ["c2", "c1"].map((name) => site.fleet.urlOf(name).replace("127.0.0.1", name)).join(" ");
  return runExample("sh", "sh", "restart.sh", { URLS });
});

test("gRPC", () => runExample("js", process.execPath, "restart.mjs"));
