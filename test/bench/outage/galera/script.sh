is_up() {
  local status
  status=$(mariadb -Ne "show status where variable_name in ('wsrep_local_state_comment', 'wsrep_cluster_status', 'wsrep_ready');
    select @@wsrep_reject_queries" 2>/dev/null) &&
    [ "$(grep -cP '(^|\t)(Synced|Primary|ON|NONE)$' <<<"$status")" = 4 ] && is_active
}
is_stopped() { ! pgrep -x mariadbd >/dev/null && ! is_open 3306 && ! is_open 4567; }
bootstrap() { grep -q 'safe_to_bootstrap: 1' /var/lib/mysql/grastate.dat && galera_new_cluster && await is_up; }

restart() {
  local first=${NODES[0]} node
  on "$first" is_up || refuse "$first is not Synced"
  for node in $(all_but "$first"); do on "$node" stop_node; done
  on "$first" 'stop_node && bootstrap'
  for node in $(all_but "$first"); do on "$node" start_node; done
}

roll() {
  local node
  on_each "${NODES[*]}" is_up || refuse "a member is not Synced"
  for node in "${NODES[@]}"; do
    on_each "$(all_but "$node")" await is_up
    on "$node" restart_node
  done
}
