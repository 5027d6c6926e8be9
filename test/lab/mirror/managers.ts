/**
 * Shell commands with which the lab builds, offers and lists packages, for apt and for dnf.
 */

/** The packages that an image needs for dnf. */
export const DNF_PACKAGES = ["dnf", "dnf-plugins-core", "createrepo-c", "rpm"];

export interface Package {
  readonly name: string;
  /** Has a release, and may have an epoch, as in `2:1.0-1`. */
  readonly version: string;
  /** A name, or `NAME = VERSION`. */
  readonly needs?: string;
  /** Further lines of its control file or its spec. */
  readonly fields?: readonly string[];
  /** Shell commands that create its files in the current folder. */
  readonly fill?: string;
  /** Shell commands that run before it is unpacked. */
  readonly before?: string;
  /** Shell commands that run after it is unpacked. */
  readonly after?: string;
}

export interface Manager {
  readonly name: "apt" | "dnf";
  readonly script: string;
  readonly stage: string;
  /** Builds the package into the current folder, as NAME_VERSION with the usual suffix. */
  build(one: Package): string;
  /** Makes a repository of the current folder. */
  readonly index: string;
  /** Makes the URL the host's only repository. */
  subscribe(url: string): string;
  /** Takes the files of packages as further words. */
  readonly install: string;
  /** Removes all packages whose names begin with `lab-`, or that are the lab's kernels. */
  readonly purge: string;
  /** Prints NAME VERSION for each installed package. */
  readonly list: string;
  /** Does what timers and administrators do to the manager's own lists and cache. */
  readonly refresh: string;
}

const writeFile = (path: string, lines: readonly string[]): string => `cat >${path} <<'END'\n${lines.join("\n")}\nEND`;
const fillTree = (fill = "") => `tree=$(mktemp -d); chmod 755 $tree; (cd $tree; ${fill || ":"})`;
export const nameFile = ({ name, version }: Package): string => `${name}_${version.replace(":", ".")}`;

export const APT: Manager = {
  name: "apt",
  script: "/usr/lib/muster/patch-apt",
  stage: "/var/cache/apt/muster",
  build: (one) =>
    [
      `${fillTree(one.fill)}; mkdir -p $tree/DEBIAN`,
      writeFile("$tree/DEBIAN/control", [
        `Package: ${one.name}\nVersion: ${one.version}\nArchitecture: all\nMaintainer: lab\nDescription: lab`,
        ...(one.needs ? [`Depends: ${one.needs.replace(/= .*/, "($&)")}`] : []),
        ...(one.fields ?? []),
      ]),
      "echo Installed-Size: $(du -sk $tree | cut -f1) >>$tree/DEBIAN/control",
      writeFile("$tree/DEBIAN/preinst", ["#!/bin/sh -e", one.before ?? ""]),
      writeFile("$tree/DEBIAN/postinst", ["#!/bin/sh -e", one.after ?? ""]),
      `chmod 755 $tree/DEBIAN/p*; dpkg-deb -Zgzip -z1 --build $tree ${nameFile(one)}.deb; rm -r $tree`,
    ].join("\n"),
  index: `for file in *.deb; do
  dpkg-deb --field $file; printf 'Filename: ./%s\\nSize: %s\\nSHA256: %.64s\\n\\n' $file $(stat -c %s $file) "$(sha256sum $file)"
done >Packages
printf 'Date: %s\\nSHA256:\\n %.64s %s Packages\\n' "$(date -Ru)" "$(sha256sum Packages)" $(stat -c %s Packages) >Release`,
  subscribe: (url) => `rm -rf /etc/apt/sources.list.d/* /var/lib/apt/lists/*
echo 'deb [trusted=yes] ${url} ./' >/etc/apt/sources.list
echo 'Acquire::http::Proxy "DIRECT"; Acquire::Retries "0";' >/etc/apt/apt.conf.d/zz-mirror`,
  install: "dpkg --install",
  purge: `dpkg-query --show --showformat '\${Package}\\n' | grep -E '^(lab-|linux-image-)' | xargs -r dpkg --purge --force-all`,
  list: `dpkg-query --show --showformat '\${db:Status-Status} \${Package} \${Version}\\n' | sed -n 's/^installed //p'`,
  refresh: "apt-get update; apt-get clean",
};

export const DNF: Manager = {
  name: "dnf",
  script: "/usr/lib/muster/patch-dnf",
  stage: "/var/cache/muster-dnf",
  build: (one) => {
    const [, epoch, version, release] = /^(?:(\d+):)?(.*)-(.*)$/.exec(one.version) ?? [];
    // Scripts run in rpm's own Lua, because no package in its database provides a shell.
    const run = (stage: string, script?: string) =>
      script ? [`%${stage} -p <lua>`, `assert(os.execute([[${script} ]]))`] : [];
    return [
      fillTree(one.fill),
      writeFile("$tree.spec", [
        `Name: ${one.name}\nVersion: ${version}\nRelease: ${release}\nSummary: lab\nLicense: none\nBuildArch: noarch\nAutoReqProv: no`,
        ...(epoch ? [`Epoch: ${epoch}`] : []),
        ...(one.needs ? [`Requires: ${one.needs}`] : []),
        ...(one.fields ?? []),
        "%define _binaries_in_noarch_packages_terminate_build 0\n%define _build_id_links none\n%define _binary_payload w1.gzdio",
        "%description",
        ...run("pre", one.before),
        ...run("post", one.after),
        "%files",
      ]),
      "find $tree -type f -printf '/%P\\n' >>$tree.spec",
      `rpmbuild --quiet -bb --buildroot $tree --define "_rpmdir $PWD" --define '_rpmfilename ${nameFile(one)}.rpm' $tree.spec`,
    ].join("\n");
  },
  index: "createrepo_c --quiet .",
  // Debian enables the plugin that makes a further repository of all fetched packages.
  subscribe: (url) => `mkdir -p /etc/rpm /etc/yum.repos.d /etc/dnf/vars
printf '[main]\\nenabled=0\\n' >/etc/dnf/plugins/local.conf
echo '%_dbpath /var/lib/rpm' >/etc/rpm/macros.lab
echo 1 >/etc/dnf/vars/releasever
printf '[main]\\nbest=True\\nretries=1\\ninstallonly_limit=2\\n' >/etc/dnf/dnf.conf
printf '[lab]\\nname=lab\\nbaseurl=${url}\\ngpgcheck=0\\nskip_if_unavailable=True\\n' >/etc/yum.repos.d/lab.repo`,
  install: "rpm --force-debian --install --force",
  purge: "rpm --query --all 'lab-*' | xargs -r rpm --force-debian --erase --nodeps",
  list: "rpm --query --all --queryformat '%{NAME} %{EVR}\\n'",
  refresh: "dnf --refresh makecache; dnf clean all",
};
