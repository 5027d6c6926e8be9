/** Whether a member would start and join again. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { inspect as nextStart } from "../../../shared/products/mysql/inspections/next-start.ts";
import { inspect as validate } from "../../../shared/products/mysql/inspections/validate.ts";
import { describeUnit } from "../../support/inspected-host.ts";
import { inspectPlayed } from "./played-server.ts";

const COMMAND = ["/usr/sbin/mysqld", "$OPTIONS"];
const unit = describeUnit(COMMAND);
const defaults = ["--datadir=/data", "--gtid-mode=ON"];

test.each([
  ["indented", '  OPTIONS="--defaults-file=/f --daemonize --port=1"\n'],
  ["continued", 'OPTIONS="--defaults-file=/f \\\n  --port=1"\n'],
])("the validator gets the flags of an EnvironmentFile's line that is %s", async (_, text) => {
  const folder = mkdtempSync(join(tmpdir(), "muster-options-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "mysql"), text);
  const withFile = describeUnit(COMMAND, { EnvironmentFiles: [[join(folder, "mysql"), false]] });
  const outcome = await inspectPlayed(validate, withFile, { defaults, fails: (args) => `[ERROR] ${args.join(" ")}` });
  expect(outcome).toMatchObject({ ok: false, says: "/usr/sbin/mysqld --defaults-file=/f --validate-config --port=1" });
});

test("SET PERSIST wins over the option files", async () => {
  const files = { "/data/mysqld-auto.cnf": '{"mysql_dynamic_variables": {"gtid_mode": {"Value": "OFF"}}}' };
  expect(await inspectPlayed(nextStart, unit, { defaults })).toMatchObject({ obstacles: [] });
  expect(await inspectPlayed(nextStart, unit, { defaults, files })).toMatchObject({ obstacles: ["gtid_mode = OFF"] });
});

test("a missing keyring is reported without a run of the server, which would create an empty one", async () => {
  const files = {
    "/usr/sbin/mysqld.my": '{"read_local_manifest": true}',
    "/data/mysqld.my": '{"components": "file://component_keyring_file"}',
    "/usr/lib64/mysql/plugin/component_keyring_file.so": "",
    "/usr/lib64/mysql/plugin/component_keyring_file.cnf": '{"path": "/keys/ring"}',
  };
  const modes = new Set<unknown>();
  const server = { defaults, files, fails: (args: readonly string[]) => modes.add(args[1]) && "" };
  expect(await inspectPlayed(validate, unit, server)).toMatchObject({ ok: false, lacksKeys: true });
  await expect(inspectPlayed(nextStart, unit, server)).rejects.toThrow("missing: /keys/ring");
  expect([...modes]).toEqual(["--print-defaults"]);
  const whole = { defaults, files: { ...files, "/keys/ring": "" } };
  expect(await inspectPlayed(nextStart, unit, whole)).toMatchObject({ reads: expect.arrayContaining(["/keys/ring"]) });
});
