/**
 * What patch-dnf reads from dnf's table, with dnf and rpm played by scripts. The lab has real dnf 4. The table of dnf 5 is modelled on its
 * source code.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { execa } from "execa";
import { expect, test } from "vitest";
import { KEPT_BYTES } from "../../agent/commands/execution/output.ts";
import { createTemporaryFolder } from "../support/temporary-folder.ts";

const INSTALLED = `glibc i686 2.40-1.fc41
glibc x86_64 2.40-1.fc41
gpg-pubkey (none) e99d6ad1-64d2612c
kernel-core x86_64 6.11.1-1.fc41
kernel-core x86_64 6.11.2-1.fc41
openssl x86_64 1:3.2.2-9.fc41
redis x86_64 7.2.5-1.fc41
stuck noarch 1-1
`;

const DNF_5 = `Package               Arch   Version           Repository      Size
Removing:
 kernel-core          x86_64 0:6.11.1-1.fc41   updates     69.0 MiB
Upgrading:
 glibc                i686   0:2.40-3.fc41     updates      5.8 MiB
   replacing glibc    i686   0:2.40-1.fc41     fedora       5.8 MiB
 glibc                x86_64 0:2.40-3.fc41     updates      6.7 MiB
   replacing glibc    x86_64 0:2.40-1.fc41     <unknown>    6.7 MiB
 openssl              x86_64 1:3.2.4-1.fc41    updates      1.7 MiB
   replacing openssl  x86_64 1:3.2.2-9.fc41    anaconda-1   1.7 MiB
Installing:
 kernel-core          x86_64 0:6.12.0-1.fc41   updates     70.1 MiB
Installing dependencies:
 valkey               x86_64 0:8.0.1-1.fc41    updates      0.0   B
   replacing redis    x86_64 0:7.2.5-1.fc41    fedora       5.2 MiB
Upgrading groups:
 Core
Skipping packages with broken dependencies:
 stuck                noarch 2-1               updates      1.0 KiB

Transaction Summary:
 Installing:         2 packages
 Upgrading:          3 packages
 Replacing:          4 packages
 Removing:           1 package
 Skipping:           1 package

`;

async function download(table: string, installed = INSTALLED) {
  const root = createTemporaryFolder();
  for (const [name, output] of Object.entries({ dnf: table, rpm: installed }))
    writeFileSync(`${root}/${name}`, `#!/bin/sh\ncat <<'END'\n${output}END\n`, { mode: 0o755 });
  const script = readFileSync(new URL("../../systemd/patching/patch-dnf", import.meta.url), "utf8")
    .replace(/(?<=[ =])\/(run|var\/cache|etc)\b/g, root)
    .replace("PATH=", `PATH=${root}:`);
  const { exitCode, stdout, stderr } = await execa("sh", ["-c", script, "patch-dnf", "download"], { reject: false });
  return { exitCode, stderr, lines: stdout.split("\n").filter((line) => line.startsWith("muster-package ")) };
}

test("patch-dnf names the changes in the table of dnf 5", async () => {
  expect((await download(DNF_5)).lines).toEqual([
    "muster-package glibc 2.40-1.fc41 2.40-3.fc41",
    "muster-package kernel-core - 6.12.0-1.fc41",
    "muster-package kernel-core 6.11.1-1.fc41 -",
    "muster-package openssl 1:3.2.2-9.fc41 1:3.2.4-1.fc41",
    "muster-package redis 7.2.5-1.fc41 -",
    "muster-package valkey - 8.0.1-1.fc41",
  ]);
});

test.for([
  ["is missing", ""],
  ["has an unknown heading", DNF_5.replace("Installing dependencies:", "Adding:")],
  ["has one more column", DNF_5.replaceAll(" updates ", " updates Fedora ")],
])("patch-dnf fails if the table %s", async ([, table = ""]) => {
  expect(await download(table)).toEqual({
    exitCode: 1,
    stderr: "Error: cannot read dnf's table of packages",
    lines: [],
  });
});

test("the lines of 2,000 packages fit into what an agent keeps of an output", async () => {
  const names = Array.from({ length: 2000 }, (_, index) => `python3-some-library-${index}`);
  const rows = names.map((name) => ` ${name}\n      noarch 1:2.34.1-100.el9_4.4 baseos 10 k\n`).join("");
  const table = `Upgrading:\n${rows}\nTransaction Summary\nUpgrade  2000 Packages\n`;
  const { lines } = await download(table, names.map((name) => `${name} noarch 1:2.34.1-100.el9_4.2\n`).join(""));
  expect(lines).toHaveLength(2000);
  expect(lines.join("\n").length).toBeLessThan(KEPT_BYTES);
});
