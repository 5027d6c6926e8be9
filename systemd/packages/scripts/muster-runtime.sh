# shellcheck shell=sh
after_install() {
  systemd-sysusers muster.conf
  # Earlier packages began with this list, which admits everybody.
  if grep -qsxF 'authorization { users: [] }' /var/lib/muster/nats-users.conf; then rm /var/lib/muster/nats-users.conf; fi
  # It fails in an image build without /proc. The first boot then makes the folders.
  systemd-tmpfiles --create muster.conf || [ ! -e /proc/self ]
}

after_upgrade() { after_install; }

# The other packages remove their own.
after_purge() {
  rm -rf /etc/muster/clusters /etc/muster/products.d /etc/muster/tls
  remove_unused
}
