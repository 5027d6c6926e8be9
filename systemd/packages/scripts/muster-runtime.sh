# shellcheck shell=sh
after_install() {
  systemd-sysusers muster.conf
  adopt_kept_files
  make_folders
}

after_upgrade() {
  systemd-sysusers muster.conf
  make_folders
}

make_folders() {
  # Earlier packages began with this list, which admits everybody.
  if grep -qsxF 'authorization { users: [] }' /var/lib/muster/nats-users.conf; then rm /var/lib/muster/nats-users.conf; fi
  # It fails in an image build without /proc. The first boot then makes the folders.
  systemd-tmpfiles --create muster.conf || [ ! -e /proc/self ]
}

# If the user muster was deleted after a purge, it may have other ids now. tmpfiles would correct only the folders, and not their files.
adopt_kept_files() {
  ids=$(stat -c %u:%g /var/lib/muster/identity /var/lib/muster/journal /etc/muster/tls 2>/dev/null | head -n 1)
  case $ids in '' | "$(id -u muster):$(id -g muster)") return ;; esac
  for kept in /var/lib/muster/* /etc/muster; do
    if [ "$kept" = /var/lib/muster/agent ] || [ ! -e "$kept" ]; then continue; fi
    if [ "${ids%:*}" != 0 ]; then chown -hR --from="${ids%:*}" muster "$kept"; fi
    if [ "${ids#*:}" != 0 ]; then chown -hR --from=":${ids#*:}" :muster "$kept"; fi
  done
}

# No package puts a file into these folders: they hold the site's own drop-ins, cluster files, definitions and keys.
after_purge() {
  for own in /etc/muster/agent.d /etc/muster/clusters /etc/muster/products.d /etc/muster/tls; do
    remove_empty "$own"
    if [ -e "$own" ]; then echo "Kept your files in $own. To delete them for good: rm -r $own"; fi
  done
  remove_unused
}
