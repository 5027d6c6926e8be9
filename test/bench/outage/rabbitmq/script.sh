is_up() { is_open 5672 && is_active; }
is_stopped() { ! pgrep -u rabbitmq -f -- '-s rabbit boot' >/dev/null && ! is_open 5672 && ! is_open 25672; }

# rabbitmqctl is slow, so one node answers for all.
is_cluster_well() {
  local status
  status=$(rabbitmqctl -q cluster_status --formatter json) &&
    [[ $status = *'"alarms":[]'* && $status = *'"partitions":{}'* && $status != *'marked for maintenance'* ]] &&
    [ "$(grep -oP '"running_nodes":\[.*?\]' <<<"$status" | grep -o @ | wc -l)" = ${#NODES[@]} ]
}

restart() {
  local node
  for node in "${NODES[@]}"; do on "$node" stop_node; done
  on_each "${NODES[*]}" start_node
  on "${NODES[0]}" await is_cluster_well
}

roll() {
  local node
  on "${NODES[0]}" is_cluster_well || refuse "a member is not up"
  for node in "${NODES[@]}"; do
    on "$node" rabbitmq-upgrade await_online_quorum_plus_one --timeout 180
    on "$node" 'restart_node && await is_cluster_well'
  done
}
