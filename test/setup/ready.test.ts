/**
 * Tests the setup in a small project with stand-ins for npm, apt and the targets, found through PATH.
 *
 * @module-tag long
 */
import { createHash } from "node:crypto";
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { execa } from "execa";
import { afterEach, beforeEach, describe, expect, test } from "vitest";

const root = fileURLToPath(new URL("../..", import.meta.url));
const LOCK = JSON.stringify({ packages: { "": {}, "node_modules/a": { version: "1.0.0" } } });
let project: string;
let tools: string;
const started = new Set<ReturnType<typeof start>>();

beforeEach(() => {
  project = mkdtempSync(join(tmpdir(), "muster-ready-"));
  tools = join(project, "path");
  mkdirSync(join(project, "test"));
  mkdirSync(join(project, "test/setup/ready"), { recursive: true });
  for (const file of ["ready.mjs", ...readdirSync(join(root, "test/setup/ready")).map((name) => `ready/${name}`)])
    put(`test/setup/${file}`, readFileSync(join(root, "test/setup", file), "utf8"));
  cpSync(join(root, "systemd/build"), join(project, "systemd/build"), { recursive: true });
  for (const name of ["types", "schemas"]) put(`systemd/build/generate-${name}.ts`, "");
  put("package-lock.json", LOCK);
  put("package.json", '{"type":"module"}');
  // What a stand-in for `npm ci` creates: a node in .bin, like the real optional package.
  program(
    "npm",
    `echo "npm $*" >> "$PWD/calls"; echo "npm's own words"; sleep "\${SLOW:-0}"; mkdir -p node_modules/.bin; ln -sf ${process.execPath} node_modules/.bin/node`,
  );
  for (const tool of ["mkdir", "ln", "sleep", "cat", "sh", "bash", "cp", "touch"]) borrow(tool);
});
afterEach(async () => {
  // A target whose setup is killed ends by itself after 20 s.
  for (const running of started) running.kill("SIGKILL");
  await Promise.all(started);
  started.clear();
  rmSync(project, { recursive: true, force: true });
});

test("generated files are made again when a module behind them changes or they are gone, and only then", async () => {
  const schema = join(project, "docs/schema/a.json");
  put("docs/schema/a.json", "");
  put("shared/a.ts", 'export { text } from "./b.ts";');
  put("shared/b.ts", 'export const text = "old";');
  put(
    "systemd/build/generate-schemas.ts",
    `import { text } from "../../shared/a.ts";
    (await import("node:fs")).appendFileSync("${schema}", text);`,
  );
  const generate = () => ready(["generate"]).then(() => readFileSync(schema, "utf8"));
  expect([await generate(), await generate()]).toEqual(["old", "old"]);
  put("shared/b.ts", 'export const text = "new";');
  expect(await generate()).toBe("oldnew");
  rmSync(schema);
  expect(await generate()).toBe("new");
});

describe("the packages", () => {
  test("are installed once and not again until the lock changes", async () => {
    entry("controller/cli/main.ts", "console.log('ran')");
    expect((await ready(["muster", "status"])).exitCode).toBe(0);
    expect((await ready(["muster", "status"])).stdout).toBe("ran");
    expect(calls()).toHaveLength(1);
    expect(readFileSync(join(project, "node_modules/.muster-lock"), "utf8")).toBe(
      createHash("sha256").update(LOCK).digest("hex"),
    );
    put("package-lock.json", `${LOCK}\n`);
    await ready(["muster", "status"]);
    expect(calls()).toHaveLength(2);
  });

  test("are installed once by four that start at the same time", async () => {
    entry("controller/cli/main.ts", "console.log('ran')");
    const runs = await Promise.all([1, 2, 3, 4].map(() => ready(["muster"], { SLOW: "1" })));
    expect(runs.map((r) => [r.exitCode, r.stdout])).toEqual(Array(4).fill([0, "ran"]));
    expect(calls()).toHaveLength(1);
    expect(existsSync(join(project, ".tools/lock-packages"))).toBe(false);
  });

  test("are installed although an earlier installation was killed and left its lock", async () => {
    entry("controller/cli/main.ts", "console.log('ran')");
    const dead = await execa(process.execPath, ["-p", "process.pid"]);
    put(".tools/lock-packages/pid", dead.stdout);
    expect((await ready(["muster"])).stdout).toBe("ran");
    expect(calls()).toHaveLength(1);
  });

  test("that were installed by hand and match the lock are left alone", async () => {
    entry("controller/cli/main.ts", "console.log('ran')");
    put("node_modules/.package-lock.json", JSON.stringify({ packages: { "node_modules/a": { version: "1.0.0" } } }));
    mkdirSync(join(project, "node_modules/.bin"));
    symlinkSync(process.execPath, join(project, "node_modules/.bin/node"));
    expect((await ready(["muster"])).stdout).toBe("ran");
    expect(existsSync(join(project, "calls"))).toBe(false);
  });

  test("that npm cannot install are reported, with the command to try", async () => {
    program("npm", "echo broken >&2; exit 1");
    const { exitCode, stderr, stdout } = await ready(["muster"]);
    expect({ exitCode, stdout }).toEqual({ exitCode: 1, stdout: "" });
    expect(stderr).toContain("run: npm ci --ignore-scripts");
  });
});

