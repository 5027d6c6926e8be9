# Like ../work.sh, but the node changes 1 to 2 s after the command has ended. Records both times, in milliseconds.
cd "${0%/*}" || exit 1
now=$(date +%s%3N)
echo "command $now" >>log
(
  sleep "1.$(shuf -i 1000-1999 -n 1 | cut -c2-)"
  echo "true $(date +%s%3N)" >>log
  case $1 in
    stop) : >"$2" ;;
    start) echo up >"$2" ;;
  esac
) >/dev/null 2>&1 &
