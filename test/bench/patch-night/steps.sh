#!/bin/bash
# The steps of the floor and of the best playbook, on a host: steps.sh PRODUCT STEP [ARGUMENT]. Each wait polls on the host itself.
set -euo pipefail
export DEBIAN_FRONTEND=noninteractive

await() { # COMMAND...
  until "$@"; do
    ((SECONDS < 600)) || return 1
    sleep 0.1
  done
}

download() { apt-get -q update && apt-get -qy --download-only --with-new-pkgs upgrade; }
install_updates() {
  apt-get -qy --no-download --with-new-pkgs upgrade
  [ ! -e /run/reboot-required ] || echo "$HOSTNAME needs a reboot"
}
has_booted() { [ ! -e /run/reboot-required ] && systemctl is-active --quiet basic.target; }

# It defines stop_node and start_node.
source "$(dirname "$0")/$1/steps.sh"
"${@:2}"
