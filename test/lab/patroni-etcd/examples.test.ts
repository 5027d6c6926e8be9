/** The packaged patch commands with real apt and dnf. They run on the controller's host, which can be rebooted at any time. */
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { LONG } from "../patroni/database.ts";
import { hosts, WITHIN_MS } from "../patroni/operator.ts";
import { ADMIN } from "../three-nodes/database.ts";
import { EDITED_FILE, isInstalled, publishUpdate } from "../three-nodes/updates.ts";

const limit = { timeout: WITHIN_MS };
const [NEEDED, NOT_NEEDED, UNKNOWN] = [0, 1, 2];
/** Nothing listens there. */
const UNREACHABLE = "http://127.0.0.1:9/";

const runShell = (script: string) => hosts.run(ADMIN, ["sh", "-ec", script], LONG);

async function expectExit(code: number, line: string): Promise<string> {
  const { exitCode, stdout, stderr } = await hosts.exec(ADMIN, ["env", "-i", ...`/root/${line}`.split(" ")], LONG);
  expect(exitCode, `${line}\n${stdout}\n${stderr}`).toBe(code);
  return stdout + stderr;
}

beforeAll(async () => {
  for (const name of ["patch-apt", "patch-dnf"])
    await hosts.write(ADMIN, `/root/${name}`, await hosts.run("pg-1", ["cat", `/usr/lib/muster/${name}`]), "755");
  await hosts.reboot(ADMIN);
}, WITHIN_MS);

test("patch-apt keeps edited configuration, installs a new kernel, and wants one reboot for it", limit, async () => {
  for (const kernel of [false, true]) {
    const version = await publishUpdate(hosts, ADMIN, { kernel });
    await expectExit(NEEDED, "patch-apt has-updates");
    expect(await isInstalled(hosts, ADMIN, version)).toBe(false);
    await expectExit(0, "patch-apt upgrade");
    await expectExit(NOT_NEEDED, "patch-apt has-updates");
    expect(await isInstalled(hosts, ADMIN, version)).toBe(true);
    await expectExit(kernel ? NEEDED : NOT_NEEDED, "patch-apt reboot-needed");
  }
  expect(await runShell(`cat ${EDITED_FILE}`)).toBe("edited");
  await hosts.reboot(ADMIN);
  await expectExit(NOT_NEEDED, "patch-apt reboot-needed");
  await runShell("touch /run/reboot-required");
  await expectExit(NEEDED, "patch-apt reboot-needed");
});

test.for(["/var/lib/apt/lists/lock", "/var/cache/apt/archives/lock"])("patch-apt waits for %s", limit, async (lock) => {
  const version = await publishUpdate(hosts, ADMIN, {});
  const holdLockUntilNoticed = `import fcntl, subprocess as s
lock = open("${lock}", "w"); fcntl.lockf(lock, fcntl.LOCK_EX)
patch = s.Popen(["/root/patch-apt", "upgrade"], stderr=s.PIPE, text=True)
assert any("Could not get lock" in line for line in patch.stderr)
lock.close(); patch.communicate(); exit(patch.returncode)`;
  await hosts.run(ADMIN, ["python3", "-c", holdLockUntilNoticed], LONG);
  expect(await isInstalled(hosts, ADMIN, version)).toBe(true);
});

test("patch-apt does not repeat a failed installation, and fails if a repository is unreachable", limit, async () => {
  const complaint = "echo E: Could not get lock x >&2; echo E: Unable to lock directory x >&2";
  await publishUpdate(hosts, ADMIN, { postinst: `echo ran >>/run/postinst; ${complaint}; exit 1` });
  await expectExit(100, "patch-apt upgrade");
  expect(await runShell("cat /run/postinst; rm /run/postinst")).toBe("ran");
  await publishUpdate(hosts, ADMIN, {});
  await expectExit(0, "patch-apt upgrade");
  await runShell(`echo 'deb [trusted=yes] ${UNREACHABLE} ./' >>/etc/apt/sources.list`);
  const said = await expectExit(100, "patch-apt upgrade -o Acquire::Retries=0 -o Acquire::http::Proxy=DIRECT");
  expect(said).toContain("Failed to fetch");
  await expectExit(UNKNOWN, "patch-apt has-updates -o Acquire::Retries=0 -o Acquire::http::Proxy=DIRECT");
});

const PUBLISH_RPMS = `mkdir -p /srv/rpms /etc/yum.repos.d /etc/dnf/vars; cd /srv/rpms
for version in 1 2; do
  printf 'Name: linux-firmware\\nVersion: %s\\nRelease: 1\\nSummary: lab\\nLicense: none\\nBuildArch: noarch\\n%%description\\n%%files\\n' $version >spec
  rpmbuild --quiet -bb --define '_rpmdir /srv/rpms' spec
done
createrepo_c --quiet .
echo '%_dbpath /var/lib/rpm' >/etc/rpm/macros.lab
echo 1 >/etc/dnf/vars/releasever
echo '[main]' >/etc/dnf/dnf.conf
printf '[lab]\\nname=lab\\nbaseurl=file:///srv/rpms\\ngpgcheck=0\\nskip_if_unavailable=True\\n' >/etc/yum.repos.d/lab.repo
rpm --force-debian --upgrade --force noarch/linux-firmware-1-1.noarch.rpm`;

