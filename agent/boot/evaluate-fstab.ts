/** Evaluates all of /etc/fstab with `findmnt --verify`. Of its errors, only those count that would leave the host in emergency mode. */

import type { BootFinding } from "../../shared/state/boot-needs.ts";
import type { BootHost } from "./boot-host.ts";
import { mountsAtBoot } from "./evaluate-mounts.ts";

/** Their failure does not stop a boot. */
const REMOTE = /^(nfs4?|cifs|smb3|ceph|glusterfs|lustre|gfs2|ocfs2|davfs|(fuse\.)?sshfs|fuse\.(ceph|glusterfs))$/;
const OPTIONAL = /^(nofail|_netdev|(x-|comment=)systemd\.automount|x-systemd\.(wanted|required)-by=(?!local-fs).*)$/;
/** systemd creates a missing mount point. The driver of ext4 mounts its predecessors too. */
const STOPS_BOOT = [
  /^unreachable on boot required source/,
  /^unreachable source: \/.*: No such file/,
  /^unsupported source tag/,
  /^(?!ext\d.*on-disk ext)\S+ does not match with on-disk (xfs|btrfs|ext\d)/,
  /^(xfs|btrfs|ext\d(?!.*on-disk ext)) does not match with on-disk/,
];

export async function evaluateFstab(host: BootHost): Promise<BootFinding[]> {
  // The root volume is mounted before the table is read.
  const required = host.fstab.filter(
    (entry) =>
      entry.target !== "/" &&
      mountsAtBoot(entry) &&
      !REMOTE.test(entry.type) &&
      !entry.options.some((option) => OPTIONAL.test(option)),
  );
  const findings: BootFinding[] = [];
  // One line at a time: findmnt touches each mount point that it verifies, and a remote one may hang.
  for (const target of new Set(required.map((entry) => entry.target))) {
    const messages = [...(await host.verifyMount(target)).matchAll(/^ +\[[EW]\] (.*)$/gm)].map(([, text = ""]) => text);
    const fatal =
      messages.find((text) => STOPS_BOOT.some((pattern) => pattern.test(text))) ??
      findMisspelling(required.filter((entry) => entry.target === target));
    if (fatal)
      findings.push({
        check: "mounted-at-boot",
        known: true,
        says: `the boot would stop at the line for ${target} in /etc/fstab: ${fatal}`,
      });
  }
  return findings;
}

const COMMON_WORDS =
  "defaults noatime nodiratime relatime nofail noexec nosuid nodev discard _netdev ext4 xfs btrfs".split(" ");
const sortLetters = (word: string): string => [...word].sort().join("");

/** findmnt checks no options, and only a mount could check them all. Swapped letters in a common one are a certain mistake. */
function findMisspelling(entries: BootHost["fstab"]): string | undefined {
  for (const word of entries.flatMap(({ type, options }) => [type, ...options])) {
    const meant = COMMON_WORDS.find((one) => one !== word && sortLetters(one) === sortLetters(word));
    if (meant) return `${word} should be ${meant}`;
  }
  return undefined;
}
