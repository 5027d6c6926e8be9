#!/bin/bash
# Puts the programs and units of Ocient and SingleStore into one image of hosts. The programs are stand-ins (part.py); nothing is enabled.
#
#   prepare.sh ROOT
set -euo pipefail
ROOT=$1
PART=$(dirname "$(readlink -f "$0")")/part.py

main() {
  local program
  for program in usr/lib/stand-in/host opt/ocient/bin/rolehostd opt/lat/bin/java opt/memsql-server-8.5.14/memsqld{,_safe}; do
    install -D -m 755 "$PART" "$ROOT/$program"
  done
  for program in pyocient singlestore.password; do install -D -m 600 /dev/null "$ROOT/etc/muster/$program"; done
  chroot "$ROOT" useradd --system --home-dir /opt/lat lat
  chroot "$ROOT" useradd --system --shell /usr/sbin/nologin --home-dir /var/lib/memsql memsql

  # The first to begin, once the simulator knows that the host has power, and the last to end: otherwise a shutdown would be taken for a power cut.
  unit host local-fs.target "Tells the simulator whether this host has power, and begins programs for it" <<'END_OF_SERVICE'
Type=notify
ExecStart=/usr/lib/stand-in/host
KillMode=process
Restart=always
RestartSec=1
END_OF_SERVICE
  unit rolehostd host.service "Ocient, simulated" <<'END_OF_SERVICE'
ExecStart=/opt/ocient/bin/rolehostd
TimeoutStopSec=30min
Restart=on-failure
RestartSec=5
END_OF_SERVICE
  unit lat host.service "Ocient's Loading and Transformation, simulated" <<'END_OF_SERVICE'
ExecStart=/opt/lat/bin/java
Environment=PART=lat
User=lat
WorkingDirectory=/opt/lat
TimeoutStopSec=150
END_OF_SERVICE
  # As the vendor's enable-nodes-autostart writes it, but for KillMode: stand-ins ignore SIGTERM, which would delay a shutdown.
  unit memsql host.service "SingleStore's nodes at boot" <<'END_OF_SERVICE'
Type=oneshot
RemainAfterExit=yes
KillMode=process
ExecStart=/usr/bin/memsqlctl start-node --all --yes
END_OF_SERVICE
}

unit() { # NAME AFTER DESCRIPTION; the service's settings on standard input
  printf '[Unit]\nDescription=%s\nAfter=%s\n\n[Service]\n%s\n\n[Install]\nWantedBy=multi-user.target\n' \
    "$3" "$2" "$(cat)" >"$ROOT/etc/systemd/system/$1.service"
}

main
