# shellcheck shell=sh
after_install() {
  reload_units
  echo "muster-controller is installed and not started. Next: systemctl enable --now muster-nats muster-controller"
}

# A run goes on when the controller is back.
after_upgrade() {
  reload_units
  if nats_is_outdated; then restart muster-nats.service; fi
  restart muster-controller.service
}

before_remove() { stop_and_disable muster-controller.service muster-nats.service; }

after_remove() { reload_units; }

after_purge() {
  rm -rf /var/lib/muster/identity /var/lib/muster/journal /var/lib/muster/nats /var/lib/muster/nats-users.conf
  rm -rf /var/lib/muster/before-restore-* /var/lib/muster/unpacking-* /var/lib/muster/restoring
  remove_unused
}

# Whether this package brings the host's newest nats-server, and another one is running; or an earlier unit started it, without syncing.
nats_is_outdated() {
  on_systemd || return
  own=/usr/lib/muster/nats-server
  runs=/proc/$(systemctl show --property=MainPID --value muster-nats.service)/exe
  if grep -qsF /etc/muster/nats.conf "${runs%exe}cmdline"; then return; fi
  [ -e "$runs" ] && [ "$(PATH=/usr/local/sbin:/usr/local/bin:$PATH /usr/lib/muster/newest-nats-server)" = "$own" ] && ! cmp -s "$runs" "$own"
}
