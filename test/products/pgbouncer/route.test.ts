/** PgBouncer's answers and files. The lab has the real console. */
import fs from "node:fs";
import { expect, onTestFinished, test, vi } from "vitest";
import { describeDatabases, parseAnswer } from "../../../shared/products/pgbouncer/answers.ts";
import { changeHosts, readConfiguration } from "../../../shared/products/pgbouncer/configuration.ts";
import { checkReplaceable, replaceSettingsFile } from "../../../shared/products/pgbouncer/files.ts";
import { judgeLoading } from "../../../shared/products/pgbouncer/try-loading.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";

const change = async (files: Record<string, string>, ...databases: string[]) =>
  Object.fromEntries(
    changeHosts(await readConfiguration("main", async (name) => files[name] ?? ""), databases, "new.example"),
  );

test.each([
  "[databases]\n* = host=OLD port=5432",
  "[databases]\r\n  a=port=1 host = OLD\r\n'b' = host=OLD\r\n* = host=kept\r\n",
  "[databases]\n;a = host=kept\na = host=kept\na = password='it''s host=kept' host=OLD\n* = host=OLD\n[peers]\na = host=kept",
])("only the host that counts is changed in %j", async (main) => {
  expect(await change({ main }, "a", "b")).toEqual({ main: main.replaceAll("OLD", "new.example") });
});

test("a section continues into included files", async () => {
  const files = { main: "[databases]\n%include one file\n", "one file": "%include two", two: "a = host='x'" };
  expect(await change(files, "a")).toEqual({ two: "a = host=new.example" });
});

test.each([
  ["[databases]\nb = host=x", "main has no line for a"],
  ["[databases]\na = port=1\n* = host=x", "the line for a in main has no host"],
  ["%include main", "main includes itself"],
])("%j cannot be changed", (main, message) => expect(change({ main }, "a")).rejects.toThrow(message));

function createFile(mode: number) {
  const folder = createTemporaryFolder();
  const file = `${folder}/pool.ini`;
  fs.writeFileSync(file, "old");
  fs.chmodSync(file, mode);
  return { folder, file };
}

test("a replaced file keeps its owner, its mode and a link to it, and a link in the draft's place is not followed", () => {
  const { folder, file } = createFile(0o660);
  if (process.getuid?.() === 0) fs.chownSync(file, 65534, 0);
  const { uid, gid, mode } = fs.statSync(file);
  fs.symlinkSync(file, `${folder}/link`);
  fs.symlinkSync(`${folder}/other`, `${folder}/.pool.ini.muster-1`);
  replaceSettingsFile(`${folder}/link`, "old", "new", "1");
  expect(fs.statSync(file)).toMatchObject({ uid, gid, mode });
  expect([fs.readFileSync(file, "utf8"), fs.readdirSync(folder)]).toEqual(["new", ["link", "pool.ini"]]);
});

test("the old text stays until the new one is on the disk", () => {
  const { folder, file } = createFile(0o640);
  const sync = vi.spyOn(fs, "fsyncSync").mockImplementation(() => {
    throw new Error("EIO");
  });
  onTestFinished(() => sync.mockRestore());
  expect(() => replaceSettingsFile(file, "old", "new", "1")).toThrow("could not be replaced: EIO");
  expect([fs.readFileSync(file, "utf8"), fs.readdirSync(folder)]).toEqual(["old", ["pool.ini"]]);
});

test("a file that is read-only, or was changed meanwhile, is not replaced", () => {
  const { file } = createFile(0o440);
  expect(() => checkReplaceable(file)).toThrow("may not write");
  expect(() => replaceSettingsFile(file, "old", "new", "1")).toThrow("may not write");
  expect(() => replaceSettingsFile(createFile(0o640).file, "older", "new", "1")).toThrow("changed by something else");
});

test("an error in the files is reported by its place alone, and silence proves nothing", () => {
  const log = '[7] ERROR invalid value "password=secret bad=1" for parameter z in configuration (/etc/db.ini:4)';
  expect(judgeLoading(log, "/m")[0]?.why).toBe("PgBouncer finds an error in /etc/db.ini:4, so its reload would fail");
  expect(judgeLoading("[7] ERROR unknown parameter: pgbouncer/muster_end_of_check", "/m")).toEqual([]);
  expect(judgeLoading("", "/m")).toMatchObject([{ kind: "unchecked" }]);
});

test("a connected user with session pooling rules out the pause of that database", () => {
  const pools = ["a", "b"].map((database, i) => ({ database, user: "etl", pool_mode: "session", cl_active: `${i}` }));
  const databases = describeDatabases([{ name: "a" }, { name: "b" }], pools, { pool_mode: "transaction" });
  expect(databases.map(({ cannotPause }) => cannotPause)).toEqual(["", expect.stringContaining("the user etl")]);
});

test("an answer is complete only with its last byte", () => {
  const columns = `T\0\0\0\x2e\0\x02a${"\0".repeat(19)}b${"\0".repeat(19)}`;
  const bytes = Buffer.from(`${columns}D\0\0\0\x0f\0\x02\xff\xff\xff\xff\0\0\0\x01xZ\0\0\0\x05I`, "latin1");
  expect(parseAnswer(bytes)).toEqual({ rows: [{ a: "", b: "x" }], error: "", isComplete: true });
  for (let end = 0; end < bytes.length; end++) expect(parseAnswer(bytes.subarray(0, end)).isComplete).toBe(false);
});
