#!/bin/bash
# Gives conda-forge's MySQL in /opt/conda a user, commands, and an empty data folder that hosts copy: prepare.sh ROOT
set -euo pipefail
root=$1

chroot "$root" sh -c 'id mysql || useradd --system --user-group --home-dir /var/lib/mysql mysql'
ln -sf /opt/conda/bin/mysql "$root/usr/bin/mysql"
ln -sf /opt/conda/bin/mysqld "$root/usr/sbin/mysqld"
chroot "$root" /opt/conda/bin/mysqld --no-defaults --initialize-insecure --user=mysql --datadir=/var/lib/mysql-empty --innodb-redo-log-capacity=8M
# Each copy draws its own server_uuid.
rm "$root/var/lib/mysql-empty/auto.cnf"
