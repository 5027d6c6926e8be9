#!/bin/sh
# print the ids of the members to which this one has a connection; /metrics is too long for an http probe
fetch() {
  case $1 in
  http:*)
    # shellcheck disable=SC2016
    bash -c 'exec 3<>"/dev/tcp/$0/$1" && printf "GET /metrics HTTP/1.0\r\n\r\n" >&3 && exec cat <&3' "$HOST" "$PORT"
    ;;
  *)
    url=$1
    [ -z "$NAME" ] || url=https://$NAME:$PORT
    curl -q -sS --noproxy '*' --connect-to "::${1#https://}" ${CA:+--cacert "$CA"} ${CERT:+--cert "$CERT"} ${KEY:+--key "$KEY"} "$url/metrics"
    ;;
  esac
}

# A member that was never connected has no line, and one that was has 0. Every etcd has the later metric.
fetch "$1" | awk -F'"' '
  /^etcd_network_active_peers[{]/ && $5 ~ /^[}] [1-9]/ { print $4 }
  /^etcd_server_has_leader / { isWhole = 1 }
  END { if (!isWhole) { print "/metrics lacks the metrics of etcd" > "/dev/stderr"; exit 1 } }'
