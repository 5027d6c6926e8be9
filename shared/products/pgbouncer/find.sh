#!/bin/sh
# Prints the port and the socket's folder from PgBouncer's configuration, or its defaults.
# shellcheck disable=SC2016,SC2154 # awk's variables; the agent sets SERVER_*.
[ -n "$SERVER_config" ] || exit 0
{
  cat "$SERVER_config"
  awk '$1 == "%include" { print $2 }' "$SERVER_config" | xargs -r cat
} | tr '\r' '\n' | awk -F '[ \t]*=[ \t]*' '
  BEGIN { port = 6432; socket = "/tmp" }
  { gsub(/^[ \t]+|[ \t]+$/, "") }
  $1 == "listen_port" { port = $2 }
  $1 == "unix_socket_dir" { socket = $2 }
  END { print "port=" port; print "socket=" socket }'