describe("what is run", () => {
  test("gets its arguments, has stdout to itself, and determines the exit code", async () => {
    entry("controller/cli/main.ts", "console.log(JSON.stringify(process.argv.slice(2))); process.exitCode = 5;");
    const { exitCode, stdout } = await ready(["muster", "plan", "--reason", "two words", "-o", "json"]);
    expect({ exitCode, stdout }).toEqual({
      exitCode: 5,
      stdout: JSON.stringify(["plan", "--reason", "two words", "-o", "json"]),
    });
  });

  test.each(["demo", "bench"])("%s gets the path of nats-server", async (target) => {
    program("nats-server", "true");
    entry(
      `test/${target}/main.ts`,
      "console.log(process.env.MUSTER_NATS_SERVER, ...process.argv.slice(2)); process.exitCode = 3;",
    );
    const { exitCode, stdout } = await ready([target, "--quick"]);
    expect({ exitCode, stdout }).toEqual({ exitCode: 3, stdout: `${join(tools, "nats-server")} --quick` });
  });

  test.each(["SIGINT", "SIGTERM"] as const)(
    "gets %s, may end in its own way, and its exit code survives",
    async (signal) => {
      program("nats-server", "true");
      entry(
        "test/demo/main.ts",
        `process.on("${signal}", () => { console.log("tidied"); process.exit(130); }); setTimeout(() => {}, 20_000); console.log("up");`,
      );
      const running = start(["demo"]);
      await saysUp(running);
      running.kill(signal);
      const { exitCode, stdout } = await running;
      expect({ exitCode, stdout }).toEqual({ exitCode: 130, stdout: "up\ntidied" });
    },
  );

  test("that is killed by a signal ends the setup with the same signal", async () => {
    program("nats-server", "true");
    entry("test/demo/main.ts", "process.kill(process.pid, 'SIGKILL'); setTimeout(() => {}, 20_000);");
    expect((await ready(["demo"])).signal).toBe("SIGKILL");
  });

  test("as the test is every check in its order, stopping at the first that fails", async () => {
    program("nats-server", "true");
    await ready(["muster"]); // installs
    for (const check of ["tsc", "biome", "knip", "vitest"]) stage(check, 0);
    entry("systemd/bundle.ts", "console.log('bundle', ...process.argv.slice(2))");
    const all = await ready(["test"]);
    expect(all.stdout.split("\n")).toEqual([
      "tsc --noEmit",
      "tsc --noEmit -p controller/console",
      "biome check .",
      "knip --no-progress",
      `bundle ${join(project, ".tools/programs")} agent controller`,
      "vitest run",
    ]);
    expect(all.exitCode).toBe(0);
    expect((await ready(["test", "test/some"])).stdout).toBe("vitest run test/some");
    stage("biome", 9);
    const some = await ready(["test"]);
    expect(some.stdout.split("\n")).toEqual(["tsc --noEmit", "tsc --noEmit -p controller/console", "biome check ."]);
    expect(some.exitCode).toBe(9);
  });

  test("as the test continues without etcd and promtool, which a few tests need, and says what to do about it", async () => {
    program("nats-server", "true");
    await ready(["muster"]); // installs
    for (const check of ["tsc", "biome", "knip", "vitest"]) stage(check, 0);
    entry("systemd/bundle.ts", "");
    const { exitCode, stdout, stderr } = await ready(["test"]);
    expect({ exitCode, last: stdout.split("\n").at(-1) }).toEqual({
      exitCode: 0,
      last: "vitest run",
    });
    expect(stderr).toContain("This needs etcd, and there is no apt-get here to fetch it with");
    for (const named of ["MUSTER_ETCD=/path/to/etcd", "MUSTER_PROMTOOL=/path/to/promtool"])
      expect(stderr).toContain(`export ${named}`);
  });

  test("as the test gets the path of etcd", async () => {
    for (const server of ["nats-server", "etcd"]) program(server, "true");
    await ready(["muster"]); // installs
    for (const check of ["tsc", "biome", "knip"]) stage(check, 0);
    entry("systemd/bundle.ts", "console.log(process.env.MUSTER_ETCD)");
    stage("vitest", 0);
    expect((await ready(["test"])).stdout).toContain(join(tools, "etcd"));
  });

  test("of the long ones is all tests, or the files that are named", async () => {
    program("nats-server", "true");
    await ready(["muster"]); // installs
    stage("vitest", 0);
    entry("systemd/bundle.ts", "");
    const last = async (...args: string[]) => (await ready(["long", ...args])).stdout.split("\n").at(-1);
    expect(await last("--retry=0")).toBe("vitest run --retry=0");
    expect(await last("test/long/orders.test.ts", "--retry=0")).toBe("vitest run test/long/orders.test.ts --retry=0");
  });

  test("tells vitest its stage, unless it runs all tests or whole files", async () => {
    program("nats-server", "true");
    await ready(["muster"]); // installs
    for (const check of ["tsc", "biome", "knip", "vitest"]) stage(check, 0);
    entry("systemd/bundle.ts", "console.log('stage', process.env.MUSTER_STAGE)");
    expect((await ready(["test"])).stdout).toContain("stage test");
    expect((await ready(["guarantees"])).stdout).toBe("stage guarantees\nvitest run");
    expect((await ready(["long"])).stdout).toContain("stage undefined");
  });

  test("has to be named", async () => {
    const { exitCode, stderr } = await ready(["everything"]);
    expect({ exitCode, stderr }).toEqual({
      exitCode: 1,
      stderr: expect.stringMatching(/^What shall run. One of: test, .*demo.*. Not: everything$/),
    });
  });
});

