/** With the real findmnt, on a table in a temporary folder. */

import { writeFileSync } from "node:fs";
import { execa } from "execa";
import { expect, test } from "vitest";
import type { BootHost } from "../../../agent/boot/boot-host.ts";
import { evaluateHost } from "../../../agent/boot/examine-boot.ts";
import { parseFstab } from "../../../agent/boot/tables.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";

async function judge(table: string, nextName = "db-1.example.com\n") {
  const file = `${createTemporaryFolder()}/fstab`;
  writeFileSync(file, `${table}\n`);
  const verifyMount = async (target: string) =>
    (await execa({ reject: false, env: { LC_ALL: "C" } })`findmnt --verify --tab-file ${file} --mountpoint ${target}`)
      .stdout;
  const host = { name: "db-1", fstab: parseFstab(table), verifyMount, readFile: async () => nextName };
  return await evaluateHost(host as unknown as BootHost);
}

test.each(["UUID=0bad /gone ext4 defaults 0 2", "/dev/gone1 /gone xfs defaults"])(
  "a disk that is gone stops the boot: %s",
  async (line) => {
    const says = expect.stringContaining("would stop at the line for /gone in /etc/fstab: unreachable");
    expect(await judge(`tmpfs /new tmpfs defaults\n${line}`)).toEqual([
      { check: "mounted-at-boot", known: true, says },
    ]);
  },
);

test.each([
  "UUID=0bad /gone ext4 nofail",
  "UUID=0bad /gone ext4 noauto",
  "UUID=0bad /gone ext4 _netdev",
  "UUID=0bad none swap sw",
  "tmpfs /not/created/yet tmpfs defaults",
  "nonsense",
])("this does not: %s", async (line) => {
  expect(await judge(line)).toEqual([]);
});

test("a new name that waits for the reboot is reported", async () => {
  expect(await judge("", "# set by hand\ndb-9\n")).toMatchObject([
    { known: false, says: expect.stringContaining("db-1 to db-9") },
  ]);
});

test.each([
  "/dev/null /mnt etx4 defaults",
  "UUDI=0bad /mnt ext4 defaults",
  "/srv/deleted.iso /mnt iso9660 loop",
  "tmpfs /mnt tmpfs defualts",
])("a mistake stops the boot: %s", async (line) => {
  expect(await judge(line)).toMatchObject([{ check: "mounted-at-boot", known: true }]);
});
