/** The change of PgBouncer's file. */
import { execFileSync, spawnSync } from "node:child_process";
import fs from "node:fs";
import { expect, onTestFinished, test, vi } from "vitest";
import { changeSettingsFile, checkChangeable } from "../../../shared/products/pgbouncer/files.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";

const NOBODY = 65534;
const isRoot = process.getuid?.() === 0;
const MODULE = new URL("../../../shared/products/pgbouncer/files.ts", import.meta.url);
const ACL = "system.posix_acl_access";
/** user::rw- user:65534:rw- group::--- mask::rw- other::---, as Linux stores it. */
const NOBODY_WRITES = "0200000001000600ffffffff02000600feff000004000000ffffffff10000600ffffffff20000000ffffffff";

const read = (file: string): string => fs.readFileSync(file, "utf8");
const runPython = (code: string): string => String(execFileSync("python3", ["-c", `import os; ${code}`])).trim();
const grantByAcl = (file: string) => runPython(`os.setxattr("${file}", "${ACL}", bytes.fromhex("${NOBODY_WRITES}"))`);

function createFile() {
  const folder = createTemporaryFolder();
  const file = `${folder}/pool.ini`;
  fs.writeFileSync(file, "old", { mode: 0o640 });
  return { folder, file };
}

/** In a process of its own, which first runs `prepare` and prints what the plan's check says. */
function changeInProcess(file: string, text: string, prepare: string) {
  const script = `import fs from "node:fs";
    const { changeSettingsFile, checkChangeable } = await import("${MODULE}");
    ${prepare}
    console.log(checkChangeable("${file}", false));
    changeSettingsFile("${file}", "old", "${text}", "1");`;
  return spawnSync(process.execPath, ["--input-type=module", "-e", script], { encoding: "utf8" });
}

const AS_NOBODY = `process.setgroups([]); process.setgid(${NOBODY}); process.setuid(${NOBODY}); process.seteuid = () => {};`;

const dieAfter = (calls: number): string => `let left = ${calls};
  for (const name of ["open", "fchown", "fchmod", "write", "ftruncate", "fsync", "rename"]) {
    const call = fs[name + "Sync"];
    fs[name + "Sync"] = (...args) => {
      const result = call(...args);
      if (--left === 0) process.kill(process.pid, "SIGKILL");
      return result;
    };
  }`;

test("a replaced file keeps its rights and a link to it, and a link in the draft's place is not followed", () => {
  const { folder, file } = createFile();
  if (isRoot) fs.chownSync(file, 1, 2);
  grantByAcl(file);
  const { uid, gid, mode, ino } = fs.statSync(file);
  fs.symlinkSync(file, `${folder}/link`);
  fs.symlinkSync(`${folder}/other`, `${folder}/.pool.ini.muster-1`);
  expect(checkChangeable(file, isRoot)).toBe("");
  changeSettingsFile(`${folder}/link`, "old", "new", "1");
  expect(fs.statSync(file)).toMatchObject({ uid, gid, mode });
  expect(fs.statSync(file).ino).not.toBe(ino);
  expect(runPython(`print(os.getxattr("${file}", "${ACL}").hex())`)).toBe(NOBODY_WRITES);
  expect([read(file), fs.readdirSync(folder)]).toEqual(["new", ["link", "pool.ini"]]);
});

test("the old text stays until the new one is on the disk", () => {
  const { folder, file } = createFile();
  const sync = vi.spyOn(fs, "fsyncSync").mockImplementation(() => {
    throw new Error("EIO");
  });
  onTestFinished(() => sync.mockRestore());
  expect(() => changeSettingsFile(file, "old", "new", "1")).toThrow("could not be changed: EIO");
  expect([read(file), fs.readdirSync(folder)]).toEqual(["old", ["pool.ini"]]);
});

test("a file that was changed meanwhile is left alone", () => {
  expect(() => changeSettingsFile(createFile().file, "older", "new", "1")).toThrow("changed by something else");
});

test.runIf(isRoot).each([
  [0o711, "the agent may not write its folder"],
  [0o777, "the agent may not give a new file the same owner and group"],
])("without root a file is written in place once an access control list allows it (%#)", (mode, reason) => {
  const { folder, file } = createFile();
  fs.chmodSync(folder, mode);
  expect(changeInProcess(file, "n", AS_NOBODY).stderr).toContain(`may not write ${file}`);
  grantByAcl(file);
  expect(changeInProcess(file, "n", AS_NOBODY)).toMatchObject({ status: 0, stdout: `${reason}\n` });
  expect([read(file), fs.statSync(file).uid, fs.readdirSync(folder)]).toEqual(["n", 0, ["pool.ini"]]);
});

test.for([
  { text: "new", isInPlace: false },
  { text: "n", isInPlace: true },
  { text: "longer", isInPlace: true },
])("a death at any step leaves the old text or the new: %j", { tags: ["long"] }, ({ text, isInPlace }) => {
  const left = new Set<string>();
  for (let calls = 1; ; calls++) {
    const { folder, file } = createFile();
    if (isInPlace) fs.linkSync(file, `${folder}/hard`);
    const [names, { mode }] = [fs.readdirSync(folder), fs.statSync(file)];
    if (changeInProcess(file, text, dieAfter(calls)).signal === null) break;
    left.add(read(file).trimEnd());
    expect(fs.statSync(file).mode).toBe(mode);
    changeSettingsFile(file, read(file), text, "1");
    expect(fs.readdirSync(folder).map((name) => read(`${folder}/${name}`))).toEqual(names.map(() => text));
  }
  expect([...left]).toEqual(["old", text]);
});
