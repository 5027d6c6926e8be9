#!/bin/bash
# Puts an AtScale tree into a root that has Debian's Patroni, PostgreSQL and supervisor: their programs and Consul where AtScale has
# its own, so that every process of the product runs from /opt/atscale.
#
#   tree.sh ROOT
set -euo pipefail
cd "$(dirname "$0")/on-hosts"

root=$1
home=$root/opt/atscale
version=$home/versions/2024.2.1
postgres=$(basename "$root"/usr/lib/postgresql/*)

chroot "$root" id atscale >/dev/null 2>&1 || chroot "$root" useradd --create-home --shell /bin/bash atscale
mkdir -p "$home"/{bin,conf,data,log,run} "$version"/{bin/database,python/bin,pgsql/{lib,share}/postgresql}
ln -s "versions/${version##*/}" "$home/current"
cp "$(chroot "$root" readlink -f /usr/bin/python3 | sed "s|^|$root|")" "$version/python/bin/python3"
cp -a "$root/usr/lib/postgresql/$postgres" "$version/pgsql/lib/postgresql/"
cp -a "$root/usr/share/postgresql/$postgres" "$version/pgsql/share/postgresql/"
ln -s "lib/postgresql/$postgres/bin" "$version/pgsql/bin"
consul=$(node ../fetch-consul.mjs "$root/tmp")
install -m 755 "$consul" "$version/bin/consul"
cp "$root"/usr/bin/{supervisord,supervisorctl} "$version/bin/"
cp "$root"/usr/bin/{patroni,patronictl} "$version/bin/database/"
install -m 755 atscale_start atscale_stop atscale_service_control "$home/bin/"
install -m 755 postgres_nodes pg_controldata "$version/bin/database/"
install -m 755 service.py "$version/bin/"
chroot "$root" chown -R atscale: /opt/atscale
