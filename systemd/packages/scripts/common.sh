# shellcheck shell=sh
on_systemd() { [ -d /run/systemd/system ]; }

# Reloading unit files starts and stops nothing.
reload_units() { if on_systemd; then systemctl daemon-reload; fi; }

# Restarts only what is running. Does not wait for it: the controller is up only once NATS answers.
restart() { if on_systemd; then systemctl --no-block try-restart "$@"; fi; }

stop_and_disable() {
  if on_systemd; then systemctl stop "$@"; fi
  systemctl --quiet disable "$@" || true
}

# What tmpfiles.d/muster.conf has made, as far as nobody has used it. The last package to be purged removes it.
remove_unused() {
  if [ -e /usr/lib/muster/node ]; then return; fi
  state=/var/lib/muster
  remove_empty "$state/agent" "$state/identity" "$state/journal" "$state/nats"
  if [ ! -e "$state/identity" ]; then rm -f "$state/nats-users.conf"; fi
  remove_empty "$state" /etc/muster
}

remove_empty() {
  for folder in "$@"; do
    if [ -d "$folder" ] && [ ! -L "$folder" ]; then rmdir --ignore-fail-on-non-empty "$folder"; fi
  done
}
