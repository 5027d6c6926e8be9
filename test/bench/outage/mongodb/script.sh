# lab-mongo uses the Python driver, which starts faster than mongosh, and repeats a command until its reply matches.
greet() { lab-mongo localhost '{"hello": 1}' "$@"; }
is_running() { is_open 27017 && greet setName >/dev/null; }
is_up() { is_open 27017 && greet '"(isWritablePrimary|secondary)": true.*"primary"' >/dev/null; }
is_stopped() { ! pgrep -x mongod >/dev/null && ! is_open 27017; }
print_if_primary() { is_up && if [[ $(greet) = *'"isWritablePrimary": true'* ]]; then hostname; fi; }
launch() { systemctl start "$UNIT" && await is_running; }
step_up() { lab-mongo localhost '{"replSetStepUp": 1}' '"ok": 1'; }
step_down() { lab-mongo localhost '{"replSetStepDown": 60}' && is_up; }

# Saves the election timeout. Unlike Muster, it does not hold the election back for a late member.
restart() {
  on_each "${NODES[*]}" stop_node
  on_each "${NODES[*]}" launch
  on "${NODES[0]}" step_up
  on_each "${NODES[*]}" await is_up
}

roll() {
  local primary node
  primary=$(on_each "${NODES[*]}" print_if_primary) || refuse "a member is not up"
  for node in $(all_but "$primary") "$primary"; do
    [ "$node" != "$primary" ] || on "$node" step_down
    on_each "$(all_but "$node")" await is_up
    on "$node" restart_node
  done
}
