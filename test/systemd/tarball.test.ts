/** What the manual's commands for the tarball, and install.sh, do to the configuration of a scratch root. */
import { execFileSync } from "node:child_process";
import { globSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { makeTarball } from "../../systemd/packages/build.ts";
import { CLONE } from "../support/packages.ts";
import { createTemporaryFolder } from "../support/temporary-folder.ts";

const scratch = createTemporaryFolder(afterAll);
const tree = join(scratch, "tree");
const isRoot = process.getuid?.() === 0;
const read = (...path: string[]) => readFileSync(join(...path), "utf8");
const listConfiguration = () => globSync("etc/**", { cwd: tree }).filter((path) => statSync(join(tree, path)).isFile());

/** An installation without its programs, which take long to bundle. */
function install(root: string): void {
  const env = { ...process.env, DESTDIR: root, MUSTER_PROGRAMS: join(scratch, "programs") };
  execFileSync(join(CLONE, "systemd/install.sh"), ["all"], { env });
  rmSync(join(root, "usr/lib/muster/node"));
}

/** Only root can run the commands after tar. */
function followManual(root: string): void {
  const [unpack = ""] = /tar -x -z -C \/ [^&]+/.exec(read(CLONE, "docs/install.md")) ?? [];
  execFileSync("sh", ["-ec", unpack.replace("-C /", '-C "$1"'), "sh", root], { cwd: scratch });
  if (!isRoot) return;
  execFileSync("systemd-sysusers", [`--root=${root}`, "muster.conf"], { stdio: "pipe" });
  execFileSync("systemd-tmpfiles", [`--root=${root}`, "--create", "muster.conf"]);
}

beforeAll(async () => {
  mkdirSync(join(scratch, "programs"));
  install(tree);
  await makeTarball({ version: "1.0.0", architecture: "amd64", epoch: 1, formats: [], quick: true }, tree, scratch);
});

test.skipIf(!isRoot)("a first installation from the tarball has every configuration file, readable by all", () => {
  const root = createTemporaryFolder();
  mkdirSync(join(root, "etc"));
  followManual(root);
  expect(listConfiguration()).toContain("etc/muster/nats.conf");
  for (const file of listConfiguration()) {
    expect(read(root, file), file).toBe(read(tree, file));
    expect(statSync(join(root, file)).mode & 0o777, file).toBe(0o644);
  }
});

test.each([
  ["the tarball", followManual],
  ["install.sh", install],
])("%s keeps each configuration file of an installation, and its rights", (_, upgrade) => {
  const root = createTemporaryFolder();
  install(root);
  for (const file of listConfiguration()) {
    rmSync(join(root, file));
    writeFileSync(join(root, file), "observeOnly: true\n", { mode: 0o600 });
  }
  writeFileSync(join(root, "usr/bin/muster"), "older");
  upgrade(root);
  expect(read(root, "usr/bin/muster")).toBe(read(tree, "usr/bin/muster"));
  for (const file of listConfiguration()) {
    expect(read(root, file), file).toBe("observeOnly: true\n");
    expect(statSync(join(root, file)).mode & 0o777, file).toBe(0o600);
  }
});

test("the packages get no rule that copies the tarball's samples", () => {
  expect(read(tree, "usr/lib/tmpfiles.d/muster.conf")).toBe(read(CLONE, "systemd/tmpfiles.d/muster.conf"));
});
