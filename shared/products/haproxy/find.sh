#!/bin/sh
# Prints HAProxy's admin socket, and each backend as NAME,leader|any,PORT. A backend is the leader's if its check says so.
# shellcheck disable=SC2016,SC2154 # awk's variables; the agent sets SERVER_*.
[ -n "$SERVER_config" ] || exit 0
if [ -d "$SERVER_config" ]; then set -- "$SERVER_config"/*.cfg; else set -- "$SERVER_config"; fi
cat "$@" | tr '\r' '\n' | awk '
  { sub(/#.*/, ""); gsub(/["\047]/, "") }
  $1 ~ /^(global|defaults|listen|frontend|backend|peers|resolvers|userlist)$/ { kind = $1; name = $2; port = "" }
  $1 == "listen" || $1 == "backend" { order[++count] = name }
  $1 == "stats" && $2 == "socket" && /level[ \t]+admin/ && !socket { path = $3; sub(/^unix@/, "", path); if (path ~ /^\//) socket = path }
  $1 == "bind" && port == "" { port = $2; sub(/.*:/, "", port); if (kind == "listen") ports[name] = port; if (target[name] != "") ports[target[name]] = port }
  $1 == "default_backend" { target[name] = $2; ports[$2] = port }
  ($1 == "option" && $2 == "httpchk" || $1 == "http-check" && $2 == "send") && /[ \t]\/(primary|master|leader|read-write|standby.leader)([ \t?]|$)/ { leads[name] = 1 }
  $1 == "option" && $2 == "httpchk" && (NF == 2 || $NF == "/") { bare[name] = 1 }
  $1 == "http-check" && $2 == "send" && /[ \t]uri[ \t]+\/[^ \t]/ { bare[name] = 0 }
  $1 ~ /^(default-)?server$/ && bare[name] && /[ \t]port[ \t]+8008/ { leads[name] = 1 }
  $1 == "tcp-check" && /role:master/ { leads[name] = 1 }
  END {
    print "socket=" socket
    for (i = 1; i <= count; i++) list = list (i > 1 ? " " : "") order[i] "," (leads[order[i]] ? "leader" : "any") "," ports[order[i]]
    print "backends=" list
  }'
