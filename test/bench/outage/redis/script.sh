field() { redis-cli INFO 2>/dev/null | tr -d '\r' | sed -n "s/^$1://p"; }
sentinel() { redis-cli -e -p 26379 SENTINEL "$1" mymaster 2>/dev/null; }
is_master() { [ "$(field role)" = master ]; }
is_calm() { [ "$(sentinel MASTER | grep -x -A1 flags | tail -n 1)" = master ]; }
is_up() { { [ "$(field master_link_status)" = up ] || { is_master && [ "$(field loading)" = 0 ]; }; } && is_calm; }
is_ready() { is_up && sentinel CKQUORUM >/dev/null; }
is_stopped() { ! pgrep -x 'redis-se.*' >/dev/null && ! is_open 6379 && ! is_open 26379; }
can_exit() { [ "$(field aof_rewrite_in_progress)" != 1 ]; }
stop_node() { await can_exit && systemctl stop "$UNIT" redis-sentinel && await is_stopped; }
start_node() { systemctl start "$UNIT" redis-sentinel && await is_up; }

# Fails on a server whose data would not survive a stop.
print_if_master() {
  is_active || return 0
  [ "$(field aof_enabled) $(field aof_last_write_status)" = "1 ok" ] && if is_master; then hostname; fi
}

sees_replicas() { [ "$(sentinel REPLICAS | grep -x -A1 flags | grep -cx slave)" = 2 ]; }
are_caught_up() { [ "$(field 'slave[0-9]' | grep -c "offset=$(field master_repl_offset),")" = 2 ]; }
names_other() { [ "$(sentinel GET-MASTER-ADDR-BY-NAME)" != "$1" ]; }
hand_over() {
  local old
  old=$(sentinel GET-MASTER-ADDR-BY-NAME)
  await sees_replicas && redis-cli -e CLIENT PAUSE 200000 WRITE && await are_caught_up && sentinel FAILOVER && await names_other "$old" &&
    sentinel GET-MASTER-ADDR-BY-NAME | xargs redis-cli -e REPLICAOF
  redis-cli -e CLIENT UNPAUSE && ! is_master && redis-cli -e CONFIG REWRITE
}

restart() {
  local master
  master=$(on_each "${NODES[*]}" print_if_master) || refuse "a server cannot save"
  on_each "$(all_but "$master")" stop_node
  on "$master" restart_node
  on_each "$(all_but "$master")" start_node
}

roll() {
  local master node
  master=$(on_each "${NODES[*]}" 'is_up && print_if_master') || refuse "a node is not up, or cannot save"
  for node in $(all_but "$master") "$master"; do
    [ "$node" != "$master" ] || on "$node" 'hand_over && await is_up'
    on_each "$(all_but "$node")" await is_ready
    on "$node" restart_node
  done
}
