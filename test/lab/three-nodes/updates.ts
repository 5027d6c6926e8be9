/**
 * Updates for apt, from a repository on the host's own disk: the lab's hosts reach no mirror.
 */
import type { Hosts } from "../hosts.ts";

const REPOSITORY_FOLDER = "/srv/updates";
/** Installed on each host, with a configuration file that was edited there. */
const PACKAGE = "lab-system";
export const EDITED_FILE = `/etc/${PACKAGE}.conf`;

export interface Update {
  /** It depends on a new kernel package. */
  readonly kernel?: boolean;
  /** Shell commands that run when it is configured. */
  readonly postinst?: string;
}

/** Arguments: version, name of the kernel package or nothing, postinst. */
const PUBLISH = `
build() {
  tree=$(mktemp -d); chmod 755 $tree; mkdir $tree/DEBIAN $tree/etc
  printf 'Package: %s\\nVersion: %s\\nArchitecture: all\\nMaintainer: lab\\nDescription: lab\\n' $1 $2 >$tree/DEBIAN/control
  [ -z "$3" ] || echo "Depends: $3" >>$tree/DEBIAN/control
  echo $2 >$tree/etc/$1.conf; echo /etc/$1.conf >$tree/DEBIAN/conffiles
  printf '#!/bin/sh -e\\n%s\\n' "$4" >$tree/DEBIAN/postinst; chmod 755 $tree/DEBIAN/postinst
  dpkg-deb -Znone --build $tree $1_$2.deb
  { cat $tree/DEBIAN/control; printf 'Filename: ./%s\\nSize: %s\\nSHA256: %.64s\\n\\n' $1_$2.deb $(stat -c %s $1_$2.deb) "$(sha256sum $1_$2.deb)"; } >>Packages
}
rm -rf ${REPOSITORY_FOLDER} /etc/apt/sources.list.d/* /var/lib/apt/lists/*
mkdir ${REPOSITORY_FOLDER}; cd ${REPOSITORY_FOLDER}
echo 'deb [trusted=yes] file:${REPOSITORY_FOLDER} ./' >/etc/apt/sources.list
if ! [ -e ${EDITED_FILE} ]; then build ${PACKAGE} 1; dpkg --install ${PACKAGE}_1.deb; echo edited >${EDITED_FILE}; fi
[ -z "$2" ] || build $2 1
build ${PACKAGE} "$@"
printf 'Date: %s\\nSHA256:\\n %.64s %s Packages\\n' "$(date -Ru)" "$(sha256sum Packages)" $(stat -c %s Packages) >Release`;

/** Replaces the host's sources. Returns the new version. */
export async function publishUpdate(hosts: Hosts, host: string, { kernel, postinst = "" }: Update): Promise<string> {
  const version = `${Date.now()}`;
  const words = ["sh", "-ec", PUBLISH, "sh", version, kernel ? `linux-image-${version}` : "", postinst];
  await hosts.run(host, words, { deadlineMs: 120_000 });
  return version;
}

export async function isInstalled(hosts: Hosts, host: string, version: string): Promise<boolean> {
  const lines = (await hosts.run(host, ["dpkg", "--status", PACKAGE])).split("\n");
  return lines.includes(`Version: ${version}`) && lines.includes("Status: install ok installed");
}