// A machine with a nats-server in Debian's own place never asks apt.
describe.skipIf(existsSync("/usr/sbin/nats-server") || existsSync("/usr/local/bin/nats-server"))("nats-server", () => {
  const demo = "console.log(process.env.MUSTER_NATS_SERVER)";

  test("is fetched and unpacked into .tools, once, and the machine's own packages are left alone", async () => {
    standInApt();
    entry("test/demo/main.ts", demo);
    const unpacked = join(project, ".tools/usr/sbin/nats-server");
    const runs = await Promise.all([ready(["demo"]), ready(["demo"])]);
    expect(runs.map((r) => r.stdout)).toEqual([unpacked, unpacked]);
    expect(calls().filter((call) => call.startsWith("apt"))).toEqual(["apt-get download -q nats-server"]);
  });

  test("is fetched after apt's lists are renewed, where apt does not know it yet", async () => {
    standInApt();
    program("apt-cache", "true");
    entry("test/demo/main.ts", demo);
    const { exitCode, stderr } = await ready(["demo"]);
    const asked = calls().filter((call) => call.startsWith("apt"));
    if (process.getuid?.() === 0) {
      expect(exitCode).toBe(0);
      expect(asked).toEqual(["apt-get update -q", "apt-get download -q nats-server"]);
    } else {
      expect(exitCode).toBe(1);
      expect(stderr).toContain("only root may renew apt's lists");
    }
  });

  test("that cannot be fetched without apt is reported, with what to do", async () => {
    entry("test/demo/main.ts", demo);
    const { exitCode, stdout, stderr } = await ready(["demo"]);
    expect({ exitCode, stdout }).toEqual({ exitCode: 1, stdout: "" });
    expect(stderr).toContain("there is no apt-get here");
    expect(stderr).toContain("sudo apt-get update && sudo apt-get install --no-install-recommends nats-server");
  });

  test("is fetched for a test file that uses it, and nothing is fetched for a pure one", async () => {
    standInApt();
    await ready(["generate"]); // installs
    stage("vitest", 0);
    put("test/pure.test.ts", 'import type { Server } from "./server.ts";');
    put("test/bus.test.ts", 'import { start } from "./server.ts";');
    put("test/server.ts", demo);
    const downloads = () => calls().filter((call) => call.startsWith("apt"));
    expect((await ready(["test", "test/pure.test.ts"])).exitCode).toBe(0);
    expect(downloads()).toEqual([]);
    await ready(["test", "test/bus"]);
    expect(downloads()).toEqual(["apt-get download -q nats-server"]);
  });

  test("is needed only by a rehearsal, not by other commands of muster", async () => {
    entry("controller/cli/main.ts", "console.log('ran')");
    expect((await ready(["muster", "status"])).stdout).toBe("ran");
    expect((await ready(["muster", "rehearse", "stop"])).exitCode).toBe(1);
  });

  test("that MUSTER_NATS_SERVER names but does not exist is refused", async () => {
    entry("test/demo/main.ts", demo);
    const { exitCode, stderr } = await ready(["demo"], { MUSTER_NATS_SERVER: "/nowhere/nats-server" });
    expect(exitCode).toBe(1);
    expect(stderr).toContain("MUSTER_NATS_SERVER names /nowhere/nats-server, which is not a program");
  });
});

