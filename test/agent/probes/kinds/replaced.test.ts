import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, expect, test } from "vitest";
import { type ReplacedSearch, replacedProbe } from "../../../../agent/probes/kinds/replaced.ts";

let folder = "";
let child: ChildProcess | undefined;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "muster-replaced-"));
});
afterEach(() => {
  child?.kill();
  rmSync(folder, { recursive: true });
});

function install(path: string): string {
  mkdirSync(join(folder, path, ".."), { recursive: true });
  copyFileSync("/usr/bin/sleep", join(folder, `${path}.new`));
  renameSync(join(folder, `${path}.new`), join(folder, path));
  return join(folder, path);
}

async function start(program: string): Promise<void> {
  child = spawn(program, ["600"]);
  await once(child, "spawn");
  // The kernel shows the command line a moment after the exec.
  await expect.poll(() => readFileSync(`/proc/${child?.pid}/cmdline`, "utf8"), { timeout: 30_000 }).toContain("600");
}

async function probe(search: Partial<ReplacedSearch> = {}, proc = "/proc") {
  const whole = { pids: String(child?.pid), programs: [], settings: [], withinMs: 60_000, ...search };
  const { yields } = await replacedProbe(whole, proc, new AbortController().signal);
  return yields.result === "seen" ? yields.value : yields.reason;
}

test("a program counts once a package has replaced it", async () => {
  await start(install("sleep"));
  expect(await probe()).toMatchObject({ programs: [], settings: [] });
  const path = install("sleep");
  expect(await probe()).toMatchObject({ programs: [path], settings: [] });
});

test("so does one whose link now leads to another version", async () => {
  for (const version of ["1", "2"]) install(`${version}/sleep`);
  const current = join(folder, "current");
  symlinkSync("1", current);
  await start(`${current}/sleep`);
  expect(await probe()).toMatchObject({ programs: [] });
  rmSync(current);
  symlinkSync("2", current);
  expect(await probe()).toMatchObject({ programs: [`${current}/sleep`] });
});

test("settings and scripts count if they were written after the start, but not an editor's leftovers", async () => {
  const write = (name: string) => writeFileSync(join(folder, name), "");
  write("old.cnf");
  await start("/usr/bin/sleep");
  await sleep(300);
  for (const name of ["new.cnf", ".new.cnf.swp", "new.cnf~", "old.cnf.dpkg-dist"]) write(name);
  const path = join(folder, "new.cnf");
  const search = { settings: [folder, "", join(folder, "missing")], programs: [`${folder}/old.cnf/../new.cnf`] };
  expect(await probe(search)).toMatchObject({ programs: [path], settings: [path] });
});

test("it reports the soft limits that a process has now", async () => {
  await start("/usr/bin/sleep");
  execFileSync("prlimit", [`--pid=${child?.pid}`, "--nofile=300:400", "--nproc=50:", "--memlock=4096:"]);
  expect(await probe()).toMatchObject({ limits: [{ name: "sleep", soft: { nofile: 300, nproc: 50, memlock: 4096 } }] });
});

test("without a process nothing is known", async () => {
  await start("/usr/bin/sleep");
  child?.kill();
  await once(child as ChildProcess, "exit");
  for (const pids of [String(child?.pid), "0", ""]) expect(await probe({ pids })).toBe("no process of it runs");
});

test("of a long memory map only deleted libraries count: no data, shared memory or generated code", async () => {
  const map = (permissions: string, path: string) => `7f00-7f10 ${permissions} 00000000 08:01 42      ${path}\n`;
  const harmless = [
    map("r-xp", "/usr/lib/libc.so.6"),
    map("rw-s", "/var/lib/db/index.so (deleted)"),
    map("rwxs", "/dev/zero (deleted)"),
    map("rwxs", "/SYSV0052e2c1 (deleted)"),
    map("r-xs", "/memfd:jit.so (deleted)"),
    map("r-xp", "/opt/db/tmp/libsnappy123.so (deleted)"),
    map("r-xp", "/var/lib/db/plans/17.mo (deleted)"),
    map("rw-p", ""),
  ].join("");
  const libraries = Array.from({ length: 15 }, (_, i) => `/opt/my db/libß${i}.so.3`);
  const maps = libraries.map((path) => harmless.repeat(97) + map("r-xp", `${path};65a1b2c3 (deleted)`));
  mkdirSync(join(folder, "7"));
  writeFileSync(join(folder, "uptime"), "100.00 1.00\n");
  writeFileSync(join(folder, "7/stat"), `7 (db) S ${"1 ".repeat(30)}\n`);
  writeFileSync(join(folder, "7/cmdline"), "db: main\0");
  writeFileSync(join(folder, "7/maps"), maps.join(""));
  symlinkSync("/usr/bin/db", join(folder, "7/exe"));
  expect(await probe({ pids: "7,8" }, folder)).toEqual({ programs: libraries, settings: [] });
  rmSync(join(folder, "7/maps"));
  mkdirSync(join(folder, "7/maps"));
  expect(await probe({ pids: "7" }, folder)).toMatch(/cannot be checked: .*EISDIR/);
});
