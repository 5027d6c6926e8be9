/** What differs in systemd 239, by its source. test/lab/next-start.test.ts compares the reader with a running systemd. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { systemAccounts } from "../../../agent/host/accounts.ts";
import { type NextStart, readNextStart } from "../../../agent/systemd/next-start.ts";
import type { UnitProperties } from "../../../agent/systemd/read-units.ts";
import { describeUnit } from "../../support/inspected-host.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";

const accounts = systemAccounts();

function readWith(Version: string, more: Partial<UnitProperties>): Promise<NextStart> {
  const unit = describeUnit(["/bin/db", "$RUNTIME_DIRECTORY"], { manager: { Version, Environment: [] }, ...more });
  return readNextStart("db", { accounts, readUnits: async () => [unit] }, new AbortController().signal);
}

test.for([
  ["239", []],
  ["239 (239-58.el8_6.13)", []],
  ["239 (239-82.el8_10.2)", ["/run/db"]],
  ["245.4-4ubuntu3.24", ["/run/db"]],
] as const)("systemd %s expands RUNTIME_DIRECTORY to %j", async ([version, args]) => {
  expect((await readWith(version, { RuntimeDirectory: ["db"] })).command).toEqual(["/bin/db", ...args]);
});

test.for([
  ["ExecStartPre=+/bin/prepare\n#ExecStart=+/bin/db\nExecStart=/bin/db +a", "", "nobody"],
  ["ExecStart=!!/bin/db", "", "nobody"],
  ["  ExecStart = -+/bin/db\r", "", "root"],
  ["ExecStart=/bin/db", "ExecStart=\r\nExecStart=!/bin/db", "root"],
  ["ExecStart=+/bin/db", "ExecStart=\nExecStart=/bin/db", "nobody"],
])("without ExecStartEx, %j with the drop-in %j runs as %s", async ([main, dropIn, user]) => {
  const FragmentPath = join(createTemporaryFolder(), "db.service");
  writeFileSync(FragmentPath, `[Service]\n${main}\n`);
  writeFileSync(`${FragmentPath}.conf`, `[Service]\n${dropIn}\n`);
  const start = await readWith("239", { User: "nobody", FragmentPath, DropInPaths: [`${FragmentPath}.conf`] });
  expect(start.user).toBe(user);
});

test("PIDFILE is in doubt only where the unit does not set it", async () => {
  const ExecStart: UnitProperties["ExecStart"] = [["/bin/db", ["/bin/db", "-p", "$PIDFILE"], false]];
  expect((await readWith("247", { ExecStart })).doubts).toEqual([expect.stringContaining("reads PIDFILE")]);
  const start = await readWith("247", { ExecStart, Environment: ["PIDFILE=/run/db.pid"] });
  expect(start).toMatchObject({ command: ["/bin/db", "-p", "/run/db.pid"], doubts: [] });
});