test("patch-dnf upgrades, tells a needed reboot from an error, and fails if a repository is gone", limit, async () => {
  await runShell(`mkdir -p /etc/rpm; ${PUBLISH_RPMS}`);
  await expectExit(NEEDED, "patch-dnf has-updates");
  await expectExit(0, "patch-dnf upgrade");
  await expectExit(NOT_NEEDED, "patch-dnf has-updates");
  expect(await runShell("rpm --query linux-firmware")).toBe("linux-firmware-2-1.noarch");
  await expectExit(NEEDED, "patch-dnf reboot-needed");
  await runShell("rpm --force-debian --erase linux-firmware");
  await expectExit(NOT_NEEDED, "patch-dnf reboot-needed");
  await runShell("echo plugins=False >>/etc/dnf/dnf.conf; rm -r /srv/rpms");
  await expectExit(UNKNOWN, "patch-dnf reboot-needed");
  await expectExit(UNKNOWN, "patch-dnf has-updates");
  await expectExit(1, "patch-dnf upgrade");
});

const PUBLISH_RELEASES = `rm -rf /srv/releases; mkdir -p /etc/rpm /etc/yum.repos.d
for release in 1 2; do
  mkdir -p /srv/releases/$release; cd /srv/releases/$release
  printf 'Name: kernel6.12\\nVersion: %s\\nRelease: 1\\nSummary: lab\\nLicense: none\\nBuildArch: noarch\\nProvides: kernel-uname-r = 6.12.%s\\n%%description\\n%%files\\n' $release $release >spec
  printf 'Name: system-release\\nVersion: %s\\nRelease: 1\\nSummary: lab\\nLicense: none\\nBuildArch: noarch\\nProvides: system-release(releasever) = %s\\n%%description\\n%%files\\n' $release $release >release
  for one in spec release; do rpmbuild --quiet -bb --define "_rpmdir $PWD" $one; done
  createrepo_c --quiet .
done
echo '%_dbpath /var/lib/rpm' >/etc/rpm/macros.lab
rm -f /etc/dnf/vars/releasever
echo '[main]' >/etc/dnf/dnf.conf
printf '[lab]\\nname=lab\\nbaseurl=file:///srv/releases/$releasever\\ngpgcheck=0\\n' >/etc/yum.repos.d/lab.repo
rpm --force-debian --upgrade --force /srv/releases/1/noarch/*.rpm`;

test("patch-dnf fails on a host that is locked to its release, and sees a kernel of any name", limit, async () => {
  await runShell(PUBLISH_RELEASES);
  await hosts.reboot(ADMIN);
  await runShell("sed -i.lab s/^ID=.*/ID=amzn/ /etc/os-release");
  onTestFinished(
    async () =>
      void (await runShell("mv /etc/os-release.lab /etc/os-release; rpm --force-debian -e kernel6.12 system-release")),
  );
  expect(await hosts.exec(ADMIN, ["dnf", "check-update"], LONG)).toMatchObject({ exitCode: 0 });
  await expectExit(UNKNOWN, "patch-dnf has-updates");
  await expectExit(UNKNOWN, "patch-dnf upgrade");
  await expectExit(NOT_NEEDED, "patch-dnf reboot-needed");
  await expectExit(NEEDED, "patch-dnf has-updates --releasever=2");
  await expectExit(0, "patch-dnf upgrade --releasever=2");
  expect(await runShell("rpm --query kernel6.12")).toBe("kernel6.12-2-1.noarch");
  expect(await hosts.exec(ADMIN, ["dnf", "needs-restarting", "--reboothint"], LONG)).toMatchObject({ exitCode: 0 });
  await expectExit(NEEDED, "patch-dnf reboot-needed");
  await hosts.reboot(ADMIN);
  await expectExit(NOT_NEEDED, "patch-dnf reboot-needed");
});

/** Debian 12 has no dnf 5. This fails with its words for a held lock, and then for another reason. */
const LOCKED_DNF = `#!/bin/sh
[ -e /run/dnf-tried ] && { echo "Transaction failed: Rpm transaction failed." >&2; exit 1; }
touch /run/dnf-tried
echo "Transaction failed: Failed to obtain rpm transaction lock. Another transaction is in progress." >&2
exit 1
`;

test("patch-dnf tries again only while another transaction holds the lock", limit, async () => {
  onTestFinished(async () => void (await runShell("rm -f /usr/sbin/dnf /run/dnf-tried")));
  await hosts.write(ADMIN, "/usr/sbin/dnf", LOCKED_DNF, "755");
  expect((await expectExit(1, "patch-dnf upgrade")).match(/Transaction failed: \w+/g)).toEqual([
    "Transaction failed: Failed",
    "Transaction failed: Rpm",
    // The script repeats the error as its last line.
    "Transaction failed: Rpm",
  ]);
});
