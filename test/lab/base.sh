#!/bin/bash
# Installs a Debian release into a folder, from the mirror that this machine's apt uses. Needs root and debootstrap.
#
#   base.sh FOLDER SUITE
set -euo pipefail
root=$1 suite=$2

# What a host needs to boot, and the tools that the lab's tests run on it.
PACKAGES="systemd systemd-sysv dbus procps iproute2 python3 openssl ca-certificates curl sudo adduser netbase libatomic1"

fail() { echo "$1" >&2; exit 1; }
command -v debootstrap >/dev/null || fail "debootstrap is not installed: apt-get install debootstrap"
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)
[ -n "$mirror" ] || fail "apt knows no Debian mirror. Add one to its sources and run: apt-get update"
eval "$(apt-config shell http_proxy Acquire::http::Proxy https_proxy Acquire::https::Proxy)"
export http_proxy https_proxy

mkdir -p "$root/etc/dpkg/dpkg.cfg.d"
echo force-unsafe-io >"$root/etc/dpkg/dpkg.cfg.d/lab"
debootstrap --force-check-gpg --variant=minbase --include="${PACKAGES// /,}" "$suite" "$root" "$mirror"
apt-config dump | sed -nE '/^Acquire::(https?::|Check-|Languages)/p' >"$root/etc/apt/apt.conf.d/lab"
chroot "$root" apt-get clean
