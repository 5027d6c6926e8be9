import { expect, test } from "vitest";
import { countAptUpdates, findNewestKernel, listDnfUpdates } from "../../../agent/packages/inventory-parsers.ts";

const STATUS = "Package files:\n 100 /var/lib/dpkg/status\n     release a=now\n";
const MAIN = ` 500 http://security.example/debian bookworm/main amd64 Packages
     release v=12.5,o=Debian,a=stable,n=bookworm,l=Debian,c=main,b=amd64
     origin security.example\n`;
const SECURITY = ` 500 http://mirror.example/debian-security bookworm-security/main amd64 Packages
     release v=12,o=Debian,a=stable-security,n=bookworm-security,l=Debian-Security,c=main,b=amd64\n`;
const UPGRADE = `3 upgraded, 1 newly installed, 0 to remove and 2 not upgraded.
1 not fully installed or removed.
Inst libc6 [2.36-9] (2.36-9+deb12u4 Debian:12.5/stable, Debian-Security:12/stable-security [amd64])
Inst debian-security-support [1:12] (1:13 Debian:12.5/stable [all]) [libsecurity1:amd64 ]
Inst linux-image-6.1.0-28-amd64 (6.1.119-1 Debian-Security:12/stable-security [amd64])
Inst tzdata [2024a-0] (2024b-0 Debian:12.5/stable [all])
Conf libc6 (2.36-9+deb12u4 Debian:12.5/stable, Debian-Security:12/stable-security [amd64])
Conf half-done (1 Debian:12.5/stable [all])`;

test("apt: counts upgrades and unconfigured packages, and takes security from the origin alone", () => {
  expect(countAptUpdates(UPGRADE, STATUS + MAIN + SECURITY)).toEqual({
    updates: 4,
    securityUpdates: 1,
    heldUpdates: 2,
  });
});

test("apt: security updates are unknown without a security suite", () => {
  expect(countAptUpdates(UPGRADE, STATUS + MAIN).securityUpdates).toBeNull();
});

test("apt: neither a host without repositories nor unreadable output has no updates", () => {
  const nothing = "0 upgraded, 0 newly installed, 0 to remove and 0 not upgraded.";
  expect(countAptUpdates(nothing, STATUS + MAIN).updates).toBe(0);
  expect(() => countAptUpdates(nothing, STATUS)).toThrow("no repository");
  expect(() => countAptUpdates("", STATUS + MAIN)).toThrow("no summary");
});

test("dnf: lists each update once, whatever else is printed", () => {
  const output = `Last metadata expiration check: 0:01:02 ago on Mon Jan  4 10:00:00 2027.

glibc.i686            2.34-100.el9_4.4   baseos
glibc.x86_64          2.34-100.el9_4.4   baseos
python3.11-a-very-long-name.noarch
                      1.2-3.el9          appstream
grub2-tools.x86_64    1:2.06-82.el9      baseos
Security: kernel-core-5.14.0-427.el9.x86_64 is an installed security update
Obsoleting Packages
grub2-tools.x86_64    1:2.06-82.el9      baseos
    grub2-old.x86_64  1:2.06-70.el9      @baseos`;
  expect([...listDnfUpdates(output)]).toEqual([
    ...["glibc.i686", "glibc.x86_64", "python3.11-a-very-long-name.noarch", "grub2-tools.x86_64"],
  ]);
});

test.for([
  ["6.1.0-9-amd64", "6.1.0-27-amd64"],
  ["5.14.0-427.el9.x86_64", "5.14.0-427.13.1.el9_4.x86_64"],
  ["6.1.0-27-amd64", "6.1.0-27-amd64.1"],
  ["0-rescue-1234", "4.18.0"],
] as const)("kernel %s is older than %s", ([older, newer]) => {
  expect([findNewestKernel([older, newer]), findNewestKernel([newer, older])]).toEqual([newer, newer]);
});
