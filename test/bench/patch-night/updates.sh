#!/bin/bash
# The updates of a patch night: ten packages of random bytes, which go from version 1 to version 2.
#
#   updates.sh publish FOLDER MEGABYTES true|false   builds the mirror's files; with true, one update asks for a reboot
#   updates.sh reset URL                             on a host: goes back to version 1, with that mirror and an empty cache
#   updates.sh verify                                on a host: fails unless version 2 is intact; prints when each package was configured
set -euo pipefail
PACKAGES=(lab-update-{0..9})
RECORD=/root/configured

build() { # NAME VERSION BYTES POSTINST
  local tree
  tree=$(mktemp -d)
  chmod 755 "$tree"
  mkdir -p "$tree/DEBIAN" "$tree/usr/share/lab-update"
  printf 'Package: %s\nVersion: %s\nArchitecture: all\nMaintainer: lab\nDescription: lab\n' "$1" "$2" >"$tree/DEBIAN/control"
  printf '#!/bin/sh -e\n%s\n' "$4" >"$tree/DEBIAN/postinst"
  chmod 755 "$tree/DEBIAN/postinst"
  head -c "$3" /dev/urandom >"$tree/usr/share/lab-update/$1"
  dpkg-deb -Znone --build "$tree" "$1_$2_all.deb" >/dev/null
  rm -r "$tree"
}

publish() { # FOLDER MEGABYTES NEEDS-REBOOT
  local name file postinst="date +%s%3N >>$RECORD"
  cd "$1"
  [ "$3" = false ] || postinst+='; touch /run/reboot-required'
  for name in "${PACKAGES[@]}"; do build "$name" 2 $(($2 * 1000000 / ${#PACKAGES[@]})) "$postinst"; done
  for file in *.deb; do
    dpkg-deb --field "$file"
    printf 'Filename: ./%s\nSize: %s\nSHA256: %.64s\n\n' "$file" "$(stat -c %s "$file")" "$(sha256sum "$file")"
  done >Packages
  printf 'Date: %s\nSHA256:\n %.64s %s Packages\n' "$(date -Ru)" "$(sha256sum Packages)" "$(stat -c %s Packages)" >Release
}

reset() { # URL
  local name
  # A host inherits the machine's settings, which may name a proxy, or empty the cache after each run of apt.
  rm -rf /etc/apt/apt.conf.d/* /etc/apt/sources.list.d/* /var/lib/apt/lists/* /run/reboot-required
  echo "deb [trusted=yes] $1 ./" >/etc/apt/sources.list
  apt-get clean
  rm -rf /var/cache/apt/muster
  mkdir -p /root/old-packages
  cd /root/old-packages
  for name in "${PACKAGES[@]}"; do [ -e "${name}_1_all.deb" ] || build "$name" 1 0 ''; done
  dpkg --install ./*.deb
  : >$RECORD
}

verify() {
  local name
  for name in "${PACKAGES[@]}"; do
    [ "$(dpkg-query --show --showformat='${Version} ${Status}' "$name")" = '2 install ok installed' ] || fail "$name is not updated"
  done
  [ -z "$(dpkg --verify "${PACKAGES[@]}")" ] || fail "the files of the updates are damaged"
  cat $RECORD
}

fail() { echo "$1" >&2; exit 1; }

"$@"
