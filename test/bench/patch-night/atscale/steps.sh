BIN=/opt/atscale/bin
is_stopped() { ! pgrep -u atscale >/dev/null; }
is_running() { local status; status=$($BIN/atscale_service_control status) && [[ $status != *STARTING* ]]; }
answers() { [[ $HOSTNAME = at-coord* ]] || curl -fsm 5 127.0.0.1:10502/ping >/dev/null; }

stop_node() { su - atscale -c $BIN/atscale_stop && await is_stopped; }

# The vendor asks that every service has been running for a minute.
start_node() { # SECONDS
  local youngest
  su - atscale -c $BIN/atscale_start
  await is_running
  youngest=$(ps -o etimes= --ppid "$($BIN/atscale_service_control pid)" | sort -n | sed -n 1p)
  sleep $(($1 > youngest ? $1 - youngest : 0))
  await is_running
  await answers
}
