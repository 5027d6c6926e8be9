/** The scripts of the .deb files, run in a scratch root that has this machine's /usr read-only. */
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import type { PackageName } from "../../systemd/packages/contents.ts";
import { maintainerScripts } from "../../systemd/packages/maintainer-scripts.ts";
import { CLONE } from "../support/packages.ts";
import { createTemporaryFolder } from "../support/temporary-folder.ts";

const STATE = [
  "identity/authority.key",
  "journal/id",
  "nats/jetstream/meta",
  "before-restore-a1/identity/authority.key",
  "definitions/etcd",
  "controllers.json",
  "nats-group.conf",
  "restoring/marker",
].map((file) => `/var/lib/muster/${file}`);
const OWN = ["agent.d/tasks.yaml", "clusters/bi.yaml", "products.d/db/product.yaml", "tls/host.key"].map(
  (file) => `/etc/muster/${file}`,
);
const LEDGER = "/var/lib/muster/agent/ledger/1";
/** The mounts end with their namespace. */
const ENTER = `mount --bind -o ro /usr "$1/usr"; mount -t proc proc "$1/proc"; mount --bind /dev/null "$1/dev/null"
exec chroot "$@"`;
const NAMESPACES = ["--mount", "--pid", "--fork"];
const canEnter = process.getuid?.() === 0 && spawnSync("unshare", [...NAMESPACES, "true"]).status === 0;

describe.skipIf(!canEnter)("a purge", () => {
  let root: string;
  const run = (script: string, ...words: string[]) =>
    execFileSync("unshare", [...NAMESPACES, "sh", "-ec", ENTER, "sh", root, "sh", "-ec", script, "sh", ...words], {
      encoding: "utf8",
      stdio: "pipe",
    });
  const runScript = (name: PackageName, script: string, occasion: string) =>
    run(maintainerScripts(name, "debian")[script] ?? "false", occasion);
  const install = () => runScript("muster-runtime", "postinst", "configure");
  const purge = (...names: PackageName[]) => names.map((name) => runScript(name, "postrm", "purge")).join("");
  const existing = (files: string[]) => files.filter((file) => existsSync(join(root, file)));
  const write = (file: string, text = "") => {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), text, { mode: 0o640 });
  };
  const useInstallation = () => {
    for (const file of [...STATE, ...OWN, LEDGER]) write(file);
    run("cd /var/lib/muster; chown -R muster: *; chown -R 0:0 agent; chgrp muster /etc/muster/tls/host.key");
  };

  beforeEach(() => {
    root = createTemporaryFolder();
    for (const folder of ["usr", "proc"]) mkdirSync(join(root, folder));
    for (const link of ["bin", "sbin", "lib", "lib64"]) symlinkSync(`usr/${link}`, join(root, link));
    for (const kind of ["sysusers.d", "tmpfiles.d"])
      cpSync(join(CLONE, "systemd", kind), join(root, "etc", kind), { recursive: true });
    write("/dev/null");
    write("/etc/passwd", "root:x:0:0::/:/bin/sh\n");
    write("/etc/group", "root:x:0:\n");
    install();
  });

  test("keeps the controller's state and the site's own files", () => {
    useInstallation();
    purge("muster-controller", "muster-agent", "muster-runtime");
    expect(existing([...STATE, ...OWN, LEDGER])).toEqual([...STATE, ...OWN]);
  });

  test("prints commands that delete what it kept, and spare an agent on the same host", () => {
    useInstallation();
    const said = purge("muster-controller", "muster-runtime");
    for (const [, command = ""] of said.matchAll(/for good: (.*)/g)) run(command);
    expect(existing([...STATE, ...OWN, LEDGER])).toEqual([LEDGER]);
  });

  test("of an unused installation leaves nothing, and says nothing", () => {
    expect(purge("muster-controller", "muster-agent", "muster-runtime")).toBe("");
    expect(existing(["/var/lib/muster", "/etc/muster"])).toEqual([]);
  });

  test("keeps a folder that is a link to another disk", () => {
    write("/disk/id");
    run(
      "rmdir /var/lib/muster/journal /etc/muster/tls; ln -s /disk /var/lib/muster/journal; ln -s /disk /etc/muster/tls",
    );
    expect(purge("muster-controller", "muster-runtime")).toContain("the journal");
    expect(run("cat /var/lib/muster/journal/id /etc/muster/tls/id")).toBe("");
  });

  test.each([
    ["is still there", "true"],
    ["was deleted, and another has its ids", "sed -i s/^muster:/other:/ /etc/passwd /etc/group /etc/*shadow"],
  ])("is followed by an installation that owns the kept files, if the user muster %s", (_, meanwhile) => {
    useInstallation();
    const listOwners = () => run("find /var/lib/muster /etc/muster -printf '%p %u:%g %m\\n' | sort");
    const before = listOwners();
    purge("muster-controller", "muster-runtime");
    run(meanwhile);
    install();
    expect(readFileSync(join(root, "etc/passwd"), "utf8")).toMatch(/^muster:/m);
    expect(listOwners()).toBe(before);
  });
});
