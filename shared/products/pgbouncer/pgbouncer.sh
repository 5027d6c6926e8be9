#!/bin/sh
# PgBouncer's console: AGENT USER SOCKET PORT state | pause DATABASES SECONDS | resume DATABASES | route DATABASES ADDRESS FILE
# shellcheck disable=SC2016 # awk's variables.
user=$2 port=$4 verb=$5 databases=$(echo "$6" | tr , ' ') value=$7 file=$8
timer=muster-resume-$port-$(echo "$databases" | cksum | cut -d ' ' -f 1)
set -- "$1" sql --protocol postgres --address "$3" --port "$port" --user pgbouncer --database pgbouncer

# One that is not paused answers with an error, so each has a connection of its own. The controller reads the state back.
resume='names=$1; shift; for name in $names; do "$@" "RESUME \"$name\"" & done; wait'

end_pause() {
  runuser -u "$user" -- sh -c "$resume" sh "$databases" "$@" 2>&1 | grep -v -e '^done$' -e 'is not paused' >&2 && exit 1
  systemctl stop "$timer.timer" 2>/dev/null
}

case $verb in
  state) exec "$@" --json 'SHOW DATABASES' 'SHOW CONFIG' ;;
  pause)
    # The timer comes first: PgBouncer stays paused whatever becomes of the client that asked. It leaves 3 s for resuming.
    systemctl stop "$timer.timer" "$timer.service" 2>/dev/null
    systemd-run --quiet --collect --unit "$timer" --uid "$user" --on-active "$((value > 6 ? value - 3 : 3))" \
      --timer-property AccuracySec=100ms --timer-property RemainAfterElapse=no \
      sh -c "$(echo "$resume" | sed 's/[$]/&&/g')" sh "$databases" "$@" || exit 1
    (
      for name in $databases; do set -- "$@" "PAUSE \"$name\""; done
      exec runuser -u "$user" -- "$@" --within 2000
    ) && exit 0
    end_pause "$@"
    exit 1
    ;;
  resume)
    end_pause "$@"
    exit 0
    ;;
  route)
    for one in "$file" $(awk '$1 == "%include" { print $2 }' "$file"); do
      new=$(awk -v names=" $databases " -v host="$value" '
        /^[ \t]*\[/ { other = tolower($0) !~ /\[databases\]/ }
        { name = $0; sub(/[ \t]*=.*/, "", name); gsub(/^[ \t]*"?|"$/, "", name) }
        !other && index(names, " " name " ") && match($0, /[ \t=]host[ \t]*=[ \t]*[^ \t\r]+/) {
          $0 = substr($0, 1, RSTART) "host=" host substr($0, RSTART + RLENGTH)
        }
        { print }' "$one") || exit 1
      [ "$new" != "$(cat "$one")" ] || continue
      # In place, since its folder often belongs to root; and without emptying it first, since the disk may be full.
      printf '%s\n' "$new" 1<>"$one" && truncate -s "$(printf '%s\n' "$new" | wc -c)" "$one" || exit 1
    done
    exec "$@" RELOAD
    ;;
esac
