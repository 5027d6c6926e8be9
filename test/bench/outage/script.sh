#!/bin/bash
# What the scripts of all products share: script.sh PRODUCT UNIT restart|roll NODE...
# Connections are kept open, independent checks run in parallel, and each wait polls on the host itself. Exit code 3: refused.
set -euo pipefail
UNIT=$2 NODES=("${@:4}")

on() { # HOST COMMAND...: the command may be any function of the script
  echo "$EPOCHREALTIME $*" >&2
  ssh "$1" "$(declare -p UNIT NODES; declare -f); ${*:2}" </dev/null
}

on_each() { # "HOST..." COMMAND...
  local host job jobs=() failed=0
  for host in $1; do
    on "$host" "${@:2}" &
    jobs+=($!)
  done
  for job in "${jobs[@]}"; do wait "$job" || failed=1; done
  return $failed
}

await() { # COMMAND...
  until "$@"; do
    ((SECONDS < 180)) || return 1
    sleep 0.1
  done
}

all_but() { printf '%s\n' "${NODES[@]}" | grep -vx "$1"; }
refuse() { echo "$1" >&2 && exit 3; }
is_active() { systemctl is-active --quiet "$UNIT"; }
is_open() { (: <"/dev/tcp/127.0.0.1/$1") 2>/dev/null; }
stop_node() { systemctl stop "$UNIT" && await is_stopped; }
start_node() { systemctl start "$UNIT" && await is_up; }
restart_node() { stop_node && start_node; }

# It defines is_up, is_stopped, restart and roll.
source "$(dirname "$0")/$1/script.sh"
"$3"
