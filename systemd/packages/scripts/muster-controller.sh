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

# The authority and the journal may exist nowhere else. The other files describe them, so the state is kept whole.
after_purge() {
  rm -rf /var/lib/muster/unpacking-*
  remove_unused
  if has_state; then
    echo "Kept the fleet's certificate authority, with its key, and the journal in /var/lib/muster. A later installation uses them."
    echo "To delete them for good: find /var/lib/muster/ -mindepth 1 -maxdepth 1 ! -name agent -exec rm -r {} +"
  fi
}

has_state() {
  for folder in /var/lib/muster/identity /var/lib/muster/journal /var/lib/muster/nats /var/lib/muster/before-restore-*; do
    if [ -n "$(ls -A "$folder" 2>/dev/null)" ]; then return 0; fi
  done
  return 1
}

# Whether this package brings the host's newest nats-server, and another one is running; or an earlier unit started it, which can
# neither sync nor join a group.
nats_is_outdated() {
  on_systemd || return
  [ -e /run/muster/nats/group.conf ] || return 0
  process=/proc/$(systemctl show --property=MainPID --value muster-nats.service)
  case $(PATH=/usr/local/sbin:/usr/local/bin:$PATH /usr/lib/muster/newest-nats-server) in
    /usr/lib/muster/nats-server) runs=$process/exe ;;
    /usr/lib/muster/*) runs=$(find "$process/map_files" -lname '*/nats-server*' -print -quit 2>/dev/null) ;;
    *) return 1 ;;
  esac
  [ -e "$runs" ] && ! cmp -s "$runs" /usr/lib/muster/nats-server
}
