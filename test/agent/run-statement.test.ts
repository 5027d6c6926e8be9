/** An SQL statement as an action: a program with an exit code, judged by what a server was asked. */

import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { neededProgram } from "../../controller/rehearsal/programs.ts";
import { sqlServer } from "./probes/kinds/sql-server.ts";
import { folder } from "./probes/support.ts";

const AGENT = neededProgram("agent/main.ts");

function sql(port: number, statement: string, ...more: readonly string[]) {
  const server = ["--protocol", "mysql", "--port", String(port), "--user", "muster", ...more];
  return promisify(execFile)(process.execPath, [AGENT, "sql", ...server, statement]);
}

test("a statement runs once, with the password of a file, and its exit code tells how it ended", async () => {
  const served = await sqlServer({ "SNAPSHOT DATABASE a": "ok", "SHOW x": { error: "no such x", code: 1064 } });
  const passwordFile = join(folder(), "password");
  writeFileSync(passwordFile, "s3cret\n");
  expect((await sql(served.port, "SNAPSHOT DATABASE a", "--password-file", passwordFile)).stdout).toBe("done\n");
  await expect(sql(served.port, "SHOW x")).rejects.toMatchObject({
    code: 1,
    stderr: expect.stringContaining("no such x"),
  });
  expect(served.asked).toEqual(["SNAPSHOT DATABASE a", "SHOW x"]);
  expect(served.logins.map(({ secret }) => secret)).toEqual([true, false]);
});

test("statements run until one fails, and that of --finally runs all the same", async () => {
  const served = await sqlServer({ "DO 1": "ok", "DO 2": { error: "no", code: 3092 }, "DO 3": "ok", "DO 4": "ok" });
  await expect(sql(served.port, "DO 3", "--finally=DO 4", "DO 1", "DO 2")).rejects.toMatchObject({ code: 1 });
  expect(served.asked).toEqual(["DO 1", "DO 2", "DO 4"]);
});
