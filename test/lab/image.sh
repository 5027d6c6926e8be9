#!/bin/bash
# Makes an image for hosts: a folder with more Debian packages and what a script puts there, to be laid over a base.
# The base itself gets neither. Needs root and apt; image.ts runs it in namespaces of its own.
#
#   image.sh FOLDER BASE SCRIPT CONDA PACKAGE...
#
# BASE is / or a folder from base.sh. CONDA lists packages of conda-forge for /opt/conda. SCRIPT runs last, and is called with the folder
# in which the image is a whole root. Both may be empty.
set -euo pipefail

main() {
  local folder=$1 base=$2 script=$3 conda=$4 root=$1/root
  [ $$ = 1 ] || fail "image.sh mounts file systems and needs its own namespaces: use npm run lab"
  [ -z "$conda" ] || command -v micromamba >/dev/null || fail "micromamba is not installed; it fetches $conda from conda-forge"
  mkdir -p "$folder/upper" "$folder/work" "$root"
  echo "$base" >"$folder/base"
  mount -t overlay image "$root" -o "lowerdir=$base,upperdir=$folder/upper,workdir=$folder/work"
  mount -t proc proc "$root/proc"
  # No package may set this machine's sysctls or change its devices.
  mount --bind -o ro "$root/proc/sys" "$root/proc/sys"
  mount --bind -o ro /dev "$root/dev"
  mount -t tmpfs tmpfs "$root/tmp"
  cp --remove-destination /etc/hosts /etc/resolv.conf "$root/etc/"
  install_packages "$root" "${@:5}"
  [ -z "$conda" ] || install_conda "$root" "$conda"
  [ -z "$script" ] || "$script" "$root"
}

install_packages() { # ROOT PACKAGE...
  local root=$1
  shift
  # The policy of Debian by which no package starts its service.
  printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d"
  chmod 755 "$root/usr/sbin/policy-rc.d"
  chroot "$root" apt-get update -q
  DEBIAN_FRONTEND=noninteractive chroot "$root" apt-get install -q -y --no-install-recommends "$@"
  chroot "$root" apt-get clean
  rm "$root/usr/sbin/policy-rc.d"
}

# Conda writes the prefix into the programs, so it must be the path that the hosts see.
install_conda() { # ROOT PACKAGES
  local packages
  read -ra packages <<<"$2"
  micromamba create --yes --quiet --always-copy --override-channels --channel conda-forge \
    --prefix "$1/opt/conda" --relocate-prefix /opt/conda "${packages[@]}"
}

fail() { echo "$1" >&2; exit 1; }

main "$@"
