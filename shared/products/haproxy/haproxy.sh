#!/bin/sh
# HAProxy's stats socket: SOCKET state | drain SERVERS | undrain SERVERS | route FROM TO
# shellcheck disable=SC2016 # Variables of awk and perl.
socket=$1

send() {
  if command -v socat >/dev/null; then
    echo "$1" | socat -t 4 stdio "unix-connect:$socket"
  elif perl -MIO::Socket::UNIX -e 1 2>/dev/null; then
    perl -MIO::Socket::UNIX -e 'alarm 4; $s = IO::Socket::UNIX->new($ARGV[0]) or die "$ARGV[0]: $!\n"; print $s "$ARGV[1]\n"; print <$s>' "$socket" "$1"
  else
    python3 -c 'import socket, sys; s = socket.socket(socket.AF_UNIX); s.settimeout(4); s.connect(sys.argv[1]); s.sendall(sys.argv[2].encode() + b"\n"); print(s.makefile().read())' "$socket" "$1"
  fi
}

list_commands() { echo "$1" | tr , '\n' | sed -n "s|.\{1,\}|set server & $2;|p" | tr -d '\n'; }

# HAProxy answers a command with nothing, or with an error.
change() {
  answer=$(send "$(echo "$1" | sed 's/;$//')") || exit 1
  if echo "$answer" | grep . >&2; then exit 1; fi
}

case $2 in
  drain) change "$(list_commands "$3" 'state drain')" ;;
  undrain) change "$(list_commands "$3" 'state ready')" ;;
  route) change "$(list_commands "$3" 'health down')$(list_commands "$4" 'health up')" ;;
  state)
    answer=$(send 'show cli level;show servers state;show stat -1 4 -1') || exit 1
    if [ "$(echo "$answer" | head -n 1)" != admin ]; then
      echo "$socket needs level admin; it answered: $(echo "$answer" | head -n 1)" >&2
      exit 1
    fi
    # The status hides a drain while a server is down. The administrative state has it as 8, and maintenance as 1, 2, 4, 32 and 64.
    echo "$answer" | awk '
      /^# be_id/ { part = 1; next }
      /^# pxname/ { part = 2; FS = ","; printf "{\"servers\":["; next }
      part == 1 && NF > 18 { id = $2 "/" $4; address[id] = ($5 ~ /:/ ? "[" $5 "]" : $5) ($19 > 0 ? ":" $19 : ""); runs[id] = $6; admin[id] = $7 }
      part == 2 && ($1 "/" $2) in admin {
        id = $1 "/" $2
        kept = admin[id] % 4 > 0 || admin[id] >= 32
        health = kept ? "down" : $18 ~ /[0-9]\/[0-9]/ ? "changing" : runs[id] == 0 ? "down" : "up"
        drained = !kept && int(admin[id] / 8) % 2 ? "true" : "false"
        printf "%s{\"backend\":\"%s\",\"name\":\"%s\",\"address\":\"%s\",", comma, $1, $2, address[id]
        printf "\"health\":\"%s\",\"drained\":%s,\"connections\":%d}", health, drained, $3 + $5
        comma = ","
      }
      END { if (part == 2) print "]}" }'
    ;;
esac