function start(args: readonly string[], env: Readonly<Record<string, string>> = {}) {
  const running = execa(process.execPath, [join(project, "test/setup/ready.mjs"), ...args], {
    cwd: project,
    extendEnv: false,
    env: { PATH: tools, ...env },
    reject: false,
    stdin: "ignore",
  });
  started.add(running);
  return running;
}
const ready = async (args: readonly string[], env: Readonly<Record<string, string>> = {}) => await start(args, env);

function saysUp(running: ReturnType<typeof start>): Promise<void> {
  return new Promise((up, gone) => {
    running.stdout.on("data", (text: Buffer) => {
      if (text.toString().includes("up")) up();
    });
    void running.then(() => gone(new Error("it ended before it was up")));
  });
}

function standInApt(): void {
  program("apt-cache", "echo '  Candidate: 2.9.10'");
  program(
    "apt-get",
    `[ "$1" = --version ] && exit; echo "apt-get $*" >> "${project}/calls"; [ "$1" = update ] || touch nats-server.deb`,
  );
  program(
    "dpkg-deb",
    `[ "$1" = --version ] && exit; mkdir -p "$3/usr/sbin"; cp "${tools}/served" "$3/usr/sbin/nats-server"`,
  );
  program("served", "true");
}

function calls(): string[] {
  return readFileSync(join(project, "calls"), "utf8").trim().split("\n");
}

function entry(path: string, code: string): void {
  put(path, code);
}

function stage(name: string, exitCode: number): void {
  const path = join(project, "node_modules/.bin", name);
  writeFileSync(path, `#!/bin/sh\necho "${name} $*"\nexit ${exitCode}\n`);
  chmodSync(path, 0o755);
}

function program(name: string, script: string): void {
  put(join("path", name), `#!/bin/sh\n${script}\n`);
  chmodSync(join(tools, name), 0o755);
}

/** PATH has only these tools next to the stand-ins; otherwise the machine's own apt would be found. */
function borrow(tool: string): void {
  const path = ["/usr/bin", "/bin"]
    .map((directory) => join(directory, tool))
    .find((candidate) => existsSync(candidate));
  if (path) symlinkSync(path, join(tools, tool));
}

function put(path: string, text: string): void {
  mkdirSync(dirname(join(project, path)), { recursive: true });
  writeFileSync(join(project, path), text);
}
