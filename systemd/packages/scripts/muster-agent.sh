# shellcheck shell=sh
# Commands are units of their own and continue without the agent. Nothing here touches them, or a database.
after_install() {
  reload_units
  echo "muster-agent is installed and not started. Next: systemctl enable --now muster-agent"
}

after_upgrade() {
  reload_units
  restart muster-agent.service
}

before_remove() {
  stop_and_disable muster-agent.service
  lift_holds
  running=$(running_commands)
  if [ -n "$running" ]; then
    printf 'These commands go on; what comes of them is known only if muster-agent is installed again:\n%s\n' "$running"
  fi
}

after_remove() { reload_units; }

# Without its ledger, an agent that is installed again could run a command twice.
after_purge() {
  running=$(running_commands)
  if [ -n "$running" ]; then
    printf 'Kept /var/lib/muster/agent, because these commands still run. Purge again when they have ended:\n%s\n' "$running" >&2
    exit 1
  fi
  rm -rf /var/lib/muster/agent
  remove_empty /etc/systemd/system.control
  remove_unused
}

# Without the agent, nothing would ever lift them.
lift_holds() {
  for hold in /etc/systemd/system.control/*.d/zz-held-by-muster-*.conf; do
    if [ ! -e "$hold" ]; then continue; fi
    rm -f "$hold"
    remove_empty "${hold%/*}"
    printf 'Removed %s. That unit can start again, although its task may be unfinished.\n' "$hold"
  done
}

running_commands() {
  if on_systemd; then
    systemctl list-units --plain --no-legend 'muster-*:*.service' | while read -r unit _; do
      # A unit without a main process is a command that has ended. What it left running is a database.
      if [ "$(systemctl show --property=MainPID --value "$unit")" != 0 ]; then echo "$unit"; fi
    done
  fi
  # With `runner: detached`, the shell around a command keeps its record open.
  find /proc/[0-9]*/fd -lname '/var/lib/muster/agent/ledger/*' -printf '%l\n' 2>/dev/null || true
}
